using HaActors.Config.Reference;
using HaActors.Config.Syntax;
using HaActors.Net.Model;

namespace HaActors.Config.Sites;

/// <summary>Validates the keys of an entry of <c>routes</c>. They describe servers; all else belongs to the site or path.</summary>
internal static class RouteKeys
{
    private const string EntryRule = "does not apply to a route, which only chooses servers; write it in the site or path";

    private static readonly string[] Targets = ["to", "to-nodes", "php", "fastcgi"];

    private static readonly string[] ForServers =
        [.. Targets, "backup", "health", "sticky", "session-cookie", "maxconn", "timeout", "backend"];

    private static readonly string[] All = ["if", "fallback", .. MonitorReader.Keys, .. ForServers];

    /// <summary>Reports invalid keys, and returns those that the route's backend gets.</summary>
    /// <param name="entryTarget">The key that names the servers of its site or path.</param>
    public static ConfigObject SelectForServers(ConfigObject route, string entryTarget, ConfigReadContext reading)
    {
        foreach (var (key, value) in route.Fields.Where(field => !All.Contains(field.Key)))
        {
            var rule = SiteKeys.Find(key) is null ? $"unknown key; {KeyAdvice.ForUnknownKey(key, value, [.. All])}" : EntryRule;
            reading.Fail(value.Path, null, rule, value.Source);
        }

        if (route.Find("if") is { } condition and not ConfigScalar)
            reading.Fail(condition, "must be one condition, such as \"{ cookie(beta) yes } or { src 10.0.0.0/8 }\"");
        var runsScripts = entryTarget is "php" or "fastcgi";
        ValidateTarget(route, runsScripts ? [entryTarget] : ["to", "to-nodes"], reading);
        ValidateBackend(route.Find("backend"), runsScripts, reading);
        return route with { Fields = route.Fields.RemoveAll(field => !ForServers.Contains(field.Key)) };
    }

    /// <param name="key">A path within a route.</param>
    public static bool IsInherited(string[] key) =>
        key is not (["if" or "fallback" or "backup"] or ["backend", "servers" or "discovery", ..]) && !Targets.Contains(key[0]);

    public static bool FallsBack(ConfigObject route, ConfigReadContext reading) =>
        route.Find("fallback") is not null && new Section(reading, route).GetBool("fallback");

    /// <summary>Refuses the keys of a backend that the proxy takes from the site or path.</summary>
    /// <param name="runsScripts">True if the servers of that entry use FastCGI.</param>
    public static void ValidateBackend(ConfigValue? backend, bool runsScripts, ConfigReadContext reading)
    {
        foreach (var (key, value) in (backend as ConfigObject)?.Fields ?? [])
        {
            var changesProtocol = key == "proto" && runsScripts != value is ConfigScalar { Text: "fastcgi" };
            if (changesProtocol || SiteKeys.Find(key) is not null
                || key is "acls" or "max-body-size" or "request-buffer-size" or "compression" or "file-user" or "precompressed")
            {
                reading.Fail(value.Path, null, EntryRule, value.Source);
            }
        }
    }

    private static void ValidateTarget(ConfigObject route, string[] accepted, ConfigReadContext reading)
    {
        var written = Array.FindAll(Targets, key => route.Find(key) is not null);
        if (written is not [var only] || !accepted.Contains(only))
            reading.Fail(route, $"needs its servers in one key, {string.Join(" or ", accepted)}, like its site or path");
        else if (RouteReader.IsEmpty(route.Find(only)))
            reading.Fail(route.Find(only)!, "must not be empty");
    }
}
