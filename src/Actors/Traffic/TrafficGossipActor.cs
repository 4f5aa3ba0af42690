using System.Collections.Immutable;
using Akka.Actor;
using Akka.Event;
using HaActors.Actors.Cluster;
using HaActors.Actors.Messages;
using HaActors.Net.Model;
using HaActors.Net.Proxy;

namespace HaActors.Actors.Traffic;

/// <summary>
/// Keeps what the nodes share about traffic: what operators said of servers and frontends, and how many sessions each node carries. One per
/// node, created by the guardian; its peers are the actors of the same path on the other members. What operators said is on every node, so
/// no loss of a node, nor a change of the leader, loses it; it ends when all nodes are stopped at once. Who comes, or comes back into reach, is
/// told all of it at once, in messages that each fit in a frame; what gets lost on the way all the same is mended by reminders, round after round.
/// </summary>
public sealed class TrafficGossipActor : ReceiveActor, IWithTimers
{
    // An entry has a name of 63 characters at most, and is below 400 bytes in JSON.
    private const int ServersPerMessage = 250;

    // Of one interval, so that a long table does not fill the wire: the whole of it is said again every (entries / 1000) intervals.
    private const int RemindersPerReport = 4;

    private readonly ILoggingAdapter _log = Context.GetLogger();
    private readonly ServiceSettings _settings;
    private readonly NodeServices _services;
    private readonly NodeTimings _timings;
    private readonly long _incarnation;
    private readonly Dictionary<string, TrafficMessages.BackendTraffic> _own = [];
    private readonly NewsFilter<(string Backend, IReadOnlyCollection<ClusterMessages.ServerSessions> Entries)> _traffic =
        new(each => each.Backend, (before, now) => ReferenceEquals(now.Entries, before.Entries) || now.Entries.SequenceEqual(before.Entries));
    private readonly TrafficEntries _entries = new();

    private DataPlaneCounters _counters = new([], []);
    private OverrideTable _overrides;
    private NodeView? _view;
    private bool? _isStopping;      // null: nobody was told yet
    private long _version;
    private int _reminder;

    public TrafficGossipActor(ServiceSettings settings, NodeServices services, NodeTimings timings)
    {
        (_settings, _services, _timings, _overrides) = (settings, services, timings, services.Overrides.Last);
        _incarnation = Akka.Cluster.Cluster.Get(Context.System).SelfUniqueAddress.Uid;

        Receive<ClusterPicture>(PictureChanged);
        Receive<TrafficMessages.BackendTraffic>(traffic => _own[traffic.Backend] = traffic);
        Receive<TrafficMessages.AllCountersRead>(read => _counters = read.Counters);
        Receive<AdminMessages.SetServer>(SetServer);
        Receive<AdminMessages.SetFrontend>(SetFrontend);
        Receive<AdminMessages.GetFrontendOrder>(asked => Sender.Tell(new AdminMessages.FrontendOrder(_overrides.StateOf("", asked.Frontend))));
        Receive<ClusterMessages.Overrides>(said => Merge(said.Entries));
        Receive<ClusterMessages.TrafficReport>(_services.Sessions.Take);
        Receive<Tick>(_ => Report());
        Receive<ClusterMessages.Unreadable>(_ => { });
    }

    public ITimerScheduler Timers { get; set; } = null!;

    public static Props Props(ServiceSettings settings, NodeServices services, NodeTimings timings) =>
        Akka.Actor.Props.Create(() => new TrafficGossipActor(settings, services, timings));

    protected override void PreStart() => Timers.StartPeriodicTimer(nameof(Tick), Tick.Instance, _timings.ReportInterval);

    private void PictureChanged(ClusterPicture picture)
    {
        var isStopping = picture.IsWithdrawn(_settings.Node.Name);
        if (isStopping != _isStopping)
        {
            _isStopping = isStopping;
            _services.DataPlane.SetStopping(isStopping);
        }

        ViewChanged(picture.View);
    }

    private void ViewChanged(NodeView view)
    {
        var known = _view?.PeersInReach.ToDictionary(node => node.Name, node => node.Incarnation) ?? [];
        _view = view;
        foreach (var gone in _services.Sessions.Reports.Select(report => report.Node).Distinct().Where(node => !view.Nodes.ContainsKey(node)).ToArray())
            _services.Sessions.Close(gone);

        foreach (var node in view.PeersInReach.Where(node => known.GetValueOrDefault(node.Name) != node.Incarnation))
        {
            Tell(node.Address, _overrides.Entries.Values);
            _traffic.Forget();
        }
    }

