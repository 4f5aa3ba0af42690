using HaActors.Lab.Explore.Invariants;
using HaActors.Lab.Explore.Probes;

namespace HaActors.Lab.Explore;

/// <summary>The outcome of a round, ordered from best to worst.</summary>
internal enum Outcome
{
    Passed,

    /// <summary>The test machine stalled for long enough to have caused every observed violation, or to have hidden one.</summary>
    Inconclusive,

    Failed,
}

/// <summary>The result of checking the invariants for one round.</summary>
/// <param name="Details">One line per violation or other reason for the outcome.</param>
internal sealed record RoundResult(Outcome Outcome, IReadOnlyList<string> Details)
{
    /// <summary>
    /// The longest tolerated stall of the probes. The invariants tolerate misbehaviour of up to one second, so probes that stall for half a
    /// second can miss a violation.
    /// </summary>
    private static readonly TimeSpan MaxBlindTime = TimeSpan.FromMilliseconds(500);

    /// <summary>The effects of a stall, such as a takeover and its reversal, last about this long.</summary>
    private static readonly TimeSpan Aftermath = TimeSpan.FromSeconds(1);

    /// <summary>The time that the lab allows for a node's start and for a command.</summary>
    private static readonly TimeSpan StepTimeout = TimeSpan.FromMinutes(1);

    /// <summary>Limits the report, because one fault can break a hundred connections. The timeline still lists them all.</summary>
    private const int MaxDetailsPerInvariant = 4;

    public static RoundResult Evaluate(RoundRecord round, IEnumerable<Invariant> invariants)
    {
        var judged = invariants.SelectMany(invariant => invariant.Check(round)).Select(violation => Judge(round, violation)).ToList();
        var blind = round.Stalls.Where(stall => stall.OfProbes && stall.To - stall.From >= MaxBlindTime)
            .Select(stall => $"the probes stalled for {FormatMilliseconds(stall.To - stall.From)} at {Clock.Format(stall.From)}").ToList();
        var details = judged.OrderByDescending(each => each.Outcome).GroupBy(each => (each.Outcome, each.Invariant), each => each.Text)
            .SelectMany(texts => texts.Count() <= MaxDetailsPerInvariant
                ? texts
                : texts.Take(MaxDetailsPerInvariant).Append($"and {texts.Count() - MaxDetailsPerInvariant} more of this kind"));
        var outcome = judged.Select(each => each.Outcome).Append(blind.Count > 0 ? Outcome.Inconclusive : Outcome.Passed).Max();
        return new RoundResult(outcome, [.. details, .. blind]);
    }

    /// <summary>
    /// Returns the result of a round in which a step could not be completed, for example because a node's start or a command took more than
    /// a minute.
    /// </summary>
    public static RoundResult FromAbort(string reason, IReadOnlyList<MachineStall> stalls, DateTime now)
    {
        var stalled = new RoundRecord([], Steps: 0, now, now) { Stalls = stalls }.StallTimeBetween(now - StepTimeout, now);
        return stalled >= StepTimeout / 2
            ? new RoundResult(Outcome.Inconclusive, [$"inconclusive, the machine stalled for {FormatMilliseconds(stalled)}: {reason}"])
            : new RoundResult(Outcome.Failed, [reason]);
    }

    private static (Outcome Outcome, string Invariant, string Text) Judge(RoundRecord round, Violation violation)
    {
        var text = $"{violation.Invariant}: {violation.Evidence}";
        var stalled = round.StallTimeBetween(violation.From - Aftermath, violation.To);
        return stalled > TimeSpan.Zero && stalled >= violation.Margin
            ? (Outcome.Inconclusive, violation.Invariant, $"inconclusive, the machine stalled for {FormatMilliseconds(stalled)}: {text}")
            : (Outcome.Failed, violation.Invariant, $"violated: {text}");
    }

    private static string FormatMilliseconds(TimeSpan time) => $"{time.TotalMilliseconds:0} ms";
}
