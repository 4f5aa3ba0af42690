using System.Globalization;
using HaActors.Actors.Messages;
using HaActors.Net.Health;

namespace HaActors.Host.Admin.Commands;

/// <summary>Renders each node's check result for each server: one row per server, one column per node.</summary>
internal static class HealthMatrix
{
    /// <summary>Renders the matrix as aligned columns. Unlike the JSON output, it omits some details of each node's result.</summary>
    public static string ToTable(IReadOnlyCollection<AdminMessages.HealthRow> rows)
    {
        var nodes = rows.Select(row => row.Node).Distinct().Order(StringComparer.Ordinal).ToArray();
        return Rows.AlignColumns(
            ["server", .. nodes],
            rows.GroupBy(row => $"{row.Backend}/{row.Server}")
                .Select(
                    server => (string[])[server.Key, .. nodes.Select(node => FormatCell(server.FirstOrDefault(row => row.Node == node)))]));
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
        { Check: "Unknown" } => $"{row.State} ({row.Detail})",
        { State: "up" } when row.Detail.StartsWith(ProbeResult.WarningPrefix, StringComparison.Ordinal) =>
            $"{row.State} {row.Check} {row.Detail.Split(';')[0]}",
        { State: "up" } => string.Create(CultureInfo.InvariantCulture, $"{row.State} {row.Check} {row.DurationMs:0.0} ms"),
        _ => $"{row.State} {row.Check} {row.Detail}".TrimEnd(),
    };
}
