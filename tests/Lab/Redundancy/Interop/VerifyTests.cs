using HaActors.Lab.Network;
using HaActors.Net.Model.Vips;
using HaActors.Net.Redundancy;
using static HaActors.Lab.Tests.Redundancy.EngineUnderTest;

namespace HaActors.Lab.Tests.Redundancy.Interop;

/// <summary>Tests neighbours that miss every announcement of a takeover.</summary>
[Collection(LabCollection.Name)]
public sealed class VerifyTests
{
    [Theory]
    [InlineData(Vip, "10.77.0.1", "arp")]
    [InlineData(VipV6, "2001:db8:77::1", "ip6")]
    public void Neighbour_that_misses_broadcasts_learns_the_new_owner_from_the_unicast_probe(string vip, string client, string kind)
    {
        using var hosts = LabFixture.Hosts(("a", "10.77.0.11/24"), ("b", "10.77.0.12/24"), ("client", "10.77.0.1/24"));
        Assert.SkipUnless(File.Exists("/usr/sbin/nft"), "needs nft: Debian package nftables");
        VrrpVariant.EnableV6("client", "2001:db8:77::1");
        VrrpVariant.EnableV6("b", "2001:db8:77::12");
        using var a = On("a").Open(200, WithVerify(DualStackSettings()));
        a.AwaitState(VipState.Master);
        using var b = On("b").Open(100, WithVerify(DualStackSettings()));
        Await(() => b.Engine.Counters.AdvertsReceived > 3, () => "adverts");
        TriggerNeighbourLookup("b", client);
        TriggerNeighbourLookup("client", vip);
        Await(
            () => NeighbourEntry("b", client).Contains(MacOf("client"), StringComparison.Ordinal),
            () => $"b knows the client: {NeighbourEntry("b", client)}");
        Await(
            () => NeighbourEntry("client", vip).Contains(MacOf("a"), StringComparison.Ordinal),
            () => $"the client knows a: {NeighbourEntry("client", vip)}");

        // From here on the client receives only frames sent to its own hardware address.
        Nft("add table netdev deaf");
        Nft("add chain netdev deaf in { type filter hook ingress device eth0 priority 0 ; }");
        Nft($"add rule netdev deaf in meta protocol {kind} ether daddr & 01:00:00:00:00:00 == 01:00:00:00:00:00 drop");
        LabNetwork.SetCable("a", plugged: false);
        b.AwaitState(VipState.Master);
        Await(
            () => NeighbourEntry("client", vip).Contains(MacOf("b"), StringComparison.Ordinal),
            () => $"the client knows b: {NeighbourEntry("client", vip)}");
    }

    [Fact]
    public void Unresponsive_gateway_is_reported()
    {
        using var hosts = LabFixture.Hosts(("a", "10.77.0.11/24"));
        Shell.Run("ip", "-n", LabNetwork.NamespaceOf("a"), "route", "add", "default", "via", "10.77.0.1");
        Shell.Run("ip", "-n", LabNetwork.NamespaceOf("a"), "neigh", "add", "10.77.0.1", "lladdr", "02:00:00:00:00:aa", "dev", "eth0");
        using var a = On("a").Open(200, WithVerify(Settings()));
        Await(() => a.Transitions.Any(transition => transition.Remark is not null), () => "the remark");
        Assert.Equal(
            $"gateway 10.77.0.1 at 02:00:00:00:00:aa does not answer {Vip}; it may still send to the former owner",
            a.Transitions.First(transition => transition.Remark is not null).Remark);
    }

    private static VipSettings WithVerify(VipSettings vip) => vip with { Garp = vip.Garp with { Verify = 3 } };

    private static void Nft(string command) => Shell.Run("ip", "netns", "exec", LabNetwork.NamespaceOf("client"), "nft", command);

    private static string NeighbourEntry(string host, string address) =>
        Shell.Run("ip", "-n", LabNetwork.NamespaceOf(host), "neigh", "show", "to", address);
}