    private void SetServer(AdminMessages.SetServer order)
    {
        if (TrafficOrders.Refuse(_settings, order) is { } rule)
        {
            Sender.Tell(new AdminMessages.ChangeResult(false, rule));
            return;
        }

        var servers = _settings.Backends.First(backend => backend.Name == order.Backend).Servers
            .Where(server => order.Server.Length == 0 || server.Name == order.Server);
        Say([.. servers.Select(server => _overrides.Next(
            order.Backend, server.Name, order.State, order.Weight, _services.Time.GetUtcNow(), _settings.Node.Name))]);
    }

    private void SetFrontend(AdminMessages.SetFrontend order)
    {
        if (TrafficOrders.Refuse(_settings, order) is { } rule)
        {
            Sender.Tell(new AdminMessages.ChangeResult(false, rule));
            return;
        }

        Say([_overrides.Next("", order.Frontend, order.State, null, _services.Time.GetUtcNow(), _settings.Node.Name)]);
    }

    private void Say(ImmutableArray<TrafficOverride> entries)
    {
        Merge(entries);
        foreach (var peer in Peers())
            Tell(peer, entries);

        var said = entries.Select(entry =>
            $"{(entry.Backend.Length == 0 ? entry.Name : $"{entry.Backend}/{entry.Name}")}: {entry.State}{(entry.Weight >= 0 ? $", weight {entry.Weight}" : "")}");
        Sender.Tell(new AdminMessages.ChangeResult(true, string.Join('\n', said)));
    }

    private void Merge(ImmutableArray<TrafficOverride> entries)
    {
        var merged = _overrides.With(entries);
        if (ReferenceEquals(merged, _overrides))
            return;

        var news = entries.Where(entry => _overrides.Entries.GetValueOrDefault(entry.Key) != entry);
        _log.Info("Traffic: {0}", string.Join("; ", news.Select(entry => $"{entry.Backend}/{entry.Name} {entry.State} weight {entry.Weight} by {entry.Node}")));
        _services.Overrides.Last = _overrides = merged;
        Context.Parent.Tell(merged);
    }

    private void Report()
    {
        _version = Math.Max(_version + 1, _services.Time.GetTimestamp());
        foreach (var report in _traffic.Next(_entries.Of(_own.Values, _counters)).SelectMany(each => Reports(each.Backend, each.Entries)))
        {
            _services.Sessions.Take(report);
            foreach (var peer in Peers())
                Context.OnNode(peer).Tell(report);
        }

        Remind();
        Context.Parent.Tell(
            new TrafficMessages.ClusterTraffic([.. _services.Sessions.Reports], _services.Sessions.Before) { CountsBefore = _services.Sessions.CountsBefore });
    }

    // Cut before anything is left out: a server that moved from one piece to the next would be in neither for a moment.
    private IEnumerable<ClusterMessages.TrafficReport> Reports(string backend, IReadOnlyCollection<ClusterMessages.ServerSessions> entries) =>
        from piece in ClusterMessages.Piece.Of(entries, ServersPerMessage)
        select new ClusterMessages.TrafficReport(_settings.Node.Name, _incarnation, _version, backend, TrafficEntries.WorthTelling(backend, piece.Entries))
        {
            Piece = piece.Piece,
            Began = _services.Began,
        };

    /// <summary>Says the next part of the table again.</summary>
    private void Remind()
    {
        var batches = OverrideTable.Batches(_overrides.Entries.Values).ToArray();
        for (var i = 0; i < Math.Min(RemindersPerReport, batches.Length); i++)
        {
            _reminder = (_reminder + 1) % batches.Length;
            foreach (var peer in Peers())
                Context.OnNode(peer).Tell(batches[_reminder]);
        }
    }

    private static void Tell(Address peer, IEnumerable<TrafficOverride> entries)
    {
        foreach (var batch in OverrideTable.Batches(entries))
            Context.OnNode(peer).Tell(batch);
    }

    private IEnumerable<Address> Peers() =>
        _view?.Nodes.Values.Select(node => node.Address).Where(address => !address.Equals(_view.Self)) ?? [];

    private sealed class Tick : INodeMessage
    {
        public static readonly Tick Instance = new();
    }
}
