using System.Globalization;
using HaActors.Actors.Messages;
using HaActors.Actors.Model;
using HaActors.Net.Common;
using HaActors.Net.Health;
using HaActors.PbmProtocol;

namespace HaActors.Host.Commands;

/// <summary>Renders each node's check result for each server: one row per server, one column per node.</summary>
internal static class HealthMatrix
{
    private const int MaxPassedDetail = 40;

    /// <summary>Renders the matrix as aligned columns. Unlike the JSON output, it omits some details of each node's result.</summary>
    public static TextTable ToTable(IReadOnlyCollection<AdminMessages.HealthRow> rows, ServiceMap names)
    {
        var nodes = rows.Select(row => row.Node).Distinct().Order(StringComparer.Ordinal).ToArray();
        var lines = from server in rows.GroupBy(row => (row.Backend, row.Server))
                    let cells = nodes.Select(node => FormatCell(server.FirstOrDefault(row => row.Node == node)))
                    select cells.Prepend(names.Describe(server.Key.Backend, server.Key.Server)).Select(PrintableText.From).ToArray();
        return new(["server", .. nodes], [.. lines]);
    }

    /// <summary>
    /// Formats one node's check result: the state and check code, followed by the duration of a successful probe or the reason for a
    /// failure. If there is a warning, it is shown instead of the duration. If the node relies on other nodes' results, those appear in
    /// parentheses.
    /// </summary>
    private static string FormatCell(AdminMessages.HealthRow? row) => row switch
    {
        null => "-",
        { Check: "Unknown", Detail: "" } => row.State,
        // A passed probe's detail explains no failure, and may be a server's whole greeting.
        { Check: "Unknown", State: "up" } when !row.Detail.Contains(ProbeResult.WarningPrefix, StringComparison.Ordinal) =>
            $"{row.State} ({PrintableText.Truncate(row.Detail, MaxPassedDetail)})",
        { Check: "Unknown" } => $"{row.State} ({row.Detail})",
        { State: "up" } when row.Detail.StartsWith(ProbeResult.WarningPrefix, StringComparison.Ordinal) =>
            $"{row.State} {row.Check} {row.Detail.Split(';')[0]}",
        { State: "up" } => string.Create(CultureInfo.InvariantCulture, $"{row.State} {row.Check} {row.DurationMs:0.0} ms"),
        _ => $"{row.State} {row.Check} {row.Detail}".TrimEnd(),
    };
}
