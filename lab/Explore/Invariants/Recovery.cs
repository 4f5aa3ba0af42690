using HaActors.Lab.Explore.Probes;

namespace HaActors.Lab.Explore.Invariants;

/// <summary>Invariant: after all faults are removed, every node's status becomes good and stays good.</summary>
internal sealed class Recovery() : Invariant("status is good after healing")
{
    /// <summary>How long the explorer waits for the cluster to recover after the faults are removed.</summary>
    public static readonly TimeSpan Timeout = TimeSpan.FromSeconds(45);

    /// <summary>
    /// How long the status must stay good. This exceeds the cluster's failure detection time, so that the delayed effects of a short fault
    /// do not spill into the next round.
    /// </summary>
    private static readonly TimeSpan StableFor = TimeSpan.FromSeconds(3);

    /// <summary>
    /// A failure to recover is blamed on the test machine only if that machine stalled for at least half of the time after the faults were
    /// removed.
    /// </summary>
    public static TimeSpan StallMargin(RoundRecord round) => (round.End - round.Healed) / 2;

    public static bool HasRecovered(string node, IEnumerable<StatusSample> samples, DateTime healed) =>
        samples.Where(sample => sample.Node == node && sample.Requested >= healed).Reverse().TakeWhile(sample => sample.IsGood).ToList()
            is [var last, .., var first] && last.Requested - first.Requested >= StableFor;

    public override IEnumerable<Violation> Check(RoundRecord round) =>
        from node in round.Nodes
        where !HasRecovered(node, round.Status, round.Healed)
        let last = round.Status.LastOrDefault(sample => sample.Node == node && !sample.IsGood)
        select CreateViolation(
            round.Healed, round.End, StallMargin(round),
            last is null
                ? $"{node} did not respond"
                : $"{(last.Received - round.Healed).TotalSeconds:0} s after healing {node} reported \"{last.Text}\"");
}
