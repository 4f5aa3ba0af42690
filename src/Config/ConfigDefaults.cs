using HaActors.Config.Services;
using HaActors.Config.Sites;
using HaActors.Config.Syntax;
using HaActors.Net.Model;

namespace HaActors.Config;

/// <summary>The order in which the blocks of <see cref="ConfigSchema"/> inherit from each other.</summary>
internal static class ConfigDefaults
{
    /// <summary>Returns the value that a key would have if it were not set, and the path of that value. Null if it has none.</summary>
    public static (string[] Path, ConfigValue Value)? Find(ConfigObject root, string[] path)
    {
        if ((ReferenceConf.Tree.Find(path) ?? FindInService(root, path) ?? FindGeneratedBind(root, path)) is { } builtIn)
            return (path, builtIn);
        return FindNextLevel(root, path) is { } next ? FindEffective(root, next) : null;
    }

    /// <summary>Returns the key's own value, or else its default.</summary>
    public static (string[] Path, ConfigValue Value)? FindEffective(ConfigObject root, string[] path) =>
        root.Find(path) is { } own ? (path, own) : Find(root, path);

    /// <summary>The path of each site and of each of its <c>paths</c>, with the name of its generated backend.</summary>
    public static IEnumerable<(string[] Path, string Backend)> ListSiteLevels(ConfigObject root) =>
        from level in ConfigSchema.Sites.FindEntries(root).Concat(ConfigSchema.Paths.FindEntries(root))
        let key = level.Length > 3 ? ParsePath(level[^1]) : PathKey.WholeSite
        let written = root.Find([.. level, "backend-name"]) as ConfigScalar
        let name = (root.Find([.. level[..3], "name"]) as ConfigScalar)?.Text ?? level[2]
        select (level, written?.Text ?? key.ToBackendName(name.ToLowerInvariant().TrimEnd('.')));

    private static string[]? FindNextLevel(ConfigObject root, string[] path)
    {
        if (ConfigSchema.Servers.DepthIn(path) is > 0 and var depth)
        {
            string[] backend = path[..(depth - 2)], key = path[depth..];
            return key is ["check", ..] ? [.. backend, .. key] : [.. backend, ConfigSchema.Servers.DefaultsKey!, .. key];
        }

        // A route has its own servers, and takes the keys that describe them from its site or path.
        if (ConfigSchema.Routes.DepthIn(path) is > 0 and var route && path.Length > route && RouteKeys.IsInherited(path[route..]))
            return [.. path[..(route - 2)], .. path[route..]];

        // Each entry of these two kinds has its own names, and takes other keys from the enclosing tls block.
        if (ConfigSchema.AcmeCertificates.DepthIn(path) is > 0 and var order)
            return path[order..] is ["names"] ? null : [.. path[..(order - 2)], "acme", .. path[order..]];
        if (ConfigSchema.ClientAuth.DepthIn(path) is > 0 and var entry)
            return path[entry..] is ["names"] ? null : [.. path[..(entry - 2)], .. path[entry..]];

        return path switch
        {
            // The rules of all levels run, so no level starts with a copy of another's.
            ["ha", "sites", _, var key] when ConfigSchema.IsRuleList(key) => null,
            ["ha", "sites", _, "paths", _, var key] when ConfigSchema.IsRuleList(key) => null,
            ["ha", "site-defaults", "backend", var key] when ConfigSchema.IsRuleList(key) => null,
            ["ha", "sites", _, .., "backend", "servers"] => [.. path[..^2], "to"],
            ["ha", "sites", var site, "paths", var prefix, .. var key] => [.. FindEnclosingLevel(root, site, ParsePath(prefix)), .. key],
            ["ha", "site-defaults", "backend", .. var key] => LocateBackendDefault(key),
            ["ha", "service-defaults", "backend", .. var key] => LocateBackendDefault(key),
            ["ha", "service-defaults", "login", ..] => ["ha", "frontend-defaults", .. path[2..]],
            ["ha", "service-defaults", "check", ..] => LocateBackendDefault(path[2..]),
            ["ha", "site-defaults", "acme", .. var key] => ["ha", "frontends", SiteSettings.TlsFrontend, "tls", "acme", .. key],
            ["ha", "alerts", "targets", _, "min-level" or "script-user" or "pagerduty-url"] => ["ha", "alerts", path[^1]],
            ["ha", "backends", var name, .. var key] => LocateInSite(root, name, key) ?? LocateBackendDefault(key),
            ["ha", "providers", var name, .. var key] => root.Find(["ha", "providers", name, "type"]) is ConfigScalar type
                ? ["ha", ConfigSchema.Providers.DefaultsKey!, type.Text, .. key]
                : null,
            ["ha", _, _, .. var key] when ConfigSchema.KindOf(path[..3])?.DefaultsKey is { } defaults => ["ha", defaults, .. key],
            _ => null,
        };
    }

