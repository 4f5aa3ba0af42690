using System.Collections.Immutable;

namespace HaActors.Net.Model;

/// <summary>An entry of <c>ha.sites</c>. Its host names and paths select a backend, which has the <see cref="RouteSettings"/>.</summary>
/// <param name="Hosts">The site's name and then its aliases, in lower case. <c>*.DOMAIN</c> stands for all names below DOMAIN.</param>
/// <param name="Paths">The first match applies: patterns, then prefixes from the longest. The last is the site itself.</param>
public sealed record SiteSettings(ImmutableArray<string> Hosts, bool UsesTls, ImmutableArray<SitePath> Paths)
{
    /// <summary>The frontend of the sites that use TLS.</summary>
    public const string TlsFrontend = "sites-https";

    /// <summary>The frontend of the other sites. It also redirects to those that use TLS.</summary>
    public const string PlainFrontend = "sites-http";

    /// <summary>The backend that redirects to HTTPS.</summary>
    public const string RedirectBackend = "sites-redirect";

    /// <summary>The backend for host names that no site has.</summary>
    public const string UnknownBackend = "sites-unknown";

    public string Name => Hosts[0];

    /// <summary>The name of the site's own backend and rate limit.</summary>
    public string Id => Paths[^1].Backend;

    /// <summary>The frontend that serves the site.</summary>
    public string Frontend => UsesTls ? TlsFrontend : PlainFrontend;

    public IEnumerable<string> Backends => Paths.Select(path => path.Backend);

    /// <summary>The backends that do not share the servers of another one.</summary>
    public IEnumerable<string> Pools => Paths.Select(path => path.Pool).Distinct();

    public IEnumerable<string> Folders => Paths.Select(path => path.Folder).OfType<string>().Distinct();
}

/// <summary>A part of a site.</summary>
/// <param name="Prefix">A path without a trailing slash, or a pattern as written; empty for the whole site.</param>
/// <param name="Backend">Has the rules and counters of this part.</param>
public sealed record SitePath(string Prefix, string Backend)
{
    /// <summary>The backend whose servers this part uses. See <see cref="BackendSettings.SharesServersOf"/>.</summary>
    public string Pool { get; init; } = Backend;

    /// <summary>The root of its folder, or null.</summary>
    public string? Folder { get; init; }

    /// <summary>A regular expression for the normalized path; null if <see cref="Prefix"/> is a plain path.</summary>
    public string? Pattern { get; init; }

    /// <summary>True if this path or one that encloses it restricts access, so that its other spellings must be checked too.</summary>
    public bool IsGuarded { get; init; }
}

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
