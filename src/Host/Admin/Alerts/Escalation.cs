using System.Collections.Immutable;
using HaActors.Actors.Model.Alerts;
using HaActors.Net.Model.Alerts;

namespace HaActors.Host.Admin.Alerts;

/// <summary>
/// Finds the PagerDuty targets whose incident for a cause may be only a warning. PagerDuty notifies nobody of a further trigger for an
/// acknowledged incident, so the cause's next outage must replace that incident. Pure.
/// </summary>
internal static class Escalation
{
    // An outage that returns sooner belongs to the incident that has already paged.
    private static readonly TimeSpan MinTimeAsWarning = TimeSpan.FromMinutes(10);

    /// <summary>Returns the value of <see cref="AlertEntry.Unpaged"/> for a new entry.</summary>
    /// <param name="previous">The entry that it replaces, or null.</param>
    /// <param name="now">Unix milliseconds.</param>
    public static ImmutableArray<string> ListUnpaged(IEnumerable<AlertTarget> targets, AlertEntry entry, AlertEntry? previous, long now) =>
        previous is null or { Reason: AlertReason.Notice }
            ? []
            : [.. from target in targets where target.IsPerCause && IsUnpaged(target, entry, previous, now) select target.Name];

    private static bool IsUnpaged(AlertTarget target, AlertEntry entry, AlertEntry previous, long now)
    {
        var name = target.Name;
        var getsWarnings = target.Filter.MinLevel == AlertLevel.Warning;
        if (previous is { State: AlertState.Open, Reason: AlertReason.Eased })
            return previous.Unpaged.Contains(name) || (getsWarnings && now - previous.Stamp >= MinTimeAsWarning.TotalMilliseconds);

        // The warning may have arrived although its acceptance is not recorded.
        if (previous is { State: AlertState.Open, IsBad: false })
            return previous.Unpaged.Contains(name) || (previous.Targets.Contains(name) && !previous.Behind.Contains(name));

        // An accepted outage has paged, and an accepted recovery has resolved the incident.
        if (previous.Accepted.Contains(name))
            return false;
        return previous.Unpaged.Contains(name) || (getsWarnings && entry.Reason == AlertReason.Eased);
    }
}
