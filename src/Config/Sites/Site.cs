using System.Collections.Immutable;
using HaActors.Config.Syntax;
using HaActors.Net.Model;

namespace HaActors.Config.Sites;

/// <summary>An entry of <c>ha.sites</c>.</summary>
/// <param name="Hosts">The site's name and then its aliases, in lower case.</param>
/// <param name="Routes">Ordered so that a path precedes the paths that enclose it. The last is the site itself.</param>
internal sealed record Site(ImmutableArray<ConfigScalar> Hosts, bool UsesTls, ImmutableArray<SiteRoute> Routes)
{
    public string Id => Routes[^1].BackendName;

    public ImmutableArray<ConfigScalar> Certificates { get; init; } = [];

    /// <summary>A <c>tls.acme</c> block; null if the site needs no certificate from a CA.</summary>
    public ConfigObject? Acme { get; init; }

    public ConfigScalar? RateLimit { get; init; }

    public SiteSettings ToSettings() =>
        new([.. Hosts.Select(host => host.Text)], UsesTls, [.. Routes.Select(route => new SitePath(route.Prefix, route.BackendName))]);
}

/// <param name="Prefix">A path without a trailing slash; empty for the whole site.</param>
internal sealed record SiteRoute(string Prefix, string BackendName, ConfigObject Backend);
