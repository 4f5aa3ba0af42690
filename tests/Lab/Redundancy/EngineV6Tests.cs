using HaActors.Lab.Network;
using HaActors.Lab.Tests.Redundancy.Interop;
using HaActors.Net.Link;
using HaActors.Net.Redundancy;
using static HaActors.Lab.Tests.Redundancy.EngineUnderTest;

namespace HaActors.Lab.Tests.Redundancy;

/// <summary>Tests two engines with IPv6 VIPs.</summary>
public sealed class EngineV6Tests
{
    [Fact]
    public void Ipv4_and_ipv6_addresses_fail_over_together_and_the_client_learns_the_new_mac()
    {
        using var hosts = LabFixture.Hosts(("a", "10.77.0.11/24"), ("b", "10.77.0.12/24"), ("client", "10.77.0.1/24"));
        VrrpVariant.EnableV6("client", "2001:db8:77::1");
        using var a = On("a").Open(200, DualStackSettings());
        a.AwaitState(VipState.Master);
        using var b = On("b").Open(100, DualStackSettings());
        Await(() => b.Engine.Counters.AdvertsReceived > 3, () => "adverts");
        Assert.Equal(("a", "a"), (Holders("a", "b"), HoldersV6("a", "b")));
        TriggerNeighbourLookup("client", VipV6);
        Await(() => NeighbourEntry().Contains(MacOf("a"), StringComparison.Ordinal), () => $"the client knows a: {NeighbourEntry()}");

        LabNetwork.SetCable("a", plugged: false);
        b.AwaitState(VipState.Master);
        Await(() => NeighbourEntry().Contains(MacOf("b"), StringComparison.Ordinal), () => $"the client knows b: {NeighbourEntry()}");
        Await(() => (Holders("a", "b"), HoldersV6("a", "b")) == ("b", "b"), () => "both addresses moved");
    }

    [Fact]
    public void Node_leaves_an_ipv6_vip_to_its_backup_while_it_lacks_the_route_to_the_subnet()
    {
        using var hosts = LabFixture.Hosts(("a", "10.77.0.11/24"), ("b", "10.77.0.12/24"));
        VrrpVariant.EnableV6("a", "2001:db8:77::11");
        using var a = On("a").Open(200, VrrpVariant.Vrrp3V6.Settings());
        a.AwaitState(VipState.Master);
        using var b = On("b").Open(100, VrrpVariant.Vrrp3V6.Settings());
        Await(() => b.Engine.Counters.AdvertsReceived > 3, () => "adverts");

        Shell.Run("ip", "-n", LabNetwork.NamespaceOf("a"), "route", "del", "2001:db8:77::/64", "dev", "eth0");
        Await(() => VrrpVariant.Vrrp3V6.Holders("a", "b") == "b", () => "b holds it alone");
        Shell.Run("ip", "-n", LabNetwork.NamespaceOf("a"), "route", "add", "2001:db8:77::/64", "dev", "eth0");
        Await(() => VrrpVariant.Vrrp3V6.Holders("a", "b") == "a", () => "a holds it alone");
    }

    [Fact]
    [Trait("Tier", "Gate")]
    public void Ipv6_vip_returns_to_the_master_after_a_link_failure_and_is_not_left_tentative()
    {
        using var hosts = LabFixture.Hosts(("a", "10.77.0.11/24"), ("b", "10.77.0.12/24"));
        LabNetwork.SetDuplicateDetection("a", isOn: true);
        using var a = On("a").Open(200, VrrpVariant.Vrrp3V6.Settings());
        a.AwaitState(VipState.Master);
        using var b = On("b").Open(100, VrrpVariant.Vrrp3V6.Settings());
        Await(() => b.Engine.Counters.AdvertsReceived > 3, () => "adverts");
        Shell.Run("ip", "-n", LabNetwork.NamespaceOf("a"), "link", "set", "eth0", "down");
        b.AwaitState(VipState.Master);
        Shell.Run("ip", "-n", LabNetwork.NamespaceOf("a"), "link", "set", "eth0", "up");
        a.AwaitState(VipState.Master);
        Await(() => VrrpVariant.Vrrp3V6.Holders("a", "b") == "a", () => "a holds it alone");
        Assert.Empty(b.DropReasons);
        Assert.DoesNotContain(
            "tentative",
            Shell.Run("ip", "-n", LabNetwork.NamespaceOf("a"), "addr", "show", "dev", "eth0", "to", VipV6),
            StringComparison.Ordinal);
    }

    [Fact]
    public void Returning_vrrp_address_owner_recovers_from_failed_duplicate_address_detection()
    {
        using var hosts = LabFixture.Hosts(("a", "10.77.0.11/24"), ("b", "10.77.0.12/24"));
        LabNetwork.SetDuplicateDetection("a", isOn: true);
        using var b = On("b").Open(100, VrrpVariant.Vrrp3V6.Settings());
        b.AwaitState(VipState.Master);
        Shell.Run("ip", "-n", LabNetwork.NamespaceOf("a"), "addr", "add", $"{VipV6}/64", "dev", "eth0");
        Await(() => Own().Contains("dadfailed", StringComparison.Ordinal), () => $"b's answer to duplicate address detection: {Own()}");
        Await(IsSettled, () => "no detection is awaited although the address stays tentative");
        using var a = On("a").Open(100, VrrpVariant.Vrrp3V6.Settings() with { AddressOwner = true, IsAddressOwner = true });
        a.AwaitState(VipState.Master);
        b.AwaitState(VipState.Backup);
        Assert.DoesNotContain("tentative", Own(), StringComparison.Ordinal);
        Assert.Contains("valid_lft forever", Own(), StringComparison.Ordinal);

        static string Own() => Shell.Run("ip", "-n", LabNetwork.NamespaceOf("a"), "addr", "show", "dev", "eth0", "to", VipV6);

        static bool IsSettled()
        {
            var isSettled = false;
            NamespaceThread.Start("a", () => isSettled = InterfaceInfo.Find("eth0")!.IsDuplicateDetectionDone).Join();
            return isSettled;
        }
    }

    [Fact]
    public void Carp_backup_over_ipv6_takes_over_when_the_master_shuts_down()
    {
        var vip = CarpSettings() with { Addresses = VrrpVariant.Vrrp3V6.Addresses };
        using var hosts = VrrpVariant.Vrrp3V6.Hosts();
        using var a = On("a").Open(254, vip);
        a.AwaitState(VipState.Master);
        using var b = On("b").Open(253, vip);
        Await(() => b.Engine.Counters.AdvertsReceived > 1, () => "adverts");
        a.Engine.Close("web", "test");
        b.AwaitState(VipState.Master);
        Await(() => VrrpVariant.Vrrp3V6.Holders("a", "b") == "b", () => "b holds it alone");
        Assert.Empty(b.DropReasons);
    }

    private static string NeighbourEntry() => Shell.Run("ip", "-n", LabNetwork.NamespaceOf("client"), "-6", "neigh", "show", "to", VipV6);
}
