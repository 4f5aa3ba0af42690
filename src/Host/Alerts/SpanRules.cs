using HaActors.Actors.Model;
using HaActors.Actors.Model.Alerts;

namespace HaActors.Host.Alerts;

/// <summary>The state that the stored fields of an <see cref="IncidentSpan"/> encode.</summary>
internal enum SpanState
{
    /// <summary>Open for as long as its finding lasts, as with a failed health check.</summary>
    Checked,

    /// <summary>Open for as long as requests fail.</summary>
    Measured,

    /// <summary>Ended at the last failure. The time since then is unknown, because no request has succeeded.</summary>
    Unconfirmed,
    Closed,
}

/// <summary>What one status says about the name of a span. See <see cref="OutageEvidence"/>.</summary>
/// <param name="Hold">How long the span stays open after its last failure.</param>
internal sealed record SpanFacts(long Now, Downtime? Downtime, long Hold)
{
    public required bool IsIncidentOpen { get; init; }

    public required bool IsChecked { get; init; }

    public required bool IsMeasured { get; init; }

    /// <summary>True if the name is served again, while the finding continues for others.</summary>
    public required bool HasLeftFinding { get; init; }

    public required bool HasWorked { get; init; }
}

/// <param name="Hold">The next <see cref="SpanFacts.Hold"/>.</param>
/// <param name="IsHeld">True if the span will end unless another failure follows.</param>
internal readonly record struct SpanStep(IncidentSpan Span, long Hold, bool IsHeld = false);

/// <summary>The transitions of a span. Pure. Times are Unix milliseconds.</summary>
internal static class SpanRules
{
    /// <summary>The hold doubles for a site with rare visitors, because each change writes the file.</summary>
    public const long MinHold = 10_000, MaxHold = 160_000;

    private const long MinUnknown = 5000;

    public static SpanState StateOf(IncidentSpan span) => (span.End, span.AwaitsSuccess) switch
    {
        (0, false) => SpanState.Checked,
        (0, true) => SpanState.Measured,
        (_, true) => SpanState.Unconfirmed,
        _ => SpanState.Closed,
    };

    public static SpanStep Next(IncidentSpan span, SpanFacts facts)
    {
        var step = facts.IsIncidentOpen ? Continue(span, facts) : new(span, facts.Hold);
        return StateOf(step.Span) == SpanState.Unconfirmed && FindEndOfUnknown(step.Span, facts) is { } end ? Close(step.Span, end) : step;
    }

    private static SpanStep Continue(IncidentSpan span, SpanFacts facts) => (StateOf(span), facts) switch
    {
        (SpanState.Checked, { IsChecked: true }) => new(span, facts.Hold),
        (SpanState.Checked, { IsMeasured: true, Downtime.End: 0 }) => new(span with { AwaitsSuccess = true }, facts.Hold),
        (SpanState.Checked, { HasLeftFinding: true }) => new(span with { End = facts.Now }, facts.Hold),
        (SpanState.Measured, { IsChecked: true }) => new(span with { AwaitsSuccess = false }, facts.Hold),
        (SpanState.Measured, { Downtime: { } downtime }) => Follow(span, downtime, facts),
        (SpanState.Measured, _) => new(span with { End = facts.Now }, facts.Hold),
        (SpanState.Unconfirmed, { IsChecked: true }) => Close(span, facts.Now),
        (SpanState.Unconfirmed, { Downtime: { } downtime }) when downtime.Start <= span.End => Follow(span, downtime, facts),
        _ => new(span, facts.Hold),
    };

    private static SpanStep Follow(IncidentSpan span, Downtime downtime, SpanFacts facts)
    {
        var hold = downtime.RecoveredAt == 0 ? facts.Hold : MinHold;
        var isHeld = downtime.End > span.End && facts.Now - downtime.End < hold && (downtime.RecoveredAt == 0 || facts.IsMeasured);
        if (downtime.End > 0 && !isHeld)
            return new(span with { End = Math.Max(span.Start + 1, Math.Min(downtime.End, facts.Now)) }, facts.Hold);
        var reopens = StateOf(span) == SpanState.Unconfirmed;
        return new(span with { End = 0 }, reopens ? Math.Min(2 * hold, MaxHold) : facts.Hold, isHeld);
    }

    /// <summary>The unknown time after a span ends at the next success or the next outage.</summary>
    private static long? FindEndOfUnknown(IncidentSpan span, SpanFacts facts) => facts.Downtime switch
    {
        null when facts.HasWorked => facts.Now,
        { } next when next.Start > span.End => next.Start,
        { RecoveredAt: > 0 } same => same.RecoveredAt,
        _ => null,
    };

    private static SpanStep Close(IncidentSpan span, long time) =>
        new(span with { AwaitsSuccess = false, UnknownUntil = time - span.End > MinUnknown ? time : 0 }, MinHold);
}
