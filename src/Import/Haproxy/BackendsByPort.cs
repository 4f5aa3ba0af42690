using System.Collections.Immutable;
using HaActors.Import.Haproxy.Sections;
using HaActors.Import.Haproxy.Syntax;

namespace HaActors.Import.Haproxy;

/// <summary>
/// Copies a default backend for each port of its frontends, if its servers use the port that the client connected to. Unlike
/// <c>keep-port</c>, that also works in mode http and with an offset.
/// </summary>
internal static class BackendsByPort
{
    // Each copy runs its own health checks, so large port ranges are not expanded.
    private const int MaxPorts = 256;

    private static readonly string[] FrontendKeywords =
        ["bind", "tcp-request", "http-request", "http-response", "http-after-response", "redirect", "use_backend", "stick-table"];

    public static ImmutableArray<HaproxySection> Expand(ImmutableArray<HaproxySection> sections, ImportWarnings warnings)
    {
        var routes = new ProxyRoutes(sections);
        var all = new OrderedDictionary<Statement, HaproxySection>(sections.Select(section => KeyValuePair.Create(section.Head, section)));
        foreach (var backend in sections.Where(section => section.IsBackend && section.Lines.Any(UsesClientPort)))
        {
            var frontends = routes.FrontendsOf(backend.Name).Select(each => all[each.Head]).ToList();
            foreach (var changed in Expand(all[backend.Head], frontends, warnings))
                all[changed.Head] = changed;
        }

        return [.. all.Values];
    }

    /// <summary>Writes <c>keep-port</c> for a TCP backend that was not copied. Returns its servers' port, or null.</summary>
    public static string? TryKeepPort(HaproxySection backend, HoconBlock block, ProxyRoutes routes, ImportWarnings warnings)
    {
        var frontends = routes.FrontendsOf(backend.Name).ToList();
        if (frontends.Append(backend).Any(section => section.IsHttp) || !backend.HasServers || !backend.Lines.All(FitsKeptPort))
            return null;
        if (frontends.SelectMany(PortsOf).ToList() is not [var first, ..] ports || ports.Contains(0))
            return null;
        block.Set("keep-port", "on");
        warnings.AddChanged(backend.Head, backend.Title, $"imported with keep-port. Only failed connections to port {first} are retried.");
        return $"{first}";
    }

    private static bool FitsKeptPort(Statement line) => line.Keyword switch
    {
        "server" => UsesClientPort(line) && line[2].Split(':')[^1] is not ['+' or '-', ..],
        "server-template" or "use-server" => false,
        _ => true,
    };

    /// <returns>The sections that change, and the copies.</returns>
    private static HaproxySection[] Expand(HaproxySection backend, List<HaproxySection> frontends, ImportWarnings warnings)
    {
        var ports = frontends.SelectMany(PortsOf).Distinct().ToList();
        if (ports.Count is < 2 or > MaxPorts || ports.Contains(0) || !CanCopy(backend, frontends))
            return [];

        warnings.AddChanged(backend.Head, backend.Title, "the servers' port depends on the client's port, so each port gets a copy of the "
            + "backend. The copies have separate health checks, connection limits and server states.");
        var copies = ports.Skip(1).Select(port => backend with
        {
            Head = backend.Head.Rewrite("backend", NameOf(port)),
            Lines = backend.Lines.RemoveAll(line => backend.IsFrontend && FrontendKeywords.Contains(line.Keyword)),
            GeneratedFrom = backend.Name,
            ClientPort = $"{port}",
        });
        return [.. frontends.Append(backend).Select(Route), .. copies];

        string NameOf(int port) => $"{backend.Name} {port}";

        HaproxySection Route(HaproxySection section)
        {
            var rules = PortsOf(section).Distinct().Where(port => port != ports[0])
                .Select(port => section.Head.Rewrite("use_backend", NameOf(port), "if", "{", "dst_port", $"{port}", "}"));
            return section with
            {
                Lines = frontends.Contains(section) ? section.Lines.AddRange(rules) : section.Lines,
                ClientPort = section == backend ? $"{ports[0]}" : section.ClientPort,
            };
        }
    }

    /// <summary>False if copies would split a stick table, lose the rules of a shared listen section, or miss a route.</summary>
    private static bool CanCopy(HaproxySection backend, List<HaproxySection> frontends) =>
        !backend.Lines.Any(line => line.Keyword is "stick" or "use-server" || (line.Keyword == "stick-table" && !backend.IsFrontend))
        && (!backend.IsFrontend || frontends.TrueForAll(frontend => frontend == backend))
        && !frontends.SelectMany(frontend => frontend.Lines)
            .Any(line => line.Keyword == "use_backend" && (line[1] == backend.Name || line[1].Contains('%')));

    private static bool UsesClientPort(Statement line) => line.Words is ["server", _, [not '_', ..] address, ..]
        && !LocalSockets.IsSocket(address) && address.Split(':') is [_] or [.., "" or "0" or ['+' or '-', ..]];

    /// <summary>Returns the ports that clients connect to, with 0 for a port that is not known.</summary>
    private static IEnumerable<int> PortsOf(HaproxySection frontend) => frontend.Binds
        .SelectMany(line => line.Words.Contains("accept-proxy") ? [""] : line[1].Split(','))
        .Select(text => text.Split(':')[^1].Split('-'))
        .SelectMany(ends => ushort.TryParse(ends[0], out var first) && ushort.TryParse(ends[^1], out var last) && first <= last
            ? Enumerable.Range(first, last - first + 1)
            : [0]);
}
