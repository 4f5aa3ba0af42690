using System.Collections.Immutable;
using Akka.Actor;
using Akka.Event;
using HaActors.Actors.Admin;
using HaActors.Actors.Cluster;
using HaActors.Actors.Events;
using HaActors.Actors.Health;
using HaActors.Actors.Messages;
using HaActors.Actors.Traffic;
using HaActors.Actors.Vip;
using HaActors.Net.Model;

namespace HaActors.Actors;

/// <summary>
/// The root of a node's actors and their switchboard: its children know only it, so that the whole wiring is read here. Created
/// by the host under the same name on every node. When a child fails, the whole tree starts anew, because the children hold each
/// other's state; the engine and the data plane keep serving meanwhile.
/// </summary>
public sealed class NodeGuardian : ReceiveActor, IWithTimers, IWithStash
{
    private const string ClusterWatch = "cluster-watch";

    private readonly ILoggingAdapter _log = Context.GetLogger();
    private readonly SettingsInForce _settings;
    private readonly NodeServices _services;
    private readonly NodeTimings _timings;
    private IActorRef _traffic = ActorRefs.Nobody;
    private IActorRef _health = ActorRefs.Nobody;
    private IActorRef _vips = ActorRefs.Nobody;
    private IActorRef _gossip = ActorRefs.Nobody;
    private IActorRef _planner = ActorRefs.Nobody;
    private IActorRef _admin = ActorRefs.Nobody;
    private readonly IActorRef _events;
    private readonly IActorRef _notify;
    private IActorRef _trafficGossip = ActorRefs.Nobody;
    private IActorRef _trafficTotals = ActorRefs.Nobody;
    private IActorRef _stickGossip = ActorRefs.Nobody;
    private IActorRef _limits = ActorRefs.Nobody;
    private IActorRef _bans = ActorRefs.Nobody;
    private IActorRef _counters = ActorRefs.Nobody;
    private IActorRef _certificates = ActorRefs.Nobody;
    private readonly List<IActorRef> _startAskers = [];
    private GuardianMessages.StartResult? _startResult;
    private IActorRef? _stopAsker;
    private IActorRef? _reconfigureAsker;
    private TimeSpan _drainLimit;
    private Ending _ending = new(null, null, false);

    public NodeGuardian(SettingsInForce settings, NodeServices services, NodeTimings timings)
    {
        (_settings, _services, _timings) = (settings, services, timings);
        // These two outlive a reload: what happened before, or meanwhile, is what an operator asks about after one.
        _events = Context.ActorOf(EventLogActor.Props(settings.Current.Node.Name, services.Time, services.News), "events");
        _notify = Context.ActorOf(NotifyActor.Props(services.Notify), "notify");
        GrowLarge();
        GrowSmall();
        Serving();
    }

    public ITimerScheduler Timers { get; set; } = null!;

    public IStash Stash { get; set; } = null!;

    /// <param name="settings">Outlive the actor system, as do the services.</param>
    public static Props Props(SettingsInForce settings, NodeServices services, NodeTimings timings) =>
        Akka.Actor.Props.Create(() => new NodeGuardian(settings, services, timings));

    protected override SupervisorStrategy SupervisorStrategy() => new OneForOneStrategy(_ => Directive.Escalate);

    private void Serving()
    {
        RouteFacts();
        Receive<ITableQuery>(_admin.Forward);
        Receive<IPlannerQuery>(_planner.Forward);
        Receive<IPictureQuery>(_gossip.Forward);
        Receive<ISessionQuery>(_traffic.Forward);
        Receive<IOverrideQuery>(_trafficGossip.Forward);
        Receive<IStickQuery>(_stickGossip.Forward);
        Receive<ILimitQuery>(_limits.Forward);
        Receive<IBanQuery>(_bans.Forward);
        Receive<IEventQuery>(_events.Forward);
        Receive<ICounterQuery>(_counters.Forward);
        Receive<ICertificateQuery>(_certificates.Forward);
        Receive<TrafficMessages.ListenersReady>(ListenersReady);
        Receive<GuardianMessages.GetStartResult>(_ => AnswerStart());
        Receive<ClusterMessages.AskCluster>(_ => Sender.Tell(new ClusterMessages.ClusterHere(MembersOf(Context.System))));
        Receive<ClusterMessages.Unreadable>(_ => { });
        Receive<GuardianMessages.StopGracefully>(StopGracefully);
        Receive<VipMessages.VipsReleased>(released => Released(released.Count));
        Receive<ReleaseTimedOut>(_ => Released(0));
        Receive<CloseListeners>(_ => StopAccepting());
        Receive<TrafficMessages.SessionsDrained>(drained => Drained(_ending with { SessionsKilled = drained.Killed }));
        Receive<HandoverMessages.KeptConnectionsEnded>(_ => Drained(_ending with { KeptEnded = true }));
        Receive<GuardianMessages.Reconfigure>(Reconfigure);
    }

