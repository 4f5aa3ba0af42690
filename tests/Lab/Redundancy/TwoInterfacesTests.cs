using HaActors.Lab.Network;
using HaActors.Net.Redundancy;
using static HaActors.Lab.Tests.Redundancy.EngineUnderTest;

namespace HaActors.Lab.Tests.Redundancy;

/// <summary>A machine with two interfaces on one network.</summary>
[Collection(LabCollection.Name)]
public sealed class TwoInterfacesTests
{
    [Theory]
    [InlineData(false)]
    [InlineData(true)]      // the kernel replies through the other interface, which first sends ARP requests for the clients
    public void Vip_resolves_only_to_the_mac_of_its_own_interface_and_shutdown_leaves_no_kernel_state(bool otherFirst)
    {
        using var hosts = LabFixture.Hosts(("a", "10.77.0.11/24"), ("client", "10.77.0.1/24"));
        Assert.SkipUnless(File.Exists("/usr/sbin/nft"), "needs nft: Debian package nftables");
        LabNetwork.Connect("a", "eth1", "10.77.0.12/24", network: "eth0");
        if (otherFirst)
        {
            Ip("a", "addr", "del", "10.77.0.11/24", "dev", "eth0");
            Ip("a", "addr", "add", "10.77.0.11/24", "dev", "eth0");
        }

        var before = LabNetwork.DumpHandoverState("a");
        using (var a = On("a").Open(100))
        {
            a.AwaitState(VipState.Master);
            for (var i = 0; i < 5; i++)
            {
                Ip("client", "neigh", "flush", "dev", "eth0");
                Ip("a", "neigh", "flush", "all");
                TriggerNeighbourLookup("client", Vip);
                TriggerNeighbourLookup("a", "10.77.0.1", from: Vip);
                Await(() => ClientNeighbourEntry().Contains("lladdr", StringComparison.Ordinal), () => "the client finds the VIP");
                Thread.Sleep(100);
                Assert.Contains(MacOf("a"), ClientNeighbourEntry(), StringComparison.Ordinal);
            }
        }

        Assert.Equal(before, LabNetwork.DumpHandoverState("a"));
    }

    private static string ClientNeighbourEntry() => Ip("client", "neigh", "show", "to", Vip);

    private static string Ip(string host, params string[] arguments) => Shell.Run("ip", ["-n", LabNetwork.NamespaceOf(host), .. arguments]);
}
