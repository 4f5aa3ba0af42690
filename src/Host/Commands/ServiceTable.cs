using HaActors.Actors.Messages;
using HaActors.Actors.Model;
using HaActors.Net.Common;
using HaActors.Net.Model;

namespace HaActors.Host.Commands;

/// <summary>A row of <c>service show</c>.</summary>
/// <param name="State">As in <see cref="SiteRow"/>.</param>
/// <param name="Servers">Usable and expected servers, as in <c>1/2</c>. Those with another database role are not expected.</param>
/// <param name="Sessions">Open connections on all nodes.</param>
/// <param name="Total">Connections since the nodes started.</param>
/// <param name="Listen">Separated by spaces.</param>
/// <param name="FailsOn">The nodes that cannot serve it, separated by spaces.</param>
[BriefColumns("service protocol state servers primary? sessions total failsOn?")]
internal sealed record ServiceRow(
    string Service, string Protocol, string State, string Servers, long Sessions, long Total, string Listen, bool Served, string FailsOn)
{
    /// <summary>The address of the database server to which this node sends the writes; empty if it has not chosen one.</summary>
    public string Primary { get; init; } = "";
}

/// <summary>Adds the traffic to the state of each entry of <c>ha.services</c>.</summary>
internal static class ServiceTable
{
    public static async Task<IReadOnlyCollection<ServiceRow>> ReadAsync(NodeConsole console)
    {
        if (console.Settings.Frontends.All(frontend => frontend.ServiceProtocol is null))
            return [];
        var traffic = await console.Ask<AdminMessages.TrafficTable>(AdminMessages.GetTraffic.WithoutServers);
        return Build(console.Settings, await console.GetServiceAsync(), traffic.Rows);
    }

    public static IReadOnlyCollection<ServiceRow> Build(
        NodeConfiguration settings, StatusMessages.ServiceReport report, IEnumerable<AdminMessages.TrafficRow> traffic) =>
    [
        .. from view in report.Services
           join frontend in settings.Frontends on view.Name equals frontend.Name
           join row in traffic.Where(row => row.Type == TrafficType.Frontend) on view.Name equals row.Name into nodes
           select new ServiceRow(
               view.Name,
               frontend.ServiceProtocol ?? "",
               SiteTable.Format(view.Certificate == CertificateCondition.Usable ? view.State : EntryState.Down),
               CountServers(view.Backends[0]),
               nodes.Sum(node => node.Sessions),
               nodes.Sum(node => node.Total),
               string.Join(' ', frontend.Endpoints),
               view.IsServed,
               string.Join(' ', view.FailsOn))
           {
               Primary = view.Backends[0].Servers.FirstOrDefault(server => server.IsPrimary)?.Address ?? "",
           },
    ];

    private static string CountServers(BackendView backend)
    {
        var usable = backend.Servers.Count(server => server.Condition == ServerCondition.Usable);
        return $"{usable}/{backend.Servers.Count(server => usable == 0 || server.Condition != ServerCondition.Standby)}";
    }
}
