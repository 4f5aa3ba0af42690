using System.Net;
using HaActors.Config.Syntax;
using HaActors.Config.Values;
using HaActors.Net.Model;
using HaActors.Net.Model.Vips;

namespace HaActors.Config.Vips;

/// <summary>Reads a VIP's <c>routes</c> and <c>rules</c>.</summary>
internal static class RoutingReader
{
    private const int MaxItems = 1000;

    // Above the usual metrics, so that a node's own route to the subnet wins.
    private const uint SubnetMetric = 4096;

    public static VipSettings Read(Section section, VipSettings vip) => vip with
    {
        Routes = [.. ListSubnetRoutes(vip), .. ReadList(section, "routes", VipRoute.ParseWords).Select(route => ReachGateway(route, vip))],
        Rules = VipRule.AssignPriorities(ReadList(section, "rules", VipRule.ParseWords)),
    };

    /// <summary>The kernel adds no route with a VIP's address. The node may have no address of its own on another interface.</summary>
    private static IEnumerable<VipRoute> ListSubnetRoutes(VipSettings vip) => (
        from prefix in vip.Addresses
        let link = vip.OtherInterfaceOf(prefix.Address)
        where link is not null && !Subnets.IsHostPrefix(prefix) && !prefix.Address.IsIPv6LinkLocal
        let subnet = new IpPrefix(new IPNetwork(prefix.Address, prefix.Length).BaseAddress, prefix.Length)
        select new VipRoute(subnet) { Device = link, Metric = SubnetMetric }).Distinct();

    /// <summary>The interface of a virtual MAC has no route to the VIP's subnet, so the kernel would reject a gateway there.</summary>
    private static VipRoute ReachGateway(VipRoute route, VipSettings vip)
    {
        var isOnVirtualLink = route.Device is not null && route.Device == vip.VirtualMac?.Link;
        var isInSubnet = route.Gateway is { } gateway && vip.Addresses.Any(prefix => Subnets.Contains(prefix, gateway));
        return isOnVirtualLink && isInSubnet ? route with { IsOnLink = true } : route;
    }

    private static List<T> ReadList<T>(Section section, string key, Func<string, T> parse)
    {
        List<T> entries = [];
        if (section.Find(key) is not { } list)
            return entries;
        if (list is ConfigList { Items.Length: > MaxItems })
            section.Reading.Fail(list, $"must have at most {MaxItems} items");
        foreach (var item in section.GetList(key))
        {
            try
            {
                entries.Add(parse(item.Text));
            }
            catch (FormatException broken)
            {
                section.Reading.Fail(item, broken.Message);
            }
        }

        return entries;
    }
}
