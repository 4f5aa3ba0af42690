using System.Collections.Immutable;
using Akka.Actor;
using Akka.Event;
using HaActors.Actors.Barrier;
using HaActors.Actors.Cluster;
using HaActors.Actors.Common;
using HaActors.Actors.Intent;
using HaActors.Actors.Messages;
using HaActors.Actors.Model;

namespace HaActors.Actors.Gossip;

/// <summary>
/// Owns this node's <see cref="ClusterSnapshot"/>. Merges the peers' reports, sends this node's reports, and publishes the snapshot to its
/// parent on every change and once per report interval. One per node, created by the guardian. Its peers are the actors with the same path
/// on the other members.
/// </summary>
internal sealed class GossipActor : ReceiveActor, IWithTimers, IWithUnboundedStash
{
    // Publishing a snapshot is expensive, because its consumers scan all servers and VIPs. However, some consumers rely on snapshots to
    // notice that time has passed. The snapshot is therefore published in every report round for this many rounds after a change, and less
    // often afterwards. Only the operator views receive every counter update.
    private const int RoundsAfterChange = 10;
    private const int RoundsPerRepublish = 5;

    private readonly ILoggingAdapter _log = Context.GetLogger();
    private readonly GossipServices _services;
    private readonly NodeTimings _timings;
    private readonly long _incarnation;
    private readonly Action _onStatusChanged;
    private LocalNodeState _facts;
    private ClusterSnapshot _snapshot;
    private readonly DeltaSelector<HealthMessages.BackendChanged> _healthDeltas =
        new(backend => backend.Backend, (before, now) => now.IsEquivalentTo(before));
    private readonly Dictionary<string, IActorRef> _reportSenders = [];      // the sender of each node's last report
    private ClusterSnapshot? _published;
    private Plan _offered = Plan.None;      // the latest plan that the majority's leader has not adopted yet
    private int _unchangedRounds;
    private long _version;

    public GossipActor(Net.Model.NodeConfiguration settings, GossipServices services, NodeTimings timings)
    {
        (_services, _timings, _facts) = (services, timings, LocalNodeState.Initial(settings));
        var self = Context.GetSelfMember();
        _incarnation = self.Uid;
        _snapshot = ClusterSnapshot.Empty(self.Address) with
        {
            Plan = services.Memory.Incarnation == _incarnation ? services.Memory.Last : Plan.None,
            Absent = (services.Memory.Absent with { Seeds = settings.Seeds }).With(services.Intent.Current.Forgotten),
            Intent = services.Intent.Current,
            Roster = services.Memory.Roster,
        };

        var actor = Self;
        _onStatusChanged = () => actor.Tell(new StatusChanged());
        Initializing();
    }

    public ITimerScheduler Timers { get; set; } = null!;

    public IStash Stash { get; set; } = null!;

    public static Props Props(Net.Model.NodeConfiguration settings, GossipServices services, NodeTimings timings) =>
        Akka.Actor.Props.Create(() => new GossipActor(settings, services, timings));

    protected override void PreStart()
    {
        _services.Sources.Changed += _onStatusChanged;
        ApplySettings(_facts.Settings);
    }

    protected override void PostStop() => _services.Sources.Changed -= _onStatusChanged;

    /// <summary>Sends nothing until the members and this node's VIPs are known, both of which can be older than this actor.</summary>
    private void Initializing()
    {
        Membership? members = null;
        var hasVipStates = false;
        Receive<Membership>(view =>
        {
            members = view;
            if (hasVipStates)
                Activate(view);
        });
        Receive<VipMessages.VipStatesReported>(_ =>
        {
            hasVipStates = true;
            if (members is not null)
                Activate(members);
        });
        Receive<VipMessages.VipStateChanged>(OnVipStateChanged);
        Receive<SettingsChanged>(changed => ApplySettings(changed.Next));
        Receive<HealthMessages.BackendChanged>(OnBackendChanged);
        Receive<TrackMessages.TrackChanged>(OnTrackChanged);
        ReceiveAny(_ => Stash.Stash());
    }

