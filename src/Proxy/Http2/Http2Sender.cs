using System.Buffers.Binary;
using System.Diagnostics;
using HaActors.Net.Wire.Http2;
using HaActors.Proxy.Core;
using HaActors.Proxy.Http2.FlowControl;
using HaActors.Proxy.Http2.Translation;

namespace HaActors.Proxy.Http2;

/// <summary>
/// The sending side of an HTTP/2 connection. It shares buffer space and the send window among the streams, and sends their frames in
/// batches. Used only on the loop's thread.
/// </summary>
internal abstract class Http2Sender(EventLoop loop) : IBatchedOutput
{
    // Limits the round-trip estimate, in case a peer delays its SETTINGS acknowledgement. Even a geostationary satellite link takes only
    // about 600 ms.
    private const long MaxRoundTripMicroseconds = 1_000_000;

    private bool _isFlushScheduled;
    private FloodMeter _controlFrames;
    private long _settingsSentAt;
    private long _roundTrip;        // negative until the peer has acknowledged our SETTINGS

    /// <summary>A monotonic clock. The loop's clock is too coarse for the round trip of a local network.</summary>
    public static long Microseconds => Stopwatch.GetTimestamp() / (Stopwatch.Frequency / 1_000_000);

    /// <summary>The next header block must begin with a dynamic table size update.</summary>
    public bool MustResizeTable { get; protected set; }

    /// <summary>Limits PING, SETTINGS and empty frames.</summary>
    protected ref FloodMeter ControlFrames => ref _controlFrames;

    protected EventLoop Loop => loop;

    protected StreamTable Streams { get; } = new();

    /// <summary>The underlying connection.</summary>
    public Connection Socket { get; private set; } = null!;

    public FrameWriter Output { get; } = new(loop.Memory);

    public DataScheduler Scheduler => field ??= new DataScheduler(loop, this);

    public EncodedFieldCache FieldCache => loop.Streams.FieldCache;

    /// <summary>The send window of a new stream.</summary>
    public int InitialSendWindow { get; protected set; }

    /// <summary>The number of open streams.</summary>
    public int StreamCount => Streams.Count;

    /// <summary>
    /// True if no more frames are processed: the peer violated the protocol, the socket failed, or the proxy ended the connection.
    /// </summary>
    public bool HasFailed { get; protected set; }

    /// <summary>True if the socket has failed.</summary>
    protected bool IsBroken { get; private set; }

    /// <summary>True if frames or streams wait to be sent.</summary>
    protected bool HasPendingOutput => !Output.IsEmpty || Scheduler.Queue.Count > 0;

    protected ref ConnectionWindow Window => ref _window;

    private ConnectionWindow _window;

    /// <param name="window">The initial receive window of the connection, in bytes.</param>
    protected void Begin(Connection socket, int window)
    {
        (Socket, InitialSendWindow, HasFailed, IsBroken) = (socket, StreamMemory.InitialWindow, false, false);
        (MustResizeTable, _settingsSentAt, _roundTrip) = (false, Microseconds, -1);
        _window.Begin(window);
        Scheduler.Begin();
        _controlFrames.Begin(loop.Now);
    }

    /// <summary>
    /// The round trip in microseconds: the time until the peer acknowledged our SETTINGS, or the time since we sent them if the
    /// acknowledgement has not arrived yet. Unlike the kernel's estimate, this measurement includes any TCP proxies on the path. Unlike a
    /// measurement with PING, it cannot trip the peer's own flood limit.
    /// </summary>
    public long GetRoundTripTime(long now) => Math.Min(_roundTrip >= 0 ? _roundTrip : now - _settingsSentAt, MaxRoundTripMicroseconds);

    protected void OnSettingsAcknowledged() => _roundTrip = GetRoundTripTime(Microseconds);

    /// <summary>
    /// Raises the allowance for control frames after a HEADERS or DATA frame in either direction. gRPC follows each such frame with a PING,
    /// and sometimes with SETTINGS, to measure the bandwidth.
    /// </summary>
    protected void OnPayloadFrame() => _controlFrames.EarnTokens(2);

    /// <summary>Sends the header block that was written to <see cref="FrameWriter.GetHeaderBlockSpan"/>.</summary>
    public void WriteHeaders(Http2Stream stream, int length, bool isEnd)
    {
        if (stream.IsHeadPending)
            OnWritingHead(stream);
        Output.AddHeaders(stream.Id, length, isEnd);
        MustResizeTable = false;
        OnPayloadFrame();
    }

    /// <summary>Called just before the head of a request or response is written as a HEADERS frame.</summary>
    protected abstract void OnWritingHead(Http2Stream stream);

    /// <summary>True if the connection can close once its output is sent.</summary>
    protected virtual bool IsDone => false;

    /// <summary>
    /// True if more frames may follow soon and should be batched. For a small response, the send call costs as much as all other
    /// processing.
    /// </summary>
    public virtual bool ExpectsMore => false;

    /// <summary>Notifies the owner that frames can be read again or that the connection has failed.</summary>
    protected abstract void WakeOwner();

    public void OnFault() => Socket.Target.Handler.OnFault();

