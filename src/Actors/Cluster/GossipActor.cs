using System.Collections.Immutable;
using Akka.Actor;
using Akka.Event;
using HaActors.Actors.Intent;
using HaActors.Actors.Messages;

namespace HaActors.Actors.Cluster;

/// <summary>
/// Owns this node's <see cref="ClusterPicture"/>: merges what peers send, sends them what this node knows, and tells its parent
/// the picture whenever somebody has news and once per report interval. One per node, created by the guardian; its peers are the actors
/// of the same path on the other members.
/// </summary>
public sealed class GossipActor : ReceiveActor, IWithTimers
{
    // Each picture has everybody look at all servers and VIPs, and some wait for one to see that time has passed. So it comes with every round until there has
    // been no news for a while, and then seldom; only operators see counts move all the time.
    private const int RoundsAfterNews = 10;
    private const int RoundsPerRepeat = 5;

    private readonly ILoggingAdapter _log = Context.GetLogger();
    private readonly GossipServices _services;
    private readonly NodeTimings _timings;
    private readonly long _incarnation;
    private readonly Action _onStatusChanged;
    private LocalFacts _facts;
    private ClusterPicture _picture;
    private readonly NewsFilter<HealthMessages.BackendChanged> _verdicts = new(backend => backend.Backend, (before, now) => now.SaysAs(before));
    private readonly Dictionary<string, IActorRef> _speakers = [];      // whom each node's last report came from
    private ClusterPicture? _shown;
    private Plan _offered = Plan.None;      // the latest plan that the majority's leader has not endorsed yet
    private int _quietRounds;
    private long _version;

    public GossipActor(Net.Model.ServiceSettings settings, GossipServices services, NodeTimings timings)
    {
        (_services, _timings, _facts) = (services, timings, LocalFacts.Initial(settings));
        var self = Akka.Cluster.Cluster.Get(Context.System).SelfUniqueAddress;
        _incarnation = self.Uid;
        _picture = ClusterPicture.Empty(self.Address) with
        {
            Plan = services.Memory.Incarnation == _incarnation ? services.Memory.Last : Plan.None,
            Absent = services.Memory.Absent.With(services.Intent.Current.Forgotten),
            Intent = services.Intent.Current,
        };

        Receive<NodeView>(ViewChanged);
        Receive<ClusterMessages.NodeReport>(ReportArrived);
        Receive<ClusterMessages.HealthReport>(HealthArrived);
        Receive<GossipMessages.PlanMade>(made => PlanMadeHere(made.Plan));
        Receive<Plan>(OnPlanOffered);
        Receive<OperatorIntent>(OnIntentChanged);
        Receive<VipMessages.VipStateChanged>(changed => Learn(_facts with { Vips = _facts.Vips.SetItem(changed.Vip, changed) }));
        Receive<HealthMessages.BackendChanged>(BackendChanged);
        Receive<TrafficMessages.NodeTraffic>(traffic => _facts = _facts with { Traffic = traffic });
        Receive<TrackMessages.TrackChanged>(changed => Learn(_facts with { Tracks = _facts.Tracks.SetItem(changed.State.Name, changed.State) }));
        Receive<GossipMessages.NodeGone>(NodeGone);
        Receive<GossipMessages.NodeStops>(_ => Learn(_facts with { Drained = true }));
        // Clients wait for others to know.
        Receive<SpreadMessages.SeatsChanged>(_ => Report());
        Receive<ReloadMessages.BackendsReplaced>(BackendsReplaced);
        Receive<StatusChanged>(_ => ReportSoon());
        var actor = Self;
        _onStatusChanged = () => actor.Tell(new StatusChanged());
        Receive<SendReports>(_ => Report());
        Receive<ShowPicture>(_ => ShowNews(_picture));
        Receive<Tick>(_ => OnTick());
        Receive<ClusterMessages.Unreadable>(_ => { });
    }

    public ITimerScheduler Timers { get; set; } = null!;

    public static Props Props(Net.Model.ServiceSettings settings, GossipServices services, NodeTimings timings) =>
        Akka.Actor.Props.Create(() => new GossipActor(settings, services, timings));

    protected override void PreStart()
    {
        _services.Sources.Changed += _onStatusChanged;
        GoBy(_facts.Settings);
        Report();
        Timers.StartPeriodicTimer(nameof(Tick), Tick.Instance, _timings.ReportInterval);
    }

    protected override void PostStop() => _services.Sources.Changed -= _onStatusChanged;

