using HaActors.Actors.Model;
using HaActors.Net.Model;

namespace HaActors.Actors.Serving;

/// <summary>One request of a monitor: its own URL, or the target of a redirect.</summary>
/// <param name="Alias">The host name, if it is another than the site's own.</param>
internal sealed record MonitorHop(MonitorSettings Route, string? Alias = null);

/// <summary>Finds where a redirect leads a visitor of one site, and whether the site's monitor may follow.</summary>
internal sealed class MonitorRedirects(ServiceMap map, SiteSettings site)
{
    private const int MaxUrlLength = 4096, MaxKnownPaths = 16;

    // Routing may compile patterns, and the same few paths recur.
    private readonly Dictionary<string, MonitorSettings?> _routes = [];

    public ServiceMap Map => map;

    private MonitorSettings Monitor => site.Monitor!;

    /// <summary>Returns the URL that a visitor would request next, or null if the location is none of HTTP.</summary>
    public Uri? Resolve(MonitorHop from, ServerSettings server, string location)
    {
        if (location.Length > MaxUrlLength || UrlOf(from, server) is not { } current || !Uri.TryCreate(current, location, out var next)
            || next.Scheme is not ("http" or "https"))
        {
            return null;
        }

        // The proxy corrects these two kinds.
        var isOwnHost = next.Authority == current.Authority;
        var namesServer = !isOwnHost && next.Port == server.Port && location.Contains($":{server.Port}", StringComparison.Ordinal)
            && next.Host.Trim('[', ']').Equals(server.Host, StringComparison.OrdinalIgnoreCase);
        var sent = from.Route.Target.Path;
        var addsSlash = isOwnHost && !sent.EndsWith('/') && next.AbsolutePath == $"{sent}/";
        var prefix = map.FindBackend(from.Route.Backend)?.Http.Route?.StrippedPrefix;
        return namesServer || addsSlash ? Parse(current.Authority, prefix + next.PathAndQuery) : next;
    }

    /// <summary>Returns null unless the URL belongs to the site, and has the servers and the login of the monitor's own.</summary>
    public MonitorHop? Follow(Uri url, ServerSettings server)
    {
        var isOwnHost = url.Authority == UrlOf(new(Monitor), server)?.Authority;
        var alias = site.Hosts.FirstOrDefault(host => host == url.Authority || host == $"{url.Host}:{url.Port}");
        if (!Monitor.FollowsRedirects || (!isOwnHost && alias is null) || FindRoute(url.AbsolutePath) is not { } route)
            return null;
        return new(route with { Url = new(url.PathAndQuery), Target = new(route.Target.Path + url.Query) }, isOwnHost ? null : alias);
    }

    private static IEnumerable<object?> ListLogins(BackendSettings backend) =>
    [
        backend.Http.Route?.Login, backend.Http.Route?.Users, backend.Http.Route?.Token,
        .. backend.Http.Rules.Where(rule => rule.Action.IsLogin),
    ];

    // The proxy normalizes or refuses such a path, so its route would be a guess.
    private static bool IsAmbiguous(string path) => path.Contains("//", StringComparison.Ordinal)
        || path.Split('/').Select(Uri.UnescapeDataString).Any(name => name is "." or ".." || name.AsSpan().ContainsAny("/\\\0"));

    private Uri? UrlOf(MonitorHop hop, ServerSettings server)
    {
        // A folder or a Unix socket has no address that a redirect could name.
        var host = hop.Alias ?? PageChecks.HostOf(site) ?? (server.Port > 0 ? server.Address : "localhost");
        return Parse(host, hop.Route.Url.Text);
    }

    private Uri? Parse(string host, string target) =>
        Uri.TryCreate($"{(site.UsesTls ? "https" : "http")}://{host}{target}", UriKind.Absolute, out var url) ? url : null;

    private MonitorSettings? FindRoute(string path)
    {
        if (_routes.TryGetValue(path, out var known))
            return known;
        if (_routes.Count >= MaxKnownPaths)
            _routes.Clear();
        var routing = new MonitorRouting([.. site.Paths.Select(each => (each, map.FindBackend(each.Backend)!.Http.Route!))]);
        var route = IsAmbiguous(path) ? null : routing.Route(Monitor with { Url = new(path), Statuses = [new(100, 499)] });
        return _routes[path] = route is not null && IsLikeOwn(map.FindBackend(route.Backend)!) ? route : null;
    }

    private bool IsLikeOwn(BackendSettings backend)
    {
        var own = map.FindBackend(Monitor.Backend)!;
        return backend.NeedsServers && backend.HasServersOf(own)
            && new SettingsComparer().AreEqual(ListLogins(backend).ToArray(), ListLogins(own).ToArray());
    }
}