    /// <summary>Writes the initial SETTINGS and WINDOW_UPDATE frames.</summary>
    protected void WriteSettings(int window, params ReadOnlySpan<(Http2Setting Name, uint Value)> settings)
    {
        var length = 6 * settings.Length;
        var frame = Output.GetSpan(FrameHeader.Size + length);
        new FrameHeader(length, FrameType.Settings, FrameFlags.None, 0).Write(frame);
        for (var i = 0; i < settings.Length; i++)
        {
            BinaryPrimitives.WriteUInt16BigEndian(frame[(FrameHeader.Size + (6 * i))..], (ushort)settings[i].Name);
            BinaryPrimitives.WriteUInt32BigEndian(frame[(FrameHeader.Size + (6 * i) + 2)..], settings[i].Value);
        }

        Output.Advance(FrameHeader.Size + length);
        WriteFrame(FrameType.WindowUpdate, 0, (uint)(window - StreamMemory.InitialWindow));
    }

    /// <summary>Queues a small frame. See <see cref="FrameWriter.AddFrame(FrameType, int, uint, uint, int, FrameFlags)"/>.</summary>
    public void WriteFrame(FrameType type, int stream, uint first = 0, uint second = 0, int length = 4, FrameFlags flags = FrameFlags.None)
    {
        if (HasFailed)
            return;
        try
        {
            Output.AddFrame(type, stream, first, second, length, flags);
        }
        catch (Exception error)
        {
            Break(error);
        }

        ScheduleFlush();
    }

    /// <summary>Returns true if the bytes fit into the output buffer, flushing it first if necessary.</summary>
    public bool TryMakeRoom(int count)
    {
        if (Output.Available < count && Socket.Writable)
            Output.Enlarge();
        if (Output.Available < count && !Output.IsEmpty)
        {
            // The kernel collects these frames until the scheduled flush, so a batch that exceeds the buffer still takes few packets.
            Send(more: true);
            ScheduleFlush();
        }

        return Output.Available >= count || Output.IsEmpty;
    }

    /// <summary>Returns true if the window is open and the buffer has room for a DATA frame that is worth waking a stream.</summary>
    public bool TryMakeRoomForData() => !HasFailed && _window.Sendable > 0 && TryMakeRoom(FrameHeader.DefaultMaxFrameSize / 2);

    /// <summary>Sends the pending frames now. Returns false if the socket is full.</summary>
    public bool TrySendAll()
    {
        if (Socket.Writable && !Output.IsEmpty)
        {
            Send();
            ScheduleFlush();
        }

        return Socket.Writable && Output.IsEmpty;
    }

    /// <summary>Reserves window and buffer space for a stream's DATA.</summary>
    /// <returns>The bytes that the stream may send now, in one frame.</returns>
    public int ReserveData(Http2Stream stream, int length)
    {
        var count = Math.Min(Math.Min(length, FrameHeader.DefaultMaxFrameSize), Math.Min(stream.SendWindow, _window.Sendable));
        if (count <= 0 || !Scheduler.TryAdmit(stream.Ticket, length))
            return 0;
        TryMakeRoom(FrameHeader.Size + count);
        count = Math.Max(Math.Min(count, Output.Available - FrameHeader.Size), 0);
        stream.SendWindow -= count;
        _window.DeductSent(count);
        Scheduler.OnData(stream.Ticket, count);
        if (count > 0)
            OnPayloadFrame();
        return count;
    }

    /// <summary>Queues a stream that has data but cannot send now.</summary>
    public void EnqueueBlocked(Http2Stream stream)
    {
        if (stream.IsHeadPending)
            Streams.EnqueueBlocked(stream);
        else
            Scheduler.Queue.Enqueue(stream.Ticket, loop.Now);
    }

    /// <summary>Schedules a flush for the end of the loop iteration, or shortly after.</summary>
    public void ScheduleFlush()
    {
        if (_isFlushScheduled)
            return;
        _isFlushScheduled = true;
        loop.ScheduleFlush(this);
    }

    /// <summary>Sends the pending frames.</summary>
    public void Flush()
    {
        _isFlushScheduled = false;
        var wasBackedUp = Output.IsBackedUp;
        Send();
        if (HasFailed || (wasBackedUp && !Output.IsBackedUp) || (IsDone && Output.IsEmpty))
            WakeOwner();
        if (Output.IsEmpty)
            WakeBlockedStreams();
    }

    /// <summary>Wakes blocked streams while there is room. Heads go first, because they need no window.</summary>
    protected void WakeBlockedStreams()
    {
        for (var left = Streams.BlockedCount; left > 0 && !HasFailed && Output.Available > FrameHeader.DefaultMaxFrameSize / 2; left--)
            Streams.DequeueBlocked()?.Wake();
        Scheduler.Run();
    }

    protected void Send(bool more = false)
    {
        try
        {
            if (!IsBroken && !Output.Flush(Socket, more))
                HasFailed = IsBroken = true;
        }
        catch (Exception error)
        {
            Break(error);
        }
    }

    // A connection that has lost a frame cannot continue. The next flush ends it, because the caller may be closing one of its streams.
    private void Break(Exception error)
    {
        loop.Contain(error);
        HasFailed = IsBroken = true;
        ScheduleFlush();
    }
}
