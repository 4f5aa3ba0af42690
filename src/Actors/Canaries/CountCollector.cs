using Akka.Actor;
using HaActors.Actors.Messages;
using HaActors.Actors.Model;
using HaActors.Net.Traffic.Canaries;

namespace HaActors.Actors.Canaries;

/// <summary>Sends one renewal to the nodes, replies with their counts, and stops. Created by the canary actor for each poll.</summary>
internal sealed class CountCollector : ReceiveActor, IWithTimers
{
    // Well below the duration of a lease, so that a silent node does not end the leases of the others.
    private static readonly TimeSpan ReplyTimeout = TimeSpan.FromSeconds(1);

    private readonly List<CanaryCounts> _counts = [];
    private readonly Request _request;
    private readonly HashSet<string> _awaited;

    public CountCollector(Request request)
    {
        _request = request;
        _awaited = [.. request.Nodes.Keys];
        Receive<CanaryMessages.NodeCounts>(OnCounts);
        Receive<Expired>(_ => Reply());
        ReceiveAny(_ => { });
    }

    public ITimerScheduler Timers { get; set; } = null!;

    public static Props Props(Request request) => Akka.Actor.Props.Create<CountCollector>(request);

    protected override void PreStart()
    {
        Timers.StartSingleTimer(nameof(Expired), new Expired(), ReplyTimeout);
        foreach (var node in _request.Nodes.Values)
            node.Tell(_request.Renewal, Self);
    }

    private void OnCounts(CanaryMessages.NodeCounts counts)
    {
        if (_awaited.Remove(counts.Node))
            _counts.AddRange(counts.Backends);
        if (_awaited.Count == 0)
            Reply();
    }

    private void Reply()
    {
        _request.ReplyTo.Tell(
            new CanaryMessages.ClusterCounts([.. _counts], [.. _awaited.Order(StringComparer.Ordinal)], _request.IsIntact));
        Context.Stop(Self);
    }

    /// <param name="Nodes">The canary actors, by node name.</param>
    internal sealed record Request(
        CanaryMessages.Renew Renewal, IReadOnlyDictionary<string, ICanTell> Nodes, bool IsIntact, IActorRef ReplyTo);

    private sealed record Expired : INodeMessage;
}
