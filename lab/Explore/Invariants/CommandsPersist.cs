namespace HaActors.Lab.Explore.Invariants;

/// <summary>
/// Invariant: after the cluster has recovered, all nodes agree on each setting and have the value that its last acknowledged command set.
/// </summary>
internal sealed class CommandsPersist() : Invariant("no acknowledged command is lost")
{
    public override IEnumerable<Violation> Check(RoundRecord round) =>
        round.Settings.Where(reading => !reading.Holds)
            .Select(reading => CreateViolation(round.Healed, round.End, Recovery.StallMargin(round), reading.ToString()));
}
