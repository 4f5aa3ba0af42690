using System.Buffers.Binary;
using HaActors.Net.Wire.Hpack;
using HaActors.Net.Wire.Http2;
using HaActors.Proxy.Core;
using HaActors.Proxy.Http2.Translation;

namespace HaActors.Proxy.Http2;

/// <summary>
/// An HTTP/2 connection (RFC 9113). It dispatches frames to streams and replies to connection-level frames. Subclasses interpret header
/// blocks and handle the end of the connection. Reused for successive connections. Used only on the loop's thread.
/// </summary>
internal abstract class Http2Connection : Http2Sender
{
    private const int TableSize = 4096;     // the default of SETTINGS_HEADER_TABLE_SIZE

    // How many closed streams are remembered. The number is above a client's limit of concurrent streams, because all of those may be reset
    // at the same time.
    private const int MaxRecentlyClosed = 128;

    private readonly FrameInput _input;
    private readonly HeaderBlock _block;
    private readonly HpackDecoder _decoder = new(TableSize);
    private int[]? _recentlyClosed;     // streams that the peer may not yet know are closed; created on first use
    private List<Http2Stream>? _collecting;
    private int _closedCount;
    private bool _goAwaySent;
    private int _goAwayStream;      // a later GOAWAY must not name a higher one (RFC 9113 section 6.8)

    protected Http2Connection(EventLoop loop)
        : base(loop)
    {
        _input = new FrameInput(loop.Streams.Memory, this);
        _block = new HeaderBlock(loop.Streams.Memory);
    }

    /// <summary>True once the peer's first SETTINGS frame has arrived.</summary>
    protected bool HasSettings { get; private set; }

    /// <summary>Whether the peer supports WebSockets (RFC 8441 section 3); null until its SETTINGS arrive.</summary>
    public virtual bool? SupportsWebSockets => false;

    /// <summary>When the last stream ended, by the loop's clock.</summary>
    protected long IdleSince { get; set; }

    /// <summary>The highest stream ID so far.</summary>
    protected int LastStreamId { get; set; }

    /// <summary>The frame that is being processed; null before the first one.</summary>
    protected FrameHeader? CurrentFrame { get; private set; }

    /// <summary>See <see cref="HeaderBlock.DependsOnItself"/>.</summary>
    protected bool DependsOnItself => _block.DependsOnItself;

    /// <summary>The number of bytes by which the receive windows of the streams may still grow.</summary>
    public abstract int MaxWindowGrowth { get; }

    /// <summary>True if the peer is not reading, or has sent only a part of a frame or of a header block.</summary>
    public bool IsStalled => (HasPendingOutput && !Socket.Writable) || _input.HasPending || _block.Stream != 0;

    /// <summary>True if the peer is a client and therefore opens the streams.</summary>
    protected abstract bool IsPeerClient { get; }

    /// <summary>Takes over a connection.</summary>
    /// <param name="received">The bytes already received from the peer.</param>
    protected void Begin(Connection socket, ReadOnlySpan<byte> received, int window)
    {
        Begin(socket, window);
        (LastStreamId, IdleSince, HasSettings, _goAwaySent) = (0, Loop.Now, false, false);
        (CurrentFrame, _closedCount) = (null, 0);
        _recentlyClosed?.AsSpan().Clear();
        _input.Begin(received, awaitsPreface: IsPeerClient);
    }

    /// <summary>Called when a complete header block is ready for <see cref="TryDecode"/>.</summary>
    /// <param name="isEnd">True if the block ends the stream.</param>
    protected abstract void OnHeaderBlock(int stream, bool isEnd);

    /// <summary>Reports the violation for which the connection is closed.</summary>
    protected abstract void ReportAbuse(Http2Violation violation);

    /// <summary>Called after the proxy has reset a stream because of an error by the peer.</summary>
    protected virtual void OnStreamError(int stream, Http2Error error)
    {
    }

    /// <summary>Called when the receive window of a stream has grown or, if the change is negative, shrunk.</summary>
    public virtual void OnWindowResized(int change)
    {
    }

    /// <summary>Called for each stream that is still open when the connection ends.</summary>
    protected virtual void Abandon(Http2Stream stream) => stream.OnAborted();

    /// <summary>Handles a setting of the peer that the base class does not process.</summary>
    protected virtual void OnSetting(Http2Setting setting, uint value)
    {
    }

