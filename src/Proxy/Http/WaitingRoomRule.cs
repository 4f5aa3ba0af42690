using HaActors.Net.Traffic.Stats;
using HaActors.Proxy.Backends;
using HaActors.Proxy.Core;
using HaActors.Proxy.Pipeline;
using HaActors.Proxy.Waiting;

namespace HaActors.Proxy.Http;

/// <summary>What happens to a queued navigation.</summary>
internal enum RoomDecision
{
    Stay,

    /// <summary>It stays, and its arrival counts like a pass, so that no later browser overtakes it.</summary>
    StayRanked,

    /// <summary>It gets the page, although the queue is not too long.</summary>
    Leave,

    /// <summary>It gets the page, and the room opens or stays open.</summary>
    LeaveAndOpen,
}

/// <summary>Decides whether a queued navigation gets the waiting page, and for how long. Changes nothing.</summary>
/// <remarks>
/// The queue should hold just enough requests to keep the servers busy; the other browsers wait outside. A browser that leaves is away for
/// one refresh, in which the servers take that time multiplied by their rate from the queue. If at least so many requests are ahead of
/// it, it loses nothing by leaving. There are three exceptions:
/// <list type="bullet">
/// <item>A queue that is gone within the burst time is no overload.</item>
/// <item>Servers that do not respond are an outage. Requests must then fail, so that status and the cache notice it.</item>
/// <item>Most new clients without a pass are crawlers. Only as many stay as there are slots, in case no browser returns.</item>
/// </list>
/// </remarks>
internal static class WaitingRoomRule
{
    // The refresh grows by a second for each step that a browser has waited. Its maximum limits the wait after the overload has ended.
    private const int MinRefreshSeconds = 1, MaxRefreshSeconds = 5, BackOffStepMilliseconds = 3000;

    // For a browser that has followed a refresh, and has still no pass.
    private const int CookielessRefreshSeconds = 3;

    private const long BurstMilliseconds = 2000;

    // Limits the cost of finding a position in the queue.
    private const int MaxAhead = 1024;

    public static RoomDecision Decide(in WaitingVisit visit, QueueTicket ticket, EventLoop loop)
    {
        var room = visit.Room!;
        var now = loop.Now;
        var hasJustArrived = visit.ReviewAt == 0;
        // While browsers wait outside, none may overtake them through the turns that are reserved for requests without a pass.
        var stay = HasClientsOutside(room, now) ? RoomDecision.StayRanked : RoomDecision.Stay;
        if (!room.IsOpen(now) && now - ticket.Since < GetBurstTime(ticket.Backend))
            return stay;
        if (!room.HasRespondedAfter(hasJustArrived ? now - BurstMilliseconds : Math.Max(ticket.Since, now - BurstMilliseconds)))
            return stay;

        var queued = ticket.Backend.Slots.CountQueued(out var slots);
        var seconds = visit.HasPriority ? GetBackOff(ticket.PassTime, loop) : MinRefreshSeconds;
        var maxAhead = Math.Max(slots, Math.Min((long)(seconds * room.Rate), MaxAhead));
        // The rate is a mean, but all slots can become free at once.
        if (visit.HasPriority)
            maxAhead += Math.Min(slots, MaxAhead);
        if (!hasJustArrived || ticket.HasPass)
            return ticket.Queue!.HasAhead(ticket, maxAhead, queued) ? RoomDecision.LeaveAndOpen : RoomDecision.StayRanked;
        if (queued > maxAhead)
            return RoomDecision.LeaveAndOpen;
        return queued > slots ? RoomDecision.Leave : stay;
    }

    /// <summary>Slow servers may respond too seldom for a review to notice. A stale response is better than the page.</summary>
    public static bool LeavesAtTimeout(RequestContext request, QueueTicket ticket) =>
        request.Waiting.Room!.HasRespondedAfter(ticket.Since) && request.Interceptor is not { CanReplaceFailure: true };

    /// <summary>True if a request that has been served has met an overload.</summary>
    public static bool IsInUse(in WaitingVisit visit, Exchange exchange, long now) =>
        visit.Room!.IsOpen(now) || HasClientsOutside(visit.Room, now)
        || exchange.Search.Assigned - visit.ArrivedAt >= GetBurstTime(exchange.Backend!);

    /// <summary>Returns the milliseconds for which a queue may last without opening the room.</summary>
    public static long GetBurstTime(LoopBackend backend) =>
        Math.Min(BurstMilliseconds, (long)backend.Settings.Balancing.QueueTimeout.TotalMilliseconds / 2);

    /// <summary>Returns the seconds after which a browser that gets the page returns.</summary>
    public static int GetRefresh(RequestContext request, Exchange exchange, EventLoop loop)
    {
        var ticket = exchange.Ticket!;
        var hasPriority = request.Waiting.HasPriority;
        // This browser is near the front, and could miss its turn during a pause. Its time in the queue already limits its request rate.
        if (exchange.Failure is SessionOutcome.QueueTimeout)
            return hasPriority && loop.Now - ticket.Since >= BurstMilliseconds ? 0 : MinRefreshSeconds;
        if (hasPriority)
            return GetBackOff(ticket.PassTime, loop);
        return BrowserContent.RefersToItself(request) ? CookielessRefreshSeconds : MinRefreshSeconds;
    }

    /// <summary>Returns the refresh, in seconds, of a browser that has waited since a Unix time.</summary>
    public static int GetBackOff(long since, EventLoop loop) =>
        (int)Math.Min(MinRefreshSeconds + (Math.Max(0, loop.UnixNow - since) / BackOffStepMilliseconds), MaxRefreshSeconds);

    private static bool HasClientsOutside(WaitingRoom room, long now) => room.HasSentPageAfter(now - (MaxRefreshSeconds * 1000));
}