    private void ViewChanged(NodeView view)
    {
        var (known, wasIn) = (_picture.View.Nodes, _picture.View.SelfIsUp);
        if (!Equals(view.Leader, _picture.View.Leader))
            ReportSoon();
        Merge(_picture.With(view));
        AdoptIfEndorsed();
        foreach (var node in view.Nodes.Values.Where(node => node.IsUp && !node.Address.Equals(view.Self)))
        {
            var isNew = !known.TryGetValue(node.Name, out var before) || !before.IsUp || before.Incarnation != node.Incarnation;
            // A node that just became a member waits for this before it acts; one that was out of reach has missed what was said meanwhile.
            if (isNew || (node.Reachable && !before!.Reachable))
                SendAll(Context.OnNode(node.Address));
            if (isNew && wasIn)
                _log.Info("{0} has joined the cluster from {1}", node.Name, node.Endpoint);
        }

        if (!wasIn && view.SelfIsUp)
            _log.Info("This node is in the cluster, with {0}", Listed(view));
    }

    private static string Listed(NodeView view) =>
        string.Join(", ", view.Nodes.Values.Where(node => !node.Address.Equals(view.Self)).Select(node => $"{node.Name} at {node.Endpoint}")) is { Length: > 0 } others
            ? others
            : "nobody else yet";

    private void ReportArrived(ClusterMessages.NodeReport report)
    {
        // A report that says nothing new waits for the next round.
        var isNews = !_picture.Reports.TryGetValue(report.Node, out var before) || _picture.Stale.Contains(report.Node) || !report.SaysAs(before);
        var merged = _picture.With(report, _services.Time.GetTimestamp());
        if (isNews)
            Merge(merged);
        else
            _picture = merged;

        // Not of a second machine with that name, whose reports would take turns with those of the member.
        if (merged.Reports[report.Node].Incarnation == report.Incarnation)
            NoteSpeaker(report.Node, isSameProcess: before?.Incarnation == report.Incarnation);

        // The peer may need this node's catalog now.
        if (report.CatalogHash != before?.CatalogHash)
            ReportSoon();

        AdoptIfEndorsed();
        if (report.Absent is { } absent)
            Remember(_picture.Absent.With(absent));

        if (_picture.Plan.Stamp.IsLaterThan(report.PlanStamp))
        {
            Sender.Tell(_picture.Plan);
        }
        else if (_picture.IsBehind(report))
        {
            // The other side answers an older report with its plan.
            Sender.Tell(OwnReport());
        }
    }

    /// <summary>An actor that has begun anew, as by a reload, has heard no verdict. A new process is told all when it joins.</summary>
    private void NoteSpeaker(string node, bool isSameProcess)
    {
        if (isSameProcess && _speakers.TryGetValue(node, out var last) && !last.Equals(Sender))
            SendAll(Sender);
        _speakers[node] = Sender;
    }

    private void NodeGone(GossipMessages.NodeGone gone)
    {
        Remember(_picture.Absent.Saying(gone.Node, gone.Address, gone.HasLeft, _services.Time.GetUtcNow()));
        if (gone.HasLeft)
            _log.Info("{0} at {1} has left the cluster", gone.Node, gone.Address);
        else
            _log.Warning("{0} at {1} is down; node show has it until it is back, or until node forget", gone.Node, gone.Address);
    }

    private void OnIntentChanged(OperatorIntent intent)
    {
        ShowNews(_picture with { Intent = intent });
        Remember(_picture.Absent.With(intent.Forgotten));
        ReportSoon();
    }

    private void Remember(AbsenceTable absent)
    {
        if (ReferenceEquals(absent, _picture.Absent))
            return;

        _services.Memory.Absent = absent;
        Merge(_picture.With(absent));
        ReportSoon();
    }

    private void HealthArrived(ClusterMessages.HealthReport report)
    {
        // A node tells of all its backends together: one picture is enough for them.
        var isNews = _picture.Health.Before(report) is not { } before || !report.SaysAs(before);
        var merged = _picture.With(report);
        if (isNews && !ReferenceEquals(merged, _picture) && !Timers.IsTimerActive(nameof(ShowPicture)))
            Timers.StartSingleTimer(nameof(ShowPicture), ShowPicture.Instance, _timings.ReportDelay);
        _picture = merged;
    }

    private void PlanMadeHere(Plan plan)
    {
        Adopt(plan);
        foreach (var peer in PeerAddresses())
            Context.OnNode(peer).Tell(plan);
    }

    private void OnPlanOffered(Plan plan)
    {
        if (Quorum.Endorses(_picture, plan))
            Adopt(plan);
        else
            _offered = plan;
    }

    private void AdoptIfEndorsed()
    {
        if (_offered.Supersedes(_picture.Plan) && Quorum.Endorses(_picture, _offered))
            Adopt(_offered);
    }

    private void Adopt(Plan plan)
    {
        if (!plan.Supersedes(_picture.Plan))
            return;

        _log.Info("Plan {0} by {1} is in force", plan.Epoch, plan.Leader);
        (_services.Memory.Last, _services.Memory.Incarnation) = (plan, _incarnation);
        Merge(_picture.With(plan));
        ReportSoon();
    }