    private static string[] LocateBackendDefault(string[] key) => key switch
    {
        ["check", .. var inner] => ["ha", "check-defaults", .. inner],
        ["server-defaults", ..] => ["ha", .. key],
        _ => ["ha", ConfigSchema.Backends.DefaultsKey!, .. key],
    };

    /// <summary>Returns null unless a site generates the backend. The site's rules run in any case.</summary>
    private static string[]? LocateInSite(ConfigObject root, string backend, string[] key)
    {
        if (!backend.StartsWith("site-", StringComparison.Ordinal) || (key is [var only] && ConfigSchema.IsRuleList(only)))
            return null;
        var (path, _) = ListSiteLevels(root).FirstOrDefault(level => level.Backend == backend);
        return path is null ? null : [.. path, "backend", .. key];
    }

    private static string[] FindEnclosingLevel(ConfigObject root, string site, PathKey path)
    {
        var enclosing = ((root.Find(["ha", "sites", site, "paths"]) as ConfigObject)?.Fields ?? []).Select(field => field.Key)
            .Where(other => ParsePath(other) is { Text.Length: > 0 } key && key.Encloses(path))
            .MaxBy(other => ParsePath(other).Text.Length);
        return enclosing is null ? ["ha", "sites", site] : ["ha", "sites", site, "paths", enclosing];
    }

    private static PathKey ParsePath(string key)
    {
        try
        {
            return PathKey.Parse(key);
        }
        catch (Exception error) when (error is FormatException or ArgumentException)
        {
            // The site's reader reports the key.
            return new PathKey(PrefixOf(key));
        }
    }

    private static ConfigValue? FindInService(ConfigObject root, string[] path)
    {
        var generated = path switch
        {
            ["ha", "frontends", var name, .. var key] => ServiceEntries.Find(root, each => each.Name == name)?.Frontend.Find(key),
            ["ha", "backends", var name, .. var key] => ServiceEntries.Find(root, each => each.BackendName == name)?.Backend.Find(key),
            _ => null,
        };
        return generated is ConfigList list ? list with { Items = list.Items.RemoveAll(InheritedLists.IsPlaceholder) } : generated;
    }

    private static ConfigScalar? FindGeneratedBind(ConfigObject root, string[] path)
    {
        if (path is not ["ha", "frontends", var name, "bind"] || (FindGeneratedPort(name) ?? FindPortOfSite(root, name)) is not { } port
            || root.Find(["ha", "sites"]) is not ConfigObject { Fields.IsEmpty: false } sites)
        {
            return null;
        }

        return BlockBuilder.Derive(sites, $"*:{port}");
    }

    private static string? FindGeneratedPort(string frontend) => frontend.Split('-') switch
    {
        ["sites", "http"] => "80",
        ["sites", "https"] => "443",
        ["sites", "http" or "https", var port] when ushort.TryParse(port, out _) => port,
        _ => null,
    };

    private static string? FindPortOfSite(ConfigObject root, string frontend)
    {
        var sites = SiteReader.Read(new Section(new ConfigReadContext(), root, ReferenceConf.Tree).GetSection("ha"));
        return sites.Find(site => site.Settings.OwnFrontend == frontend) is { } found ? $"{found.Port}" : null;
    }

    private static string PrefixOf(string path) => path.TrimEnd('*', '/');
}
