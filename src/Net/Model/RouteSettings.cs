using System.Collections.Immutable;
using System.Net;

namespace HaActors.Net.Model;

/// <summary>
/// What a site or one of its paths does with a request. The phases are fixed: access, the site's rules, rewrite, target. A rule can end a
/// request, but cannot skip a phase.
/// </summary>
public sealed record RouteSettings(RouteTarget Target)
{
    /// <summary>The only networks that have access; null for all.</summary>
    public ImmutableArray<IPNetwork>? Allowed { get; init; }

    /// <summary>The networks that have no access, even if they are among <see cref="Allowed"/>.</summary>
    public ImmutableArray<IPNetwork> Denied { get; init; } = [];

    /// <summary>The login service that must admit each request, or null.</summary>
    public HttpAction.ForwardAuth? Login { get; init; }

    /// <summary>The headers to set on requests, before the site's rules.</summary>
    public ImmutableArray<RouteHeader> RequestHeaders { get; init; } = [];

    /// <summary>For <see cref="RouteTarget.Response"/>.</summary>
    public HttpAction? Response { get; init; }

    /// <summary>The users who may log in; null if no login is needed.</summary>
    public UserList? Users { get; init; }

    /// <summary>How many of the backend's first rules are the site's. The others run after the rewrite.</summary>
    public int SiteRuleCount { get; init; }

    /// <summary>The <see cref="HttpRule.IdentityHeaders"/> of all paths of the site, which may reach the same application.</summary>
    public ImmutableArray<string> IdentityHeaders { get; init; } = [];

    /// <summary>
    /// The backend whose connection slots and queue the requests use, so that a server's <c>maxconn</c> holds for the whole site. It then
    /// counts them too. Null for the route's own.
    /// </summary>
    public string? SlotsOf { get; init; }

    /// <summary>The path to remove from the start of requests; empty for none.</summary>
    public string StrippedPrefix { get; init; } = "";

    /// <summary>The URL of <see cref="RouteTarget.Redirect"/>.</summary>
    public string Location { get; init; } = "";

    /// <summary>The port of <see cref="RouteTarget.Https"/>.</summary>
    public int HttpsPort { get; init; } = 443;

    /// <summary>The headers to set on every response.</summary>
    public ImmutableArray<RouteHeader> Headers { get; init; } = [];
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

/// <param name="Value">Literal text; empty to remove the header.</param>
public sealed record RouteHeader(string Name, string Value);
