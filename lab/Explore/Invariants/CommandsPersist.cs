namespace HaActors.Lab.Explore.Invariants;

/// <summary>After the recovery every node has the value of each setting's last acknowledged command, and all nodes agree.</summary>
internal sealed class CommandsPersist() : Invariant("no acknowledged command is lost")
{
    public override IEnumerable<Violation> Check(RoundRecord round) =>
        round.Settings.Where(reading => !reading.Holds)
            .Select(reading => CreateViolation(round.Healed, round.End, Recovery.StallMargin(round), reading.ToString()));
}
