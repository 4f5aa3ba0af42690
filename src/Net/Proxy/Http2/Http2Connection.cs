using System.Buffers.Binary;
using HaActors.Net.Wire.Hpack;
using HaActors.Net.Wire.Http2;

namespace HaActors.Net.Proxy.Http2;

/// <summary>
/// A connection of HTTP/2, RFC 9113: hands frames to its streams, and answers those that are for itself. What lists of fields mean and who is told of its end
/// is up to its heirs. The object serves one connection after another. Used by the loop's thread.
/// </summary>
internal abstract unsafe class Http2Connection : Http2Sender
{
    private const int TableSize = 4096;     // the default of SETTINGS_HEADER_TABLE_SIZE

    // More than a client may have open, because all of its streams may be reset together.
    private const int KeptClosed = 128;

    private readonly FrameInput _input;
    private readonly HeaderBlock _block;
    private readonly HpackDecoder _decoder = new(TableSize);
    private int[]? _closed;     // streams that we have closed last, about which the peer may not know yet; made for the first one
    private int _closedCount;
    private bool _hasSaidLast;
    private int _goAwayStream;      // a later GOAWAY must not name a higher one (RFC 9113 section 6.8)

    protected Http2Connection(EventLoop loop)
        : base(loop)
    {
        _input = new FrameInput(loop.Streams.Memory, this);
        _block = new HeaderBlock(loop.Streams.Memory);
    }

    /// <summary>The peer has told about itself.</summary>
    protected bool HasSettings { get; private set; }

    /// <summary>Whether the peer takes WebSockets (RFC 8441 section 3); null: it has not told yet.</summary>
    public virtual bool? TakesWebSockets => false;

    /// <summary>When the last stream ended, by the loop's clock.</summary>
    protected long IdleSince { get; private set; }

    /// <summary>The highest number of a stream that there was.</summary>
    protected int LastStream { get; set; }

    /// <summary>The frame that is being processed; null before the first one.</summary>
    protected FrameHeader? CurrentFrame { get; private set; }

    /// <summary>As <see cref="HeaderBlock.DependsOnItself"/>.</summary>
    protected bool DependsOnItself => _block.DependsOnItself;

    /// <summary>The number of bytes by which the receive windows of the streams may still grow.</summary>
    public abstract int MaxWindowGrowth { get; }

    /// <summary>The peer is a client, so it opens the streams.</summary>
    protected abstract bool IsPeerClient { get; }

    /// <summary>Takes a connection over.</summary>
    /// <param name="received">What it has said already.</param>
    protected void Begin(Connection socket, ReadOnlySpan<byte> received, int window)
    {
        Begin(socket, window);
        (LastStream, IdleSince, HasSettings, _hasSaidLast) = (0, Loop.Now, false, false);
        (CurrentFrame, _closedCount) = (null, 0);
        _closed?.AsSpan().Clear();
        _input.Begin(received, awaitsPreface: IsPeerClient);
    }

    /// <summary>A list of fields has come as a whole, for <see cref="Decode"/>.</summary>
    /// <param name="isEnd">Nothing follows in the stream.</param>
    protected abstract void TakeFields(int stream, bool isEnd);

    /// <summary>The connection ends for what the peer has done.</summary>
    protected abstract void Blame(Http2Violation violation);

    /// <summary>The proxy has reset a stream because of what the peer sent.</summary>
    protected virtual void OnStreamError(int stream, Http2Error error)
    {
    }

    /// <summary>The receive window of a stream has grown or, if the change is negative, shrunk.</summary>
    public virtual void OnWindowResized(int change)
    {
    }

    /// <summary>The connection ends while a stream is open.</summary>
    protected virtual void Abandon(Http2Stream stream) => stream.Break();

    /// <summary>The peer tells about itself.</summary>
    protected virtual void Take(Http2Setting setting, uint value)
    {
    }

    /// <summary>The peer will take no stream behind this one.</summary>
    protected virtual void TakeGoAway(int last)
    {
    }

    /// <summary>Reads what there is, and has sent what the socket has room for again.</summary>
    public FramesState Read()
    {
        if (!Output.IsEmpty && Socket.Writable)
            FlushLater();
        var state = HasFailed ? FramesState.Failed : _input.Read(Socket);
        return IsBroken ? FramesState.Broken : state;
    }

    /// <summary>The connection is over, and with it all streams.</summary>
    public void End()
    {
        SayLast(Http2Error.None);
        HasFailed = true;
        Send();
        while (Streams.Last is { } stream)
        {
            Abandon(stream);
            if (ReferenceEquals(stream, Streams.Last))
                stream.Close(abort: true);
        }

        _input.Drop();
        _block.Drop();
        _decoder.Reset();
        Output.Drop();
    }

    /// <summary>Ends the connection for an error of the peer, RFC 9113 section 5.4.1.</summary>
    public void Fail(Http2Violation violation)
    {
        if (HasFailed)
            return;
        SayLast(violation.Error);
        HasFailed = true;
        Blame(violation);
    }

