using System.Collections.Immutable;
using HaActors.Config.Syntax;
using HaActors.Net.Model;
using HaActors.Proxy.Actions;

namespace HaActors.Config.Routing;

/// <summary>
/// Finds the backends that a <c>use-backend</c> with a computed name can select. A client may choose that name, so the backends of sites
/// and services are never among them, nor those that are meant for another mode.
/// </summary>
internal sealed class ComputedBackends(
    NodeConfiguration services, IEnumerable<string> ofServices, ConfigObject root, ConfigReadContext reading)
{
    public NodeConfiguration Bind() => services with { Frontends = [.. services.Frontends.Select(Bind)] };

    private static bool NeedsHttp(BackendSettings backend) =>
        backend.Http is not { Rules: [], ResponseRules: [], Folder: null, Php: null, Cache: null };

    private static (bool IsHttp, bool IsKernel) ModeOf(FrontendSettings frontend) =>
        (frontend.Http is not null, frontend.Kernel is not null);

    private FrontendSettings Bind(FrontendSettings frontend) => frontend.Http is { } http
        ? frontend with { Http = http with { Rules = Bind(frontend, http.Rules, "rules") } }
        : frontend with { ConnectionRules = Bind(frontend, frontend.ConnectionRules, "connection-rules") };

    private ImmutableArray<HttpRule> Bind(FrontendSettings frontend, ImmutableArray<HttpRule> rules, string key)
    {
        if (!rules.Any(rule => rule.Action is ComputedBackendAction))
            return rules;
        var selectable = ListSelectable(frontend);
        return [.. rules.Select(rule => rule.Action is ComputedBackendAction action ? rule with { Action = Complete(action) } : rule)];

        ComputedBackendAction Complete(ComputedBackendAction action)
        {
            var candidates = selectable.FindAll(action.MayYield);
            if (candidates.Count == 0)
            {
                var rule = "can select no backend. It needs one in ha.backends with a matching name, which is not for a site, a service "
                    + "or another mode";
                var written = root.Find(["ha", "frontends", frontend.Name, key]) ?? root.Find(["ha", "frontend-defaults", key])!;
                reading.Fail(written.Path, $"use-backend {action.Name}", rule, written.Source);
            }

            return action with { Candidates = [.. candidates], Default = frontend.Backend };
        }
    }

    private List<string> ListSelectable(FrontendSettings frontend)
    {
        var byMode = services.Frontends.ToLookup(other => ModeOf(other) == ModeOf(frontend), other => other.ServedBackends());
        var logins = reading.Routes.Values.SelectMany(route => route.Login?.ListBackends() ?? []);
        return
        [
            .. services.Backends.Where(backend => frontend.Http is not null || !NeedsHttp(backend)).Select(backend => backend.Name)
                .Except([.. reading.Routes.Keys, .. logins, .. ofServices])
                .Except(byMode[false].SelectMany(names => names).Except(byMode[true].SelectMany(names => names))),
        ];
    }
}
