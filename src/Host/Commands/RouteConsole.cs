using System.Net;
using HaActors.Actors.Messages;
using HaActors.Net.Model;
using HaActors.Net.Traffic;

namespace HaActors.Host.Commands;

/// <summary>Executes <c>lb route</c> and <c>lb frontends</c>, which show where requests go. Secrets in rules are hidden.</summary>
internal sealed class RouteConsole(NodeConsole console)
{
    /// <summary>
    /// The default client address for a trace. It is a documentation address (RFC 5737), so no list of trusted networks should contain it.
    /// </summary>
    public const string DefaultClient = "192.0.2.1";

    // Ends the trace of frontends that pass a connection around in a circle.
    private const int MaxHops = 4;

    /// <param name="frontend">
    /// Empty to select the frontend by the URL's port and, if the URL contains an IP address, by that address.
    /// </param>
    /// <param name="header">An additional header line, or empty. A Host header replaces the URL's host, as in curl.</param>
    public Task<CommandResult> TraceAsync(string url, string frontend, string method, string client, string header, string output) =>
        console.ExecuteAsync(output, async format =>
        {
            var verbatim = new UriCreationOptions { DangerousDisablePathAndQueryCanonicalization = true };
            if (!Uri.TryCreate(url.Split('#')[0], verbatim, out var uri) || uri.Scheme is not ("http" or "https"))
                return new CommandResult(false, $"-url {url}: must be an http or https URL, such as https://example.com/login");
            if (!IPAddress.TryParse(client, out var source))
                return new CommandResult(false, $"-client {client}: must be an IP address");

            var address = IPAddress.TryParse(uri.IdnHost, out var literal) ? literal : null;
            var listeners = FindListeners(frontend, address, uri.Port);
            if (listeners.Count == 0)
            {
                return new CommandResult(
                    false, $"No frontend {(frontend == "" ? "" : $"named {frontend} ")}listens on {uri.Host}:{uri.Port}.");
            }

            if (listeners.Count > 1)
                return new CommandResult(false, $"Several frontends listen on port {uri.Port}. Select one with -frontend.");
            var (settings, bind) = listeners[0];
            var isTls = uri.Scheme == "https";
            if (settings.Tls is null ? isTls && settings.Http is not null : !isTls)
                return new CommandResult(false, $"Frontend {settings.Name} on port {uri.Port} expects {(isTls ? "http" : "https")} URLs.");
            if (settings.Kernel is not null)
            {
                return Rows.ToResult<RouteStep>([new("frontend", settings.Name), new("backend", settings.Backend)], format);
            }

            var destination = new IPEndPoint(address ?? bind.Address, uri.Port);
            var query =
                new RouteQuery(settings.Name, source, destination, isTls ? uri.IdnHost : "", FormatRequestHead(method, uri, header));
            var route = await FollowAsync(query, uri.IdnHost);
            // Show the client address as the first step. Rules may depend on it, and the caller may not know that a default address was
            // used.
            var steps = route.Prepend(new RouteStep("client", $"{source}"));
            return Rows.ToResult([.. format == RowFormat.Json ? steps : steps.Select(WithSiteName)], format);
        });

    /// <summary>Lists the ports, host names, certificates and rules of each frontend.</summary>
    public Task<CommandResult> ShowFrontendsAsync(string output) => console.ExecuteAsync(output, async format =>
    {
        var certificates = await console.Ask<AdminMessages.CertificateTable>(AdminMessages.GetCertificates.Instance);
        var rows = from frontend in console.Settings.Frontends
                   from fact in Describe(
                       frontend,
                       certificates.Rows.Where(row => row.Key.StartsWith($"ha.frontends.{frontend.Name}.", StringComparison.Ordinal)))
                   from text in fact.Texts
                   select new FrontendRow(frontend.Name, fact.Kind, text);
        return Rows.ToResult([.. rows], format);
    });

