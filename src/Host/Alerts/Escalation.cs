using System.Collections.Immutable;
using HaActors.Actors.Model.Alerts;
using HaActors.Net.Model.Alerts;

namespace HaActors.Host.Alerts;

/// <summary>
/// Makes sure that an outage pages. PagerDuty notifies nobody of a further trigger for an acknowledged incident. If that incident may be
/// only a warning, the outage therefore resolves it first. <see cref="AlertEntry.Unpaged"/> lists such targets. Pure.
/// <code>
/// state     the cause's previous entry is                    the target is unpaged in the next entry
/// None      missing, or a notice                             never
/// Warning   an open warning                                  if it was, or the warning was meant for it
/// Eased     an outage that has become a warning              if it was, or it gets warnings and has had this one for ten minutes
/// Accepted  an outage or a recovery that it has accepted     never: it was paged, or its incident is resolved
/// Missed    an outage or a recovery that it has not          if it was, or it gets warnings and the next entry eases the outage
/// </code>
/// </summary>
internal static class Escalation
{
    // An outage that returns sooner belongs to the incident that has already paged.
    private static readonly TimeSpan MinTimeAsWarning = TimeSpan.FromMinutes(10);

    // PagerDuty processes events asynchronously, so the resolution may overtake the trigger. By this time it has taken effect.
    private static readonly TimeSpan RepetitionDelay = TimeSpan.FromMinutes(1);

    private enum State { None, Warning, Eased, Accepted, Missed }

    /// <summary>Returns the value of <see cref="AlertEntry.Unpaged"/> for a new entry.</summary>
    /// <param name="previous">The entry that it replaces, or null.</param>
    /// <param name="now">Unix milliseconds.</param>
    public static ImmutableArray<string> ListUnpaged(IEnumerable<AlertTarget> targets, AlertEntry entry, AlertEntry? previous, long now) =>
        [.. from target in targets where target.IsPerCause && IsUnpaged(target, entry, previous, now) select target.Name];

    /// <summary>True if the entry's trigger needs a resolution before it.</summary>
    public static bool ReplacesWarning(AlertEntry entry, string target) =>
        entry is { State: AlertState.Open, IsBad: true } && entry.Unpaged.Contains(target);

    /// <summary>True if the target has accepted such a trigger, and must now get it once more.</summary>
    /// <param name="now">Unix milliseconds.</param>
    public static bool AwaitsRepetition(AlertEntry entry, string target, long now) =>
        ReplacesWarning(entry, target) && entry.Accepted.Contains(target) && !entry.Released.Contains(target)
        && !entry.Repeated.Contains(target) && now - entry.AcceptedAt >= RepetitionDelay.TotalMilliseconds;

    private static State StateOf(AlertEntry? previous, string target) => previous switch
    {
        null or { Reason: AlertReason.Notice } => State.None,
        { State: AlertState.Open, Reason: AlertReason.Eased } => State.Eased,
        { State: AlertState.Open, IsBad: false } => State.Warning,
        _ => previous.Accepted.Contains(target) ? State.Accepted : State.Missed,
    };

    private static bool IsUnpaged(AlertTarget target, AlertEntry entry, AlertEntry? previous, long now)
    {
        var name = target.Name;
        var getsWarnings = target.Filter.MinLevel == AlertLevel.Warning;
        var wasUnpaged = previous?.Unpaged.Contains(name) == true;
        return StateOf(previous, name) switch
        {
            // The warning may have arrived although its acceptance is not recorded.
            State.Warning => wasUnpaged || previous!.Targets.Except(previous.Behind).Contains(name),
            State.Eased => wasUnpaged || (getsWarnings && now - previous!.Stamp >= MinTimeAsWarning.TotalMilliseconds),
            State.Missed => wasUnpaged || (getsWarnings && entry.Reason == AlertReason.Eased),
            _ => false,
        };
    }
}
