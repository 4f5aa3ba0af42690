using System.Text.RegularExpressions;
using HaActors.Lab.Measure;
using HaActors.Lab.Network;
using HaActors.Lab.Tests.Redundancy.Interop;
using HaActors.Net.Model.Vips;
using HaActors.Net.Redundancy;
using static HaActors.Lab.Tests.Redundancy.EngineUnderTest;

namespace HaActors.Lab.Tests.Redundancy;

/// <summary>With a virtual MAC, a move does not change the clients' neighbour tables.</summary>
[Collection(LabCollection.Name)]
public sealed class VirtualMacTests(ITestOutputHelper output)
{
    private const string Link = "vrrp.51";
    private const string Mac = "00:00:5e:00:01:33";
    private const string Client = "10.77.0.1";
    // The minimum loss in one takeover: pings 1 ms apart during the dead interval of 50 ms adverts.
    private const int LostWithoutHandover = 150;

    public static VipSettings WithVirtualMac(VipSettings vip) => vip with { VirtualMac = new VirtualMacSettings(Link, FromOwnMac: false) };

    [Fact]
    public void Clients_that_miss_gratuitous_ARP_still_reach_the_vip_after_planned_moves_and_a_failover()
    {
        using var hosts = Hosts();
        using var a = On("a").Open(200, WithVirtualMac(DualStackSettings()));
        a.AwaitState(VipState.Master);
        using var b = On("b").Open(100, WithVirtualMac(DualStackSettings()));
        Await(() => b.Engine.Counters.AdvertsReceived > 3, () => "adverts");
        TriggerNeighbourLookup("client", Vip);
        TriggerNeighbourLookup("client", VipV6);
        Await(() => Neighbours("client") is [Mac, Mac], () => $"the client knows both addresses: {string.Join(' ', Neighbours("client"))}");
        DropAnnouncements("client");
        var probe = PingProbe.Start("client", [Vip]);
        Thread.Sleep(100);
        for (var i = 0; i < 3; i++)
        {
            a.Engine.SetPriority("web", 50, "plan");
            b.AwaitState(VipState.Master);
            a.AwaitState(VipState.Backup);
            Await(() => !IsUp("a"), () => "the Backup's link is down");
            a.Engine.SetPriority("web", 200, "plan");
            a.AwaitState(VipState.Master);
            b.AwaitState(VipState.Backup);
            Await(() => !IsUp("b"), () => "the Backup's link is down");
        }

        // If an advert of the previous owner crosses the new owner's announcement, the switch points back to the previous owner until the
        // next advert exchange, for at most 50 ms.
        Thread.Sleep(100);
        var moves = probe.Stop()[0];
        output.WriteLine($"six planned moves: {moves}");
        Assert.InRange(moves.Lost, 0, LostWithoutHandover - 1);
        LabNetwork.SetCable("a", plugged: false);
        b.AwaitState(VipState.Master);
        probe = PingProbe.Start("client", [Vip]);
        Thread.Sleep(200);
        Assert.Equal(0, probe.Stop()[0].Lost);
        Assert.Equal([Mac, Mac], Neighbours("client"));
        Assert.Empty(a.DropReasons.Concat(b.DropReasons));
    }

    [Fact]
    [Trait("Tier", "Gate")]
    public void Each_vip_resolves_only_to_its_own_virtual_mac_and_shutdown_leaves_no_kernel_state()
    {
        using var hosts = Hosts();
        var before = LabNetwork.DumpNetworkState("a");
        using (var a = On("a").Open(200, WithVirtualMac(DualStackSettings())))
        {
            a.AwaitState(VipState.Master);
            foreach (var (own, vip, client) in new[] { ("10.77.0.11", Vip, Client), ("2001:db8:77::11", VipV6, "2001:db8:77::1") })
            {
                TriggerNeighbourLookup("client", own);
                TriggerNeighbourLookup("client", vip);
                Await(
                    () => NeighbourEntry("client", own).Contains(MacOf("a"), StringComparison.Ordinal),
                    () => $"{own}: {NeighbourEntry("client", own)}");
                Await(
                    () => NeighbourEntry("client", vip).Contains(Mac, StringComparison.Ordinal),
                    () => $"{vip}: {NeighbourEntry("client", vip)}");

                // Make the owner resolve the client, with the VIP as the source address.
                Shell.Run("ip", "-n", LabNetwork.NamespaceOf("a"), "neigh", "flush", "dev", "eth0");
                TriggerNeighbourLookup("a", client, from: vip);
                Await(
                    () => NeighbourEntry("a", client).Contains(MacOf("client"), StringComparison.Ordinal),
                    () => $"{client}: {NeighbourEntry("a", client)}");
                Assert.Contains(Mac, NeighbourEntry("client", vip), StringComparison.Ordinal);
            }

            Assert.Null(a.Transitions.FirstOrDefault(transition => transition.Remark is not null));
        }

        Assert.Equal("", LinkOf("a"));
        Assert.Equal(before, LabNetwork.DumpNetworkState("a"));
    }

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public void Virtual_mac_interface_of_a_killed_process_is_removed_by_the_crash_guard_or_at_the_next_start(bool guard)
    {
        using var hosts = Hosts();
        var before = LabNetwork.DumpHandoverState("a");
        using var a = EngineProgram.Start("a", 200, guard, virtualMac: true);
        Await(() => LabNetwork.ReadAddresses("a", networkInterface: Link).Contains(Vip), () => "address of the process");
        LabNative.Signal(a.Id, LabNative.SigKill);
        a.WaitForExit();
        Await(
            () => LabNetwork.ReadAddresses("a", networkInterface: Link).Count == 0
                && LabNetwork.ReadAddresses("a", v6: true, Link).Count == 0,
            () => "no address");
        if (!guard)
        {
            Assert.NotEqual("", LinkOf("a"));
            using var next = On("a");
            Await(() => LinkOf("a") == "", () => "no link");
        }

        Await(() => LinkOf("a") == "" && LabNetwork.DumpHandoverState("a") == before, () => LabNetwork.DumpHandoverState("a"));
    }

