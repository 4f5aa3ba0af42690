using HaActors.Net.Traffic;
using HaActors.Net.Traffic.Stats;
using HaActors.Net.Wire.Http1;
using HaActors.Proxy.Backends;
using HaActors.Proxy.Content;
using HaActors.Proxy.Core;
using HaActors.Proxy.Pipeline;
using HaActors.Proxy.Waiting;

namespace HaActors.Proxy.Http;

/// <summary>
/// Applies <c>waiting-room</c> to the requests of one loop. It sets a request's position in the queue, and performs what
/// <see cref="WaitingRoomRule"/> decides. A request that finds a free slot is left alone. Used only on the loop's thread.
/// </summary>
internal sealed class WaitingRoomGate(EventLoop loop)
{
    private const long ReviewMilliseconds = 1000;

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
        visit.Room = room;
        visit.ArrivedAt = loop.Now;
        visit.MayGetPage = isNavigation && rules.WaitingRoom is not null
            && !request.Frontend.Limits.Guard.IsAllowed(request.Client.Source.AddressBytes);
        if (visit.Pass.IssuedAt == 0 || !rules.PassCookie!.IsValid(visit.Pass, Keys, loop.UnixNow))
            visit.Pass = default;
        else
            visit.UsesPass = room.Usage.TryCharge(visit.Pass.Id, isNavigation, room.Responses);
        if (visit.RedirectPass.IssuedAt != 0 && !TryUseRedirectPass(request))
            visit.RedirectPass = default;
        if (GetRank(request) is not { } rank)
            return;
        visit.HasPriority = true;
        (exchange.Ticket ??= new QueueTicket(exchange)).PassTime = rank;
    }

    /// <summary>Call it after each event of a queued request that may get the page. Returns true if it must get it now.</summary>
    public bool MustLeave(RequestContext request, Exchange exchange)
    {
        var ticket = exchange.Ticket!;
        if (exchange.Failure is SessionOutcome.QueueTimeout)
            return WaitingRoomRule.LeavesAtTimeout(request, ticket);
        ref var visit = ref request.Waiting;
        if (loop.Now < visit.ReviewAt)
            return false;

        var decision = WaitingRoomRule.Decide(visit, ticket, loop);
        ticket.IsNavigation = true;
        if (decision == RoomDecision.StayRanked && !ticket.HasPass)
            RankByArrival(ticket);
        if (decision == RoomDecision.LeaveAndOpen)
            visit.Room!.Open(loop.Now);
        // This request was queued before the room opened, and so were those ahead of it.
        if (decision == RoomDecision.LeaveAndOpen && visit.ReviewAt != 0 && !ticket.HasPass)
            RankAllByArrival(ticket.Queue!);
        visit.ReviewAt = loop.Now + Math.Min(ReviewMilliseconds, WaitingRoomRule.GetBurstTime(ticket.Backend));
        return decision is RoomDecision.Leave or RoomDecision.LeaveAndOpen;
    }

    /// <summary>Sets the response of a request that has left the queue.</summary>
    public void Respond(RequestContext request, Exchange exchange)
    {
        ref var visit = ref request.Waiting;
        Refund(request);
        var refresh = WaitingRoomRule.GetRefresh(request, exchange, loop);
        var waited = visit.UsesPass ? Math.Max(0, loop.UnixNow - visit.Pass.IssuedAt) : loop.Now - visit.ArrivedAt;
        var needsPass = visit.Pass.IssuedAt == 0;
        visit.Room!.CountPage(loop.Index, loop.Now, loop.Now + (refresh * 1000), waited + (refresh * 1000));
        if (needsPass)
            visit.Room.CountPass();
        var key = Keys.Current;
        var pass = needsPass ? WaitingPass.Create(loop.UnixNow - waited) : visit.Pass.Renew(WaitingPass.WaitingAge, key, loop.UnixNow);
        WaitingPage.Respond(request, refresh, pass, key);
    }

    /// <summary>Call it when a request that may get the page fails with 503. A browser with a pass then tries again.</summary>
    /// <param name="page">The error response.</param>
    public void AddRefresh(RequestContext request, Exchange exchange, ReadOnlySpan<byte> page)
    {
        var since = request.Waiting.Pass.IssuedAt;
        if (since == 0)
            return;
        if (exchange.Search.Connected < 0)
            Refund(request);
        if (HeaderLines.TryFind(page[..(page.IndexOf("\r\n\r\n"u8) + 2)], "refresh"u8, out _))
            return;
        var line = new HeadWriter(stackalloc byte[32]);
        line.Add("Refresh: "u8);
        line.Add(WaitingRoomRule.GetBackOff(since, loop));
        line.Add("\r\n"u8);
        request.ResponseHeaders.TryAppend(line.Written);
    }

    private bool TryUseRedirectPass(RequestContext request)
    {
        var pass = request.Waiting.RedirectPass;
        return RedirectTarget.Hash(request.Head.Path(request.Bytes), request.Head.Query(request.Bytes)) is { } target
            && request.BackendRules!.PassCookie!.IsValidFor(target, pass, Keys, loop.UnixNow)
            && request.Waiting.Room!.Usage.Redirects.TryCharge(pass.Id, loop.Now);
    }

    /// <summary>Returns the <see cref="QueueTicket.PassTime"/>, or null for a request without priority.</summary>
    private long? GetRank(RequestContext request)
    {
        ref var visit = ref request.Waiting;
        if (visit.RedirectPass.IssuedAt != 0)
            return loop.UnixNow - WaitingPass.Lifetime;
        long? passTime = visit.UsesPass ? visit.Pass.IssuedAt : null;
        return request.IsAdmittedByCondition ? WaitingPass.GetAdmittedRank(passTime, loop.UnixNow) : passTime;
    }

    /// <summary>Takes back what a navigation that has reached no server has cost its pass and its client.</summary>
    private void Refund(RequestContext request)
    {
        ref var visit = ref request.Waiting;
        var usage = visit.Room!.Usage;
        if (visit.UsesPass)
            usage.Refund(visit.Pass.Id);
        if (visit.Pass.IssuedAt != 0 && usage.FreeRefreshes.TryCharge(visit.Pass.Id, loop.Now))
            request.RefundLimits();
    }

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

    private void RankByArrival(QueueTicket ticket) => ticket.Queue!.GivePass(ticket, ticket.Since + loop.UnixNow - loop.Now);
}
