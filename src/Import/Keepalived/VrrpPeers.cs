using System.Collections.Immutable;
using System.Globalization;

namespace HaActors.Import.Keepalived;

/// <summary>
/// Imports <c>unicast_peer</c>. In keepalived each machine lists only the others. HaActors nodes share one list, in which each node skips
/// its own address. The address of the machine that the file belongs to is therefore added at the start of the list.
/// </summary>
internal static class VrrpPeers
{
    public static void Write(HoconBlock vip, KeepalivedBlock instance, LocalNetworks local, ImportWarnings warnings)
    {
        instance.FindLast("unicast_peer")?.Head.Consume(1);
        if (instance.FindLast("unicast_peer") is not { Inner.IsEmpty: false } peers)
            return;
        var own = instance.ReadValue("unicast_src_ip") is { Length: > 0 } source ? source : instance.ReadValue("mcast_src_ip");
        ImmutableArray<HoconItem> others = [.. peers.Inner.Select(peer => new HoconItem(peer.Keyword.Split('/')[0], peer.Head.Consume(1)))];
        if (own.Length == 0 && local.FindUnicastSource(instance) is { } found)
        {
            own = $"{found}";
            warnings.AddNeedsAction(peers.Head, $"added {own} to unicast-peers. Check that the file belongs to this machine.");
        }

        if (own.Length == 0)
            warnings.AddNeedsAction(peers.Head, "add this node's own address to unicast-peers, because all nodes share the list.");
        vip.SetList(
            "unicast-peers",
            own.Length == 0 || others.Any(peer => peer.Value == own) ? others : others.Insert(0, new HoconItem(own, peers.Head)));

        // keepalived sets min_ttl per peer (keepalived.conf(5), unicast_peer), but HaActors has one value. Use the lowest, which admits all
        // peers.
        var minTtl = peers.Inner.Select(peer => peer.Head.ConsumeOption("min_ttl"))
            .Select(text => int.TryParse(text, NumberStyles.None, CultureInfo.InvariantCulture, out var ttl) ? ttl : 0).Min();
        if (minTtl > 0)
            vip.Set("unicast-min-ttl", $"{minTtl}", peers.Head);
    }
}
