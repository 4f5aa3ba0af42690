using System.Collections.Immutable;
using HaActors.Actors.Alerts;
using HaActors.Actors.Findings;
using HaActors.Actors.Model.Alerts;

namespace HaActors.Host.Admin.Alerts;

/// <summary>
/// Decides which targets an entry is for. The <see cref="AlertTable"/> passes them on to the next entry of the cause, so each gets the
/// recovery, whatever level and sites that has.
/// </summary>
internal sealed class AlertAudience(IReadOnlyList<AlertTarget> targets, IReadOnlyList<Finding> causes)
{
    /// <summary>Returns a new entry with its targets.</summary>
    /// <param name="previous">The entry that it replaces, or null.</param>
    public AlertEntry Address(AlertEntry entry, AlertEntry? previous)
    {
        var open = previous is { State: AlertState.Open } ? previous : null;
        if (open is not null && entry.State == AlertState.Closed)
            return entry with { Targets = open.Targets, Released = open.Released, Behind = open.Behind };
        var wanted = Select(entry);
        return entry with
        {
            Targets = wanted,
            Released = [.. (open?.Released ?? []).Except(wanted)],
            Behind = [.. ListBehind(previous).Except(wanted)],
        };
    }

    /// <summary>True if an entry is for a target that has no alert about its cause.</summary>
    public bool AddsTarget(AlertEntry entry, AlertEntry open) => Select(entry).Except(Select(open)).Any();

    /// <summary>Adds the targets that were configured, or have changed, after an open entry was written.</summary>
    public void Extend(AlertTable table) => table.Merge(
        [.. from entry in table.Read().Values
            where entry.State == AlertState.Open
            let wanted = Select(entry)
            where wanted.Except(entry.Targets).Any()
            select entry with { Targets = wanted }]);

    private static IEnumerable<string> ListBehind(AlertEntry? previous) => previous switch
    {
        null or { Reason: AlertReason.Notice } => [],
        { State: AlertState.Open } => previous.Behind,
        _ => previous.Targets.Except(previous.Accepted).Except(previous.Released),
    };

    private ImmutableArray<string> Select(AlertEntry entry)
    {
        HashSet<string> sites = [.. entry.ListSites()];
        if (entry.OmittedSites > 0 && causes.FirstOrDefault(each => each.Key == SiteAlertKey.CauseOf(entry.Key)) is { } cause)
            sites.UnionWith(entry.IsBad ? cause.Unavailable : cause.Affected);
        else if (entry is { OmittedSites: > 0, State: AlertState.Closed })
            sites.UnionWith(targets.SelectMany(target => target.Filter.Sites));
        return [.. targets.Where(target => target.Filter.Admits(entry, sites)).Select(target => target.Name)];
    }
}
