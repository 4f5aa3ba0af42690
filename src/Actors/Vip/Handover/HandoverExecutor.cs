using Akka.Actor;
using Akka.Event;
using HaActors.Actors.Cluster;
using HaActors.Actors.Common;
using HaActors.Actors.Messages;
using HaActors.Actors.Model;
using HaActors.Net.Model.Vips;

namespace HaActors.Actors.Vip.Handover;

/// <summary>
/// Performs the effects of planned moves: messages to other nodes and changes to the kernel. Owned by the handover actor.
/// </summary>
/// <param name="raise">A callback for the events that an effect produces synchronously.</param>
internal sealed class HandoverExecutor(
    IUntypedActorContext context,
    ITimerScheduler timers,
    HandoverServices services,
    NodeTimings timings,
    string self,
    Action<string, HandoverEvent> raise)
{
    // Added to the previous owner's drain timeout to get the lifetime of redirects and kept addresses. They must expire by themselves in
    // case the message that the drain has completed is lost.
    private static readonly TimeSpan RouteMargin = TimeSpan.FromSeconds(10);

    private readonly ILoggingAdapter _log = context.GetLogger();
    private readonly IActorRef _actor = context.Self;

    public void Perform(VipSettings vip, HandoverEffect effect)
    {
        switch (effect)
        {
            case HandoverEffect.AllowTakeover clear:
                context.Parent.Tell(new HandoverMessages.TakeoverPrepared(vip.Name, clear.IsAgreed));
                if (clear.OfferedBy is { } owner)
                    SendToNode(owner, new HandoverMessages.OfferTaken(vip.Name, self));

                break;
            case HandoverEffect.SendRequest ask:
                SendToNode(ask.Owner, new HandoverMessages.AskHandOver(vip.Name, ask.Attempt, self));
                break;
            case HandoverEffect.SendReply reply:
                SendToNode(reply.NewOwner, new HandoverMessages.HandOverReady(vip.Name, reply.Attempt, reply.Route)
                {
                    IsNotOwner = !services.Moves[vip.Name].IsMaster,
                });
                break;
            case HandoverEffect.KeepConnections keep:
                KeepConnections(vip, keep.Attempt);
                break;
            case HandoverEffect.StopKeepingConnections forget:
                services.Handover.StopKeepingAsync(vip, forget.Abort);
                break;
            case HandoverEffect.Redirect redirect:
                Redirect(vip, redirect);
                break;
            case HandoverEffect.StopRedirect:
                services.Handover.StopRedirectAsync(vip);
                break;
            case HandoverEffect.CountConnections count:
                timers.StartSingleTimer(
                    (vip.Name, nameof(CountNow)),
                    new CountNow(vip, count.Attempt),
                    DelayUntilNextCount(services.Time.GetElapsedTime(0), timings.KeptCountInterval));
                break;
            case HandoverEffect.BroadcastNewOwner taken:
                Broadcast(new HandoverMessages.VipTaken(vip.Name, self, taken.Next));
                break;
            case HandoverEffect.BroadcastKeepingEnded ended:
                services.Moves.OnKeepingEnded(vip.Name, ended.Next);
                Broadcast(new HandoverMessages.KeepingEnded(vip.Name, self, ended.Next));
                break;
            case HandoverEffect.StartTimer timer:
                StartTimer(vip, timer.Event, TimeoutOf(vip, timer.Event));
                break;
            case HandoverEffect.Log log:
                _log.Info("{0}: {1}", vip.Name, log.Text);
                break;
            default:
                throw new InvalidOperationException($"Unknown effect {effect}.");
        }
    }

    public void SendToNode(string node, IClusterMessage message)
    {
        if (services.Moves.Snapshot?.View.Nodes.TryGetValue(node, out var member) == true)
            context.SelectOnNode(member.Address).Tell(message);
    }

    /// <summary>
    /// Returns the delay until the next connection count. It is rounded so that all VIPs are counted together, because the kernel counts
    /// the connections of many VIPs as quickly as those of one.
    /// </summary>
    public static TimeSpan DelayUntilNextCount(TimeSpan now, TimeSpan interval) => (interval * Math.Floor((now / interval) + 1.5)) - now;

    /// <summary>Counts the connections that this node still serves after the VIP has moved away.</summary>
    public void CountKeptConnections(CountNow count) => services.Handover.CountConnectionsAsync(count.Vip).PipeTo(
        _actor, success: left => new VipHandoverEvent(count.Vip.Name, new HandoverEvent.Counted(count.Attempt, left)));

    public void Broadcast(IClusterMessage message)
    {
        foreach (var node in services.Moves.Snapshot?.View.Nodes.Keys.Where(node => node != self) ?? [])
            SendToNode(node, message);
    }

    private TimeSpan TimeoutOf(VipSettings vip, HandoverEvent due) => due switch
    {
        HandoverEvent.DrainTimedOut => vip.DrainTimeout,
        HandoverEvent.ReplyOverdue => timings.HandoverRetryInterval,
        HandoverEvent.TakeoverTimedOut when services.Moves[vip.Name].Taking is not { Step: TakeoverStep.Ready } =>
            timings.HandoverRequestTimeout,
        // Allow extra advert intervals: a preempting Backup first waits for an advert and then for its Skew_Time.
        _ => timings.HandoverMoveTimeout + (4 * vip.AdvertInterval),
    };

    private void StartTimer(VipSettings vip, HandoverEvent due, TimeSpan timeout)
    {
        services.Moves.SetDeadline(
            vip.Name, due, services.Time.GetTimestamp() + (long)(timeout.TotalSeconds * services.Time.TimestampFrequency));
        timers.StartSingleTimer((vip.Name, due.GetType().Name), new VipHandoverEvent(vip.Name, due), timeout);
    }

    private void KeepConnections(VipSettings vip, long attempt)
    {
        if (!vip.MovesConnections)
        {
            raise(vip.Name, new HandoverEvent.Kept(attempt, null));
            return;
        }

        var lifetime = vip.DrainTimeout + timings.HandoverMoveTimeout + (4 * vip.AdvertInterval) + RouteMargin;
        services.Handover.KeepAddressesAsync(vip, lifetime).PipeTo(
            _actor,
            success: own =>
                new VipHandoverEvent(vip.Name, new HandoverEvent.Kept(attempt, own is null ? null : NodeRoute.From(self, own))));
    }

    private void Redirect(VipSettings vip, HandoverEffect.Redirect redirect)
    {
        var timeout = vip.DrainTimeout + RouteMargin;
        StartTimer(vip, new HandoverEvent.PreviousOwnerDone(redirect.Route.Node, null), timeout);
        services.Handover.RedirectAsync(vip, redirect.Route.ToNeighbour()!, timeout, redirect.IsOwner).PipeTo(
            _actor, success: done => new VipHandoverEvent(vip.Name, new HandoverEvent.Routed(redirect.Attempt, done)));
    }
}

/// <summary>A message from the handover actor to itself that carries an event for a VIP's move.</summary>
internal sealed record VipHandoverEvent(string Vip, HandoverEvent Event) : INodeMessage;

/// <summary>A message from the handover actor to itself that triggers a count of the kept connections.</summary>
internal sealed record CountNow(VipSettings Vip, long Attempt) : INodeMessage;
