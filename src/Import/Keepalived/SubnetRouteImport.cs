using System.Net;
using HaActors.Config.Values;

namespace HaActors.Import.Keepalived;

/// <summary>
/// Imports an address outside the subnets of its interface as a host address and a route. With keepalived, the kernel adds that route.
/// </summary>
internal sealed class SubnetRouteImport(KeepalivedBlock instance, LocalNetworks local, ImportWarnings warnings)
{
    // Above the usual metrics, so that a node's own route to the subnet wins. The VIP's id is added, so that the notify programs of VIPs in
    // the same subnet do not remove each other's routes.
    private const int BaseMetric = 4096;

    /// <summary>The arguments of <c>ip route</c>, each with the line of its address.</summary>
    public List<HoconItem> Routes { get; } = [];

    /// <summary>Returns the address to write, and records its route if it needs one.</summary>
    public HoconItem Convert(HoconItem address)
    {
        var link = address.At!.ConsumeOption("dev") ?? instance.ReadValue("interface");
        if (!Endpoints.TryParsePrefix(address.Value, out var prefix) || !local.IsOutsideSubnets(prefix, link))
            return address;
        var subnet = new IPNetwork(prefix.Address, prefix.Length);
        var route = $"{subnet} dev {link} metric {BaseMetric + instance.ReadNumber("virtual_router_id")}";
        if (!address.At.ConsumeFlag("noprefixroute") && !Routes.Exists(other => other.Value == route))
        {
            Routes.Add(new HoconItem(route, address.At));
            warnings.AddChanged(address.At, address.Value, $"{link} has no address of its own in {subnet}, so the subnet is imported "
                + "as a virtual route. The node's connections to it come from the node's address instead of the VIP.");
        }

        return address with { Value = $"{Subnets.ToHostPrefix(prefix.Address)}" };
    }
}
