using HaActors.Config.Sites;
using HaActors.Net.Model;

namespace HaActors.Host.Preflight;

/// <summary>
/// Finds the entries of <c>paths</c> whose keys had another effect in release 0.5, which combined at most two entries. It assumes that a
/// regular expression can match beside any other entry.
/// </summary>
internal sealed class PathChanges(SiteSettings site)
{
    private const int MaxNamedEntries = 3;

    private static readonly (string Key, GuardKinds Kind)[] Guards =
    [
        ("deny", GuardKinds.Deny), ("allow", GuardKinds.Allow), ("password-file", GuardKinds.Password),
        ("forward-auth", GuardKinds.Login), ("backend.rules", GuardKinds.BackendRules),
    ];

    // Release 0.5 took these from every matching entry without a target.
    private static readonly string[] AddedKeys = ["headers", "request-headers", "response-rules", "rate-limit", "rules", "deny"];

    private static readonly string[] RequestKeys = [.. AddedKeys, "compress", "backend.compression", "backend.max-body-size"];

    private readonly List<(SitePath Path, PathKey Key)> _entries =
        [.. site.Paths.SkipLast(1).Where(path => path.Role != PathRole.Merged).Select(path => (path, PathKey.Parse(path.Prefix)))];

    /// <summary>Returns the site and path of each such entry, with a description.</summary>
    public IEnumerable<(string Subject, string Text)> List() =>
        from entry in _entries
        let changes = ListChanges(entry.Path, entry.Key).ToList()
        where changes.Count > 0
        let keys = changes.Select(change => change.Key).Distinct()
        let others = changes.Select(change => change.Other).Distinct().ToList()
        let rest = others.Count > MaxNamedEntries ? $" and {others.Count - MaxNamedEntries} more" : ""
        select ($"{site.Name} {entry.Path.Prefix}",
            $"the result of {string.Join(", ", keys)} can change for requests that also match "
            + $"{string.Join(", ", others.Take(MaxNamedEntries))}{rest}, because paths merge key by key; lb route shows it");

    private static bool IsAmong(string name, IEnumerable<string> keys) =>
        keys.Any(key => $"{name}.".StartsWith($"{key}.", StringComparison.Ordinal));

    private static bool Sets(SitePath entry, string name) => entry.Keys.Any(key => key.Name == name);

    private static bool IsTargetPattern(SitePath entry) => entry is { Role: PathRole.Target, Pattern: not null };

    private static IEnumerable<string> ListOrdinaryKeys(SitePath entry) => entry.Keys
        .Where(key => key.Scope is KeyScope.LastWins or KeyScope.AddsUp).Select(key => key.Name)
        .Where(name => name != "rate-limit" && (entry.Role == PathRole.Addition || !IsAmong(name, Guards.Select(guard => guard.Key))));

    private IEnumerable<(string Key, string Other)> ListChanges(SitePath entry, PathKey key) =>
        from other in _entries
        where other.Path != entry && (entry.Pattern ?? other.Path.Pattern) is not null && key.MayOverlap(other.Key)
        from name in ListGuards(entry, other.Path).Concat(ListKeys(entry, other.Path))
        select (name, other.Path.Prefix);

    /// <summary>Another guarded entry, or a pattern with a target, used to bring back the guards that an entry had replaced.</summary>
    private IEnumerable<string> ListGuards(SitePath entry, SitePath other)
    {
        var inherited = site.Paths.Where(level => level != entry && entry.Includes.Contains(level.Backend))
            .Where(level => other.Includes.Contains(level.Backend) && (entry.Pattern is null || level.Prefix.Length == 0))
            .Aggregate(GuardKinds.None, (all, level) => all | level.Guards);
        var changed = GuardKinds.None;
        if (other.Guards != GuardKinds.None || IsTargetPattern(other))
            changed |= entry.Replaces & inherited & ~other.Replaces;
        if (other.Pattern is not null && Follows(entry, other))
            changed |= entry.Lifts & other.Guards;
        return Guards.Where(guard => (changed & guard.Kind) != 0).Select(guard => guard.Key);
    }

    private IEnumerable<string> ListKeys(SitePath entry, SitePath other)
    {
        if (entry.Includes.Contains(other.Backend) || other.Includes.Contains(entry.Backend))
            return [];
        var keys = ListOrdinaryKeys(entry);
        // Rules now run in the order of their entries.
        var reordered = keys.Where(name => name is "rules" or "response-rules" && Sets(other, name));
        if (Follows(entry, other))
            return reordered.Concat(IsTargetPattern(entry) && other.Role == PathRole.Addition ? ListOverriddenKeys(entry, other) : []);
        if (entry.Role == PathRole.Target)
            return IsTargetPattern(other) ? keys.Where(name => !Sets(other, name)) : [];
        var competes = entry.Pattern is not null || _entries.Exists(each => IsTargetPattern(each.Path));
        return competes && other.Role == PathRole.Addition && other.Keys.Any(key => !IsAmong(key.Name, AddedKeys))
            ? ListCancelledKeys(entry, other)
            : [];
    }

    // An entry without a target used to win over a pattern with one.
    private static IEnumerable<string> ListOverriddenKeys(SitePath entry, SitePath other) => entry.Keys
        .Where(key => key.Scope is KeyScope.LastWins or KeyScope.TargetOption && Sets(other, key.Name)).Select(key => key.Name)
        .Where(name => !IsAmong(name, Guards.Select(guard => guard.Key)));

    // Only the first pattern supplied these. A guard that an entry sets has always applied.
    private IEnumerable<string> ListCancelledKeys(SitePath entry, SitePath other) => ListOrdinaryKeys(entry)
        .Where(name => !IsAmong(name, RequestKeys) && !Sets(other, name))
        .Where(name => !Guards.Any(guard => guard.Key == name && (site.Paths[^1].Guards & guard.Kind) == 0));

    /// <summary>True if the entry applies after the other one.</summary>
    private bool Follows(SitePath entry, SitePath other) =>
        _entries.FindIndex(each => each.Path == entry) < _entries.FindIndex(each => each.Path == other);
}
