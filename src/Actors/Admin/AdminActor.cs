using System.Collections.Immutable;
using Akka.Actor;
using Akka.Event;
using HaActors.Actors.Admin.Haproxy;
using HaActors.Actors.Cluster;
using HaActors.Actors.Common;
using HaActors.Actors.Messages;
using HaActors.Actors.Model;
using HaActors.Actors.Monitoring;
using HaActors.Actors.Serving;
using HaActors.Net.Model;
using HaActors.Net.Redundancy;
using HaActors.Net.Status;
using HaActors.Net.Tracking;
using HaActors.Net.Traffic;

namespace HaActors.Actors.Admin;

/// <summary>Serves operator queries from the state that the guardian forwards to it. One per node, created by the guardian.</summary>
internal sealed class AdminActor : ReceiveActor, IWithTimers
{
    // A node that stays outside its cluster for longer reports what it sees.
    private static readonly TimeSpan MaxJoinTime = TimeSpan.FromSeconds(10);

    private readonly ILoggingAdapter _log = Context.GetLogger();
    private readonly Dictionary<string, VipMessages.VipStateChanged> _vips = [];
    private readonly Dictionary<string, HealthMessages.BackendChanged> _backends = [];
    private readonly Dictionary<string, TrafficMessages.BackendTraffic> _traffic = [];
    private readonly Dictionary<string, TrackState> _tracks = [];
    private readonly Dictionary<string, ImmutableArray<SpreadMessages.SlotShare>> _slots = [];
    private readonly OwnerConflicts _conflicts = new();
    private readonly ConfigComparison _configs = new();
    private readonly DrainedNodeWatch _drained = new();
    private readonly StallDetector _stalls;
    private readonly LocalStatus _status;
    private readonly TimeProvider _time;
    private TrafficMessages.ClusterTraffic _clusterTraffic = TrafficMessages.ClusterTraffic.None;
    private DataPlaneCounters _counters = new([], []);
    private NodeConfiguration _settings;
    private ClusterSnapshot? _snapshot;
    private FailoverGapHistogram _gaps = FailoverGapHistogram.None;
    private long _lastOutside;