    /// <summary>Those who have an actor or a fact for each server or VIP. They outlive a reload that changes only backends.</summary>
    private IActorRef[] Large => [_traffic, _health, _vips, _gossip, _planner, _admin];

    private void GrowLarge()
    {
        var settings = _settings.Current;
        _traffic = Context.ActorOf(TrafficSupervisor.Props(settings, _services, _timings), "traffic");
        _health = Context.ActorOf(HealthSupervisor.Props(settings, _services, _timings), "health");
        _vips = Context.ActorOf(VipSupervisor.Props(settings, _services, _timings), "vips");
        _gossip = Context.ActorOf(GossipActor.Props(settings, _services, _timings), "gossip");
        _planner = Context.ActorOf(PlannerActor.Props(settings, _timings, _services.Time, _services.Outside), "planner");
        _admin = Context.ActorOf(AdminActor.Props(settings, _services.Time), "admin");
    }

    private void GrowSmall()
    {
        var settings = _settings.Current;
        _trafficGossip = Context.ActorOf(TrafficGossipActor.Props(settings, _services, _timings), "traffic-gossip");
        _trafficTotals = Context.ActorOf(
            TrafficTotalsActor.Props(settings, _services.Sessions, _services.DataPlane, _services.Began, _services.Time, _timings),
            "traffic-totals");
        _stickGossip = Context.ActorOf(StickGossipActor.Props(_services, _timings.Sparing(settings)), "stick-gossip");
        _limits = Context.ActorOf(LimitActor.Props(settings.Node.Name, _services, _timings.Sparing(settings)), "limits");
        _bans = Context.ActorOf(BanActor.Props(settings, _services, _timings), "bans");
        _counters = Context.ActorOf(CountersActor.Props(_services), "counters");
        _certificates = Context.ActorOf(CertificateActor.Props(settings, _services, _timings), "certificates");
        Context.ActorOf(TrackActor.Props(_services.Tracks), "tracks");
    }

    private void RouteFacts()
    {
        Receive<NodeView>(view => _gossip.Tell(view));
        Receive<ClusterPicture>(picture => TellAll(picture, _planner, _vips, _health, _admin, _events, _trafficGossip, _trafficTotals, _stickGossip, _bans, _limits));
        Receive<GossipMessages.QuietPicture>(quiet => _admin.Tell(quiet.Picture));
        Receive<GossipMessages.NodeGone>(gone => _gossip.Tell(gone));
        Receive<VipMessages.NodeDisconnected>(_vips.Tell);
        Receive<GossipMessages.PlanMade>(made => TellAll(made, _gossip, _events));
        Receive<VipMessages.VipStateChanged>(changed => TellAll(changed, _gossip, _admin, _events));
        // Not sooner: what a node reports first after a reload would be that it owns nothing.
        Receive<VipMessages.VipsKnown>(_ => Context.ActorOf(ClusterWatchActor.Props(_timings.NamesakesAfter), ClusterWatch));
        Receive<SpreadMessages.SeatsChanged>(_gossip.Tell);
        Receive<SpreadMessages.SlotsDealt>(dealt => TellAll(dealt, _admin, _planner));
        Receive<VipMessages.VipRemarked>(_events.Tell);
        Receive<TrackMessages.TrackChanged>(changed => TellAll(changed, _gossip, _admin, _events));
        Receive<HealthMessages.ServerChecked>(result => _traffic.Tell(result));
        Receive<HealthMessages.AgentSaid>(said => _traffic.Tell(said));
        Receive<EventMessages.NotifyFailed>(_events.Tell);
        Receive<EventMessages.Warned>(_events.Tell);
        Receive<EventMessages.Ordered>(_events.Tell);
        Receive<TrafficMessages.FrontendRemarked>(_events.Tell);
        Receive<TrafficMessages.BanClient>(client => _bans.Tell(client));
        Receive<HealthMessages.TrafficErrors>(errors => _health.Tell(errors));
        Receive<HealthMessages.BackendChanged>(changed => TellAll(changed, _gossip, _admin, _events));
        Receive<TrafficMessages.NodeTraffic>(traffic => _gossip.Tell(traffic));
        Receive<TrafficMessages.BackendTraffic>(traffic => TellAll(traffic, _admin, _trafficTotals));
        Receive<TrafficMessages.AllCountersRead>(read => TellAll(read, _admin, _trafficTotals));
        Receive<TrafficMessages.ClusterTraffic>(traffic => _admin.Tell(traffic));
        Receive<OverrideTable>(overrides => _traffic.Tell(overrides));
    }

