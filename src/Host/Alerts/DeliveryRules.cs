using HaActors.Actors.Model.Alerts;

namespace HaActors.Host.Alerts;

/// <summary>
/// Decides which entries of the alert table a target gets, and in which form. Pure. All targets share one entry per cause, and the
/// cause's next entry replaces it. The rules are:
/// <list type="number">
/// <item>A target gets an entry once, and only if the entry lists it in <see cref="AlertEntry.Targets"/>.</item>
/// <item>It gets the entries that its filter admits, with only its own sites.</item>
/// <item>After an alert, it also gets "no longer critical" and the recovery, whatever their level and sites.</item>
/// <item>
/// If all its sites recover before the others of an alert, it gets that recovery under the alert's key. It is then
/// <see cref="AlertEntry.Released"/>, and gets no second recovery.
/// </item>
/// <item>
/// If a new alert for other targets replaces a recovery that it has not accepted, it is <see cref="AlertEntry.Behind"/>. It gets the
/// missed recovery in place of the new alert, and is then released.
/// </item>
/// </list>
/// </summary>
internal static class DeliveryRules
{
    /// <summary>True if the target must still get the entry.</summary>
    public static bool Awaits(this AlertTarget target, AlertEntry entry)
    {
        if (!entry.IsOwedTo(target.Name))
            return false;

        // Every filter admits the end of an outage that lists no site, which would be a second recovery.
        if (entry.Released.Contains(target.Name))
            return entry.Sites.Length > 0 && target.Filter.Admits(entry);
        var endsOutage = entry.State == AlertState.Closed || entry.Reason == AlertReason.Eased;
        return target.Filter.Admits(entry) || endsOutage || target.HasMissedRecovery(entry);
    }

    /// <summary>Returns an entry as the target gets it.</summary>
    public static AlertEntry Adapt(this AlertTarget target, AlertEntry entry) =>
        target.HasMissedRecovery(entry) ? DescribeMissedRecovery(entry) : target.Filter.Narrow(entry);

    /// <summary>True if rule 5 applies.</summary>
    public static bool HasMissedRecovery(this AlertTarget target, AlertEntry entry) =>
        entry.Behind.Contains(target.Name) && !target.Filter.Admits(entry);

    /// <summary>For rule 4: returns the open alert that a recovery of some sites ends for this target, or null.</summary>
    public static AlertEntry? FindEndedBy(this AlertTarget target, AlertEntry recovery, IEnumerable<AlertEntry> entries) =>
        recovery.Reason != AlertReason.Recovered ? null : entries.FirstOrDefault(open =>
            open is { State: AlertState.Open, IsBad: true } && open.Since == recovery.Since && !target.Filter.Admits(open)
            && SiteAlertKey.CauseOf(open.Key) == SiteAlertKey.CauseOf(recovery.Key));

    // The table has lost the text of the earlier alert, and has only its key.
    private static AlertEntry DescribeMissedRecovery(AlertEntry entry) =>
        new(entry.Key, AlertState.Closed, entry.Node, IsBad: false, $"the earlier alert about {entry.Key}", "")
        {
            Reason = AlertReason.Recovered,
        };
}
