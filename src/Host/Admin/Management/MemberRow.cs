using System.Text.Json;
using Akka.Cluster;

namespace HaActors.Host.Admin.Management;

/// <summary>One row of the output of <c>cluster show</c>. The JSON keys must not change, because scripts read them.</summary>
/// <param name="Version">Of the cluster protocol. <c>node show</c> has the releases.</param>
internal sealed record MemberRow(string Address, string Roles, string Status, bool Reachable, string Version)
{
    public static IReadOnlyList<MemberRow> Read(ClusterEvent.CurrentClusterState state) => state.Members
        .Select(member => new MemberRow(
            member.Address.ToString(),
            string.Join(',', member.Roles.Order(StringComparer.Ordinal)),
            member.Status.ToString(),
            !state.Unreachable.Contains(member),
            member.AppVersion.ToString()))
        .OrderBy(row => row.Address, StringComparer.Ordinal)
        .ToList();

    public static string ToJson(IEnumerable<MemberRow> rows) => JsonSerializer.Serialize(
        rows.Select(row =>
            new { address = row.Address, roles = row.Roles, status = row.Status, reachable = row.Reachable, version = row.Version }));

    public static string ToTable(IReadOnlyCollection<MemberRow> rows)
    {
        var cells = rows.Select(row => new[] { row.Address, row.Roles, row.Status, row.Reachable ? "yes" : "no", row.Version })
            .Prepend(["address", "roles", "status", "reachable", "protocol"]).ToList();
        var widths = Enumerable.Range(0, cells[0].Length).Select(column => cells.Max(line => line[column].Length)).ToList();
        return string.Join(
            '\n', cells.Select(line => string.Join("  ", line.Select((cell, column) => cell.PadRight(widths[column]))).TrimEnd()));
    }
}
