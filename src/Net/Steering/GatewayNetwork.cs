using System.Collections.Immutable;
using System.Net;
using System.Net.Sockets;
using HaActors.Net.Model;
using HaActors.Net.Model.Vips;

namespace HaActors.Net.Steering;

/// <summary>
/// A network whose hosts reply through a VIP that moves together with other VIPs. A connection that DNAT forwards there passes the new
/// owner in both directions, so that node's conntrack must adopt it.
/// </summary>
/// <param name="Vips">The VIPs of the same sync group, outside the network.</param>
internal sealed record GatewayNetwork(IPNetwork Prefix, ImmutableArray<VipSettings> Vips)
{
    public AddressFamily Family => Prefix.BaseAddress.AddressFamily;

    public static IEnumerable<GatewayNetwork> FindAll(RelayPlan plan, RelayLink link) =>
        from vip in plan.Links.SelectMany(each => each.Vips)
        where vip.Together is not null
        from prefix in vip.Addresses
        where !IsSingleHost(prefix) && !prefix.Address.IsIPv6LinkLocal
        group vip by (vip.Together, Network: new IPNetwork(prefix.Address, prefix.Length)) into inside
        let outside = link.Vips.RemoveAll(vip => vip.Together != inside.Key.Together || inside.Contains(vip))
        where !outside.IsEmpty
        select new GatewayNetwork(inside.Key.Network, outside);

    public static bool IsSingleHost(IpPrefix prefix) => prefix.Length == prefix.Address.GetAddressBytes().Length * 8;
}
