using System.Net;
using HaActors.Net.Link;
using HaActors.Net.Link.Netlink;
using HaActors.Net.Link.Nftables;
using HaActors.Net.Native.Network;
using HaActors.Net.Steering;
using HaActors.Net.Tests.Redundancy.Runtime;
using HaActors.Net.Wire;

namespace HaActors.Net.Tests.Link;

/// <summary>A VIP leaves the host's other addresses as they were.</summary>
public sealed class ArpSettingsTests
{
    private const string ArpIgnore = "net/ipv4/conf/eth0/arp_ignore";

    [Theory]
    [InlineData("addr add 192.0.2.1/32 dev lo", 0, 3)]
    [InlineData("addr add 192.0.2.1/32 dev lo", 1, 1)]
    [InlineData("addr add 10.77.0.101/32 dev lo", 0, 1)]
    [InlineData("addr add 10.77.0.101/32 dev eth0 scope host", 0, 1)]
    public Task Other_interfaces_keep_their_arp_replies_unless_that_would_harm(string address, int forAll, int expected) => Run(() =>
    {
        Assert.SkipUnless(NftLibrary.IsInstalled, "needs libnftables: Debian package libnftables1");
        TestNetworkNamespace.Ip(address);
        SystemSettings.Write("net/ipv4/conf/all/arp_ignore", forAll);
        using var nft = new Nft();
        var suppression = new ArpSuppression(nft, new ArpSettings(), new KernelStateMonitor(new KernelDriftEvents()));

        Assert.Null(suppression.Require(LoopUnderTest.Vip(), InterfaceInfo.Find("eth0")!.Index));

        Assert.Equal(expected, SystemSettings.Read(ArpIgnore));
        suppression.Retain([]);
        Assert.Equal(0, SystemSettings.Read(ArpIgnore));
    });

    [Fact]
    public Task Replies_are_narrowed_for_a_virtual_mac() => Run(() =>
    {
        var settings = new ArpSettings();
        using (settings.Acquire("eth0", ArpReplies.AllButHostScope))
        {
            settings.Acquire("eth0", ArpReplies.OwnInterface).Dispose();
            Assert.Equal(1, SystemSettings.Read(ArpIgnore));
        }

        Assert.Equal(0, SystemSettings.Read(ArpIgnore));
    });

    [Fact]
    public Task Vip_follows_the_own_address_and_is_told_from_one_of_dhcp() => Run(() =>
    {
        TestNetworkNamespace.Ip("addr add 10.77.0.11/32 dev eth0 valid_lft 600 preferred_lft 600");
        using var table = new NetlinkAddressTable { FixedLifetime = 600 };
        var vip = WireAddress.From(IPAddress.Parse("10.77.0.101"));

        Assert.Equal(0, table.Add([new InterfaceAddress(InterfaceInfo.Find("eth0")!.Index, vip, 24) { Label = "eth0:0123456789" }]));

        var info = InterfaceInfo.Find("eth0")!;
        Assert.Equal([0x0a4d000bu, vip.V4], info.Addresses.Select(address => address.V4));
        Assert.Equal(0x0a4d000bu, Assert.Single(info.OwnV4).V4);
    });

    private static Task Run(Action test) => TestNetworkNamespace.Run(() =>
    {
        SystemSettings.Write("net/ipv4/conf/all/arp_ignore", 0);
        SystemSettings.Write(ArpIgnore, 0);
        test();
    });
}
