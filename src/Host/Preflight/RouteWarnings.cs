using System.Text.RegularExpressions;
using HaActors.Net.Link.Routing;
using HaActors.Net.Model;
using HaActors.Net.Model.Vips;

namespace HaActors.Host.Preflight;

/// <summary>Finds the routes and rules of VIPs that would be missing, or whose effect depends on chance.</summary>
internal static partial class RouteWarnings
{
    public static IEnumerable<string> Find(NodeConfiguration settings) =>
        [.. FindMissingTables(settings), .. RuleWarnings.FindCompeting(settings.Vips), .. FindUnrestoredRoutes(settings)];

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

    // An import before release 0.10 wrote them only into notify-master.
    private static IEnumerable<string> FindUnrestoredRoutes(NodeConfiguration settings) =>
        from vip in settings.Vips
        where vip.Notify.Restore.IsEmpty
        let commands = FindRouteCommands(vip).Replace(@"\", @"\\").Replace("\"", "\\\"")
        where commands.Length > 0
        select $"ha.vips.{vip.Name}.notify-master adds routes, which may stay lost after another program removes the VIP. "
            + $"Add: ha.vips.{vip.Name}.notify-restore = [\"/bin/sh\", \"-c\", \"{commands}\"]";

    private static string FindRouteCommands(VipSettings vip) => vip.Notify.Master is ["/bin/sh", "-c", var script, ..]
        ? string.Join("; ", ImportedRoute().Matches(script).Select(match => match.Value))
        : "";

    [GeneratedRegex(@"ip (-6 |)route del ([^;]+) 2>/dev/null \|\| true; ip \1route prepend \2")]
    private static partial Regex ImportedRoute();
}
