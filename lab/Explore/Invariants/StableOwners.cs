namespace HaActors.Lab.Explore.Invariants;

/// <summary>
/// Invariant: while no node is impaired by a fault, an address moves at most twice per step: once when the fault is injected and once when
/// it is removed.
/// </summary>
internal sealed class StableOwners() : Invariant("stable owners")
{
    private const int MaxMovesPerStep = 2;

    public override IEnumerable<Violation> Check(RoundRecord round) =>
        from address in round.Owners.Where(sample => sample.Owners.Count == 1).GroupBy(sample => sample.Address)
        let moves = address.Zip(address.Skip(1))
            .Where(pair => pair.First.Owners[0] != pair.Second.Owners[0] && round.IsQuiet(pair.First.Time, pair.Second.Time))
            .Select(pair => pair.Second).ToList()
        let excess = moves.Count - (MaxMovesPerStep * round.Steps)
        where excess > 0
        select CreateViolation(
            moves[0].Time, moves[^1].Time, excess * TakeoverTime,
            $"{address.Key} moved {moves.Count} times {FormatPeriod(moves[0].Time, moves[^1].Time)}: "
            + $"to {string.Join(", ", moves.Select(move => move.OwnerNames))}");
}
