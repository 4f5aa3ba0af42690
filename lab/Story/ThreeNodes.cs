using HaActors.Lab.Measure;
using HaActors.Lab.Network;

namespace HaActors.Lab.Story;

/// <summary>
/// Three nodes and six addresses: they spread 2/2/2, then one node after the other is lost in a different way and comes back.
/// </summary>
internal static class ThreeNodes
{
    /// <summary>What the default configuration promises for the loss of a host, in 1-ms pings.</summary>
    public static readonly TimeSpan LongestGap = TimeSpan.FromMilliseconds(250);

    /// <summary>How soon the kernel must have let go of the addresses of a process that was killed.</summary>
    private static readonly TimeSpan KilledAddressesGone = TimeSpan.FromSeconds(2);

    private const int ServersPerNode = 2;

    private static readonly TimeSpan StartLimit = TimeSpan.FromSeconds(30);
    private static readonly TimeSpan ReturnLimit = TimeSpan.FromSeconds(60);

    /// <summary>How soon after the last node's start every node has its share.</summary>
    private static readonly TimeSpan EvenAfterStart = TimeSpan.FromSeconds(5);

    /// <summary>How soon a node that starts again has it, while the others still count its former process as a member.</summary>
    private static readonly TimeSpan EvenAfterRestart = TimeSpan.FromSeconds(6);

    public static void Tell(StoryTeller story, LabSite site)
    {
        var even = Start(story, site);
        story.CheckFigure(even, EvenAfterStart, "even after the last node's start");
        Serve(story, site);
        CutLink(story, site, site.Node("h2"));
        KillProcess(story, site, site.Node("h3"));
        StopGracefully(story, site, site.Node("h1"));

        story.Step("At rest");
        story.Check(site.IsEven(site.Nodes), $"even again: {site.Spread(site.Nodes)}");
        var before = site.Nodes.Select(node => node.Resources().CpuSeconds).ToList();
        Thread.Sleep(TimeSpan.FromSeconds(2));
        foreach (var (node, cpuSeconds) in site.Nodes.Zip(before))
        {
            var now = node.Resources();
            story.Say($"{node.Name}: {now.ResidentMegabytes:0} MB resident, {(now.CpuSeconds - cpuSeconds) / 2:0.0 %} of a core");
        }
    }

    /// <returns>How long after the last node's start the spread was even.</returns>
    public static TimeSpan Start(StoryTeller story, LabSite site)
    {
        story.Step($"{site.Nodes.Count} nodes start, {site.Addresses.Count} addresses");
        foreach (var node in site.Nodes)
            node.Start();

        var even = story.Require(StartLimit, "every address has one owner and the spread is even", () => site.IsEven(site.Nodes));
        story.Await(StartLimit, "every node names the same owners", () => OwnersAgree(site));
        story.Say($"spread {site.Spread(site.Nodes)}: {string.Join(", ", site.Holders().OrderBy(pair => pair.Key).Select(pair => $"{pair.Key} on {pair.Value}"))}");
        return even;
    }

    /// <summary>Cuts the cable of a node, waits for the others to take over, plugs it in again and waits for the spread.</summary>
    public static void CutLink(StoryTeller story, LabSite site, LabNode lost)
    {
        var others = site.Nodes.Where(node => node != lost).ToList();
        story.Step($"The cable of {lost.Name} is cut");
        Survive(story, site, others, lost, () => LabNetwork.SetCable(lost.Name, plugged: false));
        // A dead server gets requests until its checks have failed, which says nothing about the return.
        story.Await(StartLimit, $"the servers of {lost.Name} are out of use", () => others.All(node => node.Show("lb").Count(row => row["state"] == "down") == ServersPerNode));
        // One that returns in the moment in which it is given up may take an address by its former plan, which costs a move more.
        story.Await(StartLimit, $"the others plan without {lost.Name}", () => others.All(node => PlansWithout(node, lost)));

        story.Step($"{lost.Name} is plugged in again");
        Return(story, site, () => LabNetwork.SetCable(lost.Name, plugged: true));
        story.Check(!File.ReadAllText(lost.Log).Contains("cannot look for other clusters", StringComparison.Ordinal), $"{lost.Name} has not tried to found a cluster while it was ending");
    }

    private static bool PlansWithout(LabNode node, LabNode lost) =>
        node.Show("vip") is { Count: > 0 } rows && rows.All(row => !row["ranking"].Split(' ').Contains(lost.Name));

    private static void Serve(StoryTeller story, LabSite site)
    {
        story.Step("A request through every address");
        story.Await(StartLimit, "servers have passed their checks", () => site.Addresses.All(address => LabSite.Fetch(address) is not null));
        var servers = new HashSet<string>();
        foreach (var address in site.Addresses)
        {
            var answers = Enumerable.Range(0, 6).Select(_ => LabSite.Fetch(address) ?? "no answer").ToList();
            servers.UnionWith(answers);
            story.Say($"{address}: {string.Join(' ', answers)}");
        }

        story.Check(!servers.Contains("no answer"), "every request was answered");
        story.Check(servers.Count == ServersPerNode * site.Nodes.Count, $"round robin used all {ServersPerNode * site.Nodes.Count} servers");
    }

