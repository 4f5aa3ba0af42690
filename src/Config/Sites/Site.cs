using System.Collections.Immutable;
using HaActors.Config.Syntax;
using HaActors.Net.Model;

namespace HaActors.Config.Sites;

/// <summary>An entry of <c>ha.sites</c>, with the values that the readers of frontends and backends have yet to validate.</summary>
/// <param name="Hosts">The site's name and then its aliases, in lower case.</param>
/// <param name="Routes">In the order of <see cref="SiteSettings.Paths"/>.</param>
/// <param name="PlainHttp">The <c>https-redirect = off</c> that applies to it, or null.</param>
internal sealed record Site(
    ImmutableArray<ConfigScalar> Hosts, bool UsesTls, ImmutableArray<SiteRoute> Routes, string? OwnFrontend, ConfigValue? PlainHttp)
{
    public string Id => Routes[^1].Path.Backend;

    public ImmutableArray<ConfigScalar> Certificates { get; init; } = [];

    /// <summary>With <c>certificate = internal</c>: its host names without the port.</summary>
    public ImmutableArray<ConfigScalar> InternalNames { get; init; } = [];

    /// <summary>A <c>tls.acme</c> block; null if the site needs no certificate from a CA.</summary>
    public ConfigObject? Acme { get; init; }

    /// <summary>Its <c>http3</c> key or that of the sites' defaults; null if neither is written, so that the frontend decides.</summary>
    public ConfigValue? Http3 { get; init; }

    public bool WantsHttp3 { get; init; }

    /// <summary>Null if it has none. <see cref="SiteBinder"/> adds the covered backends.</summary>
    public MonitorSettings? Monitor { get; init; }

    /// <summary>Likewise, the monitors of its <c>routes</c>.</summary>
    public ImmutableArray<MonitorSettings> RouteMonitors { get; init; } = [];

    /// <summary>Null without <c>listed-names</c>. <see cref="SiteBinder"/> completes it.</summary>
    public NameListSettings? NameList { get; init; }

    public SiteSettings Settings { get; } = new([.. Hosts.Select(host => host.Text)], UsesTls, [.. Routes.Select(route => route.Path)])
    {
        OwnFrontend = OwnFrontend,
        AlsoServesHttp = PlainHttp is not null,
    };

    /// <summary>Port 80 also redirects to HTTPS, and responds to the CA.</summary>
    public bool NeedsPort80 => OwnFrontend is null && (Settings.Port == 0 || Acme is not null);

    public int Port => Settings.Port switch
    {
        0 => UsesTls ? 443 : 80,
        var own => own,
    };
}

/// <summary>A site or one of its paths.</summary>
/// <param name="Backend">The keys of its backend.</param>
internal sealed record SiteRoute(SitePath Path, RouteSettings Settings, ConfigObject Backend)
{
    /// <summary>The backend of the path or site that encloses this one, or of that entry's route of the same name; else null.</summary>
    public string? Parent { get; init; }

    /// <summary>For <see cref="PathRole.Route"/>: its entry of <c>routes</c>.</summary>
    public (string Name, ConfigObject Keys)? Written { get; init; }

    /// <summary>True if it sets a key that makes it use its servers differently from <see cref="Parent"/>.</summary>
    public bool ChangesPool { get; init; }

    /// <summary>True if <c>compress</c> has chosen the algorithms.</summary>
    public bool HasDefaultCodings { get; init; }

    /// <summary>The name that <c>sticky</c> has generated, or null. The operator may have replaced it.</summary>
    public string? StickyCookie { get; init; }

    public ConfigScalar? RateLimit { get; init; }

    /// <summary>The <c>rate-limit-counts</c> that applies, or null for the default.</summary>
    public ConfigValue? RateLimitCounts { get; init; }

    /// <summary>The keys of the backend of <see cref="RouteSettings.Login"/>.</summary>
    public ConfigObject? LoginBackend { get; init; }

    /// <summary>The source of <see cref="RouteSettings.WaitingRoom"/>; null if that is null.</summary>
    public ConfigValue? WaitingRoomKey { get; init; }
}
