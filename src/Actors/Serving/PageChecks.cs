using HaActors.Actors.Model;
using HaActors.Net.Model;
using HaActors.Net.Model.Checks;

namespace HaActors.Actors.Serving;

/// <summary>Derives from a backend's settings the request of its status probe or monitor. Pure.</summary>
internal static class PageChecks
{
    private const int MaxHeadBytes = 65536;

    // A probe has failed long before this. The node still waits, because servers such as PHP-FPM also run abandoned requests.
    private static readonly TimeSpan Timeout = TimeSpan.FromMinutes(2);

    /// <summary>False if a visitor's request gets a host name or headers that the probe lacks, so that only the probe may fail.</summary>
    public static bool ResemblesVisit(BackendSettings backend) =>
        backend is { Site: { } site, Http: { Route.HasLogin: false, Rules.IsEmpty: true } } && !site.Contains('*');

    public static bool ProbesHomePage(BackendSettings backend) => backend.Check?.Probe is not HttpProbeSettings { Uri.Text: not "/" };

    /// <param name="seeksPage">See <see cref="DueProbe.SeeksPage"/>. Like a visitor, that probe tries the site's folder first.</param>
    public static CheckSettings Create(ServiceMap map, BackendSettings backend, ServerSettings server, bool seeksPage = false)
    {
        if (seeksPage)
        {
            var home = Create(map, backend, server, health: null, backend.Http.Route?.RequestHeaders ?? []);
            var page = (PageProbeSettings)home.Probe with { MonitorUrl = new("/"), MaxHeadBytes = MaxHeadBytes };
            return backend.Http.Folder is null ? home : home with { Probe = page };
        }

        var check = backend.CheckOf(server) ?? backend.Check;
        var health = check is { Port: 0, Host: null, Probe: HttpProbeSettings { Method: "GET" or "HEAD" } http } ? http : null;
        return Create(map, backend, server, health, backend.Http.Route?.RequestHeaders ?? []);
    }

    public static CheckSettings Create(ServiceMap map, MonitorHop hop, ServerSettings server)
    {
        var monitor = hop.Route;
        RouteHeader[] alias = hop.Alias is null ? [] : [new("Host", hop.Alias), new("X-Forwarded-Host", hop.Alias)];
        var check = Create(map, map.FindBackend(monitor.Backend)!, server, health: null, [.. alias, .. monitor.Headers]);
        var page = (PageProbeSettings)check.Probe with { MonitorUrl = monitor.Url, MaxHeadBytes = monitor.MaxHeadBytes };
        var request = page.Request with { Uri = monitor.Target, Statuses = monitor.Statuses, ExpectedText = monitor.ExpectedText };
        return check with { Probe = page with { Request = request }, ConnectTimeout = monitor.Timeout };
    }

    /// <summary>The name under which a site is requested; null if it has none.</summary>
    public static string? HostOf(SiteSettings? site) =>
        site is null || site.HostNames.First() == SiteSettings.AnyHost ? null : site.Name.Replace("*", "www");

    private static CheckSettings Create(
        ServiceMap map, BackendSettings backend, ServerSettings server, HttpProbeSettings? health, IEnumerable<RouteHeader> added)
    {
        var site = map.SiteOf(backend.Name);
        var check = backend.CheckOf(server) ?? backend.Check;
        var isSecure = site?.UsesTls ?? map.FrontendsOf(backend.Name).Any(frontend => frontend.Tls is not null);
        var headers = ListHeaders(backend, health, added, isSecure);
        var host = headers.Remove("Host", out var configured) ? configured : health?.Host ?? HostOf(site);
        headers.TryAdd("X-Forwarded-Host", HostOf(site) ?? "");
        var tls = backend.Tls is { } used && !server.SkipsTls ? new TlsSettings(used.Sni, used.Verify, used.CaFile, TimeSpan.Zero) : null;
        if (tls is not null && backend.Tls!.SendsRequestHost && host?.Split(':')[0] is { } name && IsHostName(name))
            tls = tls with { Sni = name };
        var request = new HttpProbeSettings("GET", health?.Uri ?? "/", host, [new(100, 499)], tls)
        {
            Headers = [.. headers.Where(header => header.Value.Length > 0).Select(header => $"{header.Key}: {header.Value}")],
        };
        var page = new PageProbeSettings(request, backend.Http) { Aliases = site?.Hosts ?? [], IsSecure = isSecure };
        return new CheckSettings(page, Timeout, Timeout, Timeout, Timeout, 1, 1) { ClientCertificate = check?.ClientCertificate };
    }

    private static bool IsHostName(string text) => Uri.CheckHostName(text) == UriHostNameType.Dns;

    private static Dictionary<string, string> ListHeaders(
        BackendSettings backend, HttpProbeSettings? health, IEnumerable<RouteHeader> added, bool isSecure)
    {
        var scheme = isSecure ? "https" : "http";
        var headers = new Dictionary<string, string>(StringComparer.OrdinalIgnoreCase)
        {
            ["User-Agent"] = "haactors-status",
            ["X-Forwarded-For"] = "127.0.0.1",
            ["X-Real-IP"] = "127.0.0.1",
            ["X-Forwarded-Proto"] = scheme,
            ["X-Forwarded-Prefix"] = backend.Http.Route?.StrippedPrefix ?? "",
            ["Forwarded"] = backend.Http.Forwarded ? $"proto={scheme};for=127.0.0.1" : "",
        };
        foreach (var (name, value) in added)
            headers[name] = value;
        foreach (var field in (health?.Headers ?? []).Select(line => line.Split(':', 2, StringSplitOptions.TrimEntries)))
            headers[field[0]] = field[1];
        return headers;
    }
}
