using HaActors.Net.Model;

namespace HaActors.Config.Validation;

/// <summary>Finds the backends that request rules refer to.</summary>
internal static class BackendReferences
{
    /// <summary>Lists the backends referenced by rules and conditions, each with the path of the referencing key.</summary>
    public static IEnumerable<(string Path, string Backend)> BackendsOf(NodeConfiguration services) =>
    [
        .. services.Frontends.Where(frontend => frontend.Http is not null)
            .SelectMany(frontend => Of(frontend.Http!, $"ha.frontends.{frontend.Name}")),
        .. services.Frontends.SelectMany(frontend =>
            FindInCondition(frontend.Http?.MonitorFail).Select(backend => ($"ha.frontends.{frontend.Name}.monitor-fail", backend))),
        .. services.Frontends.SelectMany(frontend =>
            frontend.ConnectionRules.SelectMany(rule => Of(rule, $"ha.frontends.{frontend.Name}.connection-rules"))),
        .. from frontend in services.Frontends
           from limit in frontend.Limits
           from backend in FindInCondition(limit.When)
           select ($"ha.frontends.{frontend.Name}.limits.{limit.Name}.if", backend),
        .. services.Backends.SelectMany(backend => Of(backend.Http, $"ha.backends.{backend.Name}")),
        .. from backend in services.Backends
           from tested in FindInCondition(backend.Balancing.Stick?.When)
           select ($"ha.backends.{backend.Name}.stick", tested),
    ];

    private static IEnumerable<(string Path, string Backend)> Of(HttpRuleSettings http, string path) =>
    [
        .. http.Rules.SelectMany(rule => Of(rule, $"{path}.rules")),
        .. http.ResponseRules.SelectMany(rule => Of(rule, $"{path}.response-rules")),
    ];

    private static IEnumerable<(string Path, string Backend)> Of(HttpRule rule, string path)
    {
        foreach (var backend in rule.Action.ListBackends().Concat(FindInCondition(rule.When)))
            yield return (path, backend);
    }

    private static IEnumerable<string> FindInCondition(HttpCondition? condition) =>
        condition?.Leaves.OfType<HttpCondition.ServersBelow>().Select(below => below.Backend) ?? [];
}
