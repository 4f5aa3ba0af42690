using System.Diagnostics;
using HaActors.Lab.Network;
using HaActors.Lab.Tests.Redundancy.Interop;
using HaActors.Net.Redundancy;
using static HaActors.Lab.Tests.Redundancy.EngineUnderTest;

namespace HaActors.Lab.Tests.Redundancy;

/// <summary>Tests the VRRP address owner role and the startup delay against keepalived.</summary>
public sealed class OwnerTests
{
    [Fact]
    public void Address_owner_preempts_keepalived_immediately_and_keeps_the_address_after_exit()
    {
        using var hosts = Hosts();
        using var keepalived = Keepalived.On("b", 254, VrrpVariant.Vrrp3);
        Await(() => Holders("b") == "b", () => "keepalived is Master");
        Shell.Run("ip", "-n", LabNetwork.NamespaceOf("a"), "addr", "add", $"{Vip}/24", "dev", "eth0");
        using (var a = On("a").Open(100, Settings(preempt: false) with { AddressOwner = true, IsAddressOwner = true }))
        {
            a.AwaitState(VipState.Master);
            Assert.Equal(("startup", (byte)255), (a.Transitions.Last().Cause, a.Transitions.Last().Priority));
            Await(() => Holders("b").Length == 0, () => "keepalived gave it up");
        }

        Await(() => Holders("b") == "b", () => "keepalived has it again");
        Assert.Contains(
            "valid_lft forever",
            Shell.Run("ip", "-n", LabNetwork.NamespaceOf("a"), "addr", "show", "dev", "eth0", "to", Vip),
            StringComparison.Ordinal);
    }

    [Fact]
    public void Engine_yields_to_keepalived_with_priority_255()
    {
        using var hosts = Hosts();
        using var a = On("a").Open(254);
        a.AwaitState(VipState.Master);
        using var keepalived = Keepalived.On("b", 255, VrrpVariant.Vrrp3);
        a.AwaitState(VipState.Backup);
        Assert.Equal("higher priority heard", a.Transitions.Last().Cause);
        Await(() => Holders("a", "b") == "b", () => "keepalived holds the address alone");
    }

    [Fact]
    public void Node_preempts_keepalived_only_after_its_startup_delay()
    {
        using var hosts = Hosts();
        using var keepalived = Keepalived.On("b", 100, VrrpVariant.Vrrp3);
        Await(() => Holders("b") == "b", () => "keepalived is Master");
        var delay = TimeSpan.FromSeconds(2);
        var since = Stopwatch.GetTimestamp();
        using var a = On("a").Open(200, Settings() with { StartupDelay = delay });
        a.AwaitState(VipState.Master);
        Assert.True(Stopwatch.GetElapsedTime(since, a.Transitions.Last().Timestamp) > delay);
        Assert.Equal("preempted", a.Transitions.Last().Cause);
        Await(() => Holders("a", "b") == "a", () => "we hold the address alone");
    }

    private static IDisposable Hosts()
    {
        LabFixture.Require();
        Keepalived.Require();
        return LabFixture.Hosts(("a", "10.77.0.11/24"), ("b", "10.77.0.12/24"));
    }
}