    /// <summary>Tells the peer which of its streams was the last that is served.</summary>
    protected void SayLast(Http2Error error)
    {
        if (!_hasSaidLast)
            _goAwayStream = IsPeerClient ? LastStream : 0;
        if (!_hasSaidLast || error != Http2Error.None)
            Say(FrameType.GoAway, 0, (uint)_goAwayStream, (uint)error, length: 8);
        _hasSaidLast = true;
    }

    /// <summary>Ends a stream for an error of the peer, RFC 9113 section 5.4.2.</summary>
    public void Break(Http2Stream stream, Http2Error error)
    {
        if (stream.IsReset)
            return;
        _input.Forget(stream);
        Refuse(stream.Id, error);
        stream.Break();
    }

    /// <summary>Tells the peer that a stream is over.</summary>
    public void Reset(int stream, Http2Error error)
    {
        Forget(stream);
        Say(FrameType.ResetStream, stream, (uint)error);
    }

    /// <summary>Frames may still come for a stream that is closed.</summary>
    public void Forget(int stream)
    {
        if (IsPeerClient)
            (_closed ??= new int[KeptClosed])[_closedCount = (_closedCount + 1) % KeptClosed] = stream;
    }

    public void Add(Http2Stream stream) => Streams.Add(stream);

    public virtual void Remove(Http2Stream stream)
    {
        Streams.Remove(stream);
        _input.Forget(stream);
        IdleSince = Loop.Now;
    }

