using HaActors.Lab.Network;
using HaActors.Net.Redundancy;
using static HaActors.Lab.Tests.Redundancy.EngineUnderTest;

namespace HaActors.Lab.Tests.Redundancy.Interop;

/// <summary>
/// Runs our engine (a) and keepalived (b) as the two routers of one VRID, in both roles. Each variant that both support has its own
/// subclass so that they run in parallel, because version 2 sends only one advert per second.
/// </summary>
public abstract class KeepalivedTests(VrrpVariant variant)
{
    [Fact]
    public void Keepalived_with_lower_priority_yields_the_vip_and_takes_over_when_the_engine_releases_it()
    {
        using var hosts = Hosts();
        using var keepalived = Keepalived.On("b", 100, variant);
        Await(() => variant.Holders("b") == "b", () => "keepalived is Master");
        using var a = On("a").Open(200, variant.Settings());
        a.AwaitState(VipState.Master);
        Assert.Equal("preempted", a.Transitions.Last().Cause);
        Await(() => variant.Holders("a", "b") == "a", () => "we hold the address alone");
        Assert.Empty(a.DropReasons);
        a.Engine.Close("web", "test");
        Await(() => variant.Holders("a", "b") == "b", () => "keepalived holds the address alone");
    }

    [Fact]
    public void Engine_yields_to_keepalived_with_higher_priority_and_takes_over_when_keepalived_stops()
    {
        using var hosts = Hosts();
        using var a = On("a").Open(100, variant.Settings());
        a.AwaitState(VipState.Master);
        using var keepalived = Keepalived.On("b", 200, variant);
        a.AwaitState(VipState.Backup);
        Assert.Equal("higher priority heard", a.Transitions.Last().Cause);
        if (!variant.V6 || variant.Unicast)
            Assert.Equal(variant.Host("b"), $"{a.Transitions.Last().Owner}");
        Await(() => variant.Holders("a", "b") == "b", () => "keepalived holds the address alone");
        keepalived.Stop();
        a.AwaitState(VipState.Master);
        Assert.True(
            a.Transitions.Last().Cause == "priority",
            $"{string.Join('\n', a.Transitions)}\ndropped: {string.Join(' ', a.DropReasons)}\n{keepalived.Log}");
        Assert.Equal("a", variant.Holders("a", "b"));
        Assert.Empty(a.DropReasons);
    }

    [Fact]
    public void Engine_takes_over_when_keepalived_is_killed()
    {
        using var hosts = Hosts();
        using var keepalived = Keepalived.On("b", 200, variant);
        Await(() => variant.Holders("b") == "b", () => "keepalived is Master");
        using var a = On("a").Open(100, variant.Settings());
        Await(() => a.Engine.Counters.AdvertsReceived > 3, () => "its adverts");
        keepalived.Kill();
        a.AwaitState(VipState.Master);
        Assert.Equal("masterNoResponse", a.Transitions.Last().Cause);
    }

    [Fact]
    public void Keepalived_takes_over_while_our_link_is_down_and_yields_afterwards()
    {
        using var hosts = Hosts();
        using var a = On("a").Open(200, variant.Settings());
        a.AwaitState(VipState.Master);
        using var keepalived = Keepalived.On("b", 100, variant);
        Await(() => keepalived.Log.Contains("Entering BACKUP STATE", StringComparison.Ordinal), () => "keepalived follows us");
        LabNetwork.SetCable("a", plugged: false);
        Await(() => variant.Holders("a", "b") == "b", () => "keepalived holds the address alone");
        LabNetwork.SetCable("a", plugged: true);
        Await(() => variant.Holders("a", "b") == "a", () => "we hold the address alone");
    }

    [Fact]
    [Trait("Tier", "Gate")]
    public void Changed_priority_moves_the_address_to_keepalived_and_back()
    {
        using var hosts = Hosts();
        using var a = On("a").Open(200, variant.Settings());
        a.AwaitState(VipState.Master);
        using var keepalived = Keepalived.On("b", 100, variant);
        a.Engine.SetPriority("web", 50, "plan");
        Await(() => variant.Holders("a", "b") == "b", () => "keepalived holds the address alone");
        a.Engine.SetPriority("web", 200, "plan");
        Await(() => variant.Holders("a", "b") == "a", () => "we hold the address alone");
        Assert.Empty(a.DropReasons);
    }

    [Fact]
    public void Captured_adverts_of_keepalived_equal_ours_field_by_field()
    {
        using var hosts = Hosts();
        variant.AssertSameAdverts(() => Keepalived.On("b", 100, variant));
    }

    protected IDisposable Hosts()
    {
        LabFixture.Require();
        Keepalived.Require();
        return variant.Hosts();
    }
}

public sealed class KeepalivedVrrp3Tests() : KeepalivedTests(VrrpVariant.Vrrp3);

public sealed class KeepalivedVrrp3UnicastTests() : KeepalivedTests(VrrpVariant.Vrrp3Unicast);

public sealed class KeepalivedVrrp3V6Tests() : KeepalivedTests(VrrpVariant.Vrrp3V6);

public sealed class KeepalivedVrrp3V6UnicastTests() : KeepalivedTests(VrrpVariant.Vrrp3V6Unicast);

public sealed class KeepalivedVrrp2UnicastTests() : KeepalivedTests(VrrpVariant.Vrrp2Unicast);

public sealed class KeepalivedVrrp2Tests() : KeepalivedTests(VrrpVariant.Vrrp2)
{
    [Fact]
    public void Adverts_from_keepalived_with_another_password_are_counted_and_ignored()
    {
        using var hosts = Hosts();
        using var keepalived = Keepalived.On("b", 200, VrrpVariant.Vrrp2, "live");
        Await(() => Holders("b") == "b", () => "keepalived is Master");
        using var a = On("a").Open(100, VrrpVariant.Vrrp2.Settings());
        a.AwaitState(VipState.Master);
        Await(() => a.Engine.Counters.DroppedByReason.GetValueOrDefault("BadAuthentication") > 1, () => "its adverts refused");
        Assert.Equal((VipState.Master, 0L), (a.State, a.Engine.Counters.AdvertsReceived));
    }
}