    /// <summary>Handles PRIORITY_UPDATE. The frame has not been validated.</summary>
    protected virtual void OnPriorityUpdate(in FrameHeader header, ReadOnlySpan<byte> payload)
    {
    }

    /// <summary>Handles GOAWAY. The peer will not process streams with a higher ID.</summary>
    protected virtual void OnGoAway(int last)
    {
    }

    /// <summary>Reads the available frames, and schedules a flush if the socket has become writable.</summary>
    public FrameReadResult Read()
    {
        if (HasPendingOutput && Socket.Writable)
            ScheduleFlush();
        var state = HasFailed ? FrameReadResult.Failed : _input.Read(Socket);
        while (_collecting is [.., var stream])
        {
            _collecting.RemoveAt(_collecting.Count - 1);
            stream.DeliverCollected();
        }

        return IsBroken ? FrameReadResult.Broken : state;
    }

    /// <summary>Lets a client's stream collect its data until the end of this <see cref="Read"/>.</summary>
    public bool TryDefer(Http2Stream stream)
    {
        if (IsPeerClient && !(_collecting ??= []).Contains(stream))
            _collecting.Add(stream);
        return IsPeerClient;
    }

    /// <summary>Ends the connection and all its streams.</summary>
    public void End()
    {
        SendGoAway(Http2Error.None);
        HasFailed = true;
        Send();
        while (Streams.Last is { } stream)
        {
            Abandon(stream);
            if (ReferenceEquals(stream, Streams.Last))
                stream.Close(abort: true);
        }

        _collecting?.Clear();
        _input.Clear();
        _block.Clear();
        _decoder.Reset();
        Output.Clear();
    }

    /// <summary>Closes the connection because of a protocol error by the peer (RFC 9113 section 5.4.1).</summary>
    public void Fail(Http2Violation violation)
    {
        if (HasFailed)
            return;
        SendGoAway(violation.Error);
        HasFailed = true;
        ReportAbuse(violation);
    }

    /// <summary>Sends GOAWAY with the last stream that will be served.</summary>
    protected void SendGoAway(Http2Error error)
    {
        if (!_goAwaySent)
            _goAwayStream = IsPeerClient ? LastStreamId : 0;
        if (!_goAwaySent || error != Http2Error.None)
            WriteFrame(FrameType.GoAway, 0, (uint)_goAwayStream, (uint)error, length: 8);
        _goAwaySent = true;
    }

    /// <summary>Resets a stream because of a protocol error by the peer (RFC 9113 section 5.4.2).</summary>
    public void FailStream(Http2Stream stream, Http2Error error)
    {
        if (stream.IsReset)
            return;
        _input.DetachStream(stream);
        RejectStream(stream.Id, error);
        stream.OnAborted();
    }

    /// <summary>Sends RST_STREAM.</summary>
    public void SendReset(int stream, Http2Error error)
    {
        RememberClosed(stream);
        WriteFrame(FrameType.ResetStream, stream, (uint)error);
    }

    /// <summary>Records a closed stream for which frames may still arrive.</summary>
    public void RememberClosed(int stream)
    {
        if (IsPeerClient)
            (_recentlyClosed ??= new int[MaxRecentlyClosed])[_closedCount = (_closedCount + 1) % MaxRecentlyClosed] = stream;
    }

    public void Add(Http2Stream stream) => Streams.Add(stream);

    public virtual void Remove(Http2Stream stream)
    {
        Streams.Remove(stream);
        Scheduler.Queue.Remove(stream.Ticket);
        _input.DetachStream(stream);
        IdleSince = Loop.Now;
    }

    /// <summary>Checks that a frame is allowed now. If not, fails the connection and returns false.</summary>
    public bool ValidateFrame(in FrameHeader header)
    {
        CurrentFrame = header;
        var error = header.Validate();
        var isContinuation = header.Type == FrameType.Continuation;
        // The peer's first frame must be its own SETTINGS frame (RFC 9113 section 3.4).
        if (!HasSettings && (header.Type != FrameType.Settings || header.Has(FrameFlags.Ack)))
            Fail(Http2Violation.MissingSettings);
        else if (error != Http2Error.None)
            Fail(error == Http2Error.FrameSize ? Http2Violation.FrameSize : Http2Violation.WrongStream);
        else if (_block.Stream == 0 && isContinuation)
            Fail(Http2Violation.UnexpectedContinuation);
        else if (_block.Stream != 0 && !(isContinuation && _block.Stream == header.Stream))
            Fail(Http2Violation.InterruptedHeaderBlock);
        return !HasFailed;
    }

