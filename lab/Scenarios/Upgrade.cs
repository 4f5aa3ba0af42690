using HaActors.Lab.Network;
using HaActors.Lab.Sites;

namespace HaActors.Lab.Scenarios;

/// <summary>
/// Upgrades a site from an earlier version node by node, as docs/operations/upgrade.md describes, and checks that no address, connection or
/// operator command is lost. If the two versions use different actor engines, they form two clusters during the upgrade, which coordinate
/// the addresses only by adverts.
/// </summary>
internal static class Upgrade
{
    public const int Nodes = 4;
    public const int Addresses = 4;

    private const int LongConnections = 100;

    // Shorter than the time that a drain waits for connections.
    private static readonly TimeSpan ConnectionLifetime = TimeSpan.FromSeconds(2);
    private static readonly TimeSpan WaitTimeout = TimeSpan.FromSeconds(60);

    public static void Run(ScenarioReporter reporter, LabSite site)
    {
        var (newPrograms, handoverState) = (site.Nodes[0].Programs, site.DumpHandoverState());
        var commands = new UpgradeCommands(reporter, site, newPrograms);
        var version = Shell.Run(Path.Combine(site.EarlierPrograms, "haactors"), "version");
        // An earlier version with the embedded engine cannot exchange messages with Akka.NET, so it forms a separate cluster whose state is
        // lost in the upgrade.
        var isOneCluster = !version.Contains("engine: embedded", StringComparison.Ordinal);
        reporter.Log(version.ReplaceLineEndings("; "));
        StartEarlierVersion(reporter, site);
        if (isOneCluster)
            commands.SetBeforeUpgrade();

        foreach (var (index, node) in site.Nodes.Index())
        {
            UpgradeNode(reporter, site, commands, node, newPrograms);
            if (isOneCluster)
                commands.CheckSettingsPersist();
            if (isOneCluster && index == 1)
                commands.SetWhileMixed();
        }

        if (isOneCluster)
        {
            reporter.Step("All nodes are killed and started: the commands from before the upgrade are on disk");
            foreach (var node in site.Nodes)
                node.Kill();
            foreach (var node in site.Nodes)
                node.Start();
            reporter.Require(WaitTimeout, "all nodes are members", () => LabSite.IsOneCluster(site.Nodes));
            commands.CheckSettingsPersist();
        }

        reporter.Step("All nodes run this version");
        commands.ResetAll();
        RollingRestart.AwaitStable(reporter, site, site.Nodes);
        reporter.Await(
            WaitTimeout, "no rule, route, loopback address, filter or setting is left", () => site.DumpHandoverState() == handoverState);
        foreach (var node in site.Nodes)
        {
            var lines = File.ReadLines(node.Log).SkipWhile(line => !line.Contains("host: stopped", StringComparison.Ordinal)).ToList();
            var complaints = lines.Where(line =>
                line.Contains(" WARNING ", StringComparison.Ordinal) || line.Contains(" ERROR ", StringComparison.Ordinal))
                .ToList();
            reporter.Log(
                $"{node.Name} has logged {lines.Count} lines since, {complaints.Count} of them warnings or "
                + $"errors{string.Concat(complaints.Take(5).Select(line => $"\n      {line}"))}");
        }
    }

    private static void StartEarlierVersion(ScenarioReporter reporter, LabSite site)
    {
        var first = site.Nodes[0];
        var (status, _, _) = Shell.Try(
            "ip",
            "netns",
            "exec",
            LabNetwork.NamespaceOf(first.Name),
            Path.Combine(site.EarlierPrograms, "haactors"),
            "check",
            "--config",
            first.Config);
        foreach (var node in site.Nodes)
        {
            (node.Programs, node.IsEarlierVersion) = (site.EarlierPrograms, status != 0);
            node.UseStateFolder();
        }

        LabSite.AppendSharedConfig(UpgradeCommands.Config);
        site.Configure("");
        ThreeNodes.Start(reporter, site);
        reporter.Await(
            WaitTimeout, "servers have passed their checks", () => site.Addresses.All(address => LabSite.Fetch(address) is not null));
    }

    private static void UpgradeNode(ScenarioReporter reporter, LabSite site, UpgradeCommands commands, LabNode node, string newPrograms)
    {
        // The last node of the old cluster has no peer to take its addresses, so the new version's hand-over command moves them.
        var isLast = LabSite.ReadLiveMembers(node).Count == 1;
        reporter.Step(
            $"{node.Name} is {(isLast ? "the last one of its cluster: it is stopped by hand-over" : "drained, stopped")}, "
            + "and started as this version");
        MeasureDisruption(reporter, site, () =>
        {
            if (!isLast)
                commands.DrainAndWait(node);
            reporter.Check((isLast ? node.HandOver(newPrograms) : node.Stop()) == 0, $"{node.Name} ended with exit status 0");
            reporter.Await(WaitTimeout, "every address has one owner", () => site.ReadHolders().Count == site.Addresses.Count);
            (node.Programs, node.IsEarlierVersion) = (newPrograms, false);
            site.Configure("");
            node.Start();
            reporter.Require(
                WaitTimeout,
                $"{node.Name} is up",
                () => LabSite.ReadLiveMembers(node).Any(row => row["name"] == node.Name && row["status"] == "up"));
            commands.Undrain(node);
            reporter.Require(
                WaitTimeout, "nothing is left to move", () => PageReader.Read(node.Name, LabNode.PagesPort, "/plan.json")?.Trim() == "[]");
        });
        reporter.Log(
            $"owners: {string.Join(", ", site.ReadHolders().OrderBy(pair => pair.Key).Select(pair => $"{pair.Key} {pair.Value}"))}");
    }

    private static void MeasureDisruption(ScenarioReporter reporter, LabSite site, Action action)
    {
        var load = LabSite.StartLoad(site.Addresses, LongConnections, ConnectionLifetime);
        reporter.Await(WaitTimeout, $"{LongConnections} connections are open", () => load.Opened >= LongConnections);
        var pings = LabSite.StartPing(site.Addresses);
        action();
        reporter.Await(WaitTimeout, "the last announcements have arrived", site.ClientArpMatchesHolders);
        var gaps = pings.Stop();
        var result = load.Stop();
        reporter.Check(
            gaps.Sum(gap => gap.Lost) == 0,
            $"pings, 1 ms apart: {string.Join(", ", gaps.Select(gap => $"{gap.Address} lost {gap.Lost} of {gap.Sent}"))}");
        var shorts = result.Errors.Count(error => error.Contains("short", StringComparison.Ordinal));
        reporter.Check(result.Errors.Count == shorts, $"{result.Errors.Count - shorts} of {result.Opened} long connections broke");
        reporter.Check(
            shorts == 0,
            $"{shorts} of {result.ShortConnections + shorts} short ones "
            + $"broke{string.Concat(result.Errors.Take(3).Select(error => $"; {error}"))}");
    }
}
