using HaActors.Actors.Messages;
using HaActors.Net.Providers;
using HaActors.Net.Status;

namespace HaActors.Actors.Monitoring;

/// <summary>Finds VIPs that a provider does not route to their owner, and nodes that cannot call their provider. Pure.</summary>
internal static class ProviderProblems
{
    public static IEnumerable<StatusMessages.ProblemRow> Find(ClusterObservation observation) =>
        from report in observation.CurrentReports
        from route in report.Routes ?? []
        let isUnrouted = !route.IsRouted && report.Owned.Any(owned => owned.Vip == route.Vip)
        where isUnrouted || route.Error.Length > 0
        let row = isUnrouted ? UnroutedVipRow(observation, report.Node, route) : FailingProviderRow(report.Node, route)
        select row with { Nodes = [report.Node] };

    private static StatusMessages.ProblemRow UnroutedVipRow(ClusterObservation observation, string owner, RouteStatus route)
    {
        // During a planned move, the previous owner still serves the clients until the provider has switched the route.
        var isMoving = observation.CurrentReports.Any(report => report.Node != owner && report.Kept?.Contains(route.Vip) == true);
        var text = $"{owner} owns {route.Vip}, but {route.Describe()}";
        return new("provider-route", isMoving ? ProblemSeverity.Warning : ProblemSeverity.Bad, text, "") { Vips = [route.Vip] };
    }

    private static StatusMessages.ProblemRow FailingProviderRow(string node, RouteStatus route) =>
        new("provider-api", ProblemSeverity.Warning, $"{node} cannot use provider {route.Provider}: {route.Error}", "");
}
