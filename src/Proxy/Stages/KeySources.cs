using HaActors.Net.Model;
using HaActors.Proxy.Frontends;
using HaActors.Proxy.Rules;

namespace HaActors.Proxy.Stages;

/// <summary>Describes for <c>lb route</c> which entry of a site supplies each key.</summary>
internal static class KeySources
{
    /// <summary>Adds a step for each entry that supplies a key, in the order in which the entries apply.</summary>
    public static void Describe(PathMatches matches, RouteTrace trace)
    {
        HashSet<string> decided = [];
        Stack<string> steps = [];
        foreach (var entry in matches.Entries)
        {
            var keys = entry.Settings.Keys.Where(key => Applies(entry, key, matches, decided)).ToList();
            if (keys.Count > 0)
                steps.Push($"{(entry == matches.Entries[^1] ? "the site" : entry.Settings.Prefix)} sets {string.Join(", ", keys)}");
        }

        foreach (var step in steps)
            trace.Add("keys", step);
    }

    /// <param name="decided">The keys that a later entry has supplied.</param>
    private static bool Applies(LoopPath entry, string key, PathMatches matches, HashSet<string> decided)
    {
        var declared = SiteKeys.Find(key);
        if (declared is { Guard: var kind and not GuardKinds.None })
        {
            if ((entry.Settings.Guards & kind) != 0)
                return matches.HasGuard(entry, kind);
            if ((entry.Settings.Lifts & kind) != 0)
                return decided.Add(key);
        }

        if (matches.Selected!.Rules is not { ReachesServers: true } && declared?.Place == KeyPlace.WithServers)
            return false;
        var target = matches.Entries.First(each => each.Settings.Role == PathRole.Target);
        return declared?.Merge switch
        {
            KeyMerge.AddsUp => true,
            KeyMerge.Target => entry == target,
            KeyMerge.PerTarget when entry.Settings.Role == PathRole.Target => target.Includes(entry) && decided.Add(key),
            _ => decided.Add(key),
        };
    }
}
