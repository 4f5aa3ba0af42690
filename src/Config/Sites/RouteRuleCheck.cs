using HaActors.Config.Syntax;
using HaActors.Net.Model;
using HaActors.Proxy.Actions;

namespace HaActors.Config.Sites;

/// <summary>Refuses a <c>use-route</c> rule that can select a route in none of the sites and paths that inherit it.</summary>
internal static class RouteRuleCheck
{
    /// <summary>Call it only for a valid configuration, in which each written rule has been read.</summary>
    public static void Run(NodeConfiguration services, ConfigObject root, ConfigReadContext reading)
    {
        var uses = from backend in services.Backends
                   where backend.Http.Rules.Any(rule => rule.Action is UseRouteAction)
                   let lines = root.Find(["ha", "backends", backend.Name, "rules"]) ?? root.Find(["ha", "backend-defaults", "rules"])
                   from pair in backend.Http.Rules.Zip(SiteEntries.ItemsOf(lines))
                   where pair.First.Action is UseRouteAction
                   group backend.Http.Route?.Routes ?? [] by (Line: pair.Second, Action: (UseRouteAction)pair.First.Action);
        foreach (var use in uses)
        {
            var names = use.SelectMany(routes => routes).Select(route => route.Name).Distinct().ToList();
            var (line, action) = use.Key;
            if (names.Count == 0)
                reading.Fail(line, "use-route: needs a site or path with routes, such as routes.beta.to = \"10.0.0.31:8080\"");
            else if (!action.IsComputed && !names.Contains(action.Name))
                reading.Fail(line, $"{action.Name}: must be the name of a route: {string.Join(", ", names)}");
        }
    }
}
