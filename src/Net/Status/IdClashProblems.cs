namespace HaActors.Net.Status;

/// <summary>Reports the hosts outside the cluster that use the id of a VIP, or an address of a new VIP.</summary>
public static class IdClashProblems
{
    /// <summary>Subject: the VIP's name.</summary>
    public const string Kind = "id-clash";

    /// <inheritdoc cref="Kind"/>
    public const string AddressKind = "address-in-use";

    public static void Update(NodeProblems problems, SegmentSnapshot observed)
    {
        problems.Clear(Kind, vip => !observed.IdClashes.ContainsKey(vip));
        foreach (var (vip, router) in observed.IdClashes)
        {
            var clash = $"the router {router} uses the id of VIP {vip} for other addresses";
            if (observed.TakenIds.Contains(vip))
                problems.Raise(Kind, vip, $"{clash}, so the VIP is not advertised. Set a free ha.vips.{vip}.id.", ProblemSeverity.Bad);
            else
                problems.Raise(Kind, vip, $"{clash}. Set another ha.vips.{vip}.id.");
        }

        problems.Clear(AddressKind, vip => !observed.TakenAddresses.ContainsKey(vip));
        foreach (var (vip, (address, mac)) in observed.TakenAddresses)
        {
            var text = $"the host {mac} has {address}, so VIP {vip} is not advertised. Choose an unused address. "
                + $"If that host is a proxy, set ha.vips.{vip}.listen-first = false.";
            problems.Raise(AddressKind, vip, text, ProblemSeverity.Bad);
        }
    }
}