    private static void TellAll(object message, params ReadOnlySpan<IActorRef> targets)
    {
        foreach (var target in targets)
            target.Tell(message);
    }

    private void ListenersReady(TrafficMessages.ListenersReady ready)
    {
        _startResult = new GuardianMessages.StartResult(ready.Failures.IsEmpty ? null : string.Join("; ", ready.Failures));
        foreach (var asker in _startAskers)
            asker.Tell(_startResult);

        _startAskers.Clear();
        _reconfigureAsker?.Tell(new GuardianMessages.Reconfigured(_startResult.Failure));
        _reconfigureAsker = null;
    }

    /// <summary>"HOST:PORT" of every member that is up, in order; empty: this node is no member itself.</summary>
    public static ImmutableArray<string> MembersOf(ActorSystem system)
    {
        var cluster = Akka.Cluster.Cluster.Get(system);
        var up = cluster.State.Members.Where(member => member.Status == Akka.Cluster.MemberStatus.Up).Select(member => member.Address).ToList();
        return up.Contains(cluster.SelfAddress)
            ? [.. up.Select(address => $"{address.Host}:{address.Port}").Order(StringComparer.Ordinal)]
            : [];
    }

    private void AnswerStart()
    {
        if (_startResult is null)
            _startAskers.Add(Sender);
        else
            Sender.Tell(_startResult);
    }

    // Addresses first: as long as they point here, a client that finds no listener is refused.
    private void StopGracefully(GuardianMessages.StopGracefully stop)
    {
        if (_stopAsker is not null)
            return;

        _log.Info("Stopping: releasing addresses, then draining for at most {0}", stop.DrainLimit);
        (_stopAsker, _drainLimit) = (Sender, stop.DrainLimit);
        _gossip.Tell(GossipMessages.NodeStops.Instance);
        _vips.Tell(new VipMessages.ReleaseVips("shutdown"));
        Timers.StartSingleTimer(nameof(ReleaseTimedOut), ReleaseTimedOut.Instance, _timings.ReleaseTimeout);
    }

    private void Released(int vips)
    {
        if (_ending.VipsReleased is null)
        {
            _ending = _ending with { VipsReleased = vips };
            Timers.Cancel(nameof(ReleaseTimedOut));
            var isSpread = _settings.Current.Vips.Any(vip => vip.Spread != VipSpread.None);
            Timers.StartSingleTimer(
                nameof(CloseListeners), CloseListeners.Instance, isSpread ? _timings.SpreadGrace : vips == 0 ? TimeSpan.Zero : _timings.AcceptGrace);
        }
    }

    private void StopAccepting()
    {
        _traffic.Tell(TrafficMessages.StopAccepting.Instance);
        _traffic.Tell(new TrafficMessages.DrainSessions(_drainLimit));
        _vips.Tell(new HandoverMessages.EndKeptConnections(_drainLimit));
    }

    private void Drained(Ending ending)
    {
        _ending = ending;
        if (ending is { SessionsKilled: { } killed, KeptEnded: true })
        {
            _log.Info("Stopped: {0} VIPs released, {1} sessions ended", ending.VipsReleased, killed);
            _stopAsker?.Tell(new GuardianMessages.StoppedGracefully(ending.VipsReleased ?? 0, killed));
        }
    }

