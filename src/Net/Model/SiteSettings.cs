using System.Collections.Immutable;
using System.Globalization;

namespace HaActors.Net.Model;

/// <summary>An entry of <c>ha.sites</c>. Its host names and paths select a backend, which has the <see cref="RouteSettings"/>.</summary>
/// <param name="Hosts">
/// The site's name and then its aliases, in lower case. <c>*.DOMAIN</c> stands for all names below DOMAIN. If the site has its own port,
/// each ends with <c>:PORT</c>, and the name of <see cref="AnyHost"/> is empty.
/// </param>
/// <param name="Paths">
/// Routes, patterns in the order of the file, merged parts, then prefixes from the longest. The last is the site.
/// </param>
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

    /// <summary>The name of the site that serves all other host names.</summary>
    public const string AnyHost = "*";

    public string Name => Hosts[0];

    /// <summary>True if its responses do not advertise HTTP/3, although its frontend serves that for other sites.</summary>
    public bool HidesHttp3 { get; init; }

    /// <summary>True if <see cref="PlainFrontend"/> serves it too, instead of redirecting to its <see cref="Frontend"/>.</summary>
    public bool AlsoServesHttp { get; init; }

    /// <summary>True if it also serves the names of its <see cref="NameListSettings"/>.</summary>
    public bool HasListedNames { get; init; }

    /// <summary>Null if visitors and the status probe decide whether the site is down.</summary>
    public MonitorSettings? Monitor { get; init; }

    /// <summary>The monitors of its <c>routes</c> that have other servers.</summary>
    public ImmutableArray<MonitorSettings> RouteMonitors { get; init; } = [];

    /// <summary>0 unless the site has its own port.</summary>
    public int Port => Name.IndexOf(':') is >= 0 and var colon ? int.Parse(Name.AsSpan(colon + 1), CultureInfo.InvariantCulture) : 0;

    /// <summary><see cref="Hosts"/> without the port.</summary>
    public IEnumerable<string> HostNames => Hosts.Select(WithoutPort);

    /// <summary>The name of the site's own backend and rate limit.</summary>
    public string Id => Paths[^1].Backend;

    /// <summary>Whether its requests are in the access log, unless a path says otherwise.</summary>
    public bool IsLogged => Paths[^1].IsLogged ?? true;

    /// <summary>Its <c>frontend-name</c>, or null. <see cref="PlainFrontend"/> does not redirect to such a frontend.</summary>
    public string? OwnFrontend { get; init; }

    /// <summary>The frontend that serves the site.</summary>
    public string Frontend => OwnFrontend ?? (UsesTls ? TlsFrontend : PlainFrontend) + (Port == 0 ? "" : $"-{Port}");

    public IEnumerable<string> Backends => Paths.Select(path => path.Backend);

    /// <summary>The backends that do not share the servers of another one.</summary>
    public IEnumerable<string> Pools => Paths.Select(path => path.Pool).Distinct();

    public IEnumerable<string> Folders => Paths.Select(path => path.Folder).OfType<string>().Distinct();

    /// <summary>Returns each monitor with the title of its site or route, and with the site as if that were its only monitor.</summary>
    public IEnumerable<(string Name, SiteSettings Site)> ListMonitors()
    {
        if (Monitor is not null)
            yield return (Name, this);
        foreach (var monitor in RouteMonitors)
            yield return (Name + Paths.First(path => path.Backend == monitor.Backend).Prefix, this with { Monitor = monitor });
    }

    public bool IsServedBy(string frontend) => frontend == Frontend || (AlsoServesHttp && frontend == PlainFrontend);

    /// <summary>Whether the frontend serves the site, or redirects to it.</summary>
    public bool IsKnownTo(string frontend) => frontend == Frontend || (frontend == PlainFrontend && Port == 0 && OwnFrontend is null);

    /// <param name="host">An entry of <see cref="Hosts"/>.</param>
    public static string WithoutPort(string host) => host.Split(':')[0] is { Length: > 0 } name ? name : AnyHost;
}

/// <summary>A part of a site.</summary>
/// <param name="Prefix">A path without a trailing slash, or a pattern as written; empty for the whole site. A route appends @NAME.</param>
/// <param name="Backend">Has the rules and counters of this part.</param>
public sealed record SitePath(string Prefix, string Backend)
{
    /// <summary>The backend whose servers this part uses. See <see cref="BackendSettings.SharesServersOf"/>.</summary>
    public string Pool { get; init; } = Backend;

    /// <summary>The root of its folder, or null.</summary>
    public string? Folder { get; init; }

    /// <summary>Equal for the parts whose servers have an address in common. Null if it has none, or they only run its scripts.</summary>
    public string? ServerGroup { get; init; }

    /// <summary>True if its <c>respond</c> closes a folder that existed at the load. A route of that name stays open.</summary>
    public bool ClosesFolder { get; init; }

    /// <summary>See <see cref="RouteSettings.IsInternal"/>.</summary>
    public bool IsInternal { get; init; }

