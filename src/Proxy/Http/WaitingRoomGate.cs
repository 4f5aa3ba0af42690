using HaActors.Net.Traffic;
using HaActors.Net.Traffic.Stats;
using HaActors.Proxy.Backends;
using HaActors.Proxy.Core;
using HaActors.Proxy.Pipeline;

namespace HaActors.Proxy.Http;

/// <summary>
/// Applies <c>waiting-room</c> to the requests of one loop. A pass sets a request's position in the queue. A navigation leaves the queue
/// for the waiting page if the requests ahead of it outlast its refresh, so the servers stay busy and no later browser overtakes it. A
/// request that finds a free slot, or whose servers have stopped responding, is left alone. Used only on the loop's thread.
/// </summary>
internal sealed class WaitingRoomGate(EventLoop loop)
{
    // A queue that is gone within this time is a burst, and opens no room.
    private const long BurstMilliseconds = 2000;
    private const long ReviewMilliseconds = 1000;

    // The refresh grows by a second for each step that a browser has waited. Its maximum limits the wait after the overload has ended.
    private const int MinRefreshSeconds = 1, MaxRefreshSeconds = 5, BackOffStepMilliseconds = 3000;

    // For a browser that has followed a refresh, and has still no pass.
    private const int CookielessRefreshSeconds = 3;

    // Limits the cost of finding a position in the queue.
    private const int MaxAhead = 1024;

    private TicketKeyRing Keys => loop.Layers.Get<TicketKeyRing>();

    /// <summary>Call it for a site with a waiting room, before the request asks for a server.</summary>
    public void Prepare(RequestContext request, Exchange exchange)
    {
        var rules = request.BackendRules!;
        var backend = exchange.Backend!;
        // A path without the key may share its servers with one that has it.
        if ((rules.WaitingRoom is null ? backend.WaitingRoom : backend.GetOrAddWaitingRoom()) is not { } room)
            return;
        ref var visit = ref request.Waiting;
        var isNavigation = BrowserContent.IsNavigation(request);
        visit.MayGetPage = isNavigation && rules.WaitingRoom is not null
            && !request.Frontend.Limits.Guard.IsAllowed(request.Client.Source.AddressBytes);
        if (visit.Pass.IssuedAt == 0 || !rules.PassCookie!.IsValid(visit.Pass, Keys, loop.UnixNow))
            visit.Pass = default;
        else
            visit.UsesPass = room.Usage.TryCharge(visit.Pass.Id, isNavigation, room.Responses);
        if (visit.UsesPass)
            (exchange.Ticket ??= new QueueTicket(exchange)).PassTime = visit.Pass.IssuedAt;
    }

    /// <summary>Call it after each event of a queued request that may get the page. Returns true if it must get it now.</summary>
    public bool MustLeave(RequestContext request, Exchange exchange)
    {
        if (exchange.Failure is SessionOutcome.QueueTimeout)
            return MustLeaveAtTimeout(request, exchange);
        ref var visit = ref request.Waiting;
        if (loop.Now < visit.ReviewAt)
            return false;
        var backend = exchange.Backend!;
        var burst = Math.Min(BurstMilliseconds, (long)backend.Settings.Balancing.QueueTimeout.TotalMilliseconds / 2);
        var hasArrived = visit.ReviewAt == 0;
        visit.ReviewAt = loop.Now + Math.Min(ReviewMilliseconds, burst);
        var ticket = exchange.Ticket!;
        var room = backend.WaitingRoom!;
        ticket.IsNavigation = true;
        var mustLeave = IsFarBack(request, exchange, burst, hasArrived);
        // While browsers wait outside, none may overtake them through the turns that are reserved for requests without a pass.
        if (!mustLeave && room.HasSentPageAfter(loop.Now - (MaxRefreshSeconds * 1000)))
            RankByArrival(ticket);
        else if (mustLeave && !hasArrived && !ticket.HasPass)
            RankAllByArrival(ticket.Queue!);
        return mustLeave;
    }

