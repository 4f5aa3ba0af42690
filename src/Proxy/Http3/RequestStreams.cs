using HaActors.Net.Native.Quic;
using HaActors.Proxy.Frontends;
using HaActors.Proxy.Http2;
using HaActors.Proxy.Scheduling;

namespace HaActors.Proxy.Http3;

/// <summary>
/// The streams of one connection, and the limits that they share. The libraries' events only change a stream's state; its request learns
/// of them in <see cref="Dispatch"/>. Used only on the loop's thread.
/// </summary>
internal sealed class RequestStreams(Http3LoopState shared, QuicSession session) : IQuicHandler
{
    // Unread uploads up to this size do not use the connection's window, so a slow server does not hold up the client's other requests.
    private const int MaxUnread = 8 << 20, MaxUnreadIfShort = 256 << 10;

    private readonly Dictionary<long, Http3Stream> _streams = [];
    private readonly Queue<Http3Stream> _changed = [];
    private FloodMeter _resets;
    private FloodMeter _priorityUpdates;
    private int _unread;
    private int _withheld;      // received bytes for which the connection's window has not been extended

    public QuicSession Session => session;

    public SendQueue Queue { get; } = new();

    /// <summary>The requests in progress. A stream outlasts its request until the client has acknowledged the response.</summary>
    public int Requests { get; private set; }

    /// <summary>The response bytes that the streams hold.</summary>
    public int Unacknowledged { get; private set; }

    public bool IsEmpty => _streams.Count == 0;

    /// <summary>True if a stream without a request waits for the client.</summary>
    public bool HasStalled => _streams.Count > Requests;

    public bool HasServed { get; private set; }

    /// <summary>True once the client has cancelled too many requests (Rapid Reset, CVE-2023-44487) or sent too many updates.</summary>
    public bool IsFlooded { get; private set; }

    public void Begin()
    {
        HasServed = IsFlooded = false;
        Requests = Unacknowledged = _unread = _withheld = 0;
        _resets.Begin(shared.Loop.Now);
        _priorityUpdates.Begin(shared.Loop.Now);
        Queue.Begin();
    }

    /// <summary>Aborts all requests and frees their streams.</summary>
    public void End()
    {
        // The end of one request can start another one that waits for the same server.
        foreach (var stream in _streams.Values)
            stream.OnClosed();
        foreach (var stream in _streams.Values)
            stream.Release();
        _streams.Clear();
        _changed.Clear();
    }

    public void MarkChanged(Http3Stream stream)
    {
        if (!stream.IsQueued)
            _changed.Enqueue(stream);
        stream.IsQueued = true;
        session.ScheduleResume();
    }

    public void Dispatch()
    {
        while (_changed.TryDequeue(out var stream))
        {
            stream.IsQueued = false;
            stream.Dispatch();
            if (stream is { IsFinished: true, IsQueued: false } && _streams.Remove(stream.Id))
                stream.Release();
        }

        ReleaseWindow(0);
    }

    /// <summary>Counts a new request. Returns false if it must be refused.</summary>
    public bool TryAddRequest()
    {
        if (!session.AllowsKeepAlive)
            session.BeginShutdown();
        if (Requests >= QuicConnection.MaxRequests || IsFlooded || session.Admission == AdmissionState.Refused)
            return false;
        if (Requests > 0 && !shared.Loop.Frontends.Shedder.TryAdmitConcurrentStream(session.Frontend))
            return false;
        HasServed = true;
        CountRequests(1);
        return true;
    }

    public void RemoveRequest() => CountRequests(-1);

    public void CountUnacknowledged(int change)
    {
        // The client has had nothing to acknowledge, so it was not stalled.
        if (Unacknowledged == 0 && change > 0)
            OnProgress();
        Unacknowledged += change;
    }

    public void CountResponse()
    {
        _resets.EarnTokens(1);
        // As many as a response with one DATA frame earns in HTTP/2.
        _priorityUpdates.EarnTokens(4);
    }

    public void CountReset(int cost) => IsFlooded |= !_resets.TrySpend(cost, shared.Loop.Now);

    /// <param name="count">The body bytes that were read or discarded.</param>
    public void ReleaseWindow(int count)
    {
        _unread -= count;
        var excess = Math.Max(0, _unread - (shared.IsMemoryShort ? MaxUnreadIfShort : MaxUnread));
        if (_withheld <= excess)
            return;
        session.Quic.ExtendWindow(_withheld - excess);
        _withheld = excess;
    }

    void IQuicHandler.OnField(long stream, ReadOnlySpan<byte> name, ReadOnlySpan<byte> value) => Get(stream).Input.AddField(name, value);

    void IQuicHandler.OnHeadEnd(long stream) => Change(stream).Input.EndHead();

    void IQuicHandler.OnData(long stream, ReadOnlySpan<byte> data)
    {
        _unread += data.Length;
        _withheld += data.Length;
        Change(stream).Input.AddData(data);
        OnProgress();
    }

    void IQuicHandler.OnRequestEnd(long stream) => Change(stream).Input.End();

    void IQuicHandler.OnCancelled(long stream) => Change(stream).OnCancelled();

    void IQuicHandler.OnPriorityUpdate(long stream, ReadOnlySpan<byte> value)
    {
        if (!session.FollowsPriorities)
            return;
        IsFlooded |= !_priorityUpdates.TrySpend(FloodMeter.Expensive, shared.Loop.Now);
        if (PriorityField.Parse(value) is not { } priority)
            return;
        if (_streams.TryGetValue(stream, out var open) && !open.AwaitsHead)
            Queue.Update(open.Ticket, priority);
        else
            Queue.UpdateEarly(stream, priority);
    }

    long? IQuicHandler.StartNextTurn()
    {
        if (Queue.Dequeue(shared.Loop.Now, shared.IsMemoryShort)?.Stream is not Http3Stream stream)
            return null;
        _priorityUpdates.EarnTokens(2);
        stream.StartTurn();
        return stream.Id;
    }

    ReadOnlySpan<byte> IQuicHandler.TakeBody(long stream, out BodyEnd end) => _streams[stream].TakeBody(out end);

    void IQuicHandler.OnAcknowledged(long stream, int count)
    {
        _streams[stream].OnAcknowledged(count);
        Queue.OnProgress(count, shared.Loop.Now);
        OnProgress();
    }

    void IQuicHandler.OnClosed(long stream) => Change(stream).OnClosed();

    private void OnProgress() => session.Client.LastActive = shared.Loop.Now;

    private void CountRequests(int change)
    {
        Requests += change;
        session.Quic.SetKeepAlive(Requests > 0);
        OnProgress();
    }

    private Http3Stream Change(long id)
    {
        var stream = Get(id);
        MarkChanged(stream);
        return stream;
    }

    private Http3Stream Get(long id)
    {
        if (_streams.TryGetValue(id, out var stream))
            return stream;
        stream = _streams[id] = shared.Streams.Rent();
        stream.Open(this, id);
        return stream;
    }
}
