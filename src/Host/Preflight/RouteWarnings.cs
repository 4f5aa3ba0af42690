using HaActors.Net.Link.Routing;
using HaActors.Net.Model;
using HaActors.Net.Model.Vips;

namespace HaActors.Host.Preflight;

/// <summary>Finds the routes and rules of VIPs that would be missing, or whose effect depends on chance.</summary>
internal static class RouteWarnings
{
    public static IEnumerable<string> Find(NodeConfiguration settings) =>
        [.. FindMissingTables(settings), .. RuleWarnings.FindCompeting(settings.Vips)];

    public static IEnumerable<string> FindMissingTables(NodeConfiguration settings)
    {
        var names = TableNames.OfSystem();
        return from vip in settings.Vips
               where vip.Eligible.IsEmpty || vip.Eligible.Contains(settings.Node.Name)
               from table in vip.Routes.Concat<RoutingEntry>(vip.Rules).Select(entry => entry.Table).Distinct()
               let error = names.FindError(table)
               where error is not null
               select $"ha.vips.{vip.Name}: {error}, so this machine would own the VIP without the routes and rules that name it. "
                   + "Add the name there, or write the table's number.";
    }
}
