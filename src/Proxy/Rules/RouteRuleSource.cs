using HaActors.Net.Model;

namespace HaActors.Proxy.Rules;

/// <summary>The parts of a route's request rules, in their order.</summary>
internal enum RoutePhase
{
    InheritedDeny,
    Deny,
    Allow,
    Password,
    Token,
    Login,
    Forwarding,
    RequestHeaders,
    InheritedRules,
    OwnRules,

    /// <summary>The conditions of <c>routes</c>, <c>strip-prefix</c>, and a target that needs no server.</summary>
    Target,
    BackendRules,
}

/// <summary>Turns the keys of a route into rules. The actions that they need are in a higher layer.</summary>
/// <param name="List">Returns the request rules of a backend that has a route, in their order.</param>
/// <param name="Shared">The rules that many routes have.</param>
internal sealed record RouteRuleSource(
    Func<HttpPoolSettings, List<(RoutePhase Phase, HttpRule Rule)>> List, Func<RouteHeader, HttpRule> ToRule, HttpRule[] Shared)
{
    /// <summary>Responds with 503, in place of a guard that cannot decide.</summary>
    public required HttpAction Unavailable { get; init; }
}
