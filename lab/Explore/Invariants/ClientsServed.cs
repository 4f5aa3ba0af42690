using HaActors.Lab.Explore.Probes;

namespace HaActors.Lab.Explore.Invariants;

/// <summary>
/// Invariant: no request fails while no node is impaired by a fault. Operator commands, reloads and a blocked cluster port must not affect
/// clients.
/// </summary>
internal sealed class ClientsServed() : Invariant("clients are served")
{
    public override IEnumerable<Violation> Check(RoundRecord round) =>
        from address in round.Requests.OrderBy(request => request.Time).GroupBy(request => request.Address)
        from run in FindMatchingRuns(
            address, request => request.Error is not null && round.IsQuiet(request.Time, request.Time + ClientProbe.RequestTimeout))
        select CreateViolation(
            run[0].Time, run[^1].Time + ClientProbe.RequestTimeout, run[^1].Time - run[0].Time + TakeoverTime,
            $"{run.Count} requests to {address.Key} failed {FormatPeriod(run[0].Time, run[^1].Time)}, "
            + $"while no node was disturbed: {run[0].Error}");
}
