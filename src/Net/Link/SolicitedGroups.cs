using System.Net;
using System.Net.Sockets;
using HaActors.Net.Model;

namespace HaActors.Net.Link;

/// <summary>
/// Keeps a link in the solicited-node groups (RFC 4291 section 2.7.1) of IPv6 addresses that are added and removed. Without this
/// membership, the kernel announces that it leaves the group when an address is removed. On a link with a virtual MAC, that frame would
/// make switches learn the virtual MAC on this node's port just after another node has become Master.
/// </summary>
internal sealed class SolicitedGroups : IDisposable
{
    private readonly Socket _member = new(AddressFamily.InterNetworkV6, SocketType.Dgram, ProtocolType.Udp);

    /// <param name="link">The interface index, in the network namespace of the calling thread.</param>
    /// <param name="addresses">IPv4 addresses are ignored.</param>
    /// <exception cref="SocketException">The link is gone or does not support IPv6.</exception>
    public SolicitedGroups(int link, IEnumerable<IpPrefix> addresses)
    {
        try
        {
            foreach (var group in addresses.Where(address => address.Address.AddressFamily == AddressFamily.InterNetworkV6)
                .Select(address => GroupOf(address.Address))
                .Distinct())
            {
                _member.SetSocketOption(SocketOptionLevel.IPv6, SocketOptionName.AddMembership, new IPv6MulticastOption(group, link));
            }
        }
        catch
        {
            _member.Dispose();
            throw;
        }
    }

    public void Dispose() => _member.Dispose();

    /// <summary>ff02::1:ff00:0/104 with the last 24 bits of the address.</summary>
    internal static IPAddress GroupOf(IPAddress address) =>
        new([0xff, 0x02, 0, 0, 0, 0, 0, 0, 0, 0, 0, 1, 0xff, .. address.GetAddressBytes()[13..]]);
}
