using System.Collections.Immutable;

namespace HaActors.Net.Model;

/// <summary>An entry of <c>ha.sites</c>, for operators' tables. The proxy knows only its frontends and backends.</summary>
/// <param name="Hosts">The site's name and then its aliases, in lower case. <c>*.DOMAIN</c> stands for all names below DOMAIN.</param>
/// <param name="Paths">The last is the site itself.</param>
public sealed record SiteSettings(ImmutableArray<string> Hosts, bool UsesTls, ImmutableArray<SitePath> Paths)
{
    /// <summary>The frontend of the sites that use TLS.</summary>
    public const string TlsFrontend = "sites-https";

    public string Name => Hosts[0];

    public IEnumerable<string> Backends => Paths.Select(path => path.Backend);
}

/// <summary>A part of a site that has its own backend.</summary>
/// <param name="Prefix">A path without a trailing slash; empty for the whole site.</param>
public sealed record SitePath(string Prefix, string Backend);

/// <summary>Finds the site that serves a host name.</summary>
public sealed class SiteIndex(ImmutableArray<SiteSettings> sites)
{
    private readonly Dictionary<string, SiteSettings> _byHost =
        sites.SelectMany(site => site.Hosts, (site, host) => (host, site)).ToDictionary();

    public ImmutableArray<SiteSettings> Sites => sites;

    /// <summary>Prefers an exact name to a wildcard, and a longer wildcard to a shorter one.</summary>
    /// <param name="host">In lower case.</param>
    public SiteSettings? Find(string host)
    {
        if (_byHost.TryGetValue(host, out var site) || sites.IsEmpty)
            return site;
        for (var dot = host.IndexOf('.'); dot >= 0 && site is null; dot = host.IndexOf('.', dot + 1))
            site = _byHost.GetValueOrDefault($"*{host[dot..]}");
        return site;
    }
}
