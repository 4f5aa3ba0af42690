using System.Text.RegularExpressions;
using HaActors.Net.Model;
using HaActors.Proxy.Matching;
using HaActors.Proxy.Rules;

namespace HaActors.Proxy.Actions;

/// <summary>Puts the phases of a <see cref="RouteSettings"/> and the rules of its backend into the order in which they run.</summary>
internal static partial class RouteRules
{
    /// <summary>The rules that every route to servers has.</summary>
    public static readonly HttpRule[] Forwarding =
    [
        Phase("set-header X-Forwarded-Host %[host]", new SetHeaderAction("X-Forwarded-Host", "%[host]")),
        Phase("set-header X-Real-IP %[src]", new SetHeaderAction("X-Real-IP", "%[src]")),
    ];

    private static readonly HttpCondition IsBrowsing = new HttpCondition.All(
    [
        new HttpCondition.Text(HttpSubject.Method, "", HttpMatch.Exact, ["GET"], IgnoreCase: false),
        new HttpCondition.Text(HttpSubject.FullHeader, "accept", HttpMatch.Contains, ["text/html"], IgnoreCase: true),
    ]);

    public static RouteRuleSource Source { get; } = new(List, ToRule, Forwarding) { Unavailable = new DenyAction(503) };

    /// <summary>Returns the request rules, each with its phase.</summary>
    /// <param name="settings">Must have a route.</param>
    public static List<(RoutePhase Phase, HttpRule Rule)> List(HttpPoolSettings settings)
    {
        var route = settings.Route!;
        var rules = settings.Rules;
        var forwards = route.Target == RouteTarget.Servers;
        var inheritedCount = route.Own?.InheritedRuleCount ?? 0;
        return
        [
            .. Access(route),
            .. In(RoutePhase.Forwarding, forwards ? Forward(route) : []),
            .. In(RoutePhase.RequestHeaders, forwards ? route.RequestHeaders.Select(ToRule) : []),
            .. In(RoutePhase.InheritedRules, rules.Take(inheritedCount)),
            .. In(RoutePhase.OwnRules, rules.Take(route.SiteRuleCount).Skip(inheritedCount)),
            .. In(RoutePhase.Target, rules.Skip(route.SiteRuleCount).Take(route.RouteRuleCount)),
            .. In(RoutePhase.Target, Rewrite(route, NamesProgram(settings)).Concat(Target(route))),
            .. In(RoutePhase.BackendRules, rules.Skip(route.SiteRuleCount + route.RouteRuleCount)),
        ];

        static IEnumerable<(RoutePhase, HttpRule)> In(RoutePhase phase, IEnumerable<HttpRule> part) =>
            part.Select(rule => (phase, WithSinglePrefix(rule)));
    }

    /// <summary>True for a path such as /app/view.cgi, whose relative links are meant for the folder around it.</summary>
    public static bool NamesProgram(HttpPoolSettings settings) =>
        settings is { Php: not null, Folder: null, Route: { } route } && FileExtension().IsMatch(route.StrippedPrefix);

    // Neither /.hidden nor /v1.2 has one.
    [GeneratedRegex(@"[^/]\.[A-Za-z][^/.]*\z")]
    private static partial Regex FileExtension();

    private static HttpRule Phase(string description, HttpAction action, HttpCondition? when = null) =>
        new(when, action) { Description = description, IsMandatory = true };

    // A server would join two headers into one wrong prefix.
    private static HttpRule WithSinglePrefix(HttpRule rule) =>
        rule.Action is AddHeaderAction(var name, var value)
        && name.Equals(ReservedHeaders.PrefixHeader, StringComparison.OrdinalIgnoreCase)
            ? rule with { Action = new SetHeaderAction(name, value) }
            : rule;

    private static string Literal(string text) => text.Replace("%", "%%");

    public static HttpRule ToRule(RouteHeader header) => header.Value.Length == 0
        ? Phase($"del-header {header.Name}", new DeleteHeaderAction(header.Name))
        : Phase($"set-header {header.Name}", new SetHeaderAction(header.Name, Literal(header.Value)));

    private static IEnumerable<HttpRule> Forward(RouteSettings route) => route.StrippedPrefix.Length == 0
        ? Forwarding
        : Forwarding.Append(ToRule(new RouteHeader(ReservedHeaders.PrefixHeader, Patterns.PercentEncode(route.StrippedPrefix))));

    private static IEnumerable<(RoutePhase, HttpRule)> Access(RouteSettings route)
    {
        foreach (var (i, denied) in route.Denied.Index().Where(list => !list.Item.IsEmpty))
        {
            var rule = Phase("deny: the client is listed", new DenyAction(403), denied.ToCondition());
            yield return (i == route.Denied.Length - 1 ? RoutePhase.Deny : RoutePhase.InheritedDeny, rule);
        }

        if (route.Allowed is { } networks)
        {
            var isUnlisted = new HttpCondition.Not(networks.ToCondition());
            yield return (RoutePhase.Allow, Phase("allow: the client is not listed", new DenyAction(403), isUnlisted));
        }

        if (route.Users is { } users)
            yield return (RoutePhase.Password, Phase("password-file", new BasicAuthAction(users, "Restricted")));
        if (route.Token is { } token)
            yield return (RoutePhase.Token, Phase("jwt", token));
        if (route.Login is { } login)
            yield return (RoutePhase.Login, Phase("forward-auth", login));
    }

    private static IEnumerable<HttpRule> Rewrite(RouteSettings route, bool namesProgram)
    {
        if (route.StrippedPrefix.Length == 0 || route.IsInternal)
            yield break;
        var prefix = Patterns.PercentEncode(route.StrippedPrefix);
        var isBare = new HttpCondition.Text(HttpSubject.Path, "", HttpMatch.Exact, [prefix], IgnoreCase: false);
        if (route.Target == RouteTarget.Redirect)
        {
            yield return Phase($"redirect {route.Location}", new RedirectAction(308, $"{Literal(route.Location)}%[query]"), isBare);
        }
        else if (!namesProgram)
        {
            // Without the slash, a browser resolves the relative links of the page outside the path. Other clients may not follow.
            var addSlash = new RedirectAction(307, $"{Literal(prefix)}/%[query]");
            yield return Phase($"strip-prefix: redirect to {prefix}/", addSlash, new HttpCondition.All([isBare, IsBrowsing]));
        }

        // In a relative redirect, a second slash would turn the next segment into a host name.
        var strip = new ReplacePathAction($"^{Regex.Escape(prefix)}{(route.Location is ['/', ..] ? @"[/\\]*" : "/?")}(.*)", "/\\1");
        yield return Phase($"strip-prefix {route.StrippedPrefix}", strip);
    }

    private static IEnumerable<HttpRule> Target(RouteSettings route) => route.Target switch
    {
        _ when route.IsInternal => [Phase("deny 404: the path is internal", new DenyAction(404))],
        RouteTarget.None => [Phase("deny 404: no site or path has a target for this request", new DenyAction(404))],
        RouteTarget.Response => [Phase("respond", route.Response!)],
        RouteTarget.Https => [Phase("redirect to HTTPS", new RedirectToHttpsAction(route.HttpsPort))],
        RouteTarget.Redirect =>
            [Phase($"redirect {route.Location}", new RedirectAction(308, $"{Literal(route.Location.TrimEnd('/'))}%[uri]"))],
        _ => [],
    };
}
