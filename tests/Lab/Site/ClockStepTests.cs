using System.Globalization;
using HaActors.Lab.Measure;
using HaActors.Lab.Network.Rough;
using HaActors.Lab.Sites;

namespace HaActors.Lab.Tests.Site;

/// <summary>
/// An operator or a time service steps the wall clock of a running node. The test uses the kernel's bridge, because with a test thread as
/// the switch every pause would look like a machine failure.
/// </summary>
[Collection(LabCollection.Name)]
public sealed class ClockStepTests(ITestOutputHelper output)
{
    private const int MaxRounds = 5;

    private static readonly TimeSpan Interval = TimeSpan.FromMilliseconds(50);

    [Fact]
    public void System_clock_jump_moves_no_vip_and_loses_no_ping()
    {
        Assert.SkipWhen(SteppedClock.Library is null, "needs libfaketime: Debian package libfaketime");
        using var site = new SiteUnderTest(nodes: 2, addresses: 2, slowTimers: false);
        var clocks = site.Lab.Nodes.Select(SteppedClock.AttachTo).ToList();
        foreach (var node in site.Lab.Nodes)
            node.Start();
        site.Await("one even cluster", () => LabSite.IsOneCluster([.. site.Lab.Nodes]) && site.Lab.IsBalanced([.. site.Lab.Nodes]));
        var heldUp = new NodeStallMonitor(site.Lab.Nodes);
        for (var round = 1; !StepsMoveNothing(round); round++)
            Assert.True(round < MaxRounds, "a node was held up in every round: the steps do that");
        var owners = site.Lab.ReadHolders();

        // Verify that the nodes saw the step: new log lines have a different date.
        Assert.Equal(0, site.Lab.Nodes[0].Pbm("vip", "move", "-vip", "v1", "-node", owners["10.77.0.101"] == "h1" ? "h2" : "h1").Status);
        var today = DateTime.UtcNow.ToString("yyyy-MM-dd", CultureInfo.InvariantCulture);
        site.Await(
            "a line of h1 from another day", () => File.ReadLines(site.Lab.Nodes[0].Log).Last().StartsWith("20", StringComparison.Ordinal)
                && !File.ReadLines(site.Lab.Nodes[0].Log).Last().StartsWith(today, StringComparison.Ordinal));
        site.Await(
            "the address moved", () => site.Lab.ReadHolders().GetValueOrDefault("10.77.0.101") is { } now && now != owners["10.77.0.101"]);

        // Returns false if a node stalled and the other node correctly took over. Such a round is inconclusive.
        bool StepsMoveNothing(int round)
        {
            site.Await("one owner each", () => site.Lab.Nodes.All(node => site.Lab.VipsOn(node).Count == 1));
            _ = heldUp.PollWorstStall();
            var takeovers = Takeovers();
            var pings = PingProbe.Start("client", site.Lab.Addresses);
            Step(clocks[0], TimeSpan.FromDays(1));
            Step(clocks[1], TimeSpan.FromHours(-round));
            Step(clocks[0], TimeSpan.FromDays(-2));
            var gaps = pings.Stop();
            var late = heldUp.PollWorstStall();
            output.WriteLine($"{string.Join(", ", gaps)}; held up for {late.TotalMilliseconds} ms");
            var isClean = takeovers.SequenceEqual(Takeovers()) && gaps.All(gap => gap.Lost == 0);
            Assert.True(isClean || late >= 2 * Interval, "an address moved or a ping was lost, and no node was held up");
            return isClean;
        }

        List<string> Takeovers() =>
        [
            .. site.Lab.Nodes.SelectMany(node => File.ReadLines(node.Log))
                .Where(line => line.Contains(" to master: ", StringComparison.Ordinal)),
        ];
    }

    private static void Step(SteppedClock clock, TimeSpan offset)
    {
        clock.Step(offset);
        // the process sees the step within the delay; then let adverts run for a while
        Thread.Sleep(SteppedClock.Delay + TimeSpan.FromMilliseconds(500));
    }
}
