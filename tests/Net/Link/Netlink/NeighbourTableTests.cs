using System.Net;
using System.Net.Sockets;
using HaActors.Net.Link;
using HaActors.Net.Link.Netlink;
using HaActors.Net.Wire;

namespace HaActors.Net.Tests.Link.Netlink;

public sealed class NeighbourTableTests
{
    private static readonly string[] Silent = ["10.78.0.2", "fd78::2"];

    /// <summary>No host replies on the other end, as when a cable is unplugged.</summary>
    [Fact]
    public Task Unresolved_neighbours_are_removed_and_others_are_kept() => TestNetworkNamespace.Run(() =>
    {
        TestNetworkNamespace.Ip("addr add 10.78.0.1/24 dev eth0");
        TestNetworkNamespace.Ip("addr add fd78::1/64 dev eth0 nodad");
        TestNetworkNamespace.Ip("link set eth0 up");
        TestNetworkNamespace.Ip("link set eth1 up");
        TestNetworkNamespace.Ip("neigh add 10.78.0.3 lladdr 02:00:00:00:00:03 dev eth0 nud reachable");
        foreach (var address in Silent.Select(IPAddress.Parse))
        {
            using var client = new UdpClient(address.AddressFamily);
            client.Send([0], new IPEndPoint(address, 7));
        }

        Assert.All(
            Silent, address => Assert.Contains(address, TestNetworkNamespace.Ip("neigh show dev eth0 nud all"), StringComparison.Ordinal));
        var link = InterfaceInfo.Find("eth0")!.Index;
        NeighbourTable.DeleteUnresolved(link);

        Assert.All(
            Silent,
            address => Assert.DoesNotContain(address, TestNetworkNamespace.Ip("neigh show dev eth0 nud all"), StringComparison.Ordinal));
        Assert.Equal([(WireAddress)0x0a4e0003], NeighbourTable.Read(link).Select(neighbour => neighbour.Address));
    });
}
