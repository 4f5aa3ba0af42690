using HaActors.Actors.Messages;
using HaActors.Actors.Model;
using HaActors.Net.Status;

namespace HaActors.Actors.Findings;

/// <summary>Finds VIPs without an owner, nodes that are not in service, and frontends that an operator has closed.</summary>
internal static class ClusterFindings
{
    public static IEnumerable<Finding> Find(Observations seen) =>
        [.. FindUnownedVips(seen), .. seen.Nodes.Select(CheckNode).OfType<Finding>(), .. FindClosedFrontends(seen)];

    private static IEnumerable<Finding> FindUnownedVips(Observations seen) =>
        from vip in seen.Vips
        where vip.Owner.Length == 0 && !seen.Service.IsJoining
        let entries = seen.Service.Entries.Where(entry => entry.Vips.Contains(vip.Name))
        let key = new FindingKey(FindingKey.Vip, vip.Name)
        select new Finding(StatusLevel.Bad, $"{key}", FindingKinds.NoOwner, $"VIP {vip.Name} has no owner")
        {
            About = SubjectKind.Vip,
            Subjects = [vip.Name],
            Effects = [.. entries.Select(entry => new Effect(entry.Name, Impact.Unavailable, [entry.Name]))],
            Command = "haactors vip show",
        };

    private static Finding? CheckNode(AdminMessages.NodeRow node)
    {
        var (level, text) = node switch
        {
            { Status: NodeStatus.Down } => (StatusLevel.Warning, "missing"),
            { Status: NodeStatus.Unreachable or NodeStatus.Silent } => (StatusLevel.Warning, Words.Of(node.Status)),
            { Status: not NodeStatus.Up } => (StatusLevel.Wanted, Words.Of(node.Status)),
            { Unreachable.Length: > 0 } => (StatusLevel.Warning, $"cannot reach {node.Unreachable}"),
            { Drained: true } => (StatusLevel.Wanted, "drained"),
            _ => (StatusLevel.Good, ""),
        };
        if (level == StatusLevel.Good)
            return null;

        // The node that cannot be reached has a finding of its own.
        var isLost = node.Status != NodeStatus.Up;
        var timing = node.Drained ? AlertTiming.Slow : AlertTiming.Normal;
        var key = new FindingKey(isLost ? FindingKey.Node : FindingKinds.Member, node.Name);
        return new Finding(level, $"{key}", FindingKinds.Member, $"{node.Name} {text}")
        {
            About = SubjectKind.Node,
            Subjects = [node.Name],
            Command = "haactors node show",
            Since = node.DownSince,
            Timing = isLost ? timing : AlertTiming.Never,
        };
    }

    private static IEnumerable<Finding> FindClosedFrontends(Observations seen)
    {
        var closed = seen.CurrentTraffic.Where(row => row is { Type: TrafficType.Frontend, State: FrontendState.Closed })
            .Select(row => row.Name).Distinct();
        if (closed.ToList() is not [_, ..] names)
            yield break;

        var text = $"{ServedCounts.Format(names.Count, "frontend", "frontends")} closed";
        yield return new(StatusLevel.Wanted, FindingKinds.Closed, FindingKinds.Closed, text)
        {
            About = SubjectKind.Frontend,
            Subjects = [.. names],
            Command = "haactors traffic show",
        };
    }
}