    public AdminActor(NodeConfiguration settings, LocalStatus status, TimeProvider time)
    {
        (_settings, _status, _time) = (settings, status, time);
        _lastOutside = time.GetTimestamp();
        _stalls = new StallDetector(status.Wire, time);

        Receive<ClusterSnapshot>(OnSnapshot);
        Receive<StatusMessages.GetConfigKeys>(request => ReplyIfAny(ConfigComparison.GetKeyPage(_settings.Fingerprint, request)));
        Receive<StatusMessages.ConfigKeys>(page => ReplyIfAny(_configs.AddPage(page)));
        Receive<PingDue>(_ => SendPings());
        Receive<StatusMessages.Ping>(_ => Sender.Tell(new StatusMessages.Pong(Context.GetSelfMember().Uid)));
        Receive<StatusMessages.Pong>(pong => _drained.OnReply(pong.Incarnation));
        Receive<ClusterMessages.UnreadableMessage>(_ => { });
        Receive<VipMessages.VipWarning>(OnVipWarning);
        Receive<VipMessages.VipStateChanged>(OnVipStateChanged);
        Receive<SpreadMessages.SlotsAssigned>(dealt => _slots[dealt.Vip] = dealt.Shares);
        Receive<HealthMessages.BackendChanged>(changed => _backends[changed.Backend] = changed);
        Receive<TrafficMessages.BackendTraffic>(traffic => _traffic[traffic.Backend] = traffic);

        Receive<ServerMessages.ServersReplaced>(replaced => _settings = replaced.Next);
        Receive<SettingsChanged>(OnSettingsChanged);
        Receive<TrackMessages.TrackChanged>(changed => _tracks[changed.State.Name] = changed.State);

        Receive<AdminMessages.GetTracks>(_ => Sender.Tell(TrackTables.BuildTable(_settings, _tracks, time)));
        Receive<TrafficMessages.AllCountersRead>(OnCountersRead);
        Receive<AdminMessages.GetTrafficCsv>(get => Sender.Tell(new AdminMessages.TrafficCsv(
            HaproxyLines.Build(_settings, get.Counters ?? _counters, _backends, time), get.Counters ?? _counters)
        {
            Servers = HaproxyServerDetails.BuildAll(_settings, _backends),
        }));
        Receive<TrafficMessages.ClusterTraffic>(OnClusterTraffic);
        Receive<DiagnosisMessages.RequestsFailed>(failed => status.Requests.AddFailures(failed.Failures));

        Receive<AdminMessages.GetVips>(_ => Sender.Tell(new AdminMessages.VipTable(BuildVipRows()) { Gaps = _gaps }));
        Receive<AdminMessages.GetNodes>(_ => Sender.Tell(ClusterTables.BuildNodeTable(_settings, _snapshot, time)));
        Receive<AdminMessages.GetServers>(_ => Sender.Tell(BuildServerTable() with { CutOff = CutOff }));
        Receive<AdminMessages.GetTraffic>(get => Sender.Tell(new AdminMessages.TrafficTable(BuildTrafficRows(get.WithServers))));
        Receive<CacheMessages.GetCaches>(_ => Sender.Tell(new CacheMessages.CacheTable(CacheTables.BuildRows(_settings, _clusterTraffic))));
        Receive<AdminMessages.GetHealth>(_ => Sender.Tell(ClusterTables.BuildHealthTable(_settings, _snapshot)));
        Receive<StatusMessages.GetProblems>(_ => Sender.Tell(new StatusMessages.ProblemTable(BuildProblemRows())));
        Receive<StatusMessages.GetService>(get => Sender.Tell(get.After is { } planned ? Preview(planned) : BuildServiceReport()));
        Receive<AdminMessages.GetOverview>(_ => Sender.Tell(new AdminMessages.Overview(
            BuildVipRows(),
            ClusterTables.BuildNodeTable(_settings, _snapshot, time).Rows,
            BuildServerTable().Rows,
            ClusterTables.BuildHealthTable(_settings, _snapshot).Rows,
            BuildTrafficRows(withServers: false))
        {
            Problems = BuildProblemRows(),
            Service = BuildServiceReport(),
            Caches = CacheTables.BuildRows(_settings, _clusterTraffic),
        }));
    }

    public ITimerScheduler Timers { get; set; } = null!;

    private ImmutableArray<string> CutOff => _snapshot is null ? [] : UnreachedNodes.FindRunning(Observe(_snapshot));

    private bool IsJoining => _snapshot switch
    {
        null => true,
        { View.SelfIsUp: true } =>
            _time.GetElapsedTime(_lastOutside) < MaxJoinTime && !_snapshot.View.ReachablePeers.All(_snapshot.HasReported),
        _ => _settings.Seeds.Length > 1 && _status.Membership.TimeOutside < MaxJoinTime && !_snapshot.IsStopping(_settings.Node.Name),
    };

    public static Props Props(NodeConfiguration settings, LocalStatus status, TimeProvider time) =>
        Akka.Actor.Props.Create(() => new AdminActor(settings, status, time));

    private ClusterObservation Observe(ClusterSnapshot snapshot) =>
        new(_settings, snapshot, _status.Wire.Current, _time) { Unanswered = _drained.Unanswered, SharesOnlyVips = _status.SharesOnlyVips };

