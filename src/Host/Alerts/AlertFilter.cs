using System.Collections.Immutable;
using HaActors.Actors.Model.Alerts;
using HaActors.Net.Model.Alerts;

namespace HaActors.Host.Alerts;

/// <summary>The alerts that one target wants. Pure.</summary>
/// <param name="Sites">Sites, services and frontends. Empty for all alerts.</param>
internal sealed record AlertFilter(AlertLevel MinLevel, ImmutableArray<string> Sites)
{
    public static readonly AlertFilter All = new(AlertLevel.Warning, []);

    /// <summary>An entry that lists only some of its sites may concern any target.</summary>
    public bool Admits(AlertEntry entry) => Admits(entry, entry.OmittedSites > 0 ? Sites : entry.ListSites());

    /// <param name="sites">All that the entry affects.</param>
    public bool Admits(AlertEntry entry, IReadOnlyCollection<string> sites)
    {
        if (entry.ConcernsAll)
            return true;
        if (MinLevel == AlertLevel.Bad && !entry.IsBad)
            return false;

        // An outage that names no site may affect any of them.
        return Sites.IsEmpty || Sites.Any(sites.Contains) || (entry.IsBad && sites.Count == 0);
    }

    /// <summary>Returns the entry with only the target's own sites, so that a short list does not omit them.</summary>
    public AlertEntry Narrow(AlertEntry entry) => Sites.IsEmpty ? entry : entry.WithSites(entry.ListSites().Intersect(Sites));
}
