namespace HaActors.Net.Status;

/// <summary>Reports the IPv6 VIPs on which this node cannot reply.</summary>
public static class V6RouteProblems
{
    public static void Update(NodeProblems problems, SegmentSnapshot observed)
    {
        problems.Clear(ProblemKind.Ipv6Route, vip => !observed.WithoutV6Route.ContainsKey(vip));
        foreach (var (vip, (name, isOwned)) in observed.WithoutV6Route)
        {
            var text = $"cannot reply on the IPv6 address of VIP {vip}, because {name} has no route to its subnet. "
                + $"Restore this node's own IPv6 address on {name}.";
            problems.Raise(ProblemKind.Ipv6Route, vip, text, isOwned ? ProblemSeverity.Bad : ProblemSeverity.Warning);
        }
    }
}