    private static IEnumerable<(string Kind, IEnumerable<string> Texts)> Describe(
        FrontendSettings frontend, IEnumerable<AdminMessages.CertificateRow> certificates)
    {
        HttpRule[] rules = [.. frontend.ConnectionRules, .. frontend.Http?.Rules ?? []];
        var hosts = from test in rules.SelectMany(rule => rule.When?.Leaves ?? []).OfType<HttpCondition.Text>()
                    where test.Subject is HttpSubject.Host or HttpSubject.ServerName
                        || (test.Subject == HttpSubject.Header && test.Name.Equals("host", StringComparison.OrdinalIgnoreCase))
                    from value in test.Values
                    select value;
        yield return ("bind", frontend.Binds.Select(bind => $"{bind}"));
        var sites = (frontend.Http?.Sites ?? []).SelectMany(site => site.HostNames);
        yield return ("host", sites.Union(hosts).Union(frontend.ServerNames.Select(route => route.Name)));
        yield return ("certificate",
            certificates.Select(row => $"{row.Certificate}: {row.State}{(row.Ends == "" ? "" : $", expires {row.Ends}")}"));
        yield return ("rule", rules.Select(rule => rule.Description));
        yield return ("rule", frontend.ServerNames.Select(route => $"server name {route.Name}: backend {route.Backend}"));
        yield return ("backend", frontend.Backend.Length == 0 ? [] : [frontend.Backend]);
    }

    /// <summary>Traces a request through each <see cref="RouteHop"/>. Only the last step is a result.</summary>
    private async Task<List<RouteStep>> FollowAsync(RouteQuery query, string host)
    {
        var settings = console.Settings;
        List<RouteStep> steps = [];
        for (var hops = 0; ; hops++)
        {
            var route = await console.Ask<DiagnosisMessages.Route>(new DiagnosisMessages.TraceRoute(query));
            steps.AddRange(route.Steps);
            if (hops == MaxHops || RouteHop.FindNext(settings, query, route.Steps, host) is not { } hop)
                return steps;
            steps.RemoveAt(steps.Count - 1);
            if (hop.Fault is not null)
                return [.. steps, new RouteStep("result", $"The request fails: {hop.Fault}.")];
            if (!hop.Query.Client.Equals(query.Client))
                steps.Add(new RouteStep("client", $"{hop.Query.Client}"));
            query = hop.Query;
        }
    }

    private RouteStep WithSiteName(RouteStep step) => step is ("backend", var name) ? new("backend", console.Names.TitleOf(name)) : step;

    private static string FormatRequestHead(string method, Uri uri, string header)
    {
        var host = (uri.HostNameType == UriHostNameType.IPv6 ? uri.Host : uri.IdnHost) + (uri.IsDefaultPort ? "" : $":{uri.Port}");
        var target = uri.PathAndQuery.StartsWith('/') ? uri.PathAndQuery : $"/{uri.PathAndQuery}";
        var hostLine = header.StartsWith("Host:", StringComparison.OrdinalIgnoreCase) ? "" : $"Host: {host}\r\n";
        return $"{method} {target} HTTP/1.1\r\n{hostLine}{(header.Length == 0 ? "" : $"{header}\r\n")}\r\n";
    }

    // As in the kernel, a bind to the exact address takes precedence over a wildcard.
    private List<(FrontendSettings Frontend, IPEndPoint Bind)> FindListeners(string name, IPAddress? address, int port)
    {
        var found = (from frontend in console.Settings.Frontends
                     where name.Length == 0 || frontend.Name == name
                     from bind in frontend.Binds
                     where address is null ? bind.Port == port : bind.Overlaps(new IPEndPoint(address, port))
                     select (Frontend: frontend, Bind: bind)).ToList();
        var exact = found.FindAll(each => each.Bind.Address.Equals(address));
        return [.. (exact.Count > 0 ? exact : found).DistinctBy(each => each.Frontend.Name)];
    }

    private sealed record FrontendRow(string Frontend, string Kind, string Text);
}
