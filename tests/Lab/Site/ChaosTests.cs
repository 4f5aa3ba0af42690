using HaActors.Lab.Network;
using HaActors.Lab.Network.Rough;
using HaActors.Lab.Scenarios;
using HaActors.Lab.Sites;

namespace HaActors.Lab.Tests.Site;

/// <summary>
/// Injects network faults between three nodes with three addresses. Two nodes that can reach each other must not both keep replying for one
/// address; <see cref="ArpConflict"/> defines how long the protocol allows it. <c>./ha lab chaos</c> runs the full, longer
/// version.
/// </summary>
[Collection(LabCollection.Name)]
[Trait("Tier", "Release")]
public sealed class ChaosTests(ITestOutputHelper output)
{
    private static readonly TimeSpan StepDuration = TimeSpan.FromSeconds(2);
    private static readonly TimeSpan HealTimeout = TimeSpan.FromSeconds(60);

    [Fact]
    public void Network_faults_cause_no_lasting_dual_master()
    {
        using var site = new SiteUnderTest(nodes: 3, addresses: ChaosVip.All.Count, slowTimers: false);
        LabSite.ShortenDownAfter();
        site.Lab.Configure(ChaosVip.Lines);
        using var network = FaultInjectingSwitch.Start(
            ["h1", "h2", "h3", "client", "watcher"], [.. site.Lab.Addresses.Select((address, i) => (address, (byte)(51 + i)))], seed: 51);
        foreach (var node in site.Lab.Nodes)
            node.Start();
        site.Await("one even cluster", () => LabSite.IsOneCluster([.. site.Lab.Nodes]) && site.Lab.IsBalanced([.. site.Lab.Nodes]));
        network.TakeConflicts();

        var run = new ChaosRun(network, ChaosVip.CreateIntervalLookup(site.Lab.Addresses), new NodeStallMonitor(site.Lab.Nodes));
        foreach (var step in ChaosStep.ForHost("h1", "h2").Skip(2).Concat(ChaosStep.Everywhere.Take(2)))
        {
            run.Inject(step, StepDuration);
            Assert.True(run.Heal(step, HealTimeout), $"one answer each after {step.Name}");
            output.WriteLine($"{step.Name}: {run.Summarize(step.Name)}; afterwards {run.Summarize($"after {step.Name}")}");
        }

        foreach (var (vip, i) in ChaosVip.All.Select((vip, i) => (vip, i)))
            output.WriteLine($"{vip.Description}: {run.Summarize(address: site.Lab.Addresses[i])}");
        output.WriteLine($"nodes that were held up themselves explain {run.LongestStall.TotalMilliseconds:0} ms at most");
        Assert.True(run.Violations.Count == 0, string.Join('\n', run.Violations));
    }
}
