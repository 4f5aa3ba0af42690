using System.Net;
using HaActors.Net.Link;
using HaActors.Net.Link.Netlink;
using HaActors.Net.Wire;
using static HaActors.Net.Tests.Link.TestNetworkNamespace;

namespace HaActors.Net.Tests.Link.Netlink;

/// <summary>Tests against the real kernel's address table.</summary>
public sealed class NetlinkAddressTableTests
{
    [Theory]
    [InlineData("10.77.0.101", 24, "10.77.0.11/24", new[] { 32, 24, 16 })]
    [InlineData("2001:db8:77::101", 64, "2001:db8:77::11/64", new[] { 128 })]
    public Task Leftover_address_is_removed_whatever_its_prefix_length(string address, byte length, string own, int[] left) => Run(() =>
    {
        Ip($"addr add {own} dev eth0");
        foreach (var other in left)
            Ip($"addr add {address}/{other} dev eth0");
        using var table = new NetlinkAddressTable();
        InterfaceAddress[] vip = [new(InterfaceInfo.Find("eth0")!.Index, WireAddress.From(IPAddress.Parse(address)), length)];
        Assert.Equal(0, table.Remove(vip));
        var addresses = Ip("-o addr show dev eth0");
        Assert.DoesNotContain($" {address}/", addresses, StringComparison.Ordinal);
        Assert.Contains($" {own} ", addresses, StringComparison.Ordinal);
        Assert.Equal(0, table.Remove(vip));
    });

    [Fact]
    public Task Labelled_address_is_added_and_removed() => Run(() =>
    {
        using var table = new NetlinkAddressTable();
        var address = new InterfaceAddress(InterfaceInfo.Find("eth0")!.Index, WireAddress.From(IPAddress.Parse("10.77.0.101")), 24);

        Assert.Equal(0, table.Add([address with { Label = "eth0:0123456789" }]));
        Assert.Contains(" 10.77.0.101/32 ", Ip("-o addr show label eth0:0123456789"), StringComparison.Ordinal);
        Assert.Equal(0, table.Remove([address]));
        Assert.DoesNotContain("10.77.0.101", Ip("-o addr show"), StringComparison.Ordinal);
    });

    /// <summary>If the IPv4 address returns after the VIP, the engine restores this order; see OwnAddressTests in Lab.</summary>
    [Theory]
    [InlineData("", "10.77.0.1")]                                           // in the subnet of both
    [InlineData("default dev eth0", "192.0.2.1")]                           // no gateway to choose the address by
    [InlineData("192.0.2.1 dev eth1", "192.0.2.1")]                         // an interface without an address of its own
    [InlineData("default via 172.31.1.1 dev eth0 onlink", "192.0.2.1")]     // a gateway outside the subnet
    [InlineData("", "2001:db8:77::1")]
    public Task Outgoing_connections_use_the_own_address_and_not_a_vip_as_source(string route, string destination) => Run(() =>
    {
        Ip("link set lo up");
        Ip("link set eth0 up");
        Ip("link set eth1 up");
        Ip("addr add 10.77.0.11/24 dev eth0");
        using var table = new NetlinkAddressTable { FixedLifetime = 600 };
        var index = InterfaceInfo.Find("eth0")!.Index;
        Assert.Equal(0, table.Add([
            new(index, WireAddress.From(IPAddress.Parse("10.77.0.101")), 24),
            new(index, WireAddress.From(IPAddress.Parse("2001:db8:77::101")), 64)]));
        Ip("addr add 2001:db8:77::11/64 dev eth0 nodad");

        if (route.Length > 0)
            Ip($"route add {route}");

        Assert.Matches(@"src (10\.77\.0\.11|2001:db8:77::11) ", Ip($"route get {destination}"));
    });

    [Fact]
    public Task Skipping_duplicate_address_detection_makes_a_tentative_address_usable() => Run(() =>
    {
        // Without a carrier, duplicate address detection does not start.
        Ip("link set eth0 up");
        Ip("addr add 2001:db8:77::101/64 dev eth0");
        Assert.Contains("tentative", Ip("-6 addr show dev eth0"), StringComparison.Ordinal);
        using var table = new NetlinkAddressTable();
        var index = InterfaceInfo.Find("eth0")!.Index;
        Assert.Equal(0, table.SkipDuplicateDetection([Address("2001:db8:77::101"), Address("2001:db8:77::102"), Address("10.77.0.101")]));
        var address = Ip("-o -6 addr show dev eth0");
        Assert.Contains(" 2001:db8:77::101/64 ", address, StringComparison.Ordinal);
        Assert.Contains("valid_lft forever", address, StringComparison.Ordinal);
        Assert.DoesNotContain("tentative", address, StringComparison.Ordinal);

        InterfaceAddress Address(string text) => new(index, WireAddress.From(IPAddress.Parse(text)), 64);
    });
}
