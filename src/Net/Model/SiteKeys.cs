using System.Collections.Immutable;
using static HaActors.Net.Model.KeyMerge;
using static HaActors.Net.Model.KeyPlace;
using static HaActors.Net.Model.KeyTraits;
using static HaActors.Net.Model.KeyType;

namespace HaActors.Net.Model;

/// <summary>Declares each key of a site and its paths: its type, where it may stand, and how it merges.</summary>
public static class SiteKeys
{
    /// <summary>If an entry has several targets, the first of this table counts.</summary>
    public static readonly ImmutableArray<SiteKey> All =
    [
        .. OfSite(Value, "name", "https", "https-redirect", "http3", "key", "backend-name", "frontend-name"),
        .. OfSite(Value, "monitor-interval", "monitor-timeout", "monitor-expect-status", "monitor-expect-string"),
        .. OfSite(Url, "monitor"),
        .. OfSite(List, "aliases"),
        .. OfSite(Set, "certificate", "listed-names", "listed-addresses"),
        .. OfSite(Block, "acme", "paths"),

        new("to", Set, Anywhere, Target, OwnPool) { Target = RouteTarget.Servers },
        new("to-nodes", Value, Anywhere, Target, OwnPool) { Target = RouteTarget.Servers },
        new("php", Set, Anywhere, Target, OwnPool) { Target = RouteTarget.Servers },
        new("fastcgi", Set, Anywhere, Target, OwnPool) { Target = RouteTarget.Servers },
        new("root", Value, Anywhere, Target) { Target = RouteTarget.Folder },
        new("redirect", Value, Anywhere, Target) { Target = RouteTarget.Redirect },
        new("respond", Value, Anywhere, Target, Restricts) { Target = RouteTarget.Response, Guard = GuardKinds.Response },
        new("backup", Set, Anywhere, Target),
        new("strip-prefix", Value, KeyPlace.Path, Target),
        new("internal", Value, KeyPlace.Path, Target, Restricts),

        new("deny", Set, Anywhere, AddsUp, Access) { Guard = GuardKinds.Deny },
        new("allow", Set, Anywhere, PerRequest, Access) { Guard = GuardKinds.Allow },
        new("password-file", Value, Anywhere, PerRequest, Access) { Guard = GuardKinds.Password },
        new("jwt", Block, Anywhere, PerRequest, Access) { Guard = GuardKinds.Token },
        new("forward-auth", Url, Anywhere, PerRequest, Access) { Guard = GuardKinds.Login },
        new("forward-auth-headers", Set, Anywhere, PerRequest, Restricts),
        new("rate-limit", Value, Anywhere, AddsUp, Access),
        new("rate-limit-counts", Value, Anywhere, PerRequest),
        new("rules", List, Anywhere, AddsUp, Access),
        new("response-rules", List, Anywhere, AddsUp),
        new("script", List, Anywhere, AddsUp, Access),
        new("headers", Headers, Anywhere, PerRequest),
        new("cors", Block, Anywhere, PerRequest),
        new("log", Value, Anywhere, PerRequest),
        new("log-fields", Block, Anywhere, AddsUp),
        new("compress", Value, Anywhere, PerBackend),
        new("backend", Block, Anywhere, PerTarget, OwnPool),

        new("routes", Block, WithServers, PerTarget),
        new("health", Url, WithServers, PerTarget, OwnPool),
        new("sticky", Value, WithServers, PerTarget, OwnPool),
        new("session-cookie", Value, WithServers, PerTarget, OwnPool),
        new("maxconn", Value, WithServers, PerTarget, OwnPool),
        new("abandoned-requests", Value, WithServers, PerTarget, Copied),
        new("cache", Block, WithServers, PerBackend, OwnPool),
        new("timeout", Value, WithServers, PerBackend, OwnPool),
        new("request-headers", Headers, WithServers, PerRequest),
        new("buffer-requests", Value, WithServers, PerBackend, Copied),
        new("buffer-responses", Value, WithServers, PerBackend, Copied),
        new("x-accel-buffering", Value, WithServers, PerBackend, Copied),
        new("server-error-pages", Block, WithServers, PerBackend, Copied),
        new("server-error-pages-for", Value, WithServers, PerBackend, Copied),
        new("waiting-room", Value, WithServers, PerBackend),
        new("waiting-room-page", Value, WithServers, PerBackend),
        new("waiting-room-admit", List, WithServers, PerBackend),

        new("index", Value, WithFolder, PerTarget, Copied | SelectsFile),
        new("clean-urls", Value, WithFolder, PerTarget, Copied | SelectsFile),
        new("unhide", Set, WithFolder, PerTarget, Copied | SelectsFile),
        new("link-targets", Set, WithFolder, PerTarget, Copied),
        new("fallback", Value, WithFolderOrPhp, PerTarget, SelectsFile),
        new("not-found-page", Value, WithFolderOrPhp, PerTarget, Copied | SelectsFile),
        new("listing", Value, WithOnlyFolder, PerTarget, Copied | SelectsFile),
        new("php-root", Value, WithPhp, PerTarget),
        new("php-env", Block, WithPhp, PerTarget),
        new("php-scripts", Set, WithPhp, PerTarget, Restricts),
        new("fastcgi-env", Block, WithFastCgi, PerTarget),
    ];

    /// <summary>The keys within <c>backend</c> that differ from that row.</summary>
    public static readonly ImmutableArray<SiteKey> OfBackend =
    [
        new("backend.rules", List, Anywhere, PerTarget) { Guard = GuardKinds.BackendRules },
        new("backend.max-body-size", Value, Anywhere, PerRequest),
        .. InBackend(PerTarget, KeyTraits.None, "response-rules", "acls"),
        .. InBackend(PerBackend, KeyTraits.None, "compression", "request-buffer-size", "status-probe", "failing-percent"),
        .. InBackend(PerBackend, OwnPool, "cache", "timeout-server", "timeout-tunnel"),
        .. All.Where(key => key.Has(Copied) && key.Place == WithServers).SelectMany(key => InBackend(key.Merge, KeyTraits.None, key.Name)),
    ];

    private static readonly Dictionary<string, SiteKey> ByName = All.Concat(OfBackend).ToDictionary(key => key.Name);

    /// <summary>Returns the row of a key, or else of the block around it, as for <c>cache.enabled</c>. Null for an unknown key.</summary>
    public static SiteKey? Find(string name) =>
        ByName.GetValueOrDefault(name) ?? (name.LastIndexOf('.') is > 0 and var dot ? Find(name[..dot]) : null);

    public static IEnumerable<string> NamesWith(KeyTraits trait) => All.Where(key => key.Has(trait)).Select(key => key.Name);

    private static IEnumerable<SiteKey> OfSite(KeyType type, params string[] names) =>
        names.Select(name => new SiteKey(name, type, Site, KeyMerge.None));

    // The backend validates the value, whatever its type is.
    private static IEnumerable<SiteKey> InBackend(KeyMerge merge, KeyTraits traits, params string[] names) =>
        names.Select(name => new SiteKey($"backend.{name}", Value, Anywhere, merge, traits));
}
