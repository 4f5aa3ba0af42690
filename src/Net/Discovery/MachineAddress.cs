using System.Net;
using System.Net.NetworkInformation;
using System.Net.Sockets;

namespace HaActors.Net.Discovery;

/// <summary>An address by which other machines may know this one.</summary>
/// <param name="HasGateway">True if its interface has a route through a gateway, unlike a bridge for containers.</param>
internal sealed record MachineAddress(IPAddress Address, string Interface, bool HasGateway)
{
    /// <summary>Returns the machine's main address, or null while it has only loopback and link-local ones.</summary>
    public static IPAddress? Find() => SelectMain(
        from link in NetworkInterface.GetAllNetworkInterfaces()
        where link.NetworkInterfaceType != NetworkInterfaceType.Loopback
        let properties = link.GetIPProperties()
        from unicast in properties.UnicastAddresses
        select new MachineAddress(unicast.Address, link.Name, properties.GatewayAddresses.Count > 0));

    public static IPAddress? SelectMain(IEnumerable<MachineAddress> addresses) => addresses
        .Where(each => !IPAddress.IsLoopback(each.Address) && !each.Address.IsIPv6LinkLocal)
        .Where(each => each.Address.GetAddressBytes() is not [169, 254, _, _])
        .OrderByDescending(each => each.HasGateway)
        .ThenBy(each => each.Address.AddressFamily != AddressFamily.InterNetwork)
        .ThenBy(each => each.Interface, StringComparer.Ordinal)
        .FirstOrDefault()?.Address;
}