    private void BackendChanged(HealthMessages.BackendChanged changed)
    {
        var before = _facts.Backends.GetValueOrDefault(changed.Backend);
        _facts = _facts with { Backends = _facts.Backends.SetItem(changed.Backend, changed) };
        // Every probe brings a new duration: only a verdict is worth a message of its own.
        if (before is null || before.Failed != changed.Failed
            || !before.Servers.Select(VerdictOn).SequenceEqual(changed.Servers.Select(VerdictOn)))
        {
            ReportSoon();
        }

        static (string, string, Net.Health.HealthState) VerdictOn(HealthMessages.BackendServer server) => (server.Server, server.Address, server.State);
    }

    private void BackendsReplaced(ReloadMessages.BackendsReplaced replaced)
    {
        GoBy(replaced.Next);
        Report();
    }

    /// <summary>Takes back the verdicts on backends that are gone: peers that still have one would rely on them for ever.</summary>
    private void GoBy(Net.Model.ServiceSettings settings)
    {
        var backends = settings.Backends.Select(backend => backend.Name).ToImmutableHashSet();
        var former = _facts.Backends.Keys.Where(backend => !backends.Contains(backend)).ToList();
        former.ForEach(_verdicts.Forget);
        var gone = _services.Memory.Backends.Except(backends).Select(backend => KeyValuePair.Create(backend, new HealthMessages.BackendChanged(backend, false, [])));
        _facts = _facts with { Settings = settings, Backends = _facts.Backends.RemoveRange(former).SetItems(gone) };
        _picture = _picture with { Health = _picture.Health.Only(backends) };
        _services.Memory.Backends = backends;
    }

    private void Learn(LocalFacts facts)
    {
        _facts = facts;
        ReportSoon();
    }

    private void ReportSoon()
    {
        if (!Timers.IsTimerActive(nameof(SendReports)))
            Timers.StartSingleTimer(nameof(SendReports), SendReports.Instance, _timings.ReportDelay);
    }

    private void OnTick()
    {
        var stale = _picture.HeardAt
            .Where(heard => _services.Time.GetElapsedTime(heard.Value) > _timings.ReportTimeout)
            .Select(heard => heard.Key)
            .ToImmutableHashSet();
        _picture = _picture.WithStale(stale);
        foreach (var node in _speakers.Keys.Where(node => !_picture.Reports.ContainsKey(node)))
            _speakers.Remove(node);
        Report();
    }

    private void Report()
    {
        var report = OwnReport();
        var health = _verdicts.Next(_facts.Backends.Values).SelectMany(backend => _facts.HealthReports(backend, _incarnation, report.Version)).ToList();
        var isNews = health.Any(each => _picture.Health.Before(each) is not { } before || !each.SaysAs(before));
        _picture = health.Aggregate(_picture.With(report, _services.Time.GetTimestamp()), (merged, each) => merged.With(each));
        _quietRounds = isNews || _shown is null || !_picture.SaysAs(_shown) ? 0 : _quietRounds + 1;
        if (_quietRounds < RoundsAfterNews || _quietRounds % RoundsPerRepeat == 0)
            Show(_picture);
        else
            Context.Parent.Tell(new GossipMessages.QuietPicture(_picture));
        foreach (var peer in PeerAddresses())
            Send(Context.OnNode(peer), report, health);
    }

    // The version must also grow over restarts of this actor, and the clock of the process does.
    private ClusterMessages.NodeReport OwnReport()
    {
        _version = Math.Max(_version + 1, _services.Time.GetTimestamp());
        return _services.Sources.Report(_facts, _picture, _incarnation, _version);
    }

    private void SendAll(ICanTell peer)
    {
        var report = OwnReport();
        Send(peer, report, _facts.Backends.Values.SelectMany(backend => _facts.HealthReports(backend, _incarnation, report.Version)));
    }

    private void Send(ICanTell peer, ClusterMessages.NodeReport report, IEnumerable<ClusterMessages.HealthReport> health)
    {
        peer.Tell(report, Self);
        foreach (var each in health)
            peer.Tell(each, Self);
    }

    private void Merge(ClusterPicture merged)
    {
        if (!ReferenceEquals(merged, _picture))
            ShowNews(merged);
    }

    private void ShowNews(ClusterPicture picture)
    {
        _quietRounds = 0;
        Show(picture);
    }

    private void Show(ClusterPicture picture)
    {
        _shown = _picture = picture;
        Timers.Cancel(nameof(ShowPicture));
        Context.Parent.Tell(picture);
    }

    private IEnumerable<Address> PeerAddresses() =>
        _picture.View.Nodes.Values.Select(node => node.Address).Where(address => !address.Equals(_picture.View.Self));

    private sealed record StatusChanged : INodeMessage;

    private sealed class SendReports : INodeMessage
    {
        public static readonly SendReports Instance = new();
    }

    private sealed class ShowPicture : INodeMessage
    {
        public static readonly ShowPicture Instance = new();
    }

    private sealed class Tick : INodeMessage
    {
        public static readonly Tick Instance = new();
    }
}
