using HaActors.Net.Redundancy;
using static HaActors.Lab.Tests.Redundancy.EngineUnderTest;

namespace HaActors.Lab.Tests.Redundancy.Interop;

/// <summary>Runs keepalived with VRRP version 2 and our engine with version 3, with the same ID and address.</summary>
public sealed class OtherVersionTests
{
    [Fact]
    public void Keepalived_with_another_vrrp_version_stays_the_only_owner_while_it_runs()
    {
        LabFixture.Require();
        Keepalived.Require();
        using var hosts = VrrpVariant.Vrrp2.Hosts();
        using var keepalived = Keepalived.On("b", 100, VrrpVariant.Vrrp2);
        Await(() => Holders("b") == "b", () => "keepalived is Master");

        using var a = On("a").Open(200);
        Await(
            () => a.Transitions.Any(step =>
                step.Remark?.StartsWith("10.77.0.12 advertises it with vrrp2", StringComparison.Ordinal) == true), () => "a remark");
        Assert.DoesNotContain(a.Transitions, step => step.To == VipState.Master);

        keepalived.Kill();
        a.AwaitState(VipState.Master);
        using var again = Keepalived.On("b", 100, VrrpVariant.Vrrp2);
        Await(() => Holders("a", "b") == "b", () => "keepalived holds the address alone");
    }
}
