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
    private readonly HaproxySection[] _frontends = [.. sections.Where(section => section.IsFrontend)];
    private readonly HashSet<string> _visited = [];

    /// <summary>Writes each frontend after those that forward to it, so that their dropped rules are known.</summary>
    public void WriteFrontends(HoconBlock ha)
    {
        foreach (var frontend in _frontends)
            Write(frontend, ha);
    }

    private void Write(HaproxySection frontend, HoconBlock ha)
    {
        if (!_visited.Add(frontend.Name))
            return;
        var binds = frontend.Binds.SelectMany(bind => bind[1].Split(',')).Select(bind => file.Sockets.GetLoopbackAddress(bind) ?? bind)
            .ToArray();
        var acceptsProxy = frontend.Binds.Any(bind => bind.Words.Contains("accept-proxy"));
        foreach (var backend in sections.Where(section => section.IsBackend && ForwardsTo(section, binds)))
        {
            var earlier = Array.FindAll(_frontends, other => other.MayUse(backend.GeneratedFrom ?? backend.Name));
            foreach (var other in earlier)
                Write(other, ha);
            var facts = file.FactsOf(backend) with { StaleSamples = [.. earlier.SelectMany(file.StaleSamplesOf)] };

            // The warnings about these rules are reported when the backend is written.
            if (backend.IsHttp && file.HasOwnRules(backend))
                new SectionRuleImport(backend, facts, backend.Name, new ImportWarnings()).Read();
            file.StaleSamplesOf(frontend).UnionWith(facts.StaleSamples.Where(part => StaleSample.IsForwarded(part, acceptsProxy)));
        }

        new FrontendImport(frontend, file).Write(ha);
    }

    private bool ForwardsTo(HaproxySection backend, string[] binds) => backend.Lines.Any(line =>
        line.Keyword == "server" && binds.Any(bind => Reaches(file.Sockets.GetServerAddress(line[2]) ?? line[2], bind)));

    private static bool Reaches(string server, string bind)
    {
        var ((host, port), (boundHost, boundPorts)) = (Split(server), Split(bind));
        return (host == boundHost || (IsLocal(host) && IsLocal(boundHost)))
            && ushort.TryParse(port, out var number) && ConstantMatcher.MatchesNumber(number, [boundPorts.Replace('-', ':')]);
    }

    private static (string Host, string Port) Split(string address) => address.LastIndexOf(':') is >= 0 and var colon
        ? (address[..colon].Split('@')[^1].Trim('[', ']'), address[(colon + 1)..])
        : (address, "");

    private static bool IsLocal(string host) =>
        host is "" or "*" or "0.0.0.0" or "::" or "::1" or "localhost" || host.StartsWith("127.", StringComparison.Ordinal);
}
