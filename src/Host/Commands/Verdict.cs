using HaActors.Actors.Messages;
using HaActors.Net.Status;

namespace HaActors.Host.Commands;

/// <summary>How bad a finding is, from the best to the worst.</summary>
internal enum VerdictLevel
{
    /// <summary>As it should be.</summary>
    Good,

    /// <summary>An operator wants it so, or it passes by itself.</summary>
    Wanted,

    /// <summary>Clients are served, with less to fall back on.</summary>
    Warning,

    /// <summary>Some clients are not served.</summary>
    Bad,
}

/// <summary>One thing that an operator wants to know first.</summary>
/// <param name="Kind">vip, node, frontend, backend or server: what it is about.</param>
/// <param name="Since">UTC, ISO 8601; empty: not known.</param>
/// <param name="Subjects">Names of those that it is about, space-separated; a server is <c>BACKEND/SERVER</c>.</param>
internal sealed record Finding(VerdictLevel Level, string Kind, string Text, string Since, string Subjects);

/// <summary>What the tables of the cluster come to, in a few words: pure.</summary>
internal static class Verdict
{
    /// <summary>How many addresses are served, and everything that is not as it should be; the worst first.</summary>
    public static IReadOnlyList<Finding> Of(
        IReadOnlyCollection<AdminMessages.VipRow> vips,
        IReadOnlyCollection<AdminMessages.NodeRow> nodes,
        IReadOnlyCollection<AdminMessages.ServerRow> servers,
        IReadOnlyCollection<AdminMessages.TrafficRow> traffic,
        IReadOnlyCollection<StatusMessages.ProblemRow> problems) =>
    [
        .. Addresses(vips, problems).Concat(problems.Select(Of).DistinctBy(finding => finding.Text)).Concat(nodes.Select(Of).OfType<Finding>())
            .Concat(Backends(servers)).Concat(Servers(servers)).Concat(Frontends(traffic)).OrderByDescending(finding => finding.Level),
    ];

    /// <summary>The level as status and metrics spell it.</summary>
    public static string Word(this VerdictLevel level) => level.ToString().ToLowerInvariant();

    private static IEnumerable<Finding> Addresses(IReadOnlyCollection<AdminMessages.VipRow> vips, IReadOnlyCollection<StatusMessages.ProblemRow> problems)
    {
        if (vips.Count == 0)
            yield break;
        var faults = problems.SelectMany(problem => problem.Vips, (problem, vip) => (Vip: vip, Level: LevelOf(problem)))
            .Concat(vips.Where(vip => vip.Owner.Length == 0).Select(vip => (Vip: vip.Name, Level: VerdictLevel.Bad))).ToList();
        var unserved = vips.Select(vip => vip.Name).Intersect(faults.Select(fault => fault.Vip)).ToArray();
        var text = $"{vips.Count - unserved.Length} of {Count(vips.Count, "address", "addresses")} served";
        yield return new Finding(faults.Select(fault => fault.Level).DefaultIfEmpty(VerdictLevel.Good).Max(), "vip", text, "", string.Join(' ', unserved));
    }

    public static VerdictLevel LevelOf(StatusMessages.ProblemRow problem) =>
        problem.Severity == ProblemSeverity.Bad ? VerdictLevel.Bad : VerdictLevel.Warning;

    private static Finding Of(StatusMessages.ProblemRow problem) => problem.Vips.IsEmpty
        ? new Finding(LevelOf(problem), "node", problem.Text, problem.Since, string.Join(' ', problem.Nodes))
        : new Finding(LevelOf(problem), "vip", problem.Text, problem.Since, string.Join(' ', problem.Vips));

    private static Finding? Of(AdminMessages.NodeRow node)
    {
        var (level, text) = node switch
        {
            { Status: "down" } => (VerdictLevel.Warning, "missing"),
            { Status: "unreachable" or "silent" } => (VerdictLevel.Warning, node.Status),
            { Status: not "up" } => (VerdictLevel.Wanted, node.Status),
            { Unreachable.Length: > 0 } => (VerdictLevel.Warning, $"cannot reach {node.Unreachable}"),
            { Drained: true } => (VerdictLevel.Wanted, "drained"),
            _ => (VerdictLevel.Good, ""),
        };
        return level == VerdictLevel.Good ? null : new Finding(level, "node", $"{node.Name} {text}", node.DownSince, node.Name);
    }

    /// <summary>Those that have nobody to send a new client to.</summary>
    private static IEnumerable<Finding> Backends(IReadOnlyCollection<AdminMessages.ServerRow> servers) => servers
        .GroupBy(server => server.Backend)
        .Where(backend => !backend.Any(server => server is { Admin: "ready", State: not ("down" or "going-up" or "draining") }))
        .Select(backend => new Finding(VerdictLevel.Bad, "backend", $"{backend.Key} has no server", "", backend.Key));

    private static IEnumerable<Finding> Servers(IReadOnlyCollection<AdminMessages.ServerRow> servers)
    {
        (VerdictLevel Level, string Text, Func<AdminMessages.ServerRow, bool> Fits)[] findings =
        [
            (VerdictLevel.Warning, "down", server => server is { Admin: "ready", State: "down" or "going-up" }),
            (VerdictLevel.Wanted, "draining", server => server.Admin == "drain" || server is { Admin: "ready", State: "draining" }),
            (VerdictLevel.Wanted, "in maintenance", server => server.Admin == "maint"),
        ];
        return from finding in findings
               let found = servers.Where(finding.Fits).Select(server => $"{server.Backend}/{server.Server}").ToArray()
               where found.Length > 0
               select new Finding(finding.Level, "server", $"{Count(found.Length, "server", "servers")} {finding.Text}", "", string.Join(' ', found));
    }

    /// <summary>Those that an operator has closed.</summary>
    private static IEnumerable<Finding> Frontends(IReadOnlyCollection<AdminMessages.TrafficRow> traffic)
    {
        var closed = traffic.Where(row => row is { Type: "frontend", State: "closed" }).Select(row => row.Name).Distinct().ToArray();
        if (closed.Length > 0)
            yield return new Finding(VerdictLevel.Wanted, "frontend", $"{Count(closed.Length, "frontend", "frontends")} closed", "", string.Join(' ', closed));
    }

    private static string Count(int count, string one, string many) => $"{count} {(count == 1 ? one : many)}";
}
