using HaActors.Net.Model;

namespace HaActors.Config;

/// <summary>
/// Describes the blocks of the configuration for its readers and guards. reference.conf has the keys and their default values, and
/// <see cref="ConfigDefaults"/> the order in which blocks inherit from each other.
/// </summary>
internal static class ConfigSchema
{
    private static readonly string[] FrontendBlocks = ["ha.frontends.*", "ha.frontend-defaults"];

    private static readonly string[] TlsBlocks = [.. FrontendBlocks.Select(frontend => $"{frontend}.tls")];

    private static readonly string[] BackendBlocks =
    [
        "ha.backends.*", "ha.site-defaults.backend", "ha.sites.*.backend", "ha.sites.*.paths.*.backend", "ha.service-defaults.backend",
        "ha.services.*.backend", "ha.sites.*.routes.*.backend", "ha.sites.*.paths.*.routes.*.backend",
    ];

    public static readonly EntryKind Vips = new("vips", "ha") { DefaultsKey = "vip-defaults", IsCopiedWhole = true };

    public static readonly EntryKind Tracks = new("track", "ha") { DefaultsKey = "track-defaults", IsCopiedWhole = true };

    public static readonly EntryKind Providers = new("providers", "ha") { DefaultsKey = "provider-defaults", AllowsDuplicates = true };

    public static readonly EntryKind Sites = new("sites", "ha") { DefaultsKey = "site-defaults", IsCopiedWhole = true };

    public static readonly EntryKind Paths = new("paths", "ha.sites.*") { IsCopiedWhole = true };

    public static readonly EntryKind Routes = new("routes", "ha.sites.*", "ha.sites.*.paths.*") { IsCopiedWhole = true };

    public static readonly EntryKind Services = new("services", "ha") { DefaultsKey = "service-defaults", IsCopiedWhole = true };

    public static readonly EntryKind Frontends = new("frontends", "ha") { DefaultsKey = "frontend-defaults", IsCopiedWhole = true };

    public static readonly EntryKind Limits = new("limits", FrontendBlocks) { DefiningKeys = ["over"] };

    public static readonly EntryKind AcmeCertificates = new("acme-certificates", TlsBlocks) { DefiningKeys = ["names"] };

    public static readonly EntryKind ClientAuth = new("client-auth", TlsBlocks) { DefiningKeys = ["names"] };

    public static readonly EntryKind Backends = new("backends", "ha") { DefaultsKey = "backend-defaults", IsCopiedWhole = true };

    public static readonly EntryKind Servers =
        new("servers", BackendBlocks) { DefaultsKey = "server-defaults", DefiningKeys = ["address"] };

    public static readonly EntryKind UserLists =
        new("userlists", "ha") { DefiningKeys = ["users", "file"], PublicKeys = ["file"], AllowsDuplicates = true };

    public static readonly EntryKind Lists = new("lists", "ha") { DefaultsKey = "list-defaults", DefiningKeys = ["url"] };

    public static readonly EntryKind Scripts = new("scripts", "ha") { IsCopiedWhole = true };

    public static readonly EntryKind ScriptExamples = new("examples", "ha.scripts.*") { IsCopiedWhole = true };

    public static readonly EntryKind ApiTokens =
        new("tokens", "ha.admin.http") { PublicKeys = ["level", "sites", "services"], AllowsDuplicates = true };

    public static readonly EntryKind AlertTargets =
        new("targets", "ha.alerts") { DefiningKeys = ["mail", "webhook", "ntfy", "pagerduty", "program"] };

    public static readonly EntryKind ProxyGroups = new("proxy-groups", "ha.clients") { DefiningKeys = ["trusted-proxies"] };

    public static readonly EntryKind[] Entries =
    [
        Vips, Tracks, Providers, Sites, Paths, Routes, Services, Frontends, Limits, AcmeCertificates, ClientAuth, Backends, Servers,
        UserLists, Lists, ApiTokens, AlertTargets, Scripts, ScriptExamples, ProxyGroups,
    ];

    /// <summary>The blocks that describe one machine. They are local, and never part of a revision.</summary>
    public static readonly string[] MachineBlocks = ["akka", "ha.node", "ha.cluster", "ha.admin", "ha.log"];

    /// <summary>The keys that may differ between nodes even if <c>ha.node.local-keys</c> does not list them.</summary>
    public static readonly KeyPattern[] LocalKeys = Parse(
    [
        .. MachineBlocks, "ha.vip-defaults.interface", "ha.vips.*.interface", "ha.track.*.interface",
        "ha.vip-defaults.unicast-peers", "ha.vips.*.unicast-peers", "ha.vip-defaults.handover-interface", "ha.vips.*.handover-interface",
    ]);

