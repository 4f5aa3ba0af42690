using HaActors.Net.Model.Vips;
using HaActors.Net.Redundancy;
using static HaActors.Lab.Tests.Redundancy.EngineUnderTest;

namespace HaActors.Lab.Tests.Redundancy.Interop;

/// <summary>Runs our engine (a) and FRR's vrrpd (b) as the two routers of one VRID, in both roles.</summary>
public sealed class FrrTests
{
    public static TheoryData<VrrpVariant> Variants => [VrrpVariant.Vrrp3, VrrpVariant.Vrrp3V6];

    [Theory]
    [MemberData(nameof(Variants))]
    public void Frr_with_lower_priority_yields_the_vip_and_takes_over_when_the_engine_releases_it(VrrpVariant variant)
    {
        using var hosts = Hosts(variant);
        using var frr = Frr.On("b", 100, variant);
        Await(() => frr.IsMaster && frr.Log.Contains("Backup -> Master", StringComparison.Ordinal), () => "FRR is Master");
        using var a = On("a").Open(200, Settings(variant));
        a.AwaitState(VipState.Master);
        Assert.Equal("preempted", a.Transitions.Last().Cause);
        Await(() => !frr.IsMaster && variant.Holders("a") == "a", () => "we hold the address alone");
        a.Engine.SetPriority("web", 50, "plan");
        Await(() => frr.IsMaster && variant.Holders("a") == "", () => "FRR took it from us");
        a.Engine.SetPriority("web", 200, "plan");
        Await(() => !frr.IsMaster && variant.Holders("a") == "a", () => "we took it back");
        Assert.Empty(a.DropReasons);
        a.Engine.Close("web", "test");
        Await(() => frr.IsMaster && variant.Holders("a") == "", () => "FRR holds the address alone");
    }

    [Theory]
    [MemberData(nameof(Variants))]
    public void Engine_yields_to_frr_with_higher_priority_and_takes_over_when_frr_is_killed(VrrpVariant variant)
    {
        using var hosts = Hosts(variant);
        using var a = On("a").Open(100, Settings(variant));
        a.AwaitState(VipState.Master);
        using var frr = Frr.On("b", 200, variant);
        a.AwaitState(VipState.Backup);
        Assert.Equal("higher priority heard", a.Transitions.Last().Cause);
        Await(() => frr.IsMaster && variant.Holders("a") == "", () => "FRR holds the address alone");
        frr.Kill();
        a.AwaitState(VipState.Master);
        Assert.Equal("masterNoResponse", a.Transitions.Last().Cause);
        Assert.Empty(a.DropReasons);
    }

    [Theory]
    [MemberData(nameof(Variants))]
    public void Engine_takes_over_immediately_when_frr_stops(VrrpVariant variant)
    {
        using var hosts = Hosts(variant);
        using var frr = Frr.On("b", 200, variant);
        Await(() => frr.Log.Contains("Backup -> Master", StringComparison.Ordinal), () => "FRR is Master");
        using var a = On("a").Open(100, Settings(variant));
        Await(() => a.Engine.Counters.AdvertsReceived > 3, () => "its adverts");
        frr.Stop();
        a.AwaitState(VipState.Master);
        Assert.Equal("priority", a.Transitions.Last().Cause);
    }

    [Theory]
    [MemberData(nameof(Variants))]
    public void Captured_adverts_of_frr_equal_ours_field_by_field(VrrpVariant variant)
    {
        using var hosts = Hosts(variant);
        variant.AssertSameAdverts(() => Frr.On("b", 100, variant), variant.Addresses[^1]);
    }

    /// <summary>FRR does not add a link-local address to its adverts, and it compares received addresses with its own.</summary>
    private static VipSettings Settings(VrrpVariant variant) => variant.Settings() with { Addresses = [variant.Addresses[^1]] };

    private static IDisposable Hosts(VrrpVariant variant)
    {
        LabFixture.Require();
        Frr.Require();
        return variant.Hosts();
    }
}
