using Akka.Actor;
using HaActors.Actors.Cluster;
using HaActors.Actors.Messages;
using HaActors.Net.Model;
using HaActors.Net.Proxy;

namespace HaActors.Actors.Traffic;

/// <summary>Shares this node's traffic counters with its peers and reports the totals of the cluster. One per node.</summary>
public sealed class TrafficTotalsActor : ReceiveActor, IWithTimers
{
    // An entry has a name of at most 63 characters and takes less than 400 bytes as JSON.
    private const int ServersPerReport = 250;

    private readonly string _node;
    private readonly SessionBook _totals;
    private readonly IDataPlane _dataPlane;
    private readonly long _began;
    private readonly TimeProvider _time;
    private readonly NodeTimings _timings;
    private readonly long _incarnation = Akka.Cluster.Cluster.Get(Context.System).SelfUniqueAddress.Uid;
    private readonly Dictionary<string, TrafficMessages.BackendTraffic> _backends = [];
    private readonly TrafficEntries _entries = new();
    private readonly NewsFilter<(string Backend, IReadOnlyCollection<ClusterMessages.ServerSessions> Entries)> _changes =
        new(each => each.Backend, (before, now) => ReferenceEquals(now.Entries, before.Entries) || now.Entries.SequenceEqual(before.Entries));

    private DataPlaneCounters _counters = new([], []);
    private NodeMember[] _peers = [];
    private bool? _isStopping;
    private long _version;

    public TrafficTotalsActor(
        ServiceSettings settings, SessionBook totals, IDataPlane dataPlane, long began, TimeProvider time, NodeTimings timings)
    {
        (_node, _totals, _dataPlane, _began, _time, _timings) = (settings.Node.Name, totals, dataPlane, began, time, timings);

        Receive<ClusterPicture>(OnPicture);
        Receive<TrafficMessages.BackendTraffic>(traffic => _backends[traffic.Backend] = traffic);
        Receive<TrafficMessages.AllCountersRead>(read => _counters = read.Counters);
        Receive<ClusterMessages.TrafficReport>(totals.Take);
        Receive<Tick>(_ => Report());
        Receive<ClusterMessages.Unreadable>(_ => { });
    }

    public ITimerScheduler Timers { get; set; } = null!;

    /// <param name="began">When this process started counting, in milliseconds since 1970.</param>
    public static Props Props(
        ServiceSettings settings, SessionBook totals, IDataPlane dataPlane, long began, TimeProvider time, NodeTimings timings) =>
        Akka.Actor.Props.Create(() => new TrafficTotalsActor(settings, totals, dataPlane, began, time, timings));

    protected override void PreStart() => Timers.StartPeriodicTimer(nameof(Tick), Tick.Instance, _timings.ReportInterval);

    private void OnPicture(ClusterPicture picture)
    {
        var isStopping = picture.IsWithdrawn(_node);
        if (isStopping != _isStopping)
        {
            _isStopping = isStopping;
            _dataPlane.SetStopping(isStopping);
        }

        foreach (var gone in _totals.Reports.Select(report => report.Node).Except(picture.View.Nodes.Keys).ToArray())
            _totals.Close(gone);

        if (picture.View.PeersInReach.Except(_peers).Any())
            _changes.Forget();
        _peers = [.. picture.View.PeersInReach];
    }

    private void Report()
    {
        _version = Math.Max(_version + 1, _time.GetTimestamp());
        foreach (var report in _changes.Next(_entries.Of(_backends.Values, _counters)).SelectMany(each => Reports(each.Backend, each.Entries)))
        {
            _totals.Take(report);
            foreach (var peer in _peers)
                Context.OnNode(peer.Address).Tell(report);
        }

        Context.Parent.Tell(new TrafficMessages.ClusterTraffic([.. _totals.Reports], _totals.Before) { CountsBefore = _totals.CountsBefore });
    }

    // Split before unused servers are omitted. Otherwise a server could move between pieces and be missing from both for a moment.
    private IEnumerable<ClusterMessages.TrafficReport> Reports(string backend, IReadOnlyCollection<ClusterMessages.ServerSessions> entries) =>
        from piece in ClusterMessages.Piece.Of(entries, ServersPerReport)
        select new ClusterMessages.TrafficReport(_node, _incarnation, _version, backend, TrafficEntries.WorthTelling(backend, piece.Entries))
        {
            Piece = piece.Piece,
            Began = _began,
        };

    private sealed class Tick : INodeMessage
    {
        public static readonly Tick Instance = new();
    }
}
