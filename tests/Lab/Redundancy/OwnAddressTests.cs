using System.Collections.Concurrent;
using HaActors.Lab.Network;
using HaActors.Net.Link;
using HaActors.Net.Redundancy;
using static HaActors.Lab.Tests.Redundancy.EngineUnderTest;

namespace HaActors.Lab.Tests.Redundancy;

/// <summary>Tests how the node's own address interacts with the VIPs on the same interface.</summary>
[Collection(LabCollection.Name)]
public sealed class OwnAddressTests
{
    private const string Own = "10.77.0.11";

    /// <summary>Simulates a restart of the network service.</summary>
    [Fact]
    public void Restored_primary_address_of_a_node_is_used_as_source_address_and_survives_vip_removal()
    {
        using var hosts = LabFixture.Hosts(("a", $"{Own}/24"));
        using var a = On("a").Open(100);
        a.AwaitState(VipState.Master);
        Ip("addr", "flush", "dev", "eth0");
        Thread.Sleep(1000);
        Ip("addr", "add", $"{Own}/24", "dev", "eth0");
        Await(() => Holders("a") == "a", () => "the VIP");
        Assert.Contains($"src {Own} ", Ip("route", "get", "10.77.0.1"));
        a.Engine.Close("web", "test");
        a.AwaitState(VipState.Initialize);
        Assert.Equal("", Holders("a"));
        Assert.Contains(Own, LabNetwork.ReadAddresses("a"));
    }

    /// <summary>Without its own address the node has no route to the clients on its network.</summary>
    [Fact]
    public void Node_releases_the_vip_while_its_own_address_is_missing()
    {
        using var hosts = LabFixture.Hosts(("a", $"{Own}/24"), ("b", "10.77.0.12/24"));
        using var a = On("a").Open(200);
        a.AwaitState(VipState.Master);
        using var b = On("b").Open(100);
        b.AwaitState(VipState.Backup);
        var transitionCount = a.Transitions.Count;
        // Use one process: the delay between two could exceed the node's grace period.
        var replaced = Path.Combine(LabNetwork.StateFolder, "replaced");
        File.WriteAllText(replaced, $"addr del {Own}/24 dev eth0\naddr add {Own}/24 dev eth0\n");
        Ip("-batch", replaced);
        Thread.Sleep(500);
        Assert.Equal(transitionCount, a.Transitions.Count);      // replacing the address causes no transition
        Await(() => Ip("-4", "-br", "addr", "show", "dev", "eth0").Contains($"{Own}/24 {Vip}/32"), () => "the VIP after the own address");

        Ip("addr", "del", $"{Own}/24", "dev", "eth0");
        b.AwaitState(VipState.Master);
        Assert.Equal("b", Holders("a", "b"));
        a.AwaitState(VipState.Initialize);
        Assert.Contains("no IPv4 address to send adverts from", a.Transitions.Last().Cause, StringComparison.Ordinal);
        Ip("addr", "add", $"{Own}/24", "dev", "eth0");
        a.AwaitState(VipState.Master);
    }

    [Fact]
    public void Externally_removed_vip_is_restored_and_reported()
    {
        using var hosts = LabFixture.Hosts(("a", $"{Own}/24"));
        var losses = new ConcurrentQueue<KernelDriftEvents.Drift>();
        var driftEvents = new KernelDriftEvents();
        driftEvents.Lost += losses.Enqueue;
        using var a = On("a", driftEvents: driftEvents).Open(100);
        a.AwaitState(VipState.Master);
        Await(() => Holders("a") == "a", () => "the VIP");
        Ip("addr", "del", $"{Vip}/32", "dev", "eth0");
        Await(() => Holders("a") == "a" && !losses.IsEmpty, () => "the VIP again");
        Assert.Equal($"address {Vip} of VIP web on eth0", Assert.Single(losses).Description);
    }

    [Fact]
    public void Owner_keeps_the_vip_and_updates_its_clients_when_its_mac_address_changes()
    {
        const string Mac = "02:00:00:00:00:77";
        using var hosts = LabFixture.Hosts(("a", $"{Own}/24"), ("b", "10.77.0.12/24"));
        using var a = On("a").Open(100);
        a.AwaitState(VipState.Master);
        string[] neighbour = ["-n", LabNetwork.NamespaceOf("b"), "neigh"];
        Shell.Run("ip", [.. neighbour, "replace", $"{Vip}", "dev", "eth0", "lladdr", "02:00:00:00:00:76", "nud", "stale"]);

        Ip("link", "set", "eth0", "address", Mac);

        Await(() => Shell.Run("ip", [.. neighbour, "show", $"{Vip}"]).Contains(Mac, StringComparison.Ordinal), () => "the new MAC address");
        Assert.DoesNotContain(a.Transitions, transition => transition.From == VipState.Master);
    }

    private static string Ip(params string[] arguments) => Shell.Run("ip", ["-n", LabNetwork.NamespaceOf("a"), .. arguments]);
}
