using System.Diagnostics;
using HaActors.Lab.Network;
using HaActors.Lab.Tests.Redundancy.Interop;
using HaActors.Net.Redundancy;
using static HaActors.Lab.Tests.Redundancy.EngineUnderTest;

namespace HaActors.Lab.Tests.Redundancy;

/// <summary>Another machine holds the address without advertising it, like an owner with a long advert interval.</summary>
public sealed class SilentOwnerTests
{
    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public void Starting_backup_probes_for_an_existing_vip_owner_and_delays_its_takeover_if_it_gets_a_reply(bool v6)
    {
        using var hosts = LabFixture.Hosts(("a", "10.77.0.11/24"), ("b", "10.77.0.12/24"));
        Shell.Run("ip", "-n", LabNetwork.NamespaceOf("b"), "addr", "add", v6 ? $"{VipV6}/64" : $"{Vip}/24", "dev", "eth0", "nodad");
        using var a = On("a").Open(200, v6 ? VrrpVariant.Vrrp3V6.Settings() : Settings());
        a.AwaitState(VipState.Master);

        // The engine waits three intervals of 1 s. Without a reply it would use its own interval of 50 ms.
        var began = a.Transitions.Last(step => step.To == VipState.Backup).Timestamp;
        Assert.True(Stopwatch.GetElapsedTime(began, a.Transitions.Last().Timestamp) > TimeSpan.FromSeconds(2.9));
    }
}
