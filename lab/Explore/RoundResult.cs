using HaActors.Lab.Explore.Invariants;

namespace HaActors.Lab.Explore;

/// <summary>From the best to the worst.</summary>
internal enum Outcome
{
    Passed,

    /// <summary>The machine stalled enough to cause every violation that was seen, or to hide one.</summary>
    Inconclusive,

    Failed,
}

/// <summary>The judgement of one round.</summary>
/// <param name="Details">One line per violation or other reason for the outcome.</param>
internal sealed record RoundResult(Outcome Outcome, IReadOnlyList<string> Details)
{
    /// <summary>The invariants allow one second. Probes that stall for half of that can miss a violation.</summary>
    private static readonly TimeSpan MaxBlindTime = TimeSpan.FromMilliseconds(500);

    /// <summary>The effects of a stall, such as a takeover and its reversal, last about this long.</summary>
    private static readonly TimeSpan Aftermath = TimeSpan.FromSeconds(1);

    public static RoundResult Of(RoundRecord round, IEnumerable<Invariant> invariants)
    {
        var results = invariants.SelectMany(invariant => invariant.Check(round)).Select(violation => Judge(round, violation)).Concat(
            from stall in round.Stalls
            where stall.OfProbes && stall.To - stall.From >= MaxBlindTime
            select (Outcome: Outcome.Inconclusive, Text: $"the probes stalled for {Milliseconds(stall.To - stall.From)} at {Clock.Format(stall.From)}"))
            .OrderByDescending(result => result.Outcome).ToList();
        return new RoundResult(results.FirstOrDefault().Outcome, [.. results.Select(result => result.Text)]);
    }

    private static (Outcome Outcome, string Text) Judge(RoundRecord round, Violation violation) =>
        round.StalledBetween(violation.From - Aftermath, violation.To) is { Ticks: > 0 } stalled && stalled >= violation.Margin
            ? (Outcome.Inconclusive, $"not judged, the machine stalled for {Milliseconds(stalled)}: {violation.Invariant}: {violation.Evidence}")
            : (Outcome.Failed, $"violated: {violation.Invariant}: {violation.Evidence}");

    private static string Milliseconds(TimeSpan time) => $"{time.TotalMilliseconds:0} ms";
}
