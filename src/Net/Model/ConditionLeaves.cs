namespace HaActors.Net.Model;

/// <summary>Lists the single tests in all conditions of a frontend or backend.</summary>
public static class ConditionLeaves
{
    public static IEnumerable<HttpCondition> Of(FrontendSettings frontend) => Flatten(
    [
        .. frontend.ConnectionRules.Concat(RulesOf(frontend.Http)).Select(rule => rule.When),
        .. frontend.Limits.Select(limit => limit.When),
        frontend.Http?.MonitorFail,
    ]);

    public static IEnumerable<HttpCondition> Of(BackendPolicy backend) => Flatten(
        [.. RulesOf(backend.Http).Select(rule => rule.When), backend.Http.Route?.WaitingRoom?.Admitted, backend.Balancing.Stick?.When]);

    private static IEnumerable<HttpRule> RulesOf(HttpRuleSettings? http) => http is null ? [] : http.Rules.Concat(http.ResponseRules);

    private static IEnumerable<HttpCondition> Flatten(HttpCondition?[] conditions) => conditions.SelectMany(each => each?.Leaves ?? [])
        .SelectMany(leaf => leaf is HttpCondition.FirstRequest { Test: { } test } ? test.Leaves : [leaf]);
}