    /// <summary>Processes a complete frame other than DATA.</summary>
    public void ProcessFrame(in FrameHeader header, ReadOnlyMemory<byte> content)
    {
        var payload = content.Span;
        switch (header.Type)
        {
            case FrameType.Headers or FrameType.Continuation:
                if (_block.Add(header, content) is { } violation)
                    Fail(violation);
                else if (header.Has(FrameFlags.EndHeaders))
                    OnHeaderBlock(header.Stream, _block.IsEnd);
                break;
            case FrameType.Priority when header.Length != 5:
                RejectPriority(header.Stream, Http2Violation.FrameSize);
                break;
            case FrameType.Priority when (BinaryPrimitives.ReadInt32BigEndian(payload) & int.MaxValue) == header.Stream:
                RejectPriority(header.Stream, Http2Violation.SelfDependency);
                break;
            case FrameType.PriorityUpdate:
                OnPriorityUpdate(header, payload);
                break;
            case FrameType.ResetStream when header.Stream > LastStreamId:
                Fail(Http2Violation.IdleStream);
                break;
            case FrameType.PushPromise:
                Fail(Http2Violation.PushPromise);
                break;
            case FrameType.ResetStream when Streams.Find(header.Stream) is { } stream:
                OnReset(stream, (Http2Error)BinaryPrimitives.ReadUInt32BigEndian(payload));
                break;
            case FrameType.Settings when header.Has(FrameFlags.Ack):
                OnSettingsAcknowledged();
                break;
            case FrameType.Settings:
                ProcessSettings(payload);
                HasSettings = true;
                WriteFrame(FrameType.Settings, 0, length: 0, flags: FrameFlags.Ack);
                CountControlFrame(Http2Violation.SettingsFlood);
                break;
            case FrameType.Ping when !header.Has(FrameFlags.Ack):
                WriteFrame(
                    FrameType.Ping,
                    0,
                    BinaryPrimitives.ReadUInt32BigEndian(payload),
                    BinaryPrimitives.ReadUInt32BigEndian(payload[4..]),
                    length: 8,
                    FrameFlags.Ack);
                CountControlFrame(Http2Violation.PingFlood);
                break;
            case FrameType.GoAway:
                OnGoAway(BinaryPrimitives.ReadInt32BigEndian(payload) & int.MaxValue);
                break;
            case FrameType.WindowUpdate:
                ProcessWindowUpdate(header.Stream, BinaryPrimitives.ReadInt32BigEndian(payload) & int.MaxValue);
                break;
        }
    }

    /// <summary>Handles the start of a DATA frame.</summary>
    /// <param name="isEmpty">True if the frame carries nothing but padding.</param>
    /// <returns>The target stream, or null to discard the data.</returns>
    public Http2Stream? OnDataFrame(in FrameHeader header, bool isEmpty)
    {
        if (header.Stream > LastStreamId || !Window.TryReceive(header.Length))
        {
            Fail(header.Stream > LastStreamId ? Http2Violation.IdleStream : Http2Violation.WindowExceeded);
            return null;
        }

        var stream = Streams.Find(header.Stream);
        if (isEmpty && !header.Has(FrameFlags.EndStream))
            CountControlFrame(Http2Violation.EmptyFrameFlood);
        else if (stream is not null)
            OnPayloadFrame();
        if (stream is null or { IsReset: true })
        {
            RejectClosedStream(header.Stream);
            stream = null;
        }
        else if (!stream.TryConsumeWindow(header.Length))
        {
            FailStream(stream, Http2Error.FlowControl);
            stream = null;
        }

        SendWindowUpdate();
        return stream;
    }

    /// <summary>Counts bytes that a stream has buffered or, if negative, released.</summary>
    public void CountUnread(int bytes)
    {
        Window.AddUnread(bytes);
        if (bytes < 0)
            SendWindowUpdate();
    }

    /// <summary>Handles RST_STREAM from the peer.</summary>
    protected virtual void OnReset(Http2Stream stream, Http2Error error) => stream.OnAborted();

    /// <summary>Decodes the received header block.</summary>
    /// <returns>False if the connection has failed, because later blocks could not be decoded either.</returns>
    protected bool TryDecode(Http1HeadWriter fields)
    {
        var isRead = _decoder.Decode(_block.Bytes, fields) != HpackResult.Malformed;
        _block.Clear();
        if (!isRead)
            Fail(Http2Violation.InvalidHeaderBlock);
        return isRead;
    }

