using HaActors.Net.Model;

namespace HaActors.Actors.Model;

/// <summary>Compares the sites of two configurations by value. Pure.</summary>
public static class ChangedSites
{
    /// <summary>Returns the monitors of the sites that are new, or differ in their own settings or those of their backends.</summary>
    public static List<(string Name, SiteSettings Site)> ListMonitored(NodeConfiguration previous, NodeConfiguration next)
    {
        var sites = previous.Sites.ToDictionary(site => site.Name);
        var before = ServiceMap.Of(previous);
        var after = ServiceMap.Of(next);
        var comparer = new SettingsComparer();
        return [.. next.Sites.Where(site => site.ListMonitors().Any() && !IsSame(site)).SelectMany(site => site.ListMonitors())];

        bool IsSame(SiteSettings site) => comparer.AreEqual(sites.GetValueOrDefault(site.Name), site)
            && site.Backends.All(backend => comparer.AreEqual(before.FindBackend(backend), after.FindBackend(backend)));
    }
}
