using HaActors.Net.Model;
using HaActors.Proxy.Frontends;
using HaActors.Proxy.Rules;

namespace HaActors.Proxy.Stages;

/// <summary>Describes for <c>lb route</c> which entry of a site supplies each key.</summary>
internal static class KeySources
{
    private static readonly Dictionary<string, GuardKinds> Guards = new()
    {
        ["deny"] = GuardKinds.Deny,
        ["allow"] = GuardKinds.Allow,
        ["password-file"] = GuardKinds.Password,
        ["forward-auth"] = GuardKinds.Login,
        ["respond"] = GuardKinds.Response,
        ["backend.rules"] = GuardKinds.BackendRules,
    };

    private static readonly string[] ServerKeys =
    [
        "health", "sticky", "cache", "timeout", "request-headers", "buffer-requests", "buffer-responses", "x-accel-buffering",
        "maxconn", "waiting-room", "waiting-room-page", "waiting-room-admit", "abandoned-requests",
        "session-cookie", "server-error-pages", "server-error-pages-for",
    ];

    /// <summary>Adds a step for each entry that supplies a key, in the order in which the entries apply.</summary>
    public static void Describe(PathMatches matches, RouteTrace trace)
    {
        HashSet<string> decided = [];
        Stack<string> steps = [];
        foreach (var entry in matches.Entries)
        {
            var keys = entry.Settings.Keys.Where(key => Applies(entry, key, matches, decided)).Select(key => key.Name).ToList();
            if (keys.Count > 0)
                steps.Push($"{(entry == matches.Entries[^1] ? "the site" : entry.Settings.Prefix)} sets {string.Join(", ", keys)}");
        }

        foreach (var step in steps)
            trace.Add("keys", step);
    }

    /// <param name="decided">The keys that a later entry has supplied.</param>
    private static bool Applies(LoopPath entry, EntryKey key, PathMatches matches, HashSet<string> decided)
    {
        if (Guards.TryGetValue(key.Name, out var kind))
        {
            if ((entry.Settings.Guards & kind) != 0)
                return matches.HasGuard(entry, kind);
            if ((entry.Settings.Lifts & kind) != 0)
                return decided.Add(key.Name);
        }

        if (matches.Selected!.Rules is not { ReachesServers: true } && ServerKeys.Contains(key.Name.Split('.')[0]))
            return false;
        var target = matches.Entries.First(each => each.Settings.Role == PathRole.Target);
        return key.Scope switch
        {
            KeyScope.AddsUp => true,
            KeyScope.Target => entry == target,
            KeyScope.TargetOption => target.Includes(entry) && decided.Add(key.Name),
            _ => decided.Add(key.Name),
        };
    }
}
