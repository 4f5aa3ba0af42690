using HaActors.Lab.Network;
using HaActors.Lab.Network.Rough;
using HaActors.Lab.Sites;

namespace HaActors.Lab.Scenarios;

/// <summary>
/// Runs three nodes, plus keepalived for one address, on a network with loss, delay and cuts. Checks that two connected hosts never keep
/// replying for the same address (<see cref="ArpConflict"/>).
/// </summary>
internal static class Chaos
{
    public const int Nodes = 3;
    public static readonly int Addresses = ChaosVip.All.Count;

    private const int Rounds = 3;
    private const string KeepalivedHost = "watcher";
    private const string KeepalivedAddress = "10.77.0.2";
    private static readonly TimeSpan StepDuration = TimeSpan.FromSeconds(6);
    private static readonly TimeSpan WaitTimeout = TimeSpan.FromSeconds(60);
    private static readonly TimeSpan[] ClockOffsets =
        [TimeSpan.FromDays(1), TimeSpan.FromHours(-1), TimeSpan.FromDays(-400), TimeSpan.Zero];

    public static void Run(ScenarioReporter reporter, LabSite site)
    {
        var seed = Random.Shared.Next();
        var names = site.Nodes.Select(node => node.Name).ToList();
        reporter.Log($"seed {seed}");
        using var network = FaultInjectingSwitch.Start(
            [.. names, "client", KeepalivedHost],
            [.. site.Addresses.Select((address, i) => (address, (byte)(51 + i)))],
            seed,
            externalRouter: KeepalivedHost);
        var clocks = SteppedClock.Library is null ? [] : site.Nodes.Select(SteppedClock.AttachTo).ToList();
        LabSite.ShortenDownAfter();
        site.Configure(ChaosVip.Lines);
        ThreeNodes.Start(reporter, site);
        network.TakeConflicts();

        var run = new ChaosRun(network, ChaosVip.CreateIntervalLookup(site.Addresses), new NodeStallMonitor(site.Nodes));
        StepClocks(reporter, site, run, clocks);
        RunRounds(reporter, site, run, names, network);
        if (TryStartKeepalived(reporter, site) is { } keepalived)
        {
            // Priority 253 is just below the planned owner's 254, so keepalived takes the address whenever the owner's adverts stop
            // arriving.
            reporter.Step("keepalived joins as second router of the first address");
            RunRounds(reporter, site, run, [.. names, KeepalivedHost], network);
            keepalived.Dispose();
        }

        reporter.Step("Summary");
        reporter.Log($"{run.Summarize()}; node stalls account for at most {run.LongestStall.TotalMilliseconds:0} ms");
        foreach (var (vip, i) in ChaosVip.All.Select((vip, i) => (vip, i)))
            reporter.Log($"{site.Addresses[i]}, {vip.Description}: {run.Summarize(address: site.Addresses[i])}");
    }

    private static void RunRounds(ScenarioReporter reporter, LabSite site, ChaosRun run, List<string> members, FaultInjectingSwitch network)
    {
        for (var round = 0; round < Rounds; round++)
        {
            var (host, other) = (members[^(1 + (round % members.Count))], members[(members.Count + 1 - round) % members.Count]);
            other = other == host ? members.First(name => name != host) : other;
            foreach (var step in ChaosStep.ForHost(host, other).Concat(ChaosStep.Everywhere))
                RunStep(reporter, run, step, () => run.Inject(step, StepDuration));
        }

        network.SetFaults(ChaosStep.NoFaults.Fault);
        reporter.Await(
            TimeSpan.FromMinutes(3), "the nodes form one balanced cluster again",
            () => site.Nodes.All(node =>
                node.ShowTable("node") is var rows && rows.Count == site.Nodes.Count && rows.All(row => row["status"] == "up")));
    }

    private static void StepClocks(ScenarioReporter reporter, LabSite site, ChaosRun run, List<SteppedClock> clocks)
    {
        if (clocks.Count == 0)
        {
            reporter.Log("skipping clock steps: libfaketime is not installed");
            return;
        }

        var holders = site.ReadHolders();
        RunStep(reporter, run, new ChaosStep("wall clock steps", ChaosStep.NoFaults.Fault), () =>
        {
            for (var i = 0; i < ClockOffsets.Length * clocks.Count; i++)
            {
                clocks[i % clocks.Count].Step(ClockOffsets[i % ClockOffsets.Length]);
                run.Inject(ChaosStep.NoFaults, SteppedClock.Delay);
            }
        });
        reporter.Check(holders.OrderBy(pair => pair.Key).SequenceEqual(site.ReadHolders().OrderBy(pair => pair.Key)), "no address moved");
    }

    private static void RunStep(ScenarioReporter reporter, ChaosRun run, ChaosStep step, Action play)
    {
        reporter.Step(step.Name);
        var before = run.Violations.Count;
        play();
        reporter.Check(run.Heal(step, WaitTimeout), "then every address has one owner");
        reporter.Log($"meanwhile {run.Summarize(step.Name)}; afterwards {run.Summarize($"after {step.Name}")}");
        foreach (var broken in run.Violations.Skip(before))
            reporter.Check(false, broken);

        reporter.Check(run.Violations.Count == before, "dual ownership between connected machines stayed within the protocol's bound");
    }

    private static LabRouter? TryStartKeepalived(ScenarioReporter reporter, LabSite site)
    {
        if (LabKeepalived.IsInstalled)
        {
            return LabKeepalived.Start(
                KeepalivedHost,
                3,
                $"mcast_src_ip {KeepalivedAddress}\nvirtual_router_id 51\npriority 253\nadvert_int 0.05\nvirtual_ipaddress {{\n"
                + $"{site.Addresses[0]}/24\n}}");
        }

        reporter.Log("skipping keepalived: it is not installed");
        return null;
    }
}
