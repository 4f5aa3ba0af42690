using Akka.Actor;
using HaActors.Net.Traffic;

namespace HaActors.Actors.Barrier;

/// <summary>The progress of one barrier, on the node that has started it.</summary>
internal sealed class PendingBarrier(long id, BarrierMessages.Settle request, IActorRef requester)
{
    public long Id => id;

    public BarrierMessages.Settle Request => request;

    public IActorRef Requester => requester;

    /// <summary>The nodes that have not replied in the current phase.</summary>
    public SortedSet<string> Awaited { get; } = new(StringComparer.Ordinal);

    /// <summary>The barrier actors of the nodes that have been sent the request.</summary>
    public Dictionary<string, ICanTell> Asked { get; } = [];

    /// <summary>The nodes that have replied in the first phase.</summary>
    public HashSet<string> Replied { get; } = [];

    /// <summary>Null for a node that has not replied in time.</summary>
    public SortedDictionary<string, SettleOutcome?> Outcomes { get; } = new(StringComparer.Ordinal);

    public bool IsPublishing { get; set; }

    public BarrierMessages.Settled BuildReply(bool isIntentEqual) => new(request.Id)
    {
        Unconfirmed = [.. Outcomes.Keys.Where(node => Outcomes[node] is not (SettleOutcome.Settled or SettleOutcome.MayLag))],
        Warnings = [.. Outcomes.Keys.Select(DescribeFailure).OfType<string>()],
        MayLag = !isIntentEqual || Outcomes.Values.Any(outcome => outcome != SettleOutcome.Settled),
    };

    private string? DescribeFailure(string node) => Outcomes[node] switch
    {
        SettleOutcome.WorkerSilent => $"The worker of {node} does not respond.",
        SettleOutcome.KernelFailed => $"{node} cannot update its kernel forwarding; see its log.",
        _ => null,
    };
}