    private void Activate(Membership view)
    {
        _snapshot = _snapshot.With(BuildOwnReport(), _services.Time.GetTimestamp());
        OnMembershipChanged(view);
        Timers.StartPeriodicTimer(nameof(Tick), Tick.Instance, _timings.ReportInterval);
        Become(Active);
        Stash.UnstashAll();
    }

    private void Active()
    {
        Receive<Membership>(OnMembershipChanged);
        Receive<ClusterMessages.NodeReport>(OnNodeReport);
        Receive<ClusterMessages.HealthReport>(OnHealthReport);
        Receive<GossipMessages.PlanMade>(made => OnLocalPlan(made.Plan));
        Receive<Plan>(OnPlanOffered);
        Receive<OperatorIntent>(OnIntentChanged);
        Receive<VipMessages.VipStateChanged>(OnVipStateChanged);
        Receive<VipMessages.VipStatesReported>(_ => { });
        Receive<HealthMessages.BackendChanged>(OnBackendChanged);
        Receive<TrafficMessages.NodeTraffic>(traffic => _facts = _facts with { Traffic = traffic });
        Receive<TrackMessages.TrackChanged>(OnTrackChanged);
        Receive<GossipMessages.NodeRemoved>(OnNodeRemoved);
        Receive<GossipMessages.FlappingChanged>(changed => UpdateLocalState(_facts with { Flapping = changed.Nodes }));
        Receive<MailboxReport>(report => UpdateLocalState(_facts with { Mailboxes = report }));
        Receive<GossipMessages.NodeStopping>(_ => UpdateLocalState(_facts with { Drained = true }));
        // Report this change immediately, because clients of spread VIPs are delayed until the peers know about it.
        Receive<SpreadMessages.SpreadMembersChanged>(_ => ReportToPeers());
        Receive<SettingsChanged>(OnSettingsChanged);
        Receive<StatusChanged>(_ => ScheduleReport());
        Receive<SendReports>(_ => ReportToPeers());
        Receive<PublishSnapshot>(_ => PublishChange(_snapshot));
        Receive<BarrierStep.AwaitSnapshot>(step => Context.Parent.Tell(new BarrierStep.Done(step)));
        Receive<BarrierStep.SendReport>(OnSendReport);
        Receive<BarrierStep.PublishReports>(OnPublishReports);
        Receive<Tick>(_ => OnTick());
        Receive<ClusterMessages.UnreadableMessage>(_ => { });
    }

    private void OnVipStateChanged(VipMessages.VipStateChanged changed) =>
        UpdateLocalState(_facts with { Vips = _facts.Vips.SetItem(changed.Vip, changed) });

    private void OnTrackChanged(TrackMessages.TrackChanged changed) =>
        UpdateLocalState(_facts with { Tracks = _facts.Tracks.SetItem(changed.State.Name, changed.State) });

    private void OnMembershipChanged(Membership view)
    {
        var (known, wasIn) = (_snapshot.View.Nodes, _snapshot.View.SelfIsUp);
        if (!Equals(view.Leader, _snapshot.View.Leader))
            ScheduleReport();
        Merge(_snapshot.With(view));
        AdoptIfEndorsed();
        foreach (var node in view.Nodes.Values.Where(node => node.IsUp && !node.Address.Equals(view.Self)))
        {
            var isNew = !known.TryGetValue(node.Name, out var before) || !before.IsUp || before.Incarnation != node.Incarnation;
            // Send the current state to a new member, which waits for it before acting, and to a member that is reachable again, which has
            // missed updates.
            if (isNew || (node.Reachable && !before!.Reachable))
                SendFullState(Context.SelectOnNode(node.Address));
            if (isNew && wasIn)
                _log.Info("{0} has joined the cluster from {1}", node.Name, node.Endpoint);
        }

        if (!wasIn && view.SelfIsUp)
            _log.Info("This node is a member of the cluster, together with {0}", DescribePeers(view));
    }