    /// <summary>Whether a frame may come now; if not, the connection has failed.</summary>
    public bool Expects(in FrameHeader header)
    {
        CurrentFrame = header;
        var error = header.Judge();
        var isContinuation = header.Type == FrameType.Continuation;
        // RFC 9113 section 3.4.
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

    /// <summary>Takes a whole frame, but not DATA.</summary>
    public void Take(in FrameHeader header, ReadOnlySpan<byte> payload)
    {
        switch (header.Type)
        {
            case FrameType.Headers or FrameType.Continuation:
                if (_block.Add(header, payload) is { } violation)
                    Fail(violation);
                else if (header.Has(FrameFlags.EndHeaders))
                    TakeFields(header.Stream, _block.IsEnd);
                break;
            case FrameType.Priority when header.Length != 5:
                RejectPriority(header.Stream, Http2Violation.FrameSize);
                break;
            case FrameType.Priority when (BinaryPrimitives.ReadInt32BigEndian(payload) & int.MaxValue) == header.Stream:
                RejectPriority(header.Stream, Http2Violation.SelfDependency);
                break;
            case FrameType.ResetStream when header.Stream > LastStream:
                Fail(Http2Violation.IdleStream);
                break;
            case FrameType.PushPromise:
                Fail(Http2Violation.PushPromise);
                break;
            case FrameType.ResetStream when Streams.Find(header.Stream) is { } stream:
                TakeReset(stream, (Http2Error)BinaryPrimitives.ReadUInt32BigEndian(payload));
                break;
            case FrameType.Settings when header.Has(FrameFlags.Ack):
                OnSettingsAcknowledged();
                break;
            case FrameType.Settings:
                TakeSettings(payload);
                HasSettings = true;
                Say(FrameType.Settings, 0, length: 0, flags: FrameFlags.Ack);
                CountControlFrame(Http2Violation.SettingsFlood);
                break;
            case FrameType.Ping when !header.Has(FrameFlags.Ack):
                Say(FrameType.Ping, 0, BinaryPrimitives.ReadUInt32BigEndian(payload), BinaryPrimitives.ReadUInt32BigEndian(payload[4..]), length: 8, FrameFlags.Ack);
                CountControlFrame(Http2Violation.PingFlood);
                break;
            case FrameType.GoAway:
                TakeGoAway(BinaryPrimitives.ReadInt32BigEndian(payload) & int.MaxValue);
                break;
            case FrameType.WindowUpdate:
                TakeWindow(header.Stream, BinaryPrimitives.ReadInt32BigEndian(payload) & int.MaxValue);
                break;
        }
    }

    /// <summary>A DATA frame begins.</summary>
    /// <param name="isEmpty">It carries padding at most.</param>
    /// <returns>Whose it is; null: nobody wants it.</returns>
    public Http2Stream? TakeData(in FrameHeader header, bool isEmpty)
    {
        if (header.Stream > LastStream || !Window.Receive(header.Length))
        {
            Fail(header.Stream > LastStream ? Http2Violation.IdleStream : Http2Violation.WindowExceeded);
            return null;
        }

        var stream = Streams.Find(header.Stream);
        if (isEmpty && !header.Has(FrameFlags.EndStream))
            CountControlFrame(Http2Violation.EmptyFrameFlood);
        else if (stream is not null)
            OnPayloadFrame();
        if (stream is null or { IsReset: true })
        {
            RefuseClosed(header.Stream);
            stream = null;
        }
        else if (!stream.TakeWindow(header.Length))
        {
            Break(stream, Http2Error.FlowControl);
            stream = null;
        }

        GiveWindow();
        return stream;
    }

    /// <summary>Bytes have come that a stream keeps, or, if negative, that it keeps no more.</summary>
    public void CountUnread(int bytes)
    {
        Window.Keep(bytes);
        if (bytes < 0)
            GiveWindow();
    }

    /// <summary>The peer has ended a stream before its time.</summary>
    protected virtual void TakeReset(Http2Stream stream, Http2Error error) => stream.Break();

    /// <summary>Reads the list of fields that has come.</summary>
    /// <returns>False: the connection has failed, as later lists could not be read.</returns>
    protected bool Decode(FieldText fields)
    {
        var isRead = _decoder.Decode(_block.Bytes, fields) != HpackResult.Malformed;
        _block.Drop();
        if (!isRead)
            Fail(Http2Violation.InvalidHeaderBlock);
        return isRead;
    }

    /// <summary>Takes the fields behind the body of a stream.</summary>
    protected void TakeTrailers(Http2Stream stream, bool isEnd)
    {
        var trailers = Loop.Streams.Trailers;
        trailers.Begin();
        if (!Decode(trailers))
            return;
        var isGood = isEnd && !trailers.IsMalformed && !trailers.IsTooLong;
        var error = stream.HasEnded ? Http2Error.StreamClosed : isGood ? stream.ReceiveTrailers(Loop.Streams.Memory.Text, trailers.Length) : Http2Error.Protocol;
        if (error != Http2Error.None)
            Break(stream, error);
    }

    /// <summary>Ends a stream that the peer has spoilt, which it may not have us do all the time.</summary>
    protected void Refuse(int stream, Http2Error error)
    {
        Reset(stream, error);
        OnStreamError(stream, error);
    }

    /// <summary>
    /// Handles a frame for a closed stream. A client gets STREAM_CLOSED, unless the frame may have crossed our RST_STREAM. A server's
    /// frame is discarded (RFC 9113 section 5.1): thousands of its streams may be cancelled together.
    /// </summary>
    protected void RefuseClosed(int stream)
    {
        if (IsPeerClient && !WasClosedByUs(stream))
            Refuse(stream, Http2Error.StreamClosed);
    }

    protected bool WasClosedByUs(int stream) => _closed.AsSpan().Contains(stream);

    protected void CountControlFrame(Http2Violation flood)
    {
        if (!ControlFrames.TrySpend(FloodMeter.Expensive, Loop.Now))
            Fail(flood);
    }

    // RFC 9113 section 6.4: RST_STREAM must not be sent for an idle stream.
    private void RejectPriority(int id, Http2Violation violation)
    {
        if (Streams.Find(id) is { } stream)
            Break(stream, violation.Error);
        else
            Fail(violation);
    }

    private void GiveWindow()
    {
        // A server's connection is never held up: it carries the responses of many clients, some of which may have paused.
        if (!HasFailed && Window.TakeCredit(limitsUnread: IsPeerClient && Loop.Streams.Memory.IsOverBudget) is > 0 and var credit)
            Say(FrameType.WindowUpdate, 0, (uint)credit);
    }

    private void TakeWindow(int id, int more)
    {
        if (id > LastStream)
            Fail(Http2Violation.IdleStream);
        else if (id == 0 && (more == 0 || !Window.Widen(more)))
            Fail(more == 0 ? Http2Violation.ZeroWindowUpdate : Http2Violation.WindowOverflow);
        else if (id > 0 && Streams.Find(id) is { } stream && (more == 0 || !stream.Widen(more)))
            Break(stream, more == 0 ? Http2Error.Protocol : Http2Error.FlowControl);
        WakeWaiting();
    }

    private void TakeSettings(ReadOnlySpan<byte> payload)
    {
        for (; payload.Length > 0 && !HasFailed; payload = payload[6..])
        {
            var setting = (Http2Setting)BinaryPrimitives.ReadUInt16BigEndian(payload);
            var value = BinaryPrimitives.ReadUInt32BigEndian(payload[2..]);
            switch (setting)
            {
                case Http2Setting.EnablePush when value > 1:
                case Http2Setting.MaxFrameSize when value is < FrameHeader.LeastMaxLength or >= 1 << 24:
                    Fail(Http2Violation.InvalidSetting);
                    break;
                case Http2Setting.InitialWindowSize when value > int.MaxValue || !Streams.Widen((int)value - FirstWindow):
                    Fail(Http2Violation.WindowOverflow);
                    break;
                case Http2Setting.InitialWindowSize:
                    FirstWindow = (int)value;
                    WakeWaiting();
                    break;
                case Http2Setting.HeaderTableSize:
                    MustResizeTable |= value < TableSize;
                    break;
                default:
                    Take(setting, value);
                    break;
            }
        }
    }
}
