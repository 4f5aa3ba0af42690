using System.Buffers.Binary;
using System.Diagnostics;
using HaActors.Net.Wire.Http2;

namespace HaActors.Net.Proxy.Http2;

/// <summary>
/// The sending side of an HTTP/2 connection: shares room and window among its streams, in turn, and sends what they have written together. Used by the loop's thread.
/// </summary>
internal abstract class Http2Sender(EventLoop loop)
{
    // Bounds the estimate for a peer that delays its acknowledgement. A geostationary satellite link takes about 600 ms.
    private const long MaxRoundTripMicroseconds = 1_000_000;

    private bool _isFlushing;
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

    /// <summary>Carries the frames.</summary>
    public Connection Socket { get; private set; } = null!;

    public FrameOutput Output { get; } = new(loop.Memory);

    public FieldMemo Fields => loop.Streams.Fields;

    /// <summary>What the peer lets us send in a new stream.</summary>
    public int FirstWindow { get; protected set; }

    /// <summary>Open streams.</summary>
    public int Count => Streams.Count;

    /// <summary>No frame counts any more: the peer has broken the rules, the socket is broken, or we have ended it.</summary>
    public bool HasFailed { get; protected set; }

    /// <summary>The socket is broken.</summary>
    protected bool IsBroken { get; private set; }

    protected ref ConnectionWindow Window => ref _window;

    private ConnectionWindow _window;

    /// <param name="window">The initial receive window of the connection, in bytes.</param>
    protected void Begin(Connection socket, int window)
    {
        (Socket, FirstWindow, HasFailed, IsBroken) = (socket, StreamMemory.Window, false, false);
        (MustResizeTable, _settingsSentAt, _roundTrip) = (false, Microseconds, -1);
        _window.Begin(window);
        _controlFrames.Begin(loop.Now);
    }

    /// <summary>
    /// The round trip in microseconds: the time until the peer acknowledged our SETTINGS, or the time so far. Unlike the kernel's
    /// estimate it includes TCP proxies on the way, and unlike PING it cannot trip the peer's own flood limit.
    /// </summary>
    public long RoundTrip(long now) => Math.Min(_roundTrip >= 0 ? _roundTrip : now - _settingsSentAt, MaxRoundTripMicroseconds);

    protected void OnSettingsAcknowledged() => _roundTrip = RoundTrip(Microseconds);

    /// <summary>
    /// Notes a frame with headers or payload, in either direction. gRPC measures the bandwidth by following each with a PING, and
    /// sometimes with SETTINGS.
    /// </summary>
    protected void OnPayloadFrame() => _controlFrames.Earn(2);

    /// <summary>Sends the header block that was written to <see cref="FrameOutput.NextHeaderBlock"/>.</summary>
    public void WriteHeaders(Http2Stream stream, int length, bool isEnd)
    {
        if (stream.IsUnbegun)
            OnWritingHead(stream);
        Output.AddHeaders(stream.Id, length, isEnd);
        MustResizeTable = false;
        OnPayloadFrame();
    }

    /// <summary>The head of a request or response is about to be framed.</summary>
    protected abstract void OnWritingHead(Http2Stream stream);

    /// <summary>It has nothing to do any more, once all is sent.</summary>
    protected virtual bool IsDone => false;

    /// <summary>More may soon follow what is written, and is to leave with it: sending costs as much as all else that is done for a small answer.</summary>
    public virtual bool ExpectsMore => false;

    /// <summary>There is something to do: frames can be read again, or the connection has failed.</summary>
    protected abstract void Rouse();

    /// <summary>Begins our side of the connection.</summary>
    protected void SaySettings(int window, params ReadOnlySpan<(Http2Setting Name, uint Value)> settings)
    {
        var length = 6 * settings.Length;
        var frame = Output.Next(FrameHeader.Size + length);
        new FrameHeader(length, FrameType.Settings, FrameFlags.None, 0).Write(frame);
        for (var i = 0; i < settings.Length; i++)
        {
            BinaryPrimitives.WriteUInt16BigEndian(frame[(FrameHeader.Size + (6 * i))..], (ushort)settings[i].Name);
            BinaryPrimitives.WriteUInt32BigEndian(frame[(FrameHeader.Size + (6 * i) + 2)..], settings[i].Value);
        }

        Output.Add(FrameHeader.Size + length);
        Say(FrameType.WindowUpdate, 0, (uint)(window - StreamMemory.Window));
    }

    /// <summary>Sends a small frame, as <see cref="FrameOutput.Add(FrameType, int, uint, uint, int, FrameFlags)"/>.</summary>
    public void Say(FrameType type, int stream, uint first = 0, uint second = 0, int length = 4, FrameFlags flags = FrameFlags.None)
    {
        if (HasFailed)
            return;
        Output.Add(type, stream, first, second, length, flags);
        FlushLater();
    }

    /// <summary>Whether so many bytes fit into what will be sent next.</summary>
    public bool HasRoom(int count)
    {
        if (Output.Room < count && !Output.IsEmpty)
            Send();
        return Output.Room >= count || Output.IsEmpty;
    }

    /// <summary>Lets a stream send DATA.</summary>
    /// <returns>Bytes that it may send now, in one frame.</returns>
    public int Grant(Http2Stream stream, int most)
    {
        most = Math.Min(Math.Min(most, FrameHeader.LeastMaxLength), Math.Min(stream.Window, _window.Sendable));
        if (most <= 0)
            return 0;
        HasRoom(FrameHeader.Size + most);
        most = Math.Max(Math.Min(most, Output.Room - FrameHeader.Size), 0);
        stream.Window -= most;
        _window.Send(most);
        if (most > 0)
            OnPayloadFrame();
        return most;
    }

    /// <summary>A stream has something to send that does not go now.</summary>
    public void Await(Http2Stream stream) => Streams.Await(stream);

    /// <summary>Has all leave when the loop's turn ends, or soon after it.</summary>
    public void FlushLater()
    {
        if (_isFlushing)
            return;
        _isFlushing = true;
        loop.Streams.FlushLater(this);
    }

    /// <summary>Sends what is to be sent.</summary>
    public void Flush()
    {
        _isFlushing = false;
        var wasCrowded = Output.IsCrowded;
        Send();
        if (HasFailed || (wasCrowded && !Output.IsCrowded) || (IsDone && Output.IsEmpty))
            Rouse();
        if (Output.IsEmpty)
            WakeWaiting();
    }

    /// <summary>Has those go on that wait for room or window, the first one first, while there is some.</summary>
    protected void WakeWaiting()
    {
        for (var left = Streams.Waiting; left > 0 && !HasFailed && Output.Room > FrameHeader.LeastMaxLength / 2; left--)
            Streams.NextWaiting()?.Wake();
    }

    protected void Send()
    {
        if (!Output.Flush(Socket))
            HasFailed = IsBroken = true;
    }
}