    private static string DescribePeers(Membership view) =>
        string.Join(
            ", ", view.Nodes.Values.Where(node => !node.Address.Equals(view.Self)).Select(node => $"{node.Name} at {node.Endpoint}"))
                is { Length: > 0 } others
            ? others
            : "no other nodes yet";

    private void OnNodeReport(ClusterMessages.NodeReport report)
    {
        // A report without changes does not trigger a snapshot now; the next periodic snapshot includes it.
        var hasChanged = !_snapshot.Reports.TryGetValue(report.Node, out var before)
            || _snapshot.Stale.Contains(report.Node)
            || !report.IsEquivalentTo(before);
        var merged = _snapshot.With(report, _services.Time.GetTimestamp());
        if (hasChanged)
            Merge(merged);
        else
            _snapshot = merged;

        // Ignore a report from a second host that uses a member's node name. Otherwise the reports of the two hosts would keep replacing
        // each other.
        if (merged.Reports[report.Node].Incarnation == report.Incarnation)
            RecordSender(report.Node, isSameProcess: before?.Incarnation == report.Incarnation);

        // The peer's catalog (its VIPs and what it serves on them) has changed, so the peer may now need this node's catalog for
        // comparison.
        if (report.CatalogHash != before?.CatalogHash)
            ScheduleReport();

        AdoptIfEndorsed();
        // The table may have dropped a forgotten node that the peer still lists as lost.
        if (report.Absent is { } absent)
            UpdateAbsences(_snapshot.Absent.With(absent.Concat(_snapshot.Intent.Forgotten)));

        if (_snapshot.Plan.Stamp.IsLaterThan(report.PlanStamp))
        {
            Sender.Tell(_snapshot.Plan);
        }
        else if (_snapshot.HasNewerPlan(report))
        {
            // The peer has a newer plan. Send it this node's report: the peer sees the outdated plan in it and replies with its own.
            Sender.Tell(BuildOwnReport());
        }
    }

    /// <summary>
    /// Resends all health reports to a peer whose actor has restarted. A peer whose whole process has
    /// restarted receives them when it joins the cluster.
    /// </summary>
    private void RecordSender(string node, bool isSameProcess)
    {
        if (isSameProcess && _reportSenders.TryGetValue(node, out var last) && !last.Equals(Sender))
            SendFullState(Sender);
        _reportSenders[node] = Sender;
    }

    private void OnNodeRemoved(GossipMessages.NodeRemoved gone)
    {
        UpdateAbsences(_snapshot.Absent.WithLocalEntry(gone.Node, gone.Address, gone.HasLeft, _services.Time.GetUtcNow()));
        if (gone.HasLeft)
            _log.Info("{0} at {1} has left the cluster", gone.Node, gone.Address);
        else
            _log.Warning("{0} at {1} is down; it stays listed until it returns or you run haactors node forget", gone.Node, gone.Address);
    }

    private void OnIntentChanged(OperatorIntent intent)
    {
        PublishChange(_snapshot with { Intent = intent });
        UpdateAbsences(_snapshot.Absent.With(intent.Forgotten));
        ScheduleReport();
    }

    private void UpdateAbsences(AbsenceTable absent)
    {
        if (ReferenceEquals(absent, _snapshot.Absent))
            return;

        _services.Memory.Absent = absent;
        Merge(_snapshot.With(absent));
        ScheduleReport();
    }

    private void OnHealthReport(ClusterMessages.HealthReport report)
    {
        // A node sends the health reports of all its backends together, so one snapshot is published for all of them.
        var hasChanged = _snapshot.Health.FindPreviousReport(report) is not { } before || !report.IsEquivalentTo(before);
        var merged = _snapshot.With(report);
        if (hasChanged && !ReferenceEquals(merged, _snapshot) && !Timers.IsTimerActive(nameof(PublishSnapshot)))
            Timers.StartSingleTimer(nameof(PublishSnapshot), PublishSnapshot.Instance, _timings.ReportDelay);
        _snapshot = merged;
    }