    /// <summary>True for a part that has <c>php</c> itself, false for one whose own target is only a folder; otherwise null.</summary>
    public bool? RunsScripts { get; init; }

    /// <summary>A regular expression for the normalized path; null if <see cref="Prefix"/> is a plain path.</summary>
    public string? Pattern { get; init; }

    public PathRole Role { get; init; }

    /// <summary>The guards that the entry itself sets.</summary>
    public GuardKinds Guards { get; init; }

    /// <summary>The guards of earlier entries that it replaces, with its own or with none.</summary>
    public GuardKinds Replaces { get; init; }

    /// <summary>Those of <see cref="Replaces"/> that it sets to an empty value.</summary>
    public GuardKinds Lifts { get; init; }

    /// <summary>The backends of the later patterns around this pattern. <see cref="Lifts"/> applies to no other pattern.</summary>
    public ImmutableArray<string> ExemptFrom { get; init; } = [];

    /// <summary>True if the frontend has a limit with the name of <see cref="Backend"/>.</summary>
    public bool HasRateLimit { get; init; }

    /// <summary>Its <c>log</c>; null if the entry does not set that key.</summary>
    public bool? IsLogged { get; init; }

    /// <summary>Its <c>cors</c> with the inherited keys; null if the entry has no such block.</summary>
    public CorsSettings? Cors { get; init; }

    /// <summary>The keys that are written in the entry, such as <c>cache.enabled</c>.</summary>
    public ImmutableArray<string> Keys { get; init; } = [];

    /// <summary>The backends of the parts whose keys this one already has, including its own.</summary>
    public ImmutableArray<string> Includes { get; init; } = [];

    /// <summary>The entries that change the settings of its backend when they match too.</summary>
    public ImmutableArray<PathMerge> Merges { get; init; } = [];
}

/// <summary>How a <see cref="SitePath"/> takes part in routing.</summary>
public enum PathRole
{
    /// <summary>The site itself, or an entry with a target.</summary>
    Target,

    /// <summary>An entry without a target. It adds its keys to every request that it matches.</summary>
    Addition,

    /// <summary>Generated for a <see cref="PathMerge"/>. It matches nothing.</summary>
    Merged,

    /// <summary>Has the servers of a <see cref="NamedRoute"/>. It matches nothing.</summary>
    Route,
}

/// <summary>The keys with which an entry restricts access, in the order in which they run.</summary>
[Flags]
public enum GuardKinds
{
    None = 0,
    Deny = 1,
    Allow = 2,
    Password = 4,
    Token = 8,
    Login = 16,
    Rules = 32,

    /// <summary><c>respond</c> or <c>internal</c>.</summary>
    Response = 64,

    /// <summary><c>backend.rules</c>.</summary>
    BackendRules = 128,

    /// <summary>The rules in <c>ha.backends</c> under the name of the entry's backend.</summary>
    NamedRules = 256,
}

/// <summary>The backend that replaces that of a <see cref="SitePath"/> if another entry changes its settings.</summary>
/// <param name="Entry">The backend of an entry that also matches the request.</param>
/// <param name="Backend">Has the keys of both.</param>
public sealed record PathMerge(string Entry, string Backend);

/// <summary>An entry of <c>routes</c>: other servers for the requests that a site or path has admitted.</summary>
/// <param name="Backend">Supplies the servers, sessions and cache. The rules and all else stay those of the site or path.</param>
public sealed record NamedRoute(string Name, string Backend);

/// <summary>Tells the keys of an entry from those that its backend has inherited.</summary>
/// <param name="InheritedRuleCount">How many of the backend's first rules come from the enclosing levels.</param>
/// <param name="InheritedResponseRuleCount">The same for response rules.</param>
/// <param name="SiteResponseRuleCount">How many response rules come from all levels. The others are the backend's.</param>
public sealed record OwnKeys(
    ImmutableArray<RouteHeader> Headers,
    ImmutableArray<RouteHeader> RequestHeaders,
    int InheritedRuleCount,
    int InheritedResponseRuleCount,
    int SiteResponseRuleCount,
    bool SetsBodySize,
    bool SetsCompression);

/// <summary>Finds the site that serves a host name.</summary>
public sealed class SiteIndex(ImmutableArray<SiteSettings> sites)
{
    // A name without a port stands for the site on the standard port, or else for the first one that has it.
    private readonly Dictionary<string, SiteSettings> _byHost = sites.OrderBy(site => site.Port != 0)
        .SelectMany(site => site.Hosts.Concat(site.HostNames), (site, host) => (host, site)).DistinctBy(each => each.host).ToDictionary();

    public ImmutableArray<SiteSettings> Sites => sites;

    /// <summary>Prefers an exact name to a wildcard, and a longer wildcard to a shorter one.</summary>
    /// <param name="host">In lower case.</param>
    public SiteSettings? Find(string host)
    {
        if (_byHost.TryGetValue(host, out var site) || sites.IsEmpty)
            return site;
        for (var dot = host.IndexOf('.'); dot >= 0 && site is null; dot = host.IndexOf('.', dot + 1))
            site = _byHost.GetValueOrDefault($"*{host[dot..]}");
        return site ?? _byHost.GetValueOrDefault(SiteSettings.AnyHost);
    }
}

