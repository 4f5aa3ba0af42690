using HaActors.Lab.Measure;
using HaActors.Lab.Network;

namespace HaActors.Lab.Story;

/// <summary>
/// Upgrades a site from an earlier version node by node, as docs/operations.md describes, and checks that no address, connection or
/// operator command is lost. Versions with different engines form two clusters meanwhile, which share the addresses by adverts alone.
/// </summary>
internal static class Upgrade
{
    public const int Nodes = 4;
    public const int Addresses = 4;

    private const int LongConnections = 100;

    // Shorter than a drain waits for them.
    private static readonly TimeSpan Life = TimeSpan.FromSeconds(2);
    private static readonly TimeSpan Limit = TimeSpan.FromSeconds(60);

    public static void Tell(StoryTeller story, LabSite site)
    {
        var (present, traces) = (site.Nodes[0].Programs, site.Traces());
        var commands = new UpgradeCommands(story, site, present);
        var version = Shell.Run(Path.Combine(site.EarlierPrograms, "haactors"), "version");
        // The embedded engine cannot exchange messages with Akka.NET, so the state of its cluster ends with that cluster.
        var isOneCluster = !version.Contains("engine: embedded", StringComparison.Ordinal);
        story.Say(version.ReplaceLineEndings("; "));
        StartEarlierVersion(story, site);
        if (isOneCluster)
            commands.SetBeforeUpgrade();

        foreach (var (index, node) in site.Nodes.Index())
        {
            Replace(story, site, commands, node, present);
            if (isOneCluster)
                commands.CheckAllHold();
            if (isOneCluster && index == 1)
                commands.SetWhileMixed();
        }

        if (isOneCluster)
        {
            story.Step("All nodes are killed and started: the commands from before the upgrade are on disk");
            foreach (var node in site.Nodes)
                node.Kill();
            foreach (var node in site.Nodes)
                node.Start();
            story.Require(Limit, "all nodes are members", () => LabSite.IsOneCluster(site.Nodes));
            commands.CheckAllHold();
        }

        story.Step("All of this version");
        commands.ResetAll();
        RollingRestart.AwaitRest(story, site, site.Nodes);
        story.Await(Limit, "no rule, route, loopback address, filter or setting is left", () => site.Traces() == traces);
        foreach (var node in site.Nodes)
        {
            var lines = File.ReadLines(node.Log).SkipWhile(line => !line.Contains("host: stopped", StringComparison.Ordinal)).ToList();
            var complaints = lines.Where(line => line.Contains(" WARNING ", StringComparison.Ordinal) || line.Contains(" ERROR ", StringComparison.Ordinal)).ToList();
            story.Say($"{node.Name} has logged {lines.Count} lines since, {complaints.Count} of them warnings or errors{string.Concat(complaints.Take(5).Select(line => $"\n      {line}"))}");
        }
    }

    private static void StartEarlierVersion(StoryTeller story, LabSite site)
    {
        var first = site.Nodes[0];
        var (status, _, _) = Shell.Try(
            "ip", "netns", "exec", LabNetwork.Namespace(first.Name), Path.Combine(site.EarlierPrograms, "haactors"), "check", "--config", first.Config);
        foreach (var node in site.Nodes)
        {
            (node.Programs, node.IsEarlier) = (site.EarlierPrograms, status != 0);
            node.UseStateFolder();
        }

        LabSite.Share(UpgradeCommands.Config);
        site.Configure("");
        ThreeNodes.Start(story, site);
        story.Await(Limit, "servers have passed their checks", () => site.Addresses.All(address => LabSite.Fetch(address) is not null));
    }

    private static void Replace(StoryTeller story, LabSite site, UpgradeCommands commands, LabNode node, string present)
    {
        // A node that is alone in its cluster has no peer to take its addresses: the new program hands them over for it.
        var isLast = LabSite.Members(node).Count == 1;
        story.Step($"{node.Name} is {(isLast ? "the last one of its cluster: it is stopped by hand-over" : "drained, stopped")}, and started as this version");
        Measure(story, site, () =>
        {
            if (!isLast)
                commands.DrainAndWait(node);
            story.Check((isLast ? node.HandOver(present) : node.Stop()) == 0, $"{node.Name} ended with exit status 0");
            story.Await(Limit, "every address has one owner", () => site.Holders().Count == site.Addresses.Count);
            (node.Programs, node.IsEarlier) = (present, false);
            site.Configure("");
            node.Start();
            story.Require(Limit, $"{node.Name} is up", () => LabSite.Members(node).Any(row => row["name"] == node.Name && row["status"] == "up"));
            commands.Undrain(node);
            story.Require(Limit, "nothing is left to move", () => PageReader.Read(node.Name, LabNode.PagesPort, "/plan.json")?.Trim() == "[]");
        });
        story.Say($"owners: {string.Join(", ", site.Holders().OrderBy(pair => pair.Key).Select(pair => $"{pair.Key} {pair.Value}"))}");
    }

    private static void Measure(StoryTeller story, LabSite site, Action happening)
    {
        var crowd = LabSite.Crowd(site.Addresses, LongConnections, Life);
        story.Await(Limit, $"{LongConnections} connections are open", () => crowd.Opened >= LongConnections);
        var pings = LabSite.Ping(site.Addresses);
        happening();
        story.Await(Limit, "the last announcements have arrived", site.ClientKnowsHolders);
        var gaps = pings.Stop();
        var result = crowd.Stop();
        story.Check(gaps.Sum(gap => gap.Lost) == 0, $"pings, 1 ms apart: {string.Join(", ", gaps.Select(gap => $"{gap.Address} lost {gap.Lost} of {gap.Sent}"))}");
        var shorts = result.Errors.Count(error => error.Contains("short", StringComparison.Ordinal));
        story.Check(result.Errors.Count == shorts, $"{result.Errors.Count - shorts} of {result.Opened} long connections broke");
        story.Check(shorts == 0, $"{shorts} of {result.Shorts + shorts} short ones broke{string.Concat(result.Errors.Take(3).Select(error => $"; {error}"))}");
    }
}
