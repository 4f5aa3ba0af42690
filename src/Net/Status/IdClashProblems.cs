namespace HaActors.Net.Status;

/// <summary>Reports the hosts outside the cluster that use the id of a VIP, or an address of a new VIP.</summary>
public static class IdClashProblems
{
    /// <summary>The usual reasons why the adverts of one node do not reach another, and their remedies.</summary>
    public static string AdviseOnLostAdverts(bool isUnicast) => isUnicast
        ? "Let IP protocol 112 pass between the nodes, and check that unicast-peers lists them all."
        : "Let IP protocol 112 pass between the nodes. If the network filters multicast, set ha.vip-defaults.unicast-peers.";

    /// <param name="findOwner">Returns the member that reports a VIP as its own, if any, and whether the VIP has unicast peers.</param>
    public static void Update(NodeProblems problems, SegmentSnapshot observed, Func<string, (string? Node, bool IsUnicast)> findOwner)
    {
        problems.Clear(ProblemKind.IdClash, vip => !observed.IdClashes.ContainsKey(vip));
        foreach (var (vip, router) in observed.IdClashes)
        {
            var clash = $"the router {router} uses the id of VIP {vip} for other addresses";
            if (observed.TakenIds.Contains(vip))
            {
                problems.Raise(
                    ProblemKind.IdClash, vip, $"{clash}, so the VIP is not advertised. Set a free ha.vips.{vip}.id.", ProblemSeverity.Bad);
            }
            else
            {
                problems.Raise(ProblemKind.IdClash, vip, $"{clash}. Set another ha.vips.{vip}.id.");
            }
        }

        problems.Clear(ProblemKind.AddressInUse, vip => !observed.TakenAddresses.ContainsKey(vip));
        foreach (var (vip, (address, mac)) in observed.TakenAddresses)
        {
            var (owner, isUnicast) = findOwner(vip);
            var text = owner is not null
                ? $"receives no advertisements of VIP {vip} from its owner {owner}. {AdviseOnLostAdverts(isUnicast)}"
                : $"the host {mac} has {address}, so VIP {vip} is not advertised. Choose an unused address. "
                    + $"If that host is a proxy, set ha.vips.{vip}.listen-first = false.";
            problems.Raise(ProblemKind.AddressInUse, vip, text, ProblemSeverity.Bad);
        }
    }
}
