using System.Collections.Immutable;
using HaActors.Actors.Alerts;
using HaActors.Actors.Findings;
using HaActors.Actors.Model.Alerts;

namespace HaActors.Host.Alerts;

/// <summary>
/// Decides which targets an entry is for. The <see cref="AlertTable"/> passes them on to the next entry of the cause, so each gets the
/// recovery, whatever level and sites that has.
/// </summary>
internal sealed class AlertAudience(IReadOnlyList<AlertTarget> targets, IReadOnlyList<Finding> causes, AlertTable table)
{
    private readonly Dictionary<string, AlertEntry> _entries = table.Read();

    public IReadOnlyList<AlertTarget> Targets => targets;

    /// <summary>Returns a new entry with its targets.</summary>
    /// <param name="previous">The entry that it replaces, or null.</param>
    public AlertEntry Address(AlertEntry entry, AlertEntry? previous)
    {
        entry = entry with { Unpaged = Escalation.ListUnpaged(targets, entry, previous, table.Now) };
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
    public void Extend() => table.Merge(
        [.. from entry in _entries.Values
            where entry.State == AlertState.Open
            let wanted = Select(entry)
            let added = wanted.Except(entry.Targets).ToList()
            where added.Count > 0
            let unpaged = targets.Where(target => !entry.IsBad && target.IsPerCause && added.Contains(target.Name))
            select entry with { Targets = wanted, Unpaged = [.. unpaged.Select(target => target.Name)] }]);

    private static IEnumerable<string> ListBehind(AlertEntry? previous) => previous switch
    {
        null or { Reason: AlertReason.Notice } => [],
        { State: AlertState.Open } => previous.Behind,
        _ => previous.Targets.Except(previous.Accepted).Except(previous.Released),
    };

    private ImmutableArray<string> Select(AlertEntry entry)
    {
        if (DegradedSites.IsKey(entry.Key))
            return [.. from target in targets where DegradedSites.IsFor(entry.Key, target) select target.Name];

        HashSet<string> sites = [.. entry.ListSites()];
        if (entry.OmittedSites > 0 && causes.FirstOrDefault(each => each.Key == SiteAlertKey.CauseOf(entry.Key)) is { } cause)
            sites.UnionWith(entry.IsBad ? cause.Unavailable : cause.Affected);
        else if (entry is { OmittedSites: > 0, State: AlertState.Closed })
            sites.UnionWith(targets.SelectMany(target => target.Filter.Sites));
        return [.. from target in targets where target.Filter.Admits(entry, sites) && !HasOwnWarning(target, entry) select target.Name];
    }

    // Such a target needs no shared warning about the same server, nor one that is older than the end of its own.
    private bool HasOwnWarning(AlertTarget target, AlertEntry shared) =>
        !shared.IsBad && _entries.TryGetValue(DegradedSites.KeyOf(target, shared.Key), out var own)
        && (own.State == AlertState.Open || (shared.Stamp > 0 && shared.Stamp < own.Stamp));
}
