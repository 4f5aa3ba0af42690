using HaActors.Lab.Network;
using HaActors.Lab.Sites;

namespace HaActors.Lab.Scenarios;

/// <summary>
/// Kills the previous or the new owner at a random moment during a planned move. The survivors must serve the address immediately, and the
/// move must leave no state behind. HA_LAB_SEED reproduces the timing.
/// </summary>
internal static class CrashDuringMove
{
    public const int Nodes = 3;
    public const int Addresses = 3;

    private const int Trials = 20;
    private const int Connections = 20;

    // The longest delay before the kill, counted from when the first node applies the new placement plan. It is slightly more than a move
    // takes on an idle machine.
    private static readonly TimeSpan MaxKillDelay = TimeSpan.FromMilliseconds(200);
    private static readonly TimeSpan WaitTimeout = TimeSpan.FromSeconds(90);

    public static void Run(ScenarioReporter reporter, LabSite site)
    {
        var handoverState = site.DumpHandoverState();
        // Turn flap detection off, because this many crashes within minutes would mark a node as flapping.
        site.Configure("ha.placement.flap-threshold = 0");
        ThreeNodes.Start(reporter, site);
        reporter.Await(
            WaitTimeout, "servers have passed their checks", () => site.Addresses.All(address => LabSite.Fetch(address) is not null));
        var seed = int.TryParse(Environment.GetEnvironmentVariable("HA_LAB_SEED"), out var given) ? given : Random.Shared.Next();
        var random = new Random(seed);
        reporter.Step($"A crash during a planned move; HA_LAB_SEED={seed} repeats the timing");
        for (var trial = 0; trial < Trials; trial++)
        {
            var owner = site.GetNode(site.ReadHolders()[site.Addresses[0]]);
            var newOwner = site.Nodes.Where(node => node != owner).ElementAt(random.Next(site.Nodes.Count - 1));
            RunTrial(reporter, site, owner, newOwner, random.Next(2) == 0 ? owner : newOwner, MaxKillDelay * random.NextDouble());
            reporter.Await(
                WaitTimeout, "no rule, route, loopback address, filter or setting is left",
                () => site.DumpHandoverState() == handoverState);
        }
    }

    private static void RunTrial(ScenarioReporter reporter, LabSite site, LabNode owner, LabNode newOwner, LabNode victim, TimeSpan delay)
    {
        var living = site.Nodes.Where(node => node != victim).ToList();
        var commandNode = living.First(node => node != owner && node != newOwner);
        var load = LabSite.StartLoad([site.Addresses[0]], Connections, lifetime: null);
        reporter.Await(WaitTimeout, "connections are open", () => load.Opened >= Connections);
        var before = CountPinLogLines(site);
        var moveCommand = Task.Run(() => commandNode.Pbm("vip", "move", "-vip", "v1", "-node", newOwner.Name));
        reporter.Require(WaitTimeout, $"a plan moves v1 from {owner.Name} to {newOwner.Name}", () => CountPinLogLines(site) > before);
        Thread.Sleep(delay);
        victim.Kill();
        reporter.Await(
            TimeSpan.FromSeconds(5),
            $"{victim.Name}, the {(victim == owner ? "old" : "new")} owner, killed after {delay.TotalMilliseconds:0} ms: "
            + "the remaining nodes hold every address",
            () =>
                site.VipsOn(victim).Count == 0 && site.ReadHolders().Count == site.Addresses.Count);
        reporter.Await(WaitTimeout, "v1 is served", () => LabSite.Fetch(site.Addresses[0]) is not null);
        moveCommand.Wait();
        var result = load.Stop();
        reporter.Log($"{result.Errors.Count} of {Connections} connections broke");
        reporter.Require(WaitTimeout, "the cluster has removed the killed node", () => LabSite.IsOneCluster(living));
        commandNode.Pbm("vip", "release", "-vip", "v1");
        victim.Start();
        RollingRestart.AwaitStable(reporter, site, site.Nodes);
    }

    private static int CountPinLogLines(LabSite site) =>
        site.Nodes.Sum(node =>
            File.ReadLines(node.Log).Count(line =>
                line.Contains("v1: priority", StringComparison.Ordinal) && line.Contains("pinned to", StringComparison.Ordinal)));
}
