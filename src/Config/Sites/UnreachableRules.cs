using System.Collections.Immutable;
using HaActors.Config.Syntax;
using HaActors.Net.Model;
using HaActors.Proxy.Actions;

namespace HaActors.Config.Sites;

/// <summary>Warns about rules that never apply because of a site. They are no errors, so that an upgrade never stops a node.</summary>
internal sealed class UnreachableRules(NodeConfiguration services, ConfigObject root, ConfigReadContext reading)
{
    // Null if the rule can apply in at least one of the routes that inherit it.
    private readonly Dictionary<ConfigValue, (HttpRule Rule, string? Reason)> _reasons = [];

    /// <summary>Call it only for a valid configuration, in which each written rule has been read.</summary>
    public void Report()
    {
        foreach (var frontend in services.Frontends.Where(frontend => frontend.Http is { Sites.IsEmpty: false }))
            InspectFrontend(frontend);
        var backends = services.Backends.ToDictionary(backend => backend.Name);
        var blocks = ((ConfigObject)root.Find(["ha", "backends"])!).Fields.ToDictionary();
        foreach (var site in services.Sites)
        {
            foreach (var name in site.Backends)
                InspectRoute(site, backends[name].Http, (ConfigObject)blocks[name]);
        }

        foreach (var (line, (rule, reason)) in _reasons.Where(each => each.Value.Reason is not null && !IsCommonDefault(each.Key)))
            reading.Warnings.Add($"{line.Path}: the rule \"{rule.Description}\" {reason} ({line.Source})");
    }

    private static bool IsCommonDefault(ConfigValue rule) =>
        rule.Path.StartsWith("ha.backend-defaults.", StringComparison.Ordinal)
        || rule.Path.StartsWith("ha.frontend-defaults.", StringComparison.Ordinal);

    private static bool IsDomain(string suffix) => suffix.StartsWith('.');

    private static bool IsHostTest(HttpCondition.Text test) =>
        test.Subject == HttpSubject.Host
        || (test.Subject is HttpSubject.Header or HttpSubject.FullHeader && test.Name.Equals("host", StringComparison.OrdinalIgnoreCase));

    /// <summary>The names or <c>*.DOMAIN</c> of which the host must match one; null if another host can meet the condition.</summary>
    public static List<string>? FindRequiredHosts(HttpCondition? condition) => condition switch
    {
        HttpCondition.Text { Match: HttpMatch.Exact, Converters: "" } test when IsHostTest(test) =>
            [.. test.Values.Select(value => value.Split(':')[0].TrimEnd('.').ToLowerInvariant())],
        HttpCondition.Text { Match: HttpMatch.End, Converters: "" } test when IsHostTest(test) && test.Values.All(IsDomain) =>
            [.. test.Values.Select(value => $"*{value.Split(':')[0].ToLowerInvariant()}")],
        HttpCondition.All all => all.Parts.Select(FindRequiredHosts).FirstOrDefault(hosts => hosts is not null),
        HttpCondition.Any any when any.Parts.Select(FindRequiredHosts).ToList() is var parts && !parts.Contains(null) =>
            [.. parts.SelectMany(hosts => hosts!)],
        _ => null,
    };

    private void InspectFrontend(FrontendSettings frontend)
    {
        var sites = new SiteIndex(frontend.Http!.Sites);
        foreach (var (rule, line) in Pair(frontend.Http.Rules, root.Find(["ha", "frontends", frontend.Name, "rules"])))
        {
            if (!rule.Action.Has(ActionTraits.SelectsBackend))
                continue;
            var site = FindRequiredHosts(rule.When)?.Select(sites.Find).FirstOrDefault(found => found is not null);
            var testsHost = rule.When?.Leaves.OfType<HttpCondition.Text>().Any(IsHostTest) == true;
            if (site is null && (testsHost || rule.When is null || frontend.Backend != SiteSettings.UnknownBackend))
                continue;
            Record(line, rule, $"never applies to {site?.Name ?? "a site"}, because a site selects its own servers; "
                + "in the site, write paths { \"/api\" { to = \"HOST:PORT\" } }, or routes for any other condition");
        }
    }

    private void InspectRoute(SiteSettings site, HttpPoolSettings http, ConfigObject block)
    {
        var route = http.Route!;
        var hasNoContent = route.Target is RouteTarget.Redirect or RouteTarget.Response or RouteTarget.None;
        var withoutContent = hasNoContent ? "never applies, because the site or path has neither to nor root" : null;
        string? ended = null;
        var isExempt = false;
        var mayChangeHost = services.Frontends.Any(frontend => frontend.Http is { Sites.IsEmpty: false } own && own.Rules.Any(SetsHost));
        foreach (var (i, (rule, line)) in Pair(http.Rules, block.Find("rules")).Index())
        {
            if (i == route.SiteRuleCount + route.RouteRuleCount)
                ended ??= withoutContent;
            var isForOthers = !mayChangeHost && FindRequiredHosts(rule.When) is [_, ..] hosts
                && !hosts.Exists(host => MayServe(site, host));
            var skipped = isExempt && rule.Action.Has(ActionTraits.SelectsBackend) ? null : ended;
            isExempt |= ended is null && rule.When is null && rule.Action.Has(ActionTraits.Exempts);
            Record(line, rule, skipped ?? (isForOthers ? $"never applies, because its host is not a name of site {site.Name}" : null));
            mayChangeHost |= SetsHost(rule);
            if (rule.When is null && rule.Action.Has(ActionTraits.Responds | ActionTraits.Exempts))
                ended ??= $"never applies, because it follows \"{rule.Description}\", which has no condition";
        }

        foreach (var (rule, line) in Pair(http.ResponseRules, block.Find("response-rules")))
            Record(line, rule, hasNoContent ? $"{withoutContent}; set response headers with headers {{ NAME = TEXT }}" : null);
    }

    private static bool SetsHost(HttpRule rule) =>
        (rule.Action.ReplacedHeader ?? (rule.Action as ReplaceHeaderAction)?.Name)?.ToLowerInvariant() == "host";

    private static IEnumerable<(HttpRule Rule, ConfigValue Line)> Pair(ImmutableArray<HttpRule> rules, ConfigValue? lines) =>
        rules.Zip(SiteEntries.ItemsOf(lines));

    private static bool MayServe(SiteSettings site, string host) =>
        site.HasListedNames || new SiteIndex([site]).Find(host) is not null
        || (host is ['*', .. var domain] && site.HostNames.Any(own => own.EndsWith(domain, StringComparison.Ordinal)));

    private void Record(ConfigValue line, HttpRule rule, string? reason)
    {
        if (reason is null || !_reasons.ContainsKey(line))
            _reasons[line] = (rule, reason);
    }
}