    private void OnLocalPlan(Plan plan)
    {
        Adopt(plan);
        foreach (var peer in PeerAddresses())
            Context.SelectOnNode(peer).Tell(plan);
    }

    private void OnPlanOffered(Plan plan)
    {
        if (Quorum.IsEndorsedByLeader(_snapshot, plan))
            Adopt(plan);
        else
            _offered = plan;
    }

    private void AdoptIfEndorsed()
    {
        if (_offered.Supersedes(_snapshot.Plan) && Quorum.IsEndorsedByLeader(_snapshot, _offered))
            Adopt(_offered);
    }

    private void Adopt(Plan plan)
    {
        if (!plan.Supersedes(_snapshot.Plan))
            return;

        _log.Info("Plan {0} by {1} is active", plan.Epoch, plan.Leader);
        (_services.Memory.Last, _services.Memory.Incarnation) = (plan, _incarnation);
        Merge(_snapshot.With(plan));
        ScheduleReport();
    }

    private void OnBackendChanged(HealthMessages.BackendChanged changed)
    {
        var before = _facts.Backends.GetValueOrDefault(changed.Backend);
        _facts = _facts with { Backends = _facts.Backends.SetItem(changed.Backend, changed) };
        // The probe duration changes with every probe, so it is ignored here. Only a change of health state triggers a report.
        if (before is null || before.Failed != changed.Failed || before.UsesSlowServers != changed.UsesSlowServers
            || !before.Servers.Select(HealthKeyOf).SequenceEqual(changed.Servers.Select(HealthKeyOf)))
        {
            ScheduleReport();
        }

        static (string, string, Net.Health.HealthState) HealthKeyOf(HealthMessages.BackendServer server) =>
            (server.Server, server.Address, server.State);
    }

    private void OnSettingsChanged(SettingsChanged changed)
    {
        ApplySettings(changed.Next);
        _unchangedRounds = 0;
        ReportToPeers();
    }

    /// <summary>
    /// Applies the settings and withdraws the health reports of removed backends, which peers would otherwise rely on forever.
    /// </summary>
    private void ApplySettings(Net.Model.NodeConfiguration settings)
    {
        var backends = settings.Backends.Select(backend => backend.Name).ToImmutableHashSet();
        var former = _facts.Backends.Keys.Where(backend => !backends.Contains(backend)).ToList();
        former.ForEach(_healthDeltas.Remove);
        var gone = _services.Memory.Backends.Except(backends)
            .Select(backend => KeyValuePair.Create(backend, new HealthMessages.BackendChanged(backend, false, [])));
        _facts = _facts with
        {
            Settings = settings,
            Backends = _facts.Backends.RemoveRange(former).SetItems(gone),
            Vips = _facts.Vips.RemoveRange(_facts.Vips.Keys.Except(settings.Vips.Select(vip => vip.Name))),
            Tracks = _facts.Tracks.RemoveRange(_facts.Tracks.Keys.Except(settings.Tracks.Select(track => track.Name))),
        };
        _snapshot = _snapshot with
        {
            Health = _snapshot.Health.WithoutWithdrawn(backends),
            Absent = _snapshot.Absent with { Seeds = settings.Seeds },
        };
        _services.Memory.Backends = backends;
    }

    private void UpdateLocalState(LocalNodeState facts)
    {
        _facts = facts;
        ScheduleReport();
    }

    private void ScheduleReport()
    {
        if (!Timers.IsTimerActive(nameof(SendReports)))
            Timers.StartSingleTimer(nameof(SendReports), SendReports.Instance, _timings.ReportDelay);
    }

    private void OnTick()
    {
        if (!_services.Memory.Roster.SequenceEqual(_snapshot.Roster))
            Merge(_snapshot with { Roster = _services.Memory.Roster });
        var stale = _snapshot.ReceivedAt
            .Where(heard => _services.Time.GetElapsedTime(heard.Value) > _timings.ReportTimeout)
            .Select(heard => heard.Key)
            .ToImmutableHashSet();
        _snapshot = _snapshot.WithStaleNodes(stale);
        foreach (var node in _reportSenders.Keys.Where(node => !_snapshot.Reports.ContainsKey(node)))
            _reportSenders.Remove(node);
        ReportToPeers();
    }