    /// <summary>Sets the response of a request that has left the queue.</summary>
    public void Respond(RequestContext request, Exchange exchange)
    {
        var ticket = exchange.Ticket!;
        var room = exchange.Backend!.WaitingRoom!;
        var pass = request.Waiting.Pass;
        if (request.Waiting.UsesPass)
            room.Usage.Refund(pass.Id);
        var refresh = exchange.Failure is SessionOutcome.QueueTimeout ? GetRefreshAtTimeout(request, ticket) : GetRefresh(request, ticket);
        var waited = GetWait(ticket);
        var needsPass = pass.IssuedAt == 0;
        room.CountPage(loop.Index, loop.Now, loop.Now + (refresh * 1000), waited + (refresh * 1000), needsPass);
        WaitingPage.Respond(request, refresh, needsPass ? loop.UnixNow - waited : null, Keys.Current);
    }

    // Slow servers may respond too seldom for a review to notice. A stale response from the cache is better than the page.
    private static bool MustLeaveAtTimeout(RequestContext request, Exchange exchange) =>
        exchange.Backend!.WaitingRoom!.HasRespondedAfter(exchange.Ticket!.Since) && request.Interceptor is not { CanReplaceFailure: true };

    private bool IsFarBack(RequestContext request, Exchange exchange, long burst, bool hasArrived)
    {
        var backend = exchange.Backend!;
        var ticket = exchange.Ticket!;
        var room = backend.WaitingRoom!;
        if (!room.IsOpen(loop.Now) && loop.Now - ticket.Since < burst)
            return false;
        // Without responses, this is an outage. The request must then fail, so that status and the cache notice it.
        if (!room.HasRespondedAfter(hasArrived ? loop.Now - BurstMilliseconds : Math.Max(ticket.Since, loop.Now - BurstMilliseconds)))
            return false;

        var queued = backend.CountQueued(out var slots);
        var seconds = request.Waiting.UsesPass ? GetRefresh(request, ticket) : MinRefreshSeconds;
        var maxAhead = Math.Max(slots, Math.Min((long)(seconds * room.Rate), MaxAhead));
        // The rate is a mean, but all slots can become free at once.
        if (request.Waiting.UsesPass)
            maxAhead += Math.Min(slots, MaxAhead);
        var isLast = hasArrived && !ticket.HasPass;
        if (isLast ? queued > maxAhead : ticket.Queue!.HasAhead(ticket, maxAhead, queued))
        {
            room.Open(loop.Now);
            return true;
        }

        // A few clients without a pass keep the servers busy, in case none of the others returns.
        if (isLast)
            return queued > slots;
        // It has arrived before the room opened, so the passes of later browsers must not overtake it.
        RankByArrival(ticket);
        return false;
    }

    /// <summary>For the browsers that were queued when the room opened.</summary>
    private void RankAllByArrival(WaitQueue queue)
    {
        var unixOffset = loop.UnixNow - loop.Now;
        var next = queue.GetFirst(isReserved: true);
        while (next is { } ticket)
        {
            next = ticket.Next;
            if (ticket.IsNavigation)
                queue.GivePass(ticket, ticket.Since + unixOffset);
        }
    }

    private void RankByArrival(QueueTicket ticket)
    {
        if (!ticket.HasPass)
            ticket.Queue!.GivePass(ticket, loop.UnixNow - GetWait(ticket));
    }

    private long GetWait(QueueTicket ticket) => ticket.HasPass ? Math.Max(0, loop.UnixNow - ticket.PassTime) : loop.Now - ticket.Since;

    // This browser is near the front, and could miss its turn during a pause. Its time in the queue already limits its request rate.
    private int GetRefreshAtTimeout(RequestContext request, QueueTicket ticket) =>
        request.Waiting.UsesPass && loop.Now - ticket.Since >= BurstMilliseconds ? 0 : MinRefreshSeconds;

    private int GetRefresh(RequestContext request, QueueTicket ticket)
    {
        if (request.Waiting.UsesPass)
            return (int)Math.Min(MinRefreshSeconds + (GetWait(ticket) / BackOffStepMilliseconds), MaxRefreshSeconds);
        return BrowserContent.RefersToItself(request) ? CookielessRefreshSeconds : MinRefreshSeconds;
    }
}
