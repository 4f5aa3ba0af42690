using Akka.Actor;
using Akka.Event;
using HaActors.Actors.Cluster;
using HaActors.Actors.Messages;
using HaActors.Net.Model;

namespace HaActors.Actors.Vip.Handover;

/// <summary>Performs the effects of planned moves: what other nodes are told, and what the system is asked for. The handover actor's own.</summary>
/// <param name="happened">Takes what follows at once.</param>
internal sealed class MovePerformer(
    IUntypedActorContext context, ITimerScheduler timers, HandoverServices services, NodeTimings timings, string self, Action<string, HandoverEvent> happened)
{
    // Beyond the owner's own limit, in case its word that it is done gets lost.
    private static readonly TimeSpan RouteReserve = TimeSpan.FromSeconds(10);

    private readonly ILoggingAdapter _log = context.GetLogger();
    private readonly IActorRef _actor = context.Self;

    public void Perform(VipSettings vip, HandoverEffect effect)
    {
        switch (effect)
        {
            case HandoverEffect.Clear clear:
                context.Parent.Tell(new HandoverMessages.MayTake(vip.Name, clear.IsAgreed));
                if (clear.OfferedBy is { } owner)
                    TellNode(owner, new HandoverMessages.OfferTaken(vip.Name, self));

                break;
            case HandoverEffect.Ask ask:
                TellNode(ask.Owner, new HandoverMessages.AskHandOver(vip.Name, ask.Attempt, self));
                break;
            case HandoverEffect.Answer answer:
                TellNode(answer.Taker, new HandoverMessages.HandOverReady(vip.Name, answer.Attempt, answer.Route)
                {
                    IsNotOwner = !services.Moves[vip.Name].IsMaster,
                });
                break;
            case HandoverEffect.Keep keep:
                Keep(vip, keep.Attempt);
                break;
            case HandoverEffect.Forget forget:
                services.Handover.ForgetAsync(vip, forget.Abort);
                break;
            case HandoverEffect.Redirect redirect:
                Redirect(vip, redirect);
                break;
            case HandoverEffect.Direct:
                services.Handover.DirectAsync(vip);
                break;
            case HandoverEffect.Count count:
                timers.StartSingleTimer((vip.Name, nameof(CountNow)), new CountNow(vip, count.Attempt), UntilCount(services.Time.GetElapsedTime(0), timings.KeptCountInterval));
                break;
            case HandoverEffect.TellTaken taken:
                TellPeers(new HandoverMessages.VipTaken(vip.Name, self, taken.Next));
                break;
            case HandoverEffect.TellEnded ended:
                services.Moves.OnKeepingEnded(vip.Name, ended.Next);
                TellPeers(new HandoverMessages.KeepingEnded(vip.Name, self, ended.Next));
                break;
            case HandoverEffect.StartTimer timer:
                StartTimer(vip, timer.Event, LimitOf(vip, timer.Event));
                break;
            case HandoverEffect.Log log:
                _log.Info("{0}: {1}", vip.Name, log.Text);
                break;
            default:
                throw new InvalidOperationException($"Unknown effect {effect}.");
        }
    }

    public void TellNode(string node, IClusterMessage message)
    {
        if (services.Moves.Picture?.View.Nodes.TryGetValue(node, out var member) == true)
            context.OnNode(member.Address).Tell(message);
    }

    /// <summary>In step for all VIPs, as the system counts for many at once as soon as for one.</summary>
    public static TimeSpan UntilCount(TimeSpan now, TimeSpan interval) => (interval * Math.Floor((now / interval) + 1.5)) - now;

    /// <summary>Counts the connections that are kept.</summary>
    public void Count(CountNow count) => services.Handover.CountAsync(count.Vip).PipeTo(
        _actor, success: left => new MoveHappened(count.Vip.Name, new HandoverEvent.Counted(count.Attempt, left)));

    public void TellPeers(IClusterMessage message)
    {
        foreach (var node in services.Moves.Picture?.View.Nodes.Keys.Where(node => node != self) ?? [])
            TellNode(node, message);
    }

    private TimeSpan LimitOf(VipSettings vip, HandoverEvent due) => due switch
    {
        HandoverEvent.DrainTimedOut => vip.DrainTimeout,
        HandoverEvent.AnswerOverdue => timings.HandoverAskInterval,
        HandoverEvent.TakingTimedOut when services.Moves[vip.Name].Taking is not { Step: TakingStep.Ready } => timings.HandoverAskLimit,
        // A preempting Backup waits for an advert and its Skew_Time.
        _ => timings.HandoverMoveLimit + (4 * vip.AdvertInterval),
    };

    private void StartTimer(VipSettings vip, HandoverEvent due, TimeSpan limit)
    {
        services.Moves.SetLimit(vip.Name, due, services.Time.GetTimestamp() + (long)(limit.TotalSeconds * services.Time.TimestampFrequency));
        timers.StartSingleTimer((vip.Name, due.GetType().Name), new MoveHappened(vip.Name, due), limit);
    }

    private void Keep(VipSettings vip, long attempt)
    {
        if (!vip.MovesConnections)
        {
            happened(vip.Name, new HandoverEvent.Kept(attempt, null));
            return;
        }

        var lifetime = vip.DrainTimeout + timings.HandoverMoveLimit + (4 * vip.AdvertInterval) + RouteReserve;
        services.Handover.KeepAsync(vip, lifetime).PipeTo(
            _actor, success: own => new MoveHappened(vip.Name, new HandoverEvent.Kept(attempt, own is null ? null : KeeperRoute.From(self, own))));
    }

    private void Redirect(VipSettings vip, HandoverEffect.Redirect redirect)
    {
        var limit = vip.DrainTimeout + RouteReserve;
        StartTimer(vip, new HandoverEvent.KeeperGone(redirect.Route.Node, null), limit);
        services.Handover.RedirectAsync(vip, redirect.Route.ToNeighbour()!, limit, redirect.IsOwner).PipeTo(
            _actor, success: done => new MoveHappened(vip.Name, new HandoverEvent.Routed(redirect.Attempt, done)));
    }
}

/// <summary>For the handover actor itself: something has happened to the move of a VIP.</summary>
internal sealed record MoveHappened(string Vip, HandoverEvent Event) : INodeMessage;

/// <summary>For the handover actor itself: it is time to count the connections that are kept.</summary>
internal sealed record CountNow(VipSettings Vip, long Attempt) : INodeMessage;