    // The tree grows anew from the new settings while the engine and the data plane serve on. What both revisions have in common is opened again as it is,
    // which changes nothing.
    private void Reconfigure(GuardianMessages.Reconfigure order)
    {
        if (_stopAsker is not null)
        {
            Sender.Tell(new GuardianMessages.Reconfigured("the node is stopping"));
            return;
        }

        if (_reconfigureAsker is not null)
        {
            Sender.Tell(new GuardianMessages.Reconfigured("another reload is under way"));
            return;
        }

        _reconfigureAsker = Sender;
        _startResult = null;
        Timers.CancelAll();
        var changed = order.Next.Revision == _settings.Current.Revision + 1 ? order.Next.ChangedBackends : null;
        var old = Context.GetChildren().Except(changed is null ? [_events, _notify] : [_events, _notify, Context.Child(ClusterWatch), .. Large]).ToHashSet();
        foreach (var child in old)
        {
            Context.Watch(child);
            // It answers the orders that it has first.
            child.Tell(PoisonPill.Instance);
        }

        if (changed is not null)
            TellAll(new ReloadMessages.EndBackends(changed), _traffic, _health);
        Become(() => Regrowing(order.Next, changed, old, changed is null ? [.. old] : [.. old, _traffic, _health]));
    }

    private void Abandon(ServiceSettings old, ServiceSettings next)
    {
        foreach (var vip in old.Vips.ExceptBy(next.Vips.Select(vip => vip.Name), vip => vip.Name))
        {
            var cause = $"revision {next.Revision} of the configuration does not have it";
            _services.Redundancy.Close(vip.Name, cause);
            _services.VipPrograms.TellEnd(_services.Notify, old.Node.Name, vip, cause);
        }

        foreach (var frontend in old.Frontends.Select(frontend => frontend.Name).Except(next.Frontends.Select(frontend => frontend.Name)))
        {
            _log.Info("Frontend {0} stops accepting: revision {1} of the configuration does not have it", frontend, next.Revision);
            _services.DataPlane.CloseFrontend(frontend);
        }
    }

    /// <summary>
    /// The old tree is ending; everybody waits for the new one. What the old one still says may be about what is gone, and the new one says all of it
    /// anew; only remarks are said once.
    /// </summary>
    /// <param name="changed">The backends, if nothing else has changed.</param>
    /// <param name="old">The children that end.</param>
    /// <param name="awaited">Those, and who ends actors of its own.</param>
    private void Regrowing(ServiceSettings next, ImmutableHashSet<string>? changed, HashSet<IActorRef> old, HashSet<IActorRef> awaited)
    {
        Receive<Terminated>(ended => Ended(ended.ActorRef));
        Receive<ReloadMessages.BackendsEnded>(_ => Ended(Sender));
        Receive<VipMessages.VipRemarked>(_events.Tell);
        Receive<TrafficMessages.FrontendRemarked>(_events.Tell);
        Receive<TrafficMessages.ListenersReady>(_ => { });
        Receive<IBackendMessage>(said => changed?.Contains(said.Backend) == true, _ => { });
        // The actors of the other backends hear it from nobody else.
        Receive<OverrideTable>(_ => changed is not null, overrides => _traffic.Tell(overrides));
        ReceiveAny(_ =>
        {
            if (!old.Contains(Sender))
                Stash.Stash();
        });

        void Ended(IActorRef child)
        {
            if (awaited.Remove(child) && awaited.Count == 0)
                Regrow(next, changed);
        }
    }

    private void Regrow(ServiceSettings next, ImmutableHashSet<string>? changed)
    {
        Abandon(_settings.Current, next);
        _services.Tracks.Use(next.Tracks);
        _services.Verdicts.Keep(next, changed);
        _settings.Current = next;
        if (changed is null)
            GrowLarge();
        else
            TellAll(new ReloadMessages.BackendsReplaced(next, changed), Large);
        GrowSmall();
        Become(Serving);
        Stash.UnstashAll();
    }

    /// <summary>How far a graceful stop has come; null: not there yet.</summary>
    private sealed record Ending(int? VipsReleased, long? SessionsKilled, bool KeptEnded);

    private sealed class CloseListeners : INodeMessage
    {
        public static readonly CloseListeners Instance = new();
    }

    private sealed class ReleaseTimedOut : INodeMessage
    {
        public static readonly ReleaseTimedOut Instance = new();
    }
}
