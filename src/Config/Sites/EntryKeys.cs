using System.Collections.Immutable;
using HaActors.Config.Syntax;
using HaActors.Net.Model;

namespace HaActors.Config.Sites;

/// <summary>Classifies the keys of a site and its paths by how they merge.</summary>
internal static class EntryKeys
{
    private static readonly string[] SiteKeys =
    [
        "paths", "name", "aliases", "https", "http3", "certificate", "key", "acme", "backend-name", "frontend-name", .. MonitorReader.Keys,
        "https-redirect",
    ];

    private static readonly string[] TargetKeys =
        ["to", "to-nodes", "php", "fastcgi", "root", "redirect", "respond", "backup", "strip-prefix", "internal"];

    private static readonly string[] AddingKeys = ["rules", "response-rules", "deny", "rate-limit"];

    // The proxy takes these from the matching entries, so they need no backend.
    private static readonly string[] RequestKeys =
    [
        .. AddingKeys, "headers", "request-headers", "allow", "password-file", "forward-auth", "forward-auth-headers",
        "backend.max-body-size", "log", "rate-limit-counts",
    ];

    // These suit any server. The other keys of a backend, such as health, describe the servers or folder that they are written beside.
    private static readonly string[] PortableKeys =
    [
        "cache", "timeout", "buffer-requests", "compress", "backend.cache", "backend.compression", "backend.timeout-server",
        "backend.timeout-tunnel", "backend.buffer-requests", "backend.request-buffer-size", "buffer-responses", "backend.buffer-responses",
        "backend.status-probe", "x-accel-buffering", "backend.x-accel-buffering", "waiting-room", "waiting-room-page",
        "waiting-room-admit", "backend.failing-percent",
        "server-error-pages", "backend.server-error-pages", "server-error-pages-for", "backend.server-error-pages-for",
    ];

    public static ImmutableArray<EntryKey> List(ConfigObject block) =>
    [
        .. from name in ListNames(block)
           where !IsAmong(name, SiteKeys)
           select new EntryKey(name, ScopeOf(name, RouteReader.HasTarget(block))),
    ];

    /// <summary>Returns the keys that become settings of a backend.</summary>
    /// <param name="mergesCompression">False if <c>compress</c> can be left to the proxy.</param>
    public static ConfigObject SelectForBackend(ConfigObject block, bool mergesCompression) => Select(block, name =>
        !IsAmong(name, [.. SiteKeys, .. TargetKeys, .. RequestKeys]) && (mergesCompression || name != "compress")
        && (name != "backend.acls" || (block.Find(["backend", "rules"]) ?? block.Find(["backend", "response-rules"])) is not null));

    /// <summary>Returns the keys that also apply to another target.</summary>
    public static ConfigObject SelectPortable(ConfigObject block) => Select(block, PortableKeys.Contains);

    /// <param name="isKept">Gets a key of the block, or <c>backend.KEY</c>.</param>
    public static ConfigObject Select(ConfigObject block, Func<string, bool> isKept)
    {
        var selected = new BlockBuilder(block);
        foreach (var (key, value) in block.Fields)
        {
            if (key != "backend" || value is not ConfigObject backend)
                selected.Set(key, isKept(key) ? value : null);
            else if (backend.Fields.RemoveAll(field => !isKept($"backend.{field.Key}")) is [_, ..] kept)
                selected.Set(key, backend with { Fields = kept });
        }

        return selected.Build();
    }

    /// <summary>Returns a text that is equal for blocks with equal values.</summary>
    public static string Describe(ConfigValue value) => value switch
    {
        ConfigObject block => $"{{{string.Concat(block.Fields.Select(DescribeField).Order(StringComparer.Ordinal))}}}",
        ConfigList list => $"[{string.Concat(list.Items.Select(Describe))}]",
        _ => Quote(((ConfigScalar)value).Text),
    };

    private static string DescribeField(KeyValuePair<string, ConfigValue> field) => Quote(field.Key) + Describe(field.Value);

    private static string Quote(string text) => $"{text.Length}:{text}";

    private static KeyScope ScopeOf(string name, bool hasTarget) => name switch
    {
        _ when IsAmong(name, TargetKeys) => KeyScope.Target,
        _ when IsAmong(name, AddingKeys) => KeyScope.AddsUp,
        _ when hasTarget && !IsAmong(name, [.. RequestKeys, .. PortableKeys]) => KeyScope.TargetOption,
        _ => KeyScope.LastWins,
    };

    private static bool IsAmong(string name, string[] keys) =>
        keys.Any(key => name == key || name.StartsWith($"{key}.", StringComparison.Ordinal));

    private static IEnumerable<string> ListNames(ConfigObject block) => block.Fields.SelectMany(field =>
        field.Value is ConfigObject { Fields.IsEmpty: false } inner && !IsAmong(field.Key, ["paths", "to", "php", "fastcgi", "respond"])
            ? ListNames(inner).Select(name => $"{field.Key}.{name}")
            : [field.Key]);
}
