using System.Diagnostics;
using System.Globalization;
using HaActors.Lab.Measure;
using HaActors.Lab.Network;
using HaActors.Lab.Story;

namespace HaActors.Bench.Site;

/// <summary>A large site on one machine: whether its nodes cost what changes, and not what there is.</summary>
/// <param name="programs">Folder of haactors and pbm.</param>
internal sealed class SiteBench(string programs)
{
    private const double MostIdle = 5;      // percent of a core

    private static readonly TimeSpan LongestStart = TimeSpan.FromSeconds(5);
    private static readonly TimeSpan LongestReload = TimeSpan.FromSeconds(1);
    private static readonly TimeSpan Patience = TimeSpan.FromSeconds(90);
    private static readonly TimeSpan Calm = TimeSpan.FromSeconds(20);
    private static readonly TimeSpan Measured = TimeSpan.FromSeconds(30);

    private readonly StoryTeller _story = new();

    /// <returns>The exit status: 1 if a target was missed.</returns>
    public int Run()
    {
        if (!Environment.IsPrivilegedProcess)
            throw new BenchException("the nodes are network namespaces: run it as root");
        LabNetwork.Name = "habenchsite";
        LabNetwork.Remove();
        try
        {
            using var site = new BigSite(programs);
            Start(site);
            Idle(site, "idle");
            Reload(site);
            Move(site);
            Idle(site, "idle after planned moves");
            // Three such nodes wait for each other's processors: that they waited says nothing of the machine.
            return _story.End(share: default) ? 0 : 1;
        }
        finally
        {
            NodeLogs.Keep("site");
            LabNetwork.Remove();
        }
    }

    private void Start(BigSite site)
    {
        _story.Step("start");
        // Compiling this program's own looks would take a processor from the nodes.
        for (var looks = Stopwatch.StartNew(); looks.Elapsed < TimeSpan.FromSeconds(2);)
            _ = site.Spread();
        Machine.AwaitCalm();
        var sinceStart = Stopwatch.StartNew();
        foreach (var node in site.Nodes)
            node.Start();
        var took = _story.Require(Patience, $"every one of {BigSite.Vips} addresses has an owner", () =>
            !site.Nodes.All(node => node.IsRunning) || (site.HasOwners() && site.Spread().Sum() == BigSite.Vips));
        Judge("the nodes", took, site.Nodes.Sum(Cpu) / Environment.ProcessorCount, LongestStart);
        _story.Await(Patience, "the nodes share them evenly", () => site.Spread() is var spread && spread.Sum() == BigSite.Vips && spread.Max() - spread.Min() <= 1);
        _story.Await(Patience, $"each node has judged all {BigSite.Servers} servers", site.UsesAllServers);
        _story.Say(string.Create(CultureInfo.InvariantCulture, $"that was {sinceStart.Elapsed.TotalSeconds:0.0} s after the start"));
        Report(site, "start");
    }

    private void Idle(BigSite site, string name)
    {
        Thread.Sleep(Calm);
        _story.Step(name);
        var owners = site.Takeovers().Length;
        var before = site.Nodes.Select(node => node.Resources().CpuSeconds).ToArray();
        var clock = Stopwatch.StartNew();
        Thread.Sleep(Measured);
        for (var i = 0; i < before.Length; i++)
        {
            var percent = (site.Nodes[i].Resources().CpuSeconds - before[i]) / clock.Elapsed.TotalSeconds * 100;
            _story.Check(percent <= MostIdle, string.Create(CultureInfo.InvariantCulture, $"{site.Nodes[i].Name} takes {percent:0.0} % of a core, at most {MostIdle}"));
        }

        _story.Check(site.Takeovers().Length == owners, $"{site.Takeovers().Length - owners} addresses changed their owner");
    }

    private void Reload(BigSite site)
    {
        _story.Step("reload of one changed server");
        site.SetWeight(50);
        foreach (var node in site.Nodes)
        {
            var before = Cpu(node);
            LabNative.Signal(node.ProcessId, LabNative.SigHangUp);
            var took = _story.Await(Patience, $"{node.Name} has it in force", () => File.ReadLines(node.Log).Any(line => line.Contains("revision 2 is in force", StringComparison.Ordinal)));
            Judge(node.Name, took, Cpu(node) - before, LongestReload);
        }
    }

    private static double Cpu(LabNode node) => node.Resources().CpuSeconds;

    /// <param name="work">Seconds of CPU, of several nodes shared out to the processors. Much less than it took: they waited, or others had the machine.</param>
    private void Judge(string who, TimeSpan took, double work, TimeSpan limit) => _story.Check(took <= limit, string.Create(
        CultureInfo.InvariantCulture, $"{who} took {took.TotalSeconds:0.0} s, and {work:0.0} s of a processor's time; at most {limit.TotalSeconds:0} s"));

    private void Move(BigSite site)
    {
        _story.Step("planned moves");
        var crowd = ConnectionCrowd.Start(BigSite.Client, BigSite.Addresses, BigSite.Port, BigSite.Vips, null);
        _story.Await(Patience, $"{BigSite.Vips} connections are open", () => crowd.Opened >= BigSite.Vips);
        var before = site.Takeovers().ToHashSet();
        var moves = site.Spread()[0];
        site.Nodes[0].Pbm("node", "drain", "-node", site.Nodes[0].Name);
        _story.Await(Patience, $"{site.Nodes[0].Name} has handed over its {moves} addresses", () => site.Spread() is [0, var second, var third] && second + third == BigSite.Vips);
        Thread.Sleep(TimeSpan.FromSeconds(2));
        var result = crowd.Stop();
        _story.Check(result.Errors.Count == 0, $"{result.Errors.Count} errors over {result.Opened} long connections with {result.Exchanges} requests and {result.Shorts} short ones");
        foreach (var error in result.Errors.Take(10))
            _story.Say(error);
        var strange = site.Takeovers().Where(line => !before.Contains(line) && !line.Contains(": plan ", StringComparison.Ordinal)).ToArray();
        _story.Check(strange.Length == 0, $"{strange.Length} owners changed but by plan");
        foreach (var line in strange.Take(10))
            _story.Say(line);
        Report(site, "moves");
    }

    private void Report(BigSite site, string after)
    {
        foreach (var node in site.Nodes)
            _story.Say(string.Create(CultureInfo.InvariantCulture, $"{node.Name} after {after}: {node.Resources().CpuSeconds:0.0} s of CPU, {node.Resources().ResidentMegabytes:0} MB"));
    }
}