    private void ReportToPeers()
    {
        var report = BuildOwnReport();
        var health = _healthDeltas.SelectForNextReport(_facts.Backends.Values)
            .SelectMany(backend => _facts.BuildHealthReports(backend, _incarnation, report.Version))
            .ToList();
        var hasChanged = health.Any(each => _snapshot.Health.FindPreviousReport(each) is not { } before || !each.IsEquivalentTo(before));
        _snapshot = health.Aggregate(_snapshot.With(report, _services.Time.GetTimestamp()), (merged, each) => merged.With(each));
        _unchangedRounds = hasChanged || _published is null || !_snapshot.IsEquivalentTo(_published) ? 0 : _unchangedRounds + 1;
        if (_unchangedRounds < RoundsAfterChange || _unchangedRounds % RoundsPerRepublish == 0)
            Publish(_snapshot);
        else
            Context.Parent.Tell(new GossipMessages.UnchangedSnapshot(_snapshot));
        foreach (var peer in PeerAddresses())
            Send(Context.SelectOnNode(peer), report, health);
    }

    private void OnSendReport(BarrierStep.SendReport step)
    {
        var report = BuildOwnReport();
        _snapshot = _snapshot.With(report, _services.Time.GetTimestamp());
        foreach (var peer in PeerAddresses())
            Send(Context.SelectOnNode(peer), report, []);
        Context.Parent.Tell(new BarrierStep.Done(step));
    }

    private void OnPublishReports(BarrierStep.PublishReports step)
    {
        Context.Parent.Tell(new GossipMessages.UnchangedSnapshot(_snapshot));
        Context.Parent.Tell(new BarrierStep.Done(step));
    }

    // The version must also increase across restarts of this actor, so it is based on the process clock.
    private ClusterMessages.NodeReport BuildOwnReport()
    {
        _version = Math.Max(_version + 1, _services.Time.GetTimestamp());
        return _services.Sources.BuildReport(_facts, _snapshot, _incarnation, _version) with
        {
            ClockUnixMs = _services.Time.GetUtcNow().ToUnixTimeMilliseconds(),
        };
    }

    private void SendFullState(ICanTell peer)
    {
        var report = BuildOwnReport();
        Send(peer, report, _facts.Backends.Values.SelectMany(backend => _facts.BuildHealthReports(backend, _incarnation, report.Version)));
    }

    private void Send(ICanTell peer, ClusterMessages.NodeReport report, IEnumerable<ClusterMessages.HealthReport> health)
    {
        peer.Tell(report, Self);
        foreach (var each in health)
            peer.Tell(each, Self);
    }

    private void Merge(ClusterSnapshot merged)
    {
        if (!ReferenceEquals(merged, _snapshot))
            PublishChange(merged);
    }

    private void PublishChange(ClusterSnapshot snapshot)
    {
        _unchangedRounds = 0;
        Publish(snapshot);
    }

    private void Publish(ClusterSnapshot snapshot)
    {
        _published = _snapshot = snapshot;
        Timers.Cancel(nameof(PublishSnapshot));
        Context.Parent.Tell(snapshot);
    }

    private IEnumerable<Address> PeerAddresses() =>
        _snapshot.View.Nodes.Values.Select(node => node.Address).Where(address => !address.Equals(_snapshot.View.Self));

    private sealed record StatusChanged : INodeMessage;

    private sealed class SendReports : INodeMessage
    {
        public static readonly SendReports Instance = new();
    }

    private sealed class PublishSnapshot : INodeMessage
    {
        public static readonly PublishSnapshot Instance = new();
    }

    private sealed class Tick : INodeMessage
    {
        public static readonly Tick Instance = new();
    }
}
