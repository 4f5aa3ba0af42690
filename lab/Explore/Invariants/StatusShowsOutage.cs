namespace HaActors.Lab.Explore.Invariants;

/// <summary>
/// Invariant: once all requests to an address have been failing for more than a second, no node reports a good status, except nodes that a
/// fault impairs.
/// </summary>
internal sealed class StatusShowsOutage() : Invariant("status is not good while clients fail")
{
    private static readonly TimeSpan MaxDelay = TimeSpan.FromSeconds(1);

    public override IEnumerable<Violation> Check(RoundRecord round) =>
        from address in round.Requests.OrderBy(request => request.Time).GroupBy(request => request.Address)
        from outage in FindMatchingRuns(address, request => request.Error is not null)
        let start = outage[0].Time
        let good = round.Status.Where(status => status.IsGood && status.Requested > start + MaxDelay && status.Received <= outage[^1].Time
            && !round.IsDisturbed(status.Node, status.Requested, status.Received)).MaxBy(status => status.Requested)
        where good is not null
        select CreateViolation(
            start, good.Requested, good.Requested - start - MaxDelay,
            $"requests to {address.Key} failed {FormatPeriod(start, outage[^1].Time)} ({outage[0].Error}), "
            + $"and after {(good.Requested - start).TotalSeconds:0.0} s {good.Node} still reported \"{good.Text}\"");
}