    private static void KillProcess(StoryTeller story, LabSite site, LabNode lost)
    {
        var others = site.Nodes.Where(node => node != lost).ToList();
        story.Step($"The process of {lost.Name} is killed with SIGKILL");
        Survive(story, site, others, lost, () =>
        {
            lost.Kill();
            story.Await(KilledAddressesGone, $"{lost.Name}'s interface has none of the addresses any more", () => site.Held(lost).Count == 0);
        });

        story.Step($"{lost.Name} is started again");
        Restart(story, site, lost);
    }

    private static void StopGracefully(StoryTeller story, LabSite site, LabNode lost)
    {
        var others = site.Nodes.Where(node => node != lost).ToList();
        story.Step($"{lost.Name} is stopped with SIGTERM");
        Survive(story, site, others, lost, () =>
        {
            var status = lost.Stop();
            story.Check(status == 0, $"{lost.Name} ended with exit status {status}");
        });

        story.Step($"{lost.Name} is started again");
        Restart(story, site, lost);
    }

    private static void Survive(StoryTeller story, LabSite site, List<LabNode> others, LabNode lost, Action loss)
    {
        var before = site.Holders();
        var observation = site.Observe(() =>
        {
            loss();
            story.Await(TimeSpan.FromSeconds(10), "the others hold every address", () => site.IsEven(others));
        });
        var moved = before.Where(pair => pair.Value != lost.Name && site.Holders().GetValueOrDefault(pair.Key) != pair.Value).ToList();
        story.Check(moved.Count == 0, "no address of the others moved");
        story.Say($"spread {site.Spread(others)} on {string.Join(" and ", others.Select(node => node.Name))}");
        Report(story, observation);
        story.Check(observation.WorstPing.Longest <= LongestGap, $"longest ping gap at most {LongestGap.TotalMilliseconds:0} ms");
    }

    private static void Restart(StoryTeller story, LabSite site, LabNode node)
    {
        var even = Return(story, site, () => node.Start());
        story.CheckFigure(even, EvenAfterRestart, "even after the restart");
    }

    /// <returns>How long after the comeback the spread was even.</returns>
    private static TimeSpan Return(StoryTeller story, LabSite site, Action comeback)
    {
        var before = site.Holders();
        var even = TimeSpan.Zero;
        var observation = site.Observe(() =>
        {
            comeback();
            even = story.Require(ReturnLimit, "the spread is even again", () => site.IsEven(site.Nodes));
            story.Await(ReturnLimit, "every node names the same owners", () => OwnersAgree(site));
        });
        var after = site.Holders();
        var moved = after.Count(pair => before.GetValueOrDefault(pair.Key) != pair.Value);
        story.Check(moved == 2, $"exactly two addresses moved: {moved}");
        Report(story, observation);
        story.Check(observation.Connects.Sum(gap => gap.Lost) == 0, "every connection was accepted");
        story.Check(observation.WorstPing.Longest <= LongestGap, $"longest ping gap at most {LongestGap.TotalMilliseconds:0} ms");
        return even;
    }

    private static void Report(StoryTeller story, Observation seen)
    {
        story.Figure($"longest gap {seen.WorstPing.Longest.TotalMilliseconds,4:0} ms, {seen.Connects.Sum(gap => gap.Lost)} of {seen.Connects.Sum(gap => gap.Sent)} connections failed");
        story.Say($"longest gap: ping {Worst(seen.Pings)}, TCP connect {Worst(seen.Connects)}, request {Worst(seen.Requests)}");
        story.Say($"lost: {Lost(seen.Pings)} pings, {Lost(seen.Connects)} connections, {Lost(seen.Requests)} requests");
        story.Check(
            seen.DoubleAnswer.Longest <= LongestGap * story.Slack,
            $"two machines answered ARP for one address for {seen.DoubleAnswer.Longest.TotalMilliseconds:0} ms at most");
    }

    private static string Worst(IReadOnlyList<Gap> gaps)
    {
        var worst = gaps.MaxBy(gap => gap.Longest);
        return worst.Longest == TimeSpan.Zero ? "none" : $"{worst.Longest.TotalMilliseconds:0.0} ms ({worst.Address})";
    }

    private static string Lost(IReadOnlyList<Gap> gaps) => $"{gaps.Sum(gap => gap.Lost)} of {gaps.Sum(gap => gap.Sent)}";

    private static bool OwnersAgree(LabSite site)
    {
        var held = site.Holders();
        foreach (var node in site.Nodes)
        {
            var rows = node.Show("vip");
            if (rows.Count != site.Addresses.Count
                || rows.Any(row => held.GetValueOrDefault(row["addresses"].Split('/')[0]) != row["owner"]))
            {
                return false;
            }
        }

        return true;
    }
}
