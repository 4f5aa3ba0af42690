using System.Collections.Immutable;
using Akka.Actor;
using HaActors.Actors.Messages;
using HaActors.Actors.Model;
using HaActors.Net.Traffic;

namespace HaActors.Actors.Traffic.Top;

/// <summary>
/// Collects the rankings of the nodes for one query, replies with their sum, and stops. The tables are queried rather than replicated,
/// because they change with every request and are rarely read.
/// </summary>
internal sealed class RankingActor : ReceiveActor, IWithTimers
{
    public static readonly TimeSpan ReplyTimeout = TimeSpan.FromSeconds(2);

    private readonly List<TopEntry> _entries = [];
    private readonly Request _request;
    private readonly HashSet<string> _awaited;

    public RankingActor(Request request)
    {
        _request = request;
        _awaited = [.. request.Nodes.Keys];
        Receive<TopMessages.NodeRanking>(OnRanking);
        Receive<Expired>(_ => Reply());
        Receive<ClusterMessages.UnreadableMessage>(_ => { });
    }

    public ITimerScheduler Timers { get; set; } = null!;

    public static Props Props(Request request) => Akka.Actor.Props.Create(() => new RankingActor(request));

    protected override void PreStart()
    {
        Timers.StartSingleTimer(nameof(Expired), new Expired(), ReplyTimeout);
        foreach (var node in _request.Nodes.Values)
            node.Tell(_request.Query, Self);
    }

    private void OnRanking(TopMessages.NodeRanking ranking)
    {
        if (_awaited.Remove(ranking.Node))
            _entries.AddRange(ranking.Entries);
        if (_awaited.Count == 0)
            Reply();
    }

    private void Reply()
    {
        _request.ReplyTo.Tell(new TopMessages.ClusterRanking(
            TopTables.Rank(_entries, _request.Query.Order), [.. _awaited.Union(_request.Skipped).Order(StringComparer.Ordinal)]));
        Context.Stop(Self);
    }

    /// <param name="Nodes">The actors to query, by node name.</param>
    /// <param name="Skipped">The nodes that cannot be queried.</param>
    internal sealed record Request(
        TopMessages.GetRanking Query, IReadOnlyDictionary<string, ICanTell> Nodes, ImmutableArray<string> Skipped, IActorRef ReplyTo);

    private sealed record Expired : INodeMessage;
}