    // Cluster snapshots arrive at least once a second, so this handler also repeats this actor's unanswered requests, and no retry timer is
    // needed.
    private void OnSnapshot(ClusterSnapshot snapshot)
    {
        _snapshot = snapshot;
        _stalls.OnSnapshot();
        _status.Membership.Update(snapshot.View.SelfIsUp);
        if (!snapshot.View.SelfIsUp)
            _lastOutside = _time.GetTimestamp();
        _status.Requests.Recoveries.OnSnapshot(_settings, snapshot);
        _status.Requests.Monitors.OnSnapshot(snapshot);
        _conflicts.Update(snapshot, _time.GetTimestamp());
        foreach (var (node, request) in _configs.Update(Observe(snapshot)))
            Context.SelectOnNode(snapshot.View.Nodes[node].Address).Tell(request);

        _drained.Update(Observe(snapshot));
        if (!Timers.IsTimerActive(nameof(PingDue)))
            SendPings();
    }

    private void OnClusterTraffic(TrafficMessages.ClusterTraffic traffic)
    {
        _clusterTraffic = traffic;
        var self = _settings.Node.Name;
        _status.Requests.Recoveries.OnTraffic(TrafficResults.Read(traffic));
        _status.Requests.Suspects.OnPeerTraffic((backend, server) => TrafficResults.CountPeerSuccesses(traffic, self, backend, server));
    }

    private void SendPings()
    {
        foreach (var node in _drained.Watched)
        {
            Context.SelectOnNode(node.Address).Tell(new StatusMessages.Ping());
            _drained.OnPingSent(node);
        }

        if (_drained.Watched.Count > 0)
            Timers.StartSingleTimer(nameof(PingDue), new PingDue(), DrainedNodeWatch.Interval);
    }

    private void OnCountersRead(TrafficMessages.AllCountersRead read)
    {
        var counters = _counters = read.Counters;
        if (read.IsExtra)
            return;
        foreach (var change in _status.Requests.Suspects.Update(_settings, counters, _backends, _status.Problems))
        {
            // The event that the server is down must stay its newest.
            if (!change.IsSuspect && IsDown(change.Address))
                continue;
            if (change.IsSuspect)
                _log.Warning("{0}", change.Text);
            else
                _log.Info("{0}", change.Text);
            Context.Parent.Tell(change);
        }

        _status.Requests.Update(_settings, counters, _backends, _status.Problems);
    }

    private AdminMessages.ServerTable BuildServerTable() =>
        ClusterTables.AddSuspects(ClusterTables.BuildServerTable(_settings, _backends, _traffic, _clusterTraffic), _counters.Servers);

    private bool IsDown(string address) => _backends.Values.SelectMany(backend => backend.Servers)
        .Any(server => server.Address == address && server.Condition == ServerCondition.Down);

    private bool HasNoServer(string backend) => _backends.GetValueOrDefault(backend)?.Failed == true;

    // The latency is an average over the last responses, so a backend without a server would keep its last value for ever.
    private ImmutableArray<AdminMessages.TrafficRow> BuildTrafficRows(bool withServers) =>
    [
        .. TrafficTables.BuildTable(_settings, _clusterTraffic, withServers).Rows
            .Select(row => HasNoServer(row.Backend) ? row with { LatencyMs = 0 } : row),
    ];

    private StatusMessages.ServiceReport BuildServiceReport()
    {
        var snapshot = _snapshot ?? ClusterSnapshot.Empty(Self.Path.Address);
        var survey = new ServiceSurvey(_settings, snapshot, _backends, ListOwners())
        {
            Recoveries = _status.Requests.Recoveries,
            Monitors = _status.Requests.Monitors,
            IsJoining = IsJoining,
        };
        return survey.Build() with
        {
            Kept = FormerOwnerProblems.ListKept(Observe(snapshot)),
            DatabaseVips = [.. _settings.Vips.Select(vip => vip.Name).Where(snapshot.HasDatabaseSessions)],
            CutOff = CutOff,
            Trends = _status.Requests.Trends,
            FailingVisits = _status.Requests.ListFailingVisits(),
        };
    }

    private StatusMessages.ServiceReport Preview(StatusMessages.Maintenance planned) =>
        new MaintenanceOutlook(_settings, _snapshot ?? ClusterSnapshot.Empty(Self.Path.Address), _backends, planned)
            .CreateSurvey(ListOwners()).Build();

