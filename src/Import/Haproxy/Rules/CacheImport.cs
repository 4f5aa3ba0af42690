using HaActors.Import.Haproxy.Syntax;

namespace HaActors.Import.Haproxy.Rules;

/// <summary>
/// Imports <c>cache-use</c>, <c>cache-store</c> and their <c>cache</c> section. A cache here applies to a whole backend, so a backend gets
/// one only if HAProxy caches all of its traffic. Otherwise it could share responses that HAProxy does not.
/// </summary>
internal static class CacheImport
{
    private const int DefaultMaxAgeSeconds = 60;

    // HAProxy's default for max-object-size is this fraction of the cache.
    private const int ObjectsPerCache = 256;

    private static readonly string[] DecidingHeaders = ["cache-control", "expires", "pragma", "set-cookie", "vary"];

    /// <param name="caches">The <c>cache</c> sections by name.</param>
    public static void Write(
        HoconBlock backend,
        HaproxySection section,
        ProxyRoutes proxies,
        IReadOnlyDictionary<string, HaproxySection> caches,
        ImportWarnings warnings)
    {
        var routes = proxies.FrontendsOf(section.GeneratedFrom ?? section.Name).DefaultIfEmpty(section)
            .Select(frontend => ListRules(frontend, section)).ToList();
        var rules = routes.SelectMany(route => route).Where(IsCacheRule).ToList();
        if (rules is not [var first, ..])
            return;
        if (routes.Select(FindObstacle).FirstOrDefault(obstacle => obstacle is not null) is { } reason)
            warnings.AddChanged(first, $"{first}", $"backend {section.Name} gets no cache, because {reason}");
        else if (!caches.TryGetValue(first[2], out var cache))
            warnings.AddChanged(first, $"{first}", "not imported: this cache is not defined. Import all files together.");
        else
            WriteSettings(backend.GetOrAddBlock("cache", first), cache, warnings);
    }

    /// <summary>Returns the request rules and then the response rules, in the order in which HAProxy applies them.</summary>
    private static List<Statement> ListRules(HaproxySection frontend, HaproxySection backend)
    {
        var proxies = new[] { frontend, backend }.Where(proxy => proxy.IsHttp).DistinctBy(proxy => proxy.Head).ToList();
        return
        [
            .. proxies.SelectMany(proxy => proxy.LinesOf("http-request")),
            .. Enumerable.Reverse(proxies).SelectMany(proxy => proxy.LinesOf("http-response")),
        ];
    }

    private static bool IsCacheRule(Statement line) => line[1] is "cache-use" or "cache-store";

    private static string? FindObstacle(List<Statement> route)
    {
        const string Advice = "Send the cacheable requests to a backend of their own, with cache { }.";
        var use = route.Find(line => line.Words is ["http-request", "cache-use", ..]);
        var store = route.Find(line => line.Words is ["http-response", "cache-store", ..]);
        if (use is null || store is null)
            return $"not all of its requests pass both cache-use and cache-store. {Advice}";
        var earlier = new[] { use, store }
            .SelectMany(rule => route.TakeWhile(line => line != rule).Where(line => line.Keyword == rule.Keyword)).ToList();
        if (use.Words.Length != 3 || store.Words.Length != 3 || earlier.Exists(line => line[1] == "allow"))
            return $"a cache cannot depend on a condition. {Advice}";
        if (earlier.Find(ChangesCacheability) is not { } change)
            return null;
        return $"line {change.Line} changes {change[2]} before the response is stored. A cache here follows the server's own headers. "
            + "Let the server send them, and add cache { }.";
    }

    private static bool ChangesCacheability(Statement line) =>
        line.Keyword == "http-response" && line[1] != "del-header" && DecidingHeaders.Contains(line[2], StringComparer.OrdinalIgnoreCase);

    private static void WriteSettings(HoconBlock block, HaproxySection cache, ImportWarnings warnings)
    {
        cache.Head.Consume(2);
        if (ReadNumber(cache, "total-max-size", 1, 4095) is { } megabytes)
        {
            block.Set("max-size", $"{megabytes}MiB");
            block.Set("max-object-size", $"{megabytes * 1024 / ObjectsPerCache}KiB");
        }

        if (ReadNumber(cache, "max-object-size", 1024, 1 << 30) is { } bytes)
            block.Set("max-object-size", $"{bytes}");
        var seconds = ReadNumber(cache, "max-age", 1, 365 * 24 * 3600) ?? DefaultMaxAgeSeconds;
        block.Set("max-age", $"{seconds}s");
        warnings.AddDifference(cache.Head, "responses without max-age or Expires are cached only if you set cache.default-max-age. "
            + "Expired responses are served while all servers are down, unless you set cache.stale-if-down = 0s. "
            + "Each backend has a cache of its own.");
    }

    // A value outside the range stays unconsumed, so the audit reports its line.
    private static int? ReadNumber(HaproxySection cache, string keyword, int min, int max)
    {
        if (!int.TryParse(cache.FindLast(keyword)?[1], out var number) || number < min || number > max)
            return null;
        cache.Consume(keyword);
        return number;
    }
}
