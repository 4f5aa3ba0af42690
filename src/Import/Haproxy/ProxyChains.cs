using System.Collections.Immutable;
using HaActors.Import.Haproxy.Acls;
using HaActors.Import.Haproxy.Rules;
using HaActors.Import.Haproxy.Sections;
using HaActors.Import.Haproxy.Syntax;

namespace HaActors.Import.Haproxy;

/// <summary>
/// Follows servers that are frontends of the same file. A guard in such a frontend may test what a dropped rule of an earlier proxy sets.
/// </summary>
internal sealed class ProxyChains(ImmutableArray<HaproxySection> sections, HaproxyFile file)
{
    private readonly ILookup<(string Host, int Port), HaproxySection> _backendsByServer = sections.Where(section => section.IsBackend)
        .SelectMany(
            backend => backend.LinesOf("server").SelectMany(line => EndpointsOf(file.Sockets.GetServerAddress(line[2]) ?? line[2])),
            (backend, server) => (Server: server, Backend: backend))
        .ToLookup(each => each.Server, each => each.Backend);

    private readonly HashSet<string> _visited = [];

    /// <summary>Writes each frontend after those that forward to it, so that their dropped rules are known.</summary>
    public void WriteFrontends(HoconBlock ha)
    {
        foreach (var frontend in sections.Where(section => section.IsFrontend))
            Write(frontend, ha, depth: 0);
    }

    private void Write(HaproxySection frontend, HoconBlock ha, int depth)
    {
        ImportFile.CheckDepth(depth, frontend.Head);
        if (!_visited.Add(frontend.Name))
            return;
        var binds = frontend.Binds.SelectMany(bind => bind[1].Split(',')).Select(bind => file.Sockets.GetLoopbackAddress(bind) ?? bind)
            .ToArray();
        var acceptsProxy = frontend.Binds.Any(bind => bind.Words.Contains("accept-proxy"));
        foreach (var backend in binds.SelectMany(EndpointsOf).SelectMany(endpoint => _backendsByServer[endpoint]).Distinct())
        {
            var earlier = file.Routes.FrontendsOf(backend.GeneratedFrom ?? backend.Name);
            foreach (var other in earlier)
                Write(other, ha, depth + 1);
            var facts = file.FactsOf(backend) with { StaleSamples = [.. earlier.SelectMany(file.StaleSamplesOf)] };

            // The warnings about these rules are reported when the backend is written.
            if (backend.IsHttp && file.HasOwnRules(backend))
                new SectionRuleImport(backend, facts, backend.Name, new ImportWarnings()).Read();
            file.StaleSamplesOf(frontend).UnionWith(facts.StaleSamples.Where(part => StaleSample.IsForwarded(part, acceptsProxy)));
        }

        new FrontendImport(frontend, file).Write(ha);
    }

    /// <summary>Expands a port range. All names of this machine yield the same host.</summary>
    private static IEnumerable<(string Host, int Port)> EndpointsOf(string address)
    {
        var colon = address.LastIndexOf(':');
        var ends = address[(colon + 1)..].Split('-');
        if (colon < 0 || !ushort.TryParse(ends[0], out var first) || !ushort.TryParse(ends[^1], out var last) || last < first)
            return [];
        var host = address[..colon].Split('@')[^1].Trim('[', ']');
        return Enumerable.Range(first, last - first + 1).Select(port => (IsLocal(host) ? "" : host, port));
    }

    private static bool IsLocal(string host) =>
        host is "" or "*" or "0.0.0.0" or "::" or "::1" or "localhost" || host.StartsWith("127.", StringComparison.Ordinal);
}
