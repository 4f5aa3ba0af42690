using HaActors.Lab.Explore.Probes;

namespace HaActors.Lab.Explore.Invariants;

/// <summary>
/// Invariant: exactly one node replies to ARP for each address, except while a fault impairs a node and for one second after that fault is
/// removed.
/// </summary>
internal sealed class OneOwner() : Invariant("one owner")
{
    /// <summary>In a planned move the new owner takes the address before the previous owner releases it.</summary>
    private static readonly TimeSpan MaxOverlap = TimeSpan.FromMilliseconds(300);

    public override IEnumerable<Violation> Check(RoundRecord round) =>
        from address in round.Owners.GroupBy(sample => sample.Address)
        from run in FindMatchingRuns(address, sample => sample.Owners.Count != 1)
        let late = run.Where(sample =>
            sample.Time - run[0].Time >= MaxOverlap && round.IsQuiet(sample.Time, sample.Time + OwnerProbe.Interval))
            .ToList()
        where late.Count > 0
        select CreateViolation(
            late[0].Time, late[^1].Time, late.Count * OwnerProbe.Interval,
            $"{address.Key} was owned by {string.Join(", then ", late.Select(sample => sample.OwnerNames).Distinct())} "
            + $"{FormatPeriod(late[0].Time, late[^1].Time + OwnerProbe.Interval)}, while no node was disturbed");
}
