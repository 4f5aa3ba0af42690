using HaActors.Actors.Common;
using HaActors.Actors.Messages;
using HaActors.Actors.Model;
using HaActors.Net.Common;

namespace HaActors.Host.Commands;

/// <summary>A row of <c>server show</c>: one address, in all sites and backends that use it.</summary>
/// <param name="State">The condition as in <c>lb show</c>, or "mixed" if it differs between them.</param>
/// <param name="Usable">How many of them send it new clients, as in <c>14/15</c>.</param>
/// <param name="Sessions">Open sessions on all reporting nodes.</param>
/// <param name="Total">Sessions since each node started.</param>
/// <param name="Since">When its health last changed, in UTC, ISO 8601 with milliseconds.</param>
/// <param name="Check">The last probe of a failing check, or else of the first.</param>
/// <param name="Serves">The first of its sites and backends.</param>
[BriefColumns("address state since sessions check serves")]
internal sealed record AddressRow(
    string Address, string State, string Usable, long Sessions, long Total, string Since, string Check, string Serves);

/// <summary>Summarizes the servers by address.</summary>
internal static class AddressTable
{
    private const int MaxNames = 3;

    public static async Task<IReadOnlyCollection<AddressRow>> ReadAsync(NodeConsole console) => Build(
        await console.GetServiceAsync(), (await console.Ask<AdminMessages.ServerTable>(AdminMessages.GetServers.Instance)).Rows);

    public static IReadOnlyCollection<AddressRow> Build(StatusMessages.ServiceReport service, IEnumerable<AdminMessages.ServerRow> servers)
    {
        var rowsOf = servers.ToLookup(row => (row.Backend, row.Server));
        var addresses = from backend in service.Backends
                        from server in backend.Servers
                        from row in rowsOf[(backend.Name, server.Name)]
                        group (backend.Title, backend.SharesServers, View: server, Row: row) by server.Address into same
                        let own = same.Where(each => !each.SharesServers).ToList()
                        let first = same.First().View.Condition
                        select new AddressRow(
                            same.Key,
                            same.All(each => each.View.Condition == first) ? first.ToKeyword() : "mixed",
                            $"{own.Count(each => each.View.Condition == ServerCondition.Usable)}/{own.Count}",
                            same.Sum(each => each.Row.Sessions),
                            same.Sum(each => each.Row.Total),
                            DisplayText.Format(same.Max(each => each.View.Since)),
                            same.MaxBy(each => each.View.Condition == ServerCondition.Down).Row.Check,
                            NameList.Format(own.Select(each => each.Title), MaxNames));
        return [.. addresses];
    }
}
