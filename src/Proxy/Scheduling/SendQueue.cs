using HaActors.Proxy.Core;

namespace HaActors.Proxy.Scheduling;

/// <summary>
/// Orders the streams of an HTTP/2 or HTTP/3 connection that have data to send. They take turns, but the turn of a ranked stream goes to
/// the most urgent ranked one, within the limits of its <see cref="FairShare"/>. A download or a WebSocket has the same share as without
/// priorities. Times are loop time.
/// </summary>
internal sealed class SendQueue
{
    /// <summary>The bytes of a turn: one HTTP/2 frame or TLS record.</summary>
    public const int TurnSize = 16 * 1024;

    /// <summary>Overtaken streams that are late or have long been silent share one of this many turns.</summary>
    public const int TurnsPerOverdueTurn = 8;

    /// <summary>A client may give up on a response that makes no progress.</summary>
    public const int LongSilenceMilliseconds = 5000;

    /// <summary>About a packet. Less is not worth queueing, and is too little to show that a client reads.</summary>
    public const int SmallSize = 1400;

    private const int MaxCallSize = 4 * TurnSize;

    // As many as a client may have streams (RFC 9218 section 7).
    private const int MaxEarlyUpdates = 100;

    private readonly LinkedList<SendTicket> _waiting = [];
    private Dictionary<long, Priority>? _earlyUpdates;
    private long _turns;
    private long _lastOverdueTurn;
    private long _lastTurnAt;
    private long _unshared;     // bytes that have not been added to the streams' shares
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
        if (Count == 0)
            _unshared = 0;
        ticket.FirstQueuedAt ??= now;
        ticket.QueuedAt = now;
        _waiting.AddLast(ticket.Node);
    }

    public void Remove(SendTicket ticket)
    {
        if (ticket.IsQueued)
            _waiting.Remove(ticket.Node);
    }

    /// <summary>Removes the stream whose turn it is. If it has more data after its turn, it must be queued again.</summary>
    /// <param name="isMemoryShort">True if nothing can be read ahead, so that a response may be overtaken only briefly.</param>
    public SendTicket? Dequeue(long now, bool isMemoryShort = false)
    {
        if (_waiting.First?.Value is not { } first)
            return null;
        _turns++;
        _bypassed = 0;
        if (HasPriorities)
            AddShares();
        var keepsTurn = !HasPriorities || !first.IsRanked || (isMemoryShort && HasWaited(first, now));
        var next = keepsTurn ? first : SelectRanked(first, now);
        _waiting.Remove(next.Node);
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
        _unshared += count;
        if (_progress < SmallSize || now == _restartedAt)
            return;
        _progress = 0;
        _restartedAt = now;
        foreach (var ticket in _waiting)
            ticket.Client?.LastActive = now;
    }

    private static bool HasWaited(SendTicket ticket, long now) => now - ticket.FirstQueuedAt >= FairShare.BriefWaitMilliseconds;

    private static bool GivesWay(SendTicket ticket, SendTicket other) => ticket.Share.GivesWay(ticket, other);

    // A call to an API is not kept waiting as a page's photos and scripts are.
    private static bool IsLate(SendTicket ticket, long now) =>
        ticket.Share.IsLate(ticket) && (ticket.Response.Use == ResponseUse.Other || HasWaited(ticket, now));

    private void AddShares()
    {
        int sharing = 0, certain = 0;
        foreach (var ticket in _waiting)
        {
            sharing += ticket.Share.IsComplete(ticket) ? 0 : 1;
            certain += ticket.Share.IsLate(ticket) ? 0 : 1;
        }

        var bytes = _unshared / Math.Max(sharing, 1);
        var upperBound = Math.Min(_unshared / Math.Max(certain, 1), 2 * bytes);
        foreach (var ticket in _waiting)
        {
            ticket.Share.UpdateSlack(ticket, _unshared, Count);
            ticket.Share.Add(ticket, bytes, upperBound);
        }

        _unshared = 0;
    }

    private SendTicket SelectRanked(SendTicket first, long now)
    {
        var ranking = new Ranking(_waiting);
        var urgent = ranking.FindMostUrgent(first);
        var best = urgent.IsImage ? ranking.FindInPlaceOf(urgent) : urgent;
        if (!GivesWay(urgent, best))
            best = urgent;
        // A script must not wait behind a response to which the others no longer give way.
        if (!GivesWay(first, best) && ranking.FindScript() is { Priority.IsBlocking: true } script && GivesWay(first, script))
            best = script;
        CountDelays(best, now);
        var givesWay = GivesWay(first, best);
        if (_turns - _lastOverdueTurn >= TurnsPerOverdueTurn)
        {
            _lastOverdueTurn = _turns;
            if ((givesWay ? FindOverdue(best, now) : FindNewCall()) is { } overdue)
                return overdue;
        }

        if (!givesWay)
            return first;

        // These streams have used their turns, even if another one gets them.
        MoveToEnd(first);
        if (urgent.IsImage)
            MoveToEnd(urgent);
        return best;
    }

    private void MoveToEnd(SendTicket ticket)
    {
        _waiting.Remove(ticket.Node);
        _waiting.AddLast(ticket.Node);
    }

    private void CountDelays(SendTicket best, long now)
    {
        foreach (var ticket in _waiting)
        {
            if (HasWaited(ticket, now))
                ticket.Share.ReadAhead(ticket);
            if (ticket.IsOvertakenBy(best))
                ticket.Share.OnOvertaken(ticket, best, now - Math.Max(_lastTurnAt, ticket.QueuedAt), now);
        }

        _lastTurnAt = now;
    }

    /// <summary>A short call need not wait until all the responses that no longer give way have had their turns.</summary>
    private SendTicket? FindNewCall()
    {
        foreach (var ticket in _waiting)
        {
            if (ticket.Response is { Use: ResponseUse.Other, Length: <= MaxCallSize } && ticket.Sent < MaxCallSize)
                return ticket;
        }

        return null;
    }

    /// <summary>Returns the late stream that has been silent longest, or else any stream that has long been silent.</summary>
    private SendTicket? FindOverdue(SendTicket best, long now)
    {
        SendTicket? late = null, silent = null;
        foreach (var ticket in _waiting)
        {
            if (!ticket.IsOvertakenBy(best))
                continue;
            if (IsLate(ticket, now) && (late is null || ticket.QueuedAt < late.QueuedAt))
                late = ticket;
            if (now - ticket.QueuedAt >= LongSilenceMilliseconds && (silent is null || ticket.QueuedAt < silent.QueuedAt))
                silent = ticket;
        }

        return late ?? silent;
    }
}
