using HaActors.Config.Syntax;
using HaActors.Net.Model;

namespace HaActors.Config.Sites;

/// <summary>
/// Lets the routes of a site that have the same servers share their sessions. Each route keeps its own cookie or stick table, which
/// clients and nodes of earlier releases know, and falls back to those of the others.
/// </summary>
internal static class SharedSessions
{
    // A response may set all of them, and its head must stay small. A route after these still shares through them.
    private const int MaxCookies = 16;

    private static readonly string[] KnownNames = ["JSESSIONID", "PHPSESSID", "ASP.NET_SessionId"];

    /// <returns>The backends that have changed.</returns>
    public static List<BackendSettings> Bind(Site site, IReadOnlyDictionary<string, BackendSettings> backends)
    {
        var sticky = site.Routes.Where(route => route.StickyCookie is not null)
            .Where(route => backends[route.Path.Backend].Http.Cookie?.Name == route.StickyCookie)
            .Select(route => route.Path.Backend).ToHashSet();
        var all = site.Routes.Reverse().Select(route => backends[route.Path.Backend]).Where(backend => backend.NeedsServers);
        return [.. all.GroupBy(backend => (backend.Discovery, DescribeServers(backend))).SelectMany(group => Share([.. group], sticky))];
    }

    /// <summary>With a wrong name, no session is ever learned, and nothing else would show that.</summary>
    public static void WarnOfUnlikelyName(ConfigScalar name, ConfigReadContext reading)
    {
        var known = Array.Find(KnownNames, each => each.Equals(name.Text, StringComparison.OrdinalIgnoreCase));
        var advice = name.Text switch
        {
            "on" or "off" or "true" or "false" or "yes" or "no" => "Write the application's cookie, \"\" for none, or sticky = on",
            _ when name.Text.Contains('*') => "A star is no wildcard here. Write the whole name, or sticky = on",
            _ when known is not null && known != name.Text => $"The case counts, and the usual name is {known}",
            _ => null,
        };
        if (advice is not null)
            reading.Warnings.Add($"{name.Path} applies only to a cookie with the exact name \"{name.Text}\". {advice} ({name.Source})");
    }

    private static string DescribeServers(BackendSettings backend) => string.Join(
        '\n', backend.Servers.Select(server => $"{server.Identity()} {server.Backup} {server.Cookie}").Order(StringComparer.Ordinal));

    /// <param name="sticky">The names of the backends that have a generated cookie.</param>
    private static IEnumerable<BackendSettings> Share(List<BackendSettings> group, HashSet<string> sticky)
    {
        var cookies = group.Where(backend => sticky.Contains(backend.Name)).Select(backend => backend.Http.Cookie!)
            .DistinctBy(cookie => cookie.Name).Take(MaxCookies).ToList();
        var tables = group.Where(backend => backend.Balancing.Stick is { HasHashes: true }).DistinctBy(TableOf).ToLookup(KeyOf, TableOf);
        foreach (var backend in group)
        {
            var otherCookies = sticky.Contains(backend.Name) ? cookies.FindAll(cookie => cookie.Name != backend.Http.Cookie!.Name) : [];
            var otherTables = backend.Balancing.Stick is { HasHashes: true } ? tables[KeyOf(backend)].Except([TableOf(backend)]) : [];
            var route = backend.Http.Route! with { SharedCookies = [.. otherCookies], SharedTables = [.. otherTables] };
            if (route is not { SharedCookies: [], SharedTables: [] })
                yield return backend with { Http = backend.Http with { Route = route } };
        }
    }

    private static string TableOf(BackendSettings backend) => backend.Balancing.Stick!.TableOf ?? backend.Name;

    private static (StickKey On, string Name) KeyOf(BackendSettings backend) => (backend.Balancing.Stick!.On, backend.Balancing.Stick.Name);
}
