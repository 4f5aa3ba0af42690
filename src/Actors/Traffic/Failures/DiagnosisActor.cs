using Akka.Actor;
using Akka.Event;
using HaActors.Actors.Cluster;
using HaActors.Actors.Common;
using HaActors.Actors.Messages;
using HaActors.Actors.Model;
using HaActors.Actors.Replication;
using HaActors.Actors.Traffic.Top;
using HaActors.Net.Certificates;
using HaActors.Net.Traffic;
using HaActors.Net.Traffic.Stats;

namespace HaActors.Actors.Traffic.Failures;

/// <summary>
/// Collects and replicates the proxy's failed requests, logs PHP's messages, ranks paths and clients, and traces routes. One per node,
/// created by the guardian.
/// </summary>
internal sealed class DiagnosisActor : ReplicatedTableActor<FailureGroup>
{
    // Without traffic, a query only expires old entries.
    private const int IdlePollsPerQuery = 10;

    private readonly FailureTable _table;
    private readonly TopTables _top;
    private readonly PhpMessageLog _phpMessages;
    private readonly WaitingRequests _waiting;
    private readonly IDataPlane _plane;
    private readonly ReplicationContext _context;
    private Task _poll = Task.CompletedTask;
    private ClusterSnapshot? _snapshot;
    private long _activity;
    private int _idlePolls;

    public DiagnosisActor(ReplicationContext context, IDataPlane plane, ActiveSettings settings, ListedHosts listed)
        : base("failed requests", context)
    {
        (_table, _plane) = (new FailureTable(context.Node, context.Time), plane);
        _top = new TopTables(settings, listed, context.Time);
        _phpMessages = new PhpMessageLog(context.Time);
        _waiting = new WaitingRequests(context.Time);
        _context = context;
        Receive<Poll>(_ => OnPoll());
        Receive<TopMessages.GetRanking>(query => Sender.Tell(new TopMessages.NodeRanking(context.Node, _top.Rank(query))));
        Receive<TopMessages.GetClusterRanking>(get => CollectRankings(get.Query));
        Receive<DiagnosisMessages.GetFailures>(_ =>
            Task.WhenAny(CollectFailuresAsync(), plane.Silence).PipeTo(Self, Sender, _ => new ListFailures()));
        Receive<ListFailures>(_ => Sender.Tell(new DiagnosisMessages.FailureGroups(_table.Read())));
        Receive<DiagnosisMessages.TraceRoute>(trace => plane.AskAsync(new ProxyQuery.TraceRoute(trace.Query))
            .PipeTo(Sender, Self, steps => new DiagnosisMessages.Route(steps)));
    }

    public static Props Props(ReplicationContext context, IDataPlane plane, ActiveSettings settings, ListedHosts listed) =>
        Akka.Actor.Props.Create(() => new DiagnosisActor(context, plane, settings, listed));

    protected override void PreStart() => Timers.StartPeriodicTimer(nameof(Poll), new Poll(), TimeSpan.FromSeconds(1));

    protected override IEnumerable<FailureGroup> ReadAll() => _table.Read();

    protected override bool IsValid(FailureGroup entry) =>
        entry.Latest is { IsDefault: false, Length: > 0 and <= FailureTable.MaxRequestsPerGroup }
        && entry.Latest.All(request => request?.UnixMs >= 0 && request.UnixMs < DateTimeOffset.MaxValue.ToUnixTimeMilliseconds());

    protected override void Merge(IReadOnlyList<FailureGroup> entries)
    {
        foreach (var entry in entries)
            _table.Merge(entry);
    }

    protected override void OnSnapshot(ClusterSnapshot snapshot) => _snapshot = snapshot;

    // Neither a rule's own response nor a client that has left.
    private static bool IsFromServer(FailureKind kind) =>
        kind is { IsDenied: false, IsPhpMessage: false, Status: >= 500 or (> 0 and < 400) }
        && (kind.Server.Length > 0 || kind.Outcome is not (SessionOutcome.ClientClosed or SessionOutcome.ServerClosed));

    private void CollectRankings(TopMessages.GetRanking query)
    {
        var nodes = new Dictionary<string, ICanTell> { [_context.Node] = Self };
        List<string> skipped = _snapshot is null ? [] : [.. _context.FindUnreached(_snapshot)];
        foreach (var peer in _snapshot?.View.Nodes.Values.Where(node => node.Name != _context.Node) ?? [])
        {
            if (peer.Reachable && _snapshot!.Reports.ContainsKey(peer.Name))
                nodes[peer.Name] = Context.SelectOnNode(peer.Address);
            else
                skipped.Add(peer.Name);
        }

        Context.ActorOf(RankingActor.Props(new(query, nodes, [.. skipped.Except(nodes.Keys)], Sender)));
    }

    private void OnPoll()
    {
        if (_waiting.Find(_plane.Counters.Backends) is [_, ..] waiting)
            Publish([.. waiting.Select(_table.Add)]);
        if (!_poll.IsCompleted)
            return;

        var frontends = _plane.Counters.Frontends;
        var activity = frontends.Sum(each => each.Total + each.Refused + each.BytesIn + each.BytesOut);
        var isIdle = activity == _activity && frontends.All(each => each.Sessions == 0);
        _activity = activity;
        if (isIdle && ++_idlePolls % IdlePollsPerQuery != 0)
            return;
        _poll = CollectFailuresAsync();
        Replies.Add(_plane.AskAsync(new ProxyQuery.TakeTopSample()), _top.Add);
    }

    /// <summary>Completes when the table has the worker's latest failures.</summary>
    private Task CollectFailuresAsync()
    {
        var collected = new TaskCompletionSource();
        Replies.Add(_plane.AskAsync(new ProxyQuery.TakeFailures()), failures =>
        {
            if (!failures.IsEmpty)
                Publish([.. failures.Select(_table.Add).Reverse().DistinctBy(group => group.Key)]);
            if (failures.RemoveAll(failure => !IsFromServer(failure.Kind)) is { IsEmpty: false } failed)
                Context.Parent.Tell(new DiagnosisMessages.RequestsFailed(failed));
            foreach (var line in _phpMessages.GetLines(failures))
                Log.Warning("{0}", line);
            collected.SetResult();
        });
        return collected.Task;
    }

    private sealed record ListFailures : INodeMessage;

    private sealed record Poll : INodeMessage;
}
