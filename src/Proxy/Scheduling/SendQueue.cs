namespace HaActors.Proxy.Scheduling;

/// <summary>
/// Orders the streams of an HTTP/2 or HTTP/3 connection that have data to send. They take turns, but the turn of a ranked stream goes to
/// the most urgent ranked one. A download or a WebSocket therefore has the same share as without priorities. Times are loop time.
/// </summary>
internal sealed class SendQueue
{
    /// <summary>The bytes of a turn: one HTTP/2 frame or TLS record.</summary>
    public const int TurnSize = 16 * 1024;

    /// <summary>Streams that first waited this long ago share one of <see cref="TurnsPerOverdueTurn"/> turns, so none starves.</summary>
    public const int OverdueMilliseconds = 2000;

    public const int TurnsPerOverdueTurn = 8;

    // About a packet. Less is not worth queueing, and is too little to show that a client reads.
    private const int SmallSize = 1400;

    // As many as a client may have streams (RFC 9218 section 7).
    private const int MaxEarlyUpdates = 100;

    private readonly LinkedList<SendTicket> _waiting = [];
    private Dictionary<long, Priority>? _earlyUpdates;
    private long _turns;
    private long _lastOverdueTurn;
    private int _bypassed;      // bytes since the last turn
    private long _progress;     // bytes since the timeouts were last restarted
    private long _restartedAt;

    public int Count => _waiting.Count;

    /// <summary>True once a stream of this connection has had a priority.</summary>
    public bool HasPriorities { get; private set; }

    /// <summary>Prepares the empty queue for another connection.</summary>
    public void Begin()
    {
        HasPriorities = false;
        _earlyUpdates = null;
        _turns = _lastOverdueTurn = _progress = _bypassed = 0;
    }

    /// <summary>Sets the priority of a new request. An update that has arrived before it overrides its header.</summary>
    public void Open(SendTicket ticket, Priority? header)
    {
        if (_earlyUpdates is not null && _earlyUpdates.Remove(ticket.Id, out var updated))
            Update(ticket, updated);
        else if (header is { } priority)
            Update(ticket, priority);
    }

    public void Update(SendTicket ticket, Priority priority)
    {
        ticket.Priority = priority;
        HasPriorities = true;
    }

    /// <summary>Keeps an update for a request that has not begun.</summary>
    public void UpdateEarly(long stream, Priority priority)
    {
        _earlyUpdates ??= [];
        if (_earlyUpdates.Count == MaxEarlyUpdates)
            _earlyUpdates.Clear();
        _earlyUpdates[stream] = priority;
    }

    /// <summary>Queues a stream, unless it is already queued.</summary>
    public void Enqueue(SendTicket ticket, long now)
    {
        if (ticket.IsQueued)
            return;
        ticket.FirstQueuedAt ??= now;
        _waiting.AddLast(ticket.Node);
    }

    public void Remove(SendTicket ticket)
    {
        if (ticket.IsQueued)
            _waiting.Remove(ticket.Node);
    }

    /// <summary>Removes the stream whose turn it is. If it has more data after its turn, it must be queued again.</summary>
    public SendTicket? Dequeue(long now)
    {
        if (_waiting.First?.Value is not { } first)
            return null;
        _turns++;
        _bypassed = 0;
        var next = HasPriorities && first.IsRanked ? SelectRanked(first, now) : first;
        _waiting.Remove(next.Node);
        next.LastTurn = _turns;
        return next;
    }

    /// <summary>Returns true if a short message may be sent without a turn. Such messages get at most half of a busy link.</summary>
    public bool TryBypass(SendTicket ticket, int length)
    {
        if (ticket.IsQueued || (length > SmallSize && !ticket.IsInteractive) || _bypassed + length > TurnSize)
            return false;
        _bypassed += length;
        return true;
    }

    /// <summary>Counts bytes that the client has accepted. The queued streams are then not stalled, so their timeouts restart.</summary>
    public void OnProgress(int count, long now)
    {
        _progress += count;
        if (_progress < SmallSize || now == _restartedAt)
            return;
        _progress = 0;
        _restartedAt = now;
        foreach (var ticket in _waiting)
            ticket.Client?.LastActive = now;
    }

    private SendTicket SelectRanked(SendTicket first, long now)
    {
        var best = FindMostUrgent(first);
        if (_turns - _lastOverdueTurn >= TurnsPerOverdueTurn)
        {
            _lastOverdueTurn = _turns;
            if (FindOverdue(best, now) is { } overdue)
                return overdue;
        }

        // The first stream has used its turn, even if another one gets it.
        _waiting.RemoveFirst();
        _waiting.AddLast(first.Node);
        return best;
    }

    private SendTicket FindMostUrgent(SendTicket first)
    {
        var best = first;
        foreach (var ticket in _waiting)
        {
            if (ticket.IsRanked && ticket.Precedes(best))
                best = ticket;
        }

        // A single incremental response, such as a page's main photo, keeps its place among the equally urgent ones.
        return FindSingle(best.Priority with { IsIncremental = true }) is { } single && single.Id < best.Id ? single : best;
    }

    private SendTicket? FindSingle(Priority priority)
    {
        SendTicket? found = null;
        foreach (var ticket in _waiting)
        {
            if (!ticket.IsRanked || ticket.Priority != priority)
                continue;
            if (found is not null)
                return null;
            found = ticket;
        }

        return found;
    }

    private SendTicket? FindOverdue(SendTicket best, long now)
    {
        SendTicket? found = null;
        foreach (var ticket in _waiting)
        {
            var isOvertaken = ticket.Priority != best.Priority || best.Precedes(ticket);
            var isOverdue = ticket.IsRanked && isOvertaken && now - ticket.FirstQueuedAt >= OverdueMilliseconds;
            if (isOverdue && (found is null || ticket.LastTurn < found.LastTurn))
                found = ticket;
        }

        return found;
    }
}
