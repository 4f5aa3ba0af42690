using HaActors.Net.Model;

namespace HaActors.Proxy.Rules;

/// <summary>
/// The written rules that refuse a request or require a login because of its path, with the <c>allow</c> rules that precede them.
/// Redirects are left out, because sites redirect /about.html to /about.
/// </summary>
/// <param name="OfSite">Those of a site, which see the path before <c>strip-prefix</c>; null if there are none.</param>
/// <param name="Own">Those of the frontend or backend itself; null if there are none.</param>
internal sealed record PageRules(RuleSet? OfSite, RuleSet? Own)
{
    /// <param name="compiled">All request rules of the settings.</param>
    public static PageRules Select(HttpRuleSettings settings, RuleSet compiled)
    {
        var all = RouteRules.ForRequests(settings);
        var firstOwn = all.Length - settings.Rules.Length + ((settings as HttpPoolSettings)?.Route?.SiteRuleCount ?? 0);
        return new PageRules(SelectRange(0, firstOwn), SelectRange(firstOwn, all.Length));

        RuleSet? SelectRange(int start, int end) => all[start..end].Any(GuardsPath)
            ? compiled.Where(i => i < end && (all[i].Action is HttpAction.Allow || (i >= start && GuardsPath(all[i])))).SeeingChanges()
            : null;
    }

    private static bool GuardsPath(HttpRule rule) => TestsPath(rule.When) && rule.Action
        is HttpAction.Deny or HttpAction.BasicAuth or HttpAction.ForwardAuth or HttpAction.Return { Status: >= 400 }
        or HttpAction.ReturnFile { Head.Status: >= 400 };

    private static bool TestsPath(HttpCondition? condition) => condition switch
    {
        HttpCondition.All all => all.Parts.Any(TestsPath),
        HttpCondition.Any any => any.Parts.Any(TestsPath),
        HttpCondition.Not not => TestsPath(not.Part),
        _ => condition is HttpCondition.Text { Subject: HttpSubject.Path or HttpSubject.Url },
    };
}
