namespace HaActors.Net.Status;

/// <summary>Reports the IPv6 VIPs on which this node cannot reply.</summary>
public static class V6RouteProblems
{
    /// <summary>Subject: the VIP's name.</summary>
    public const string Kind = "ipv6-route";

    public static void Update(NodeProblems problems, SegmentSnapshot observed)
    {
        problems.Clear(Kind, vip => !observed.WithoutV6Route.ContainsKey(vip));
        foreach (var (vip, (name, isOwned)) in observed.WithoutV6Route)
        {
            var text = $"cannot reply on the IPv6 address of VIP {vip}, because {name} has no route to its subnet. "
                + $"Restore this node's own IPv6 address on {name}.";
            problems.Raise(Kind, vip, text, isOwned ? ProblemSeverity.Bad : ProblemSeverity.Warning);
        }
    }
}