    // The node's identity, its budgets, and the settings of its cluster and actor system.
    private static readonly KeyPattern[] RestartKeys = Parse(
    [
        "ha.node.name", "ha.node.interface", "ha.node.address", "ha.node.bufsize", "ha.node.http2-memory-mb", "ha.cluster",
        "ha.node.memory-budget-mb", "ha.node.max-descriptors", "ha.node.threads",
        "ha.admin.petabridge",
        "ha.replication.max-events", "ha.replication.max-backlog-mb", "akka",
    ]);

    /// <summary>True if a reload rejects a change of the key.</summary>
    public static bool NeedsRestart(string[] path) =>
        path is not ["ha", "cluster", "seeds"] && Array.Exists(RestartKeys, pattern => pattern.Covers(path));

    /// <summary>True if the key decides which clients or requests are admitted.</summary>
    public static bool ControlsAccess(string[] path) => path is not (["ha", "vips", ..] or [.., "check" or "check-defaults", "script"])
        && (path is ["ha", "clients" or "scripts" or "userlists" or "lists", ..] or [.., "acls", _]
            or [.., "limits", _, _] or [.., "connection-rules"]
            || SiteKeys.Find(path[^1])?.Has(KeyTraits.Access) == true
            || path is ["ha", "sites" or "site-defaults", ..] and ([.., "jwt", _] or [.., "jwt", "claims", _]));

    /// <summary>Returns the kind of the entry that has exactly this path, or null.</summary>
    public static EntryKind? KindOf(string[] path) =>
        path.Length < 2 ? null : Array.Find(Entries, kind => kind.Key == path[^2] && kind.DepthIn(path) == path.Length);

    /// <summary>Returns the kind of the outermost entry that contains this path, or null.</summary>
    public static EntryKind? KindAround(string[] path) => Array.Find(Entries, kind => kind.DepthIn(path) > 0);

    public static bool IsRuleList(string key) => key is "rules" or "connection-rules" or "response-rules";

    /// <summary>True for a list that has no default value which would show its type.</summary>
    public static bool IsListWithoutDefault(string[] path) => path switch
    {
        [_, "admin", ..] => false,
        [.., "bind" or "addresses" or "users" or "names" or "name-servers" or "servers"] or [.., "acls", _] => true,
        ["ha", "sites", _, .., var key] =>
            TypeOf(key) is KeyType.List or KeyType.Set && ReferenceConf.Tree.Find(["ha", "site-defaults", key]) is null,
        ["ha", "alerts", "targets", _, "mail" or "program" or "sites"] => true,
        ["ha", "lists", _, "select" or "headers"] => true,
        ["ha", "scripts", _, "backends"] or ["ha", "scripts", _, "lists", _] => true,
        ["ha", "scripts", _, "examples", _, "expect" or "headers" or "response-headers"] => true,
        ["ha", "vips", _, "routes" or "rules"] => true,
        ["ha", "services", _, "to" or "backup" or "listen" or "certificate"] => true,
        _ => false,
    };

    /// <summary>True for a list in which an item means the same however often it occurs, unlike a rule or a program's argument.</summary>
    public static bool IsSet(string key) => TypeOf(key) == KeyType.Set
        || key is "bind" or "servers" or "names" or "server-names" or "alpn" or "trusted-proxies" or "listen" or "internal-names"
        or "certificates" or "ciphers" or "ciphersuites" or "groups" or "track" or "requires" or "eligible"
        or "unicast-peers" or "retry-on" or "algo" or "type" or "expect-rcode" or "capture-request-headers" or "capture-response-headers"
        or "origins" or "allow-headers" or "expose-headers";

    /// <summary>True if the key holds a secret although its name does not indicate one.</summary>
    public static bool IsSecret(string[] path) => path[^1] is "auth" or "viewers" or "body" or "agent-send"
        || path is ["ha", "alerts", "smtp" or "webhook" or "ntfy" or "ping" or "pagerduty", ..] or [.., "php-env" or "fastcgi-env", _]
        || path is ["ha", "alerts", "targets", ..] and not [_, _, _, _, "mail" or "program" or "script-user" or "min-level" or "sites"]
        || Array.Exists(Entries, kind => kind.PublicKeys?.Contains(path[^1]) == false && kind.DepthIn([.. path, ""]) > 0);

    /// <summary>True if the key is the name of a header that a site sets.</summary>
    public static bool IsSiteHeader(string[] path) =>
        path is ["ha", "sites" or "site-defaults", .., var key, _] && TypeOf(key) == KeyType.Headers;

    /// <summary>True if the key holds a request's path and query.</summary>
    public static bool IsUri(string[] path) => path is [.., "uri"] or ["ha", "services", _, "health"]
        || (path is ["ha", "sites" or "site-defaults", .., var key] && TypeOf(key) == KeyType.Url);

    // Services and backends have some keys of sites too, with the same type.
    private static KeyType? TypeOf(string key) => SiteKeys.Find(key)?.Type;

    private static KeyPattern[] Parse(string[] patterns) => [.. patterns.Select(pattern => new KeyPattern(pattern))];
}
