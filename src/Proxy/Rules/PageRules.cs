using HaActors.Net.Model;

namespace HaActors.Proxy.Rules;

/// <summary>
/// The written rules that refuse a request or require a login because of its path, with the <c>allow</c> rules that precede them.
/// Redirects are left out, because sites redirect /about.html to /about.
/// </summary>
/// <param name="OfSite">Those of a site, which see the path before <c>strip-prefix</c>; null if there are none.</param>
/// <param name="Own">Those of the frontend or backend itself; null if there are none.</param>
/// <param name="MayApply">True if <see cref="MayGuardPage"/> is true for any rule.</param>
internal sealed record PageRules(RuleSet? OfSite, RuleSet? Own, bool MayApply)
{
    /// <param name="compiled">All request rules of the settings.</param>
    public static PageRules Select(HttpRuleSettings settings, RuleSet compiled)
    {
        var all = RouteRules.ForRequests(settings);
        var firstOwn = all.Length - settings.Rules.Length + ((settings as HttpPoolSettings)?.Route?.SiteRuleCount ?? 0);
        return new PageRules(SelectRange(0, firstOwn), SelectRange(firstOwn, all.Length), all.Any(MayGuardPage));

        RuleSet? SelectRange(int start, int end) => all[start..end].Any(GuardsPath)
            ? compiled.Where(i => i < end && (all[i].Action is HttpAction.Allow || (i >= start && GuardsPath(all[i])))).SeeingChanges()
            : null;
    }

    /// <summary>True for a refusal or login that tests the path, or a variable that may have been set from the path.</summary>
    public static bool MayGuardPage(HttpRule rule) => GuardsPath(rule) || (IsGuard(rule) && Tests(rule.When, HttpSubject.Variable));

    private static bool GuardsPath(HttpRule rule) =>
        IsGuard(rule) && (Tests(rule.When, HttpSubject.Path) || Tests(rule.When, HttpSubject.Url));

    private static bool IsGuard(HttpRule rule) => rule.Action
        is HttpAction.Deny or HttpAction.BasicAuth or HttpAction.ForwardAuth or HttpAction.Return { Status: >= 400 }
        or HttpAction.ReturnFile { Head.Status: >= 400 };

    private static bool Tests(HttpCondition? condition, HttpSubject subject) => condition switch
    {
        { Origin.Subject: { } ofEmptyList } => ofEmptyList == subject,
        HttpCondition.All all => all.Parts.Any(part => Tests(part, subject)),
        HttpCondition.Any any => any.Parts.Any(part => Tests(part, subject)),
        HttpCondition.Not not => Tests(not.Part, subject),
        _ => condition is HttpCondition.Text text && text.Subject == subject,
    };
}