/// <summary>
/// What a site or one of its paths does with a request. The phases are fixed: access, the site's rules, rewrite, target. A rule can end a
/// request, but cannot skip a phase.
/// </summary>
public sealed record RouteSettings(RouteTarget Target)
{
    /// <summary>The only networks that have access; null for all.</summary>
    public NetworkList? Allowed { get; init; }

    /// <summary>The networks without access, even if they are among <see cref="Allowed"/>: a list for each level, the site first.</summary>
    public ImmutableArray<NetworkList> Denied { get; init; } = [];

    /// <summary>The login service that must admit each request, or null.</summary>
    public HttpAction? Login { get; init; }

    /// <summary>Verifies the token that each request must have, or null.</summary>
    public HttpAction? Token { get; init; }

    /// <summary>True if an access key requires credentials.</summary>
    public bool HasLogin => Users is not null || Token is not null || Login is not null;

    /// <summary>Including those of the enclosing levels.</summary>
    public ImmutableArray<LogFieldSettings> LogFields { get; init; } = [];

    /// <summary>The headers to set on requests, before the site's rules.</summary>
    public ImmutableArray<RouteHeader> RequestHeaders { get; init; } = [];

    /// <summary>For <see cref="RouteTarget.Response"/>.</summary>
    public HttpAction? Response { get; init; }

    /// <summary>The users who may log in; null if no login is needed.</summary>
    public UserList? Users { get; init; }

    /// <summary>How many of the backend's first rules are the site's. The others run after the rewrite.</summary>
    public int SiteRuleCount { get; init; }

    /// <summary>In the order of the file.</summary>
    public ImmutableArray<NamedRoute> Routes { get; init; } = [];

    /// <summary>How many rules after the site's stand for the conditions of <see cref="Routes"/>. They precede the rewrite too.</summary>
    public int RouteRuleCount { get; init; }

    /// <summary>True for the backend of a <see cref="NamedRoute"/> whose requests go to the entry's servers while it has none.</summary>
    public bool FallsBack { get; init; }

    /// <summary>The <see cref="HttpRule.IdentityHeaders"/> of all paths of the site, and its other reserved headers.</summary>
    public ImmutableArray<string> IdentityHeaders { get; init; } = [];

    /// <summary>
    /// The backend whose connection slots and queue the requests use, so that a server's <c>maxconn</c> holds for the whole site. It then
    /// counts them too. Null for the route's own.
    /// </summary>
    public string? SlotsOf { get; init; }

    /// <summary>The sticky cookies of the site's other routes that have the same servers. They bind a client that lacks its own.</summary>
    public ImmutableArray<CookieSettings> SharedCookies { get; init; } = [];

    /// <summary>Likewise, the backends whose stick tables have the keys that its own table lacks.</summary>
    public ImmutableArray<string> SharedTables { get; init; } = [];

    /// <summary>Null if it has no waiting room.</summary>
    public WaitingRoomSettings? WaitingRoom { get; init; }

    /// <summary>The site's name if any of its routes has a waiting room, because all of them receive its passes. Otherwise null.</summary>
    public string? PassScope { get; init; }

    /// <summary>True if this route or one that encloses it has <c>php</c>, so that PHP files in its folder are expected.</summary>
    public bool IsWithinPhpSite { get; init; }

    /// <summary>True if clients get 404, and only <c>X-Accel-Redirect</c> reaches the folder.</summary>
    public bool IsInternal { get; init; }

    /// <summary>The path to remove from the start of requests; empty for none.</summary>
    public string StrippedPrefix { get; init; } = "";

    /// <summary>The URL of <see cref="RouteTarget.Redirect"/>.</summary>
    public string Location { get; init; } = "";

    /// <summary>The port of <see cref="RouteTarget.Https"/>.</summary>
    public int HttpsPort { get; init; } = 443;

    /// <summary>The headers to set on every response.</summary>
    public ImmutableArray<RouteHeader> Headers { get; init; } = [];

    /// <summary>Null unless the site has paths.</summary>
    public OwnKeys? Own { get; init; }
}

/// <summary>What responds to the requests of a route.</summary>
public enum RouteTarget
{
    /// <summary>Status 404, unless a rule responds.</summary>
    None,

    /// <summary>The servers, unless the backend also has a folder with the file.</summary>
    Servers,

    /// <summary>A fixed response.</summary>
    Response,

    Folder,

    /// <summary>A redirect to <see cref="RouteSettings.Location"/>, followed by the path and query.</summary>
    Redirect,

    /// <summary>A redirect to the same URL with HTTPS.</summary>
    Https,
}

/// <summary>A header that a route sets or removes.</summary>
/// <param name="Value">Literal text; empty to remove the header.</param>
public sealed record RouteHeader(string Name, string Value);