    [Fact]
    public void Virtual_mac_interface_is_restored_when_removed_or_down_and_a_foreign_interface_is_untouched()
    {
        using var hosts = Hosts();
        Ip("a", "link", "add", Link, "type", "bridge");
        string? notice = null;
        using var a = On("a", text => notice = text).Open(200, WithVirtualMac(Settings()));
        Await(
            () => notice?.Contains($"interface {Link} already exists and was not created by HaActors", StringComparison.Ordinal) == true,
            () => $"{notice}");
        Assert.Equal(VipState.Initialize, a.State);
        Ip("a", "link", "delete", Link);
        a.AwaitState(VipState.Master);

        Ip("a", "link", "set", Link, "down");
        Await(() => IsUp("a"), () => "link up");
        var setting = $"/proc/sys/net/ipv4/conf/{Link}/arp_ignore";
        InA("sh", "-c", $"echo 0 >{setting}");
        Await(() => InA("cat", setting) == "1\n", () => "the link's settings");
        Ip("a", "link", "delete", Link);
        Await(() => a.Transitions.Any(transition => transition.To == VipState.Initialize), () => "the loss is seen");
        a.AwaitState(VipState.Master);
        Ip("a", "link", "delete", "eth0");
        Await(() => a.State == VipState.Initialize, () => "the loss is seen");
        LabNetwork.Connect("a", "eth0", "10.77.0.11/24");
        a.AwaitState(VipState.Master);
        Assert.Contains(Vip, LabNetwork.ReadAddresses("a", networkInterface: Link));

        static string InA(params string[] command) => Shell.Run("ip", ["netns", "exec", LabNetwork.NamespaceOf("a"), .. command]);
    }

    [Fact]
    public void Removing_a_vip_sends_no_multicast_leave_from_the_virtual_mac()
    {
        Assert.SkipUnless(File.Exists("/usr/bin/tcpdump") || File.Exists("/usr/sbin/tcpdump"), "needs tcpdump: Debian package tcpdump");
        using var hosts = Hosts();
        using var a = On("a").Open(200, WithVirtualMac(DualStackSettings()));
        a.AwaitState(VipState.Master);
        var log = Path.Combine(LabNetwork.StateFolder, "tcpdump.log");
        using var tcpdump = Shell.Start(
            log, "ip", "netns", "exec", LabNetwork.NamespaceOf("client"), "tcpdump", "-l", "-n", "-v", "-i", "eth0", $"ether src {Mac}");
        Await(() => Adverts() > 0, () => "adverts");
        Ip("a", "addr", "del", $"{VipV6}/64", "dev", Link);
        Await(() => LabNetwork.ReadAddresses("a", v6: true, Link).Contains(VipV6), () => "the engine adds it again");
        var before = Adverts();
        Await(() => Adverts() > before + 2, () => "adverts");
        LabNative.Signal(tcpdump.Id, LabNative.SigTerm);
        tcpdump.WaitForExit();
        // RFC 3810 section 5.2.12: to_in without a source is how a host leaves a group.
        Assert.DoesNotContain("to_in", ReadLog(log), StringComparison.Ordinal);

        int Adverts() => Regex.Count(ReadLog(log), "VRRPv3");
    }

    private static IDisposable Hosts()
    {
        var hosts = LabFixture.Hosts(("a", "10.77.0.11/24"), ("b", "10.77.0.12/24"), ("client", $"{Client}/24"));
        Assert.SkipUnless(File.Exists("/usr/sbin/nft"), "needs nft: Debian package nftables");
        VrrpVariant.EnableV6("a", "2001:db8:77::11");
        VrrpVariant.EnableV6("b", "2001:db8:77::12");
        VrrpVariant.EnableV6("client", "2001:db8:77::1");
        return hosts;
    }

    /// <summary>Makes the host drop all announcements of the VIP's addresses.</summary>
    private static void DropAnnouncements(string host)
    {
        foreach (var command in new[]
        {
            "add table netdev deaf",
            "add chain netdev deaf in { type filter hook ingress device eth0 priority 0 ; }",
            $"add rule netdev deaf in arp saddr ip {Vip} drop",
            "add rule netdev deaf in icmpv6 type nd-neighbor-advert drop",
        })
        {
            Shell.Run("ip", "netns", "exec", LabNetwork.NamespaceOf(host), "nft", command);
        }
    }

    /// <summary>Returns the MAC addresses in a host's neighbour table for the IPv4 VIP and the IPv6 VIP, in that order.</summary>
    private static string[] Neighbours(string host) =>
    [
        .. new[] { Vip, VipV6 }.Select(address => NeighbourEntry(host, address).Split(' '))
            .Select(words => words.SkipWhile(word => word != "lladdr").ElementAtOrDefault(1) ?? ""),
    ];

    private static string NeighbourEntry(string host, string address) =>
        Shell.Run("ip", "-n", LabNetwork.NamespaceOf(host), "neigh", "show", "to", address);

    private static bool IsUp(string host) => LinkOf(host).Contains("LOWER_UP", StringComparison.Ordinal);

    private static string LinkOf(string host) =>
        Shell.Try("ip", "-n", LabNetwork.NamespaceOf(host), "-o", "link", "show", "dev", Link).Output;

    private static void Ip(string host, params string[] arguments) => Shell.Run("ip", ["-n", LabNetwork.NamespaceOf(host), .. arguments]);
}