    protected void ProcessTrailers(Http2Stream stream, bool isEnd)
    {
        var trailers = Loop.Streams.Trailers;
        trailers.Begin();
        if (!TryDecode(trailers))
            return;
        var isValid = isEnd && !trailers.IsMalformed && !trailers.IsTooLong;
        var error = stream.HasEnded
            ? Http2Error.StreamClosed
            : isValid ? stream.ReceiveTrailers(Loop.Streams.Memory.Text.AsSpan(0, trailers.Length)) : Http2Error.Protocol;
        if (error != Http2Error.None)
            FailStream(stream, error);
    }

    /// <summary>Resets a stream because of a peer error, and reports the error for flood limiting.</summary>
    protected void RejectStream(int stream, Http2Error error)
    {
        SendReset(stream, error);
        OnStreamError(stream, error);
    }

    /// <summary>
    /// Handles a frame for a closed stream. A client gets STREAM_CLOSED, unless the frame may have been in flight when we reset the stream.
    /// A server's frame is discarded (RFC 9113 section 5.1), because the proxy may cancel thousands of streams on a server connection at
    /// once.
    /// </summary>
    protected void RejectClosedStream(int stream)
    {
        if (IsPeerClient && !WasClosedByUs(stream))
            RejectStream(stream, Http2Error.StreamClosed);
    }

    protected bool WasClosedByUs(int stream) => _recentlyClosed.AsSpan().Contains(stream);

    protected void CountControlFrame(Http2Violation flood)
    {
        if (!ControlFrames.TrySpend(FloodMeter.Expensive, Loop.Now))
            Fail(flood);
    }

    // RFC 9113 section 6.4: RST_STREAM must not be sent for an idle stream.
    private void RejectPriority(int id, Http2Violation violation)
    {
        if (Streams.Find(id) is { } stream)
            FailStream(stream, violation.Error);
        else
            Fail(violation);
    }

    private void SendWindowUpdate()
    {
        // Window updates are never withheld from a server. Its connection carries the responses of many clients, and clients that have
        // stopped reading must not stall the others.
        var limitsUnread = IsPeerClient && Loop.Memory.Budget.Pressure != MemoryPressure.None;
        if (!HasFailed && Window.TakeWindowIncrement(limitsUnread) is > 0 and var credit)
            WriteFrame(FrameType.WindowUpdate, 0, (uint)credit);
    }

    private void ProcessWindowUpdate(int id, int increment)
    {
        if (id > LastStreamId)
            Fail(Http2Violation.IdleStream);
        else if (id == 0 && (increment == 0 || !Window.TryIncrease(increment)))
            Fail(increment == 0 ? Http2Violation.ZeroWindowUpdate : Http2Violation.WindowOverflow);
        else if (id > 0 && Streams.Find(id) is { } stream && (increment == 0 || !stream.TryIncreaseWindow(increment)))
            FailStream(stream, increment == 0 ? Http2Error.Protocol : Http2Error.FlowControl);
        WakeBlockedStreams();
    }

    private void ProcessSettings(ReadOnlySpan<byte> payload)
    {
        for (; payload.Length > 0 && !HasFailed; payload = payload[6..])
        {
            var setting = (Http2Setting)BinaryPrimitives.ReadUInt16BigEndian(payload);
            var value = BinaryPrimitives.ReadUInt32BigEndian(payload[2..]);
            switch (setting)
            {
                case Http2Setting.EnablePush when value > 1:
                case Http2Setting.MaxFrameSize when value is < FrameHeader.DefaultMaxFrameSize or >= 1 << 24:
                    Fail(Http2Violation.InvalidSetting);
                    break;
                case Http2Setting.InitialWindowSize
                    when value > int.MaxValue || !Streams.TryIncreaseWindows((int)value - InitialSendWindow):
                    Fail(Http2Violation.WindowOverflow);
                    break;
                case Http2Setting.InitialWindowSize:
                    InitialSendWindow = (int)value;
                    WakeBlockedStreams();
                    break;
                case Http2Setting.HeaderTableSize:
                    MustResizeTable |= value < TableSize;
                    break;
                default:
                    OnSetting(setting, value);
                    break;
            }
        }
    }
}
