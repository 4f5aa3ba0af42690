using HaActors.Lab.Network.Rough;
using HaActors.Lab.Scenarios;
using HaActors.Lab.Tests.Redundancy.Interop;
using static HaActors.Lab.Tests.Redundancy.EngineUnderTest;

namespace HaActors.Lab.Tests.Redundancy;

/// <summary>Runs keepalived with the highest or second-highest priority among three routers of a VRID, on a faulty network.</summary>
[Collection(LabCollection.Name)]
[Trait("Tier", "Release")]
public sealed class ChaosTests(ITestOutputHelper output)
{
    private static readonly TimeSpan Interval = TimeSpan.FromMilliseconds(50);      // Dialect.Settings
    private static readonly TimeSpan StepDuration = TimeSpan.FromSeconds(1);

    [Theory]
    [InlineData(220)]
    [InlineData(150)]
    public void Network_faults_cause_no_lasting_dual_master_with_keepalived(int priority)
    {
        Keepalived.Require();
        using var hosts = LabFixture.Hosts(("a", "10.77.0.11/24"), ("b", "10.77.0.12/24"), ("c", "10.77.0.13/24"));
        using var network = FaultInjectingSwitch.Start(["a", "b", "c"], [(Vip, 51)], seed: priority, externalRouter: "b");
        using var a = On("a").Open(200, VrrpVariant.Vrrp3.Settings());
        using var c = On("c").Open(100, VrrpVariant.Vrrp3.Settings());
        using var keepalived = Keepalived.On("b", priority, VrrpVariant.Vrrp3);
        var best = priority > 200 ? "b" : "a";
        Await(() => Holders("a", "b", "c") == best, () => $"{best} holds the address alone");
        Await(() => keepalived.Log.Contains("STATE", StringComparison.Ordinal), () => "keepalived takes part");
        network.TakeConflicts();

        var run = new ChaosRun(network, _ => Interval);
        foreach (var step in ChaosStep.ForHost("b", "a").Skip(2).Concat([ChaosStep.Isolate("a"), .. ChaosStep.Everywhere.Skip(2)]))
        {
            run.Inject(step, StepDuration);
            Assert.True(run.Heal(step, TimeSpan.FromSeconds(60)), $"one answer each after {step.Name}");
            output.WriteLine($"{step.Name}: {run.Summarize(step.Name)}; afterwards {run.Summarize($"after {step.Name}")}");
        }

        Assert.Empty(run.Violations);
        Await(() => Holders("a", "b", "c") == best, () => $"{best} holds the address alone");
    }
}