    private Dictionary<string, string> ListOwners() =>
        BuildVipRows().Where(vip => vip.Owner.Length > 0).ToDictionary(vip => vip.Name, vip => vip.Owner);

    private void ReplyIfAny(IClusterMessage? reply)
    {
        if (reply is not null)
            Sender.Tell(reply);
    }

    private ImmutableArray<AdminMessages.VipRow> BuildVipRows()
    {
        var rows = ClusterTables.BuildVipTable(_settings, _snapshot, _vips, _slots).Rows;
        if (_snapshot is not { } snapshot)
            return rows;
        return
        [
            .. ObservedOwners.CompleteRows(rows, Observe(snapshot))
                .Select(row => row.Owner.Length == 0 && snapshot.FindPausedOwner(row.Name) is { } node ? row with { Owner = node } : row),
        ];
    }

    private ImmutableArray<StatusMessages.ProblemRow> BuildProblemRows()
    {
        // Until the first snapshot arrives, the status must not appear healthy.
        if (_snapshot is null)
        {
            var text = $"{_settings.Node.Name} is starting. Try again shortly.";
            return [new(ProblemKind.Starting, ProblemSeverity.Warning, text, "") { Vips = [.. _settings.Vips.Select(vip => vip.Name)] }];
        }

        var seen = Observe(_snapshot);
        return
        [
            .. _conflicts.FindProblems(seen),
            .. OwnerProblems.Find(seen),
            .. FormerOwnerProblems.Find(seen),
            .. StoppedMembers.Find(seen),
            .. ClockSkew.Find(seen),
            .. IntentProblems.Find(_settings, _snapshot.Intent),
            .. NetworkProblems.Find(seen, _status.Membership.TimeOutside),
            .. NetworkProblems.FindLateReports(seen),
            .. _stalls.FindProblems(seen.Self),
            .. UnconfirmedOwners.Find(BuildVipRows(), seen, _drained, _conflicts, _slots, _stalls.HasStalled),
            .. SkippedRelease.Find(_snapshot),
            .. _configs.FindProblems(seen),
            .. ReportedProblems.BuildRows(_snapshot),
        ];
    }

    private void OnSettingsChanged(SettingsChanged changed)
    {
        _settings = changed.Next;
        _vips.Retain(changed.NextVips);
        _backends.Retain(changed.NextBackends);
        _tracks.Retain(changed.NextTracks);
        _traffic.Retain(changed.NextBackends);
        _slots.Retain(changed.NextSpreadVips);
        _status.Requests.Forget(changed.Backends.Names);
        _status.Requests.Monitors.OnReload(changed.Previous, changed.Next);
    }

    // The gateway's next chance to learn the owner is the repeated announcement.
    private void OnVipWarning(VipMessages.VipWarning warning)
    {
        if (warning.IsGatewaySilent && _settings.Vips.FirstOrDefault(vip => vip.Name == warning.Vip) is { } vip)
            _status.Problems.Raise(ProblemKind.SilentGateway, vip.Name, warning.Text, lifetime: vip.Garp.Delay);
    }

    private void OnVipStateChanged(VipMessages.VipStateChanged changed)
    {
        if (changed is { State: VipState.Master, GapMs: >= 0 }
            && _vips.TryGetValue(changed.Vip, out var before)
            && before.State != VipState.Master)
        {
            _gaps = _gaps.With(changed.GapMs / 1000);
        }

        // The requests that could show a recovery now go to another node. RecoveryWatch waits for them.
        if (changed.State != VipState.Master && _vips.GetValueOrDefault(changed.Vip)?.State == VipState.Master)
            _status.Requests.Forget(_settings.Backends.Select(backend => backend.Name));
        if (changed.State != VipState.Master)
            _status.Problems.Clear(ProblemKind.SilentGateway, changed.Vip);
        _vips[changed.Vip] = changed;
    }

    private sealed record PingDue : INodeMessage;
}
