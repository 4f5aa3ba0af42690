using Akka.Actor;
using HaActors.Actors.Barrier;
using HaActors.Actors.Cluster;
using HaActors.Actors.Common;
using HaActors.Actors.Messages;
using HaActors.Actors.Model;
using HaActors.Actors.Replication;
using HaActors.Net.Traffic;

namespace HaActors.Actors.Traffic.Stats;

/// <summary>Replicates this node's traffic counters when they change, and publishes the totals of the cluster. One per node.</summary>
internal sealed class TrafficTotalsActor : ReplicatedTableActor<ClusterMessages.TrafficReport>
{
    /// <summary>A server with the longest name and the largest counters takes less than 900 bytes as JSON.</summary>
    internal const int ServersPerReport = 64;

    private readonly ReplicationContext _context;
    private readonly ClusterTrafficTotals _totals;
    private readonly long _startedAtUnixMs;
    private readonly TimeSpan _interval;
    private readonly long _incarnation = Context.GetSelfMember().Uid;
    private readonly Dictionary<string, TrafficMessages.BackendTraffic> _backends = [];
    private readonly Dictionary<string, IReadOnlyCollection<ClusterMessages.ServerSessions>> _published = [];
    private readonly TrafficEntries _entries = new();
    private DataPlaneCounters _counters = new([], []);
    private long _version;

    public TrafficTotalsActor(ReplicationContext context, ClusterTrafficTotals totals, long startedAtUnixMs, TimeSpan interval)
        : base("traffic totals", context)
    {
        (_context, _totals, _startedAtUnixMs, _interval) = (context, totals, startedAtUnixMs, interval);

        Receive<TrafficMessages.BackendTraffic>(traffic => _backends[traffic.Backend] = traffic);
        Receive<TrafficMessages.AllCountersRead>(read => _counters = read.Counters);
        Receive<BarrierStep.SendTotals>(OnSendTotals);
        Receive<BarrierStep.PublishTotals>(OnPublishTotals);
        Receive<Tick>(_ => OnTick());
    }

    /// <param name="startedAtUnixMs">When this process started counting, in milliseconds since 1970.</param>
    public static Props Props(ReplicationContext context, ClusterTrafficTotals totals, long startedAtUnixMs, TimeSpan interval) =>
        Akka.Actor.Props.Create(() => new TrafficTotalsActor(context, totals, startedAtUnixMs, interval));

    protected override void PreStart() => Timers.StartPeriodicTimer(nameof(Tick), Tick.Instance, _interval);

    // Returns only this process's own reports. Other reports are not relayed: reports from two processes of one node cannot be ordered, so
    // a relayed old report could replace a current one.
    protected override IEnumerable<ClusterMessages.TrafficReport> ReadAll() =>
        [.. _totals.Reports.Where(report => report.Node == _context.Node && report.Began == _startedAtUnixMs)];

    protected override bool IsValid(ClusterMessages.TrafficReport entry) =>
        entry is { Servers.IsDefault: false, Piece: { Number: >= 0, Rest: >= 0 } } && entry.Servers.All(server => server is not null);

    protected override void Merge(IReadOnlyList<ClusterMessages.TrafficReport> entries)
    {
        foreach (var report in entries)
            _totals.Merge(report);
    }

    protected override void OnSettingsChanged(SettingsChanged changed)
    {
        // The empty name holds the frontends.
        var names = changed.NextBackends.Append("").ToHashSet();
        _backends.Retain(names);
        _published.Retain(names);
        _entries.Retain(names);
        _totals.Retain(names);
        // An earlier reload may have discarded the reports of peers that had these backends first.
        if (!changed.Backends.Added.IsEmpty)
            RequestFullCopies();
    }

    protected override void OnSnapshot(ClusterSnapshot snapshot)
    {
        foreach (var gone in _totals.Reports.Select(report => report.Node).Except([_context.Node, .. snapshot.View.Nodes.Keys]).ToArray())
            _totals.ClearSessions(gone);
    }

    private void OnTick()
    {
        PublishReports();
        PublishTotals();
    }

    // Only the origin is awaited. Otherwise one silent node would keep all others from confirming.
    private void OnSendTotals(BarrierStep.SendTotals step)
    {
        PublishReports();
        var guardian = Context.Parent;
        WhenAcknowledged(step.Pass.Origin, () => guardian.Tell(new BarrierStep.Done(step)));
    }

    private void OnPublishTotals(BarrierStep.PublishTotals step)
    {
        PublishTotals();
        Context.Parent.Tell(new BarrierStep.Done(step));
    }

    private void PublishReports()
    {
        _version = Math.Max(_version + 1, _context.Time.GetTimestamp());
        var reports = new List<ClusterMessages.TrafficReport>();
        foreach (var (backend, entries) in _entries.Of(_backends.Values, _counters))
        {
            if (!_published.TryGetValue(backend, out var before) || !(ReferenceEquals(before, entries) || before.SequenceEqual(entries)))
                reports.AddRange(BuildReports(backend, entries));
            _published[backend] = entries;
        }

        Merge(reports);
        Publish(reports);
    }

    private void PublishTotals() => Context.Parent.Tell(
        new TrafficMessages.ClusterTraffic([.. _totals.Reports], _totals.Before) { CountsBefore = _totals.CountsBefore });

    // Splits the entries into pages before omitting unused servers. Otherwise a server could move between pages and be missing from both
    // for a moment.
    private IEnumerable<ClusterMessages.TrafficReport> BuildReports(
        string backend, IReadOnlyCollection<ClusterMessages.ServerSessions> entries) =>
        from piece in ClusterMessages.Piece.Of(entries, ServersPerReport)
        let used = TrafficEntries.WithoutUnusedServers(backend, piece.Entries)
        select new ClusterMessages.TrafficReport(_context.Node, _incarnation, _version, backend, used)
        {
            Piece = piece.Piece,
            Began = _startedAtUnixMs,
        };

    private sealed class Tick : INodeMessage
    {
        public static readonly Tick Instance = new();
    }
}
