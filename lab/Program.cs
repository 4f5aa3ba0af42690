using System.CommandLine;
using HaActors.Lab.Cache;
using HaActors.Lab.Explore;
using HaActors.Lab.Https;
using HaActors.Lab.Mail;
using HaActors.Lab.Measure;
using HaActors.Lab.Network;
using HaActors.Lab.Routed;
using HaActors.Lab.Scenarios;
using HaActors.Lab.Sites;

namespace HaActors.Lab;

/// <summary>The lab: <c>./ha lab [SCENARIO] [--keep] [--strict]</c>, <c>./ha lab explore</c>, <c>./ha lab down</c>.</summary>
internal static class Program
{
    private static readonly Dictionary<string, Scenario> Scenarios = new()
    {
        ["three-nodes"] =
            new("VIP distribution, requests, a cut cable, SIGKILL, SIGTERM, a frozen server (the default)", 3, 6, false, ThreeNodes.Run),
        ["two-nodes"] = new("each node of a pair fails and returns, then the cluster port is blocked", TwoNodes.Nodes, TwoNodes.Addresses,
            false, TwoNodes.Run),
        ["host-loss"] = new("a cut cable, ten times", 3, 6, false, HostLoss.Run),
        ["five-nodes"] = new("chained moves, three crashes, a restart of every node, under 200 connections", FiveNodes.Nodes,
            FiveNodes.Addresses, false, FiveNodes.Run),
        ["rolling-restart"] =
            new("every node restarted, by drain and by SIGTERM, twice", FiveNodes.Nodes, FiveNodes.Addresses, false, RollingRestart.Run),
        ["upgrade"] = new("a rolling upgrade from an earlier version", Upgrade.Nodes, Upgrade.Addresses, false, Upgrade.Run),
        ["apply"] = new("configuration changes: good, rejected, rolled back, and with a coordinator that is killed",
            ConfigApply.Nodes, ConfigApply.Addresses, false, ConfigApply.Run),
        ["migration"] = new("a keepalived or ucarp pair is replaced machine by machine, then rolled back", Migration.Nodes,
            Migration.Addresses, false, Migration.Run),
        ["deaths"] = new("the old or the new owner is killed in the middle of a planned move, twenty times", CrashDuringMove.Nodes,
            CrashDuringMove.Addresses, false, CrashDuringMove.Run),
        ["https"] =
            new("one certificate by ACME, renewed through faults", HttpsScenario.Nodes, HttpsScenario.Addresses, false, HttpsScenario.Run),
        ["cache"] = new("cached pages outlast their servers; simultaneous misses; purges, also of a node that is away",
            CacheScenario.Nodes, CacheScenario.Addresses, false, CacheScenario.Run),
        ["mail"] = new("Postfix and Dovecot on three nodes, through stopped services, a host loss, a join and a drain", MailScenario.Nodes,
            MailScenario.Addresses, false, MailScenario.Run),
        ["partitions"] =
            new("three kinds of network partition, and recovery from each", Partitions.Nodes, Partitions.Addresses, true, Partitions.Run),
        ["cold-start"] = new("starts all nodes together ten times, then random subsets, then two isolated halves", ColdStart.Nodes,
            ColdStart.Addresses, false, ColdStart.Run),
        ["pool"] = new("one address that all nodes serve, under 300 connections: crashes, a cut cable, drains, restarts", Pool.Nodes,
            Pool.Addresses, false, Pool.Run),
        ["flood"] =
            new("one client floods a node with connections while 50 others send requests", Flood.Nodes, Flood.Addresses, false, Flood.Run),
        ["chaos"] = new("packet loss, jitter, one-way cuts, partitions and clock steps; measures how long an address has two owners",
            Chaos.Nodes, Chaos.Addresses, false, Chaos.Run),
    };

    private static int Main(string[] args)
    {
        var scenario = new Argument<string>("scenario")
        {
            Description = string.Join("; ", Scenarios.Select(pair => $"{pair.Key}: {pair.Value.Summary}")),
            DefaultValueFactory = _ => "three-nodes",
        };
        scenario.AcceptOnlyFromAmong([.. Scenarios.Keys]);
        var keep = new Option<bool>("--keep") { Description = "leave the lab running and print how to inspect it" };
        var from = new Option<string>("--from")
        {
            Description = "upgrade: the commit of the earlier version; ./ha builds it",
            DefaultValueFactory = _ => "",
        };
        var strict = new Option<bool>("--strict") { Description = "also fail if a step exceeds its time limit", Recursive = true };
        var root = new RootCommand("Runs and measures a scenario with nodes and a client in network namespaces.")
        {
            scenario, keep, from, strict,
        };
        ScenarioReporter CreateReporter(ParseResult parsed) => new() { IsStrict = parsed.GetValue(strict) };
        root.SetAction(parsed => ReportErrors(() =>
            RunScenario(parsed.GetValue(scenario)!, CreateReporter(parsed), parsed.GetValue(keep), parsed.GetValue(from)!)));

        var down = new Command("down", "removes every trace of a lab, also of one that crashed");
        down.SetAction(_ => ReportErrors(() =>
        {
            LabNetwork.Remove();
            return 0;
        }));
        root.Add(down);

        var explore = new ExploreCommand();
        explore.SetAction(parsed => ReportErrors(() => explore.Run(parsed, FindArtifactsFolder())));
        root.Add(explore);

        foreach (var routed in new[] { RoutedCommand.Hoster, RoutedCommand.Bgp })
        {
            routed.SetAction(parsed => ReportErrors(() => routed.Run(CreateReporter(parsed), FindArtifactsFolder())));
            root.Add(routed);
        }

        var host = new Argument<string>("host");
        var endpoints = new Argument<string[]>("endpoints");
        var serve = new Command("serve", "the web servers of one node") { host, endpoints };
        serve.Hidden = true;
        serve.SetAction(parsed => WebServer.Run(parsed.GetValue(host)!, parsed.GetValue(endpoints)!));
        root.Add(serve);
        return root.Parse(args).Invoke();
    }

    private static int RunScenario(string scenario, ScenarioReporter reporter, bool keep, string earlier)
    {
        LabNetwork.EnsureRoot();
        var programs = Path.Combine(FindArtifactsFolder(), "bin");
        if (scenario == "upgrade" && earlier.Length == 0)
            throw new LabException("no earlier version was given: run ./ha lab upgrade, which builds it");
        // Remove the lab at the end only if this run created it.
        var removed = 1;
        void Remove()
        {
            if (!keep && Interlocked.Exchange(ref removed, 1) == 0)
                LabNetwork.Remove();
        }

        Console.CancelKeyPress += (_, _) => Remove();
        AppDomain.CurrentDomain.ProcessExit += (_, _) => Remove();
        LabNetwork.EnsureNoLabExists();
        removed = 0;
        using var site = LabSite.Create(
            programs, Scenarios[scenario].Nodes, Scenarios[scenario].Addresses, Scenarios[scenario].TwoNetworks);
        site.EarlierPrograms = Path.GetFullPath(Path.Combine(programs, "..", "earlier", earlier, "bin"));
        try
        {
            Scenarios[scenario].Run(reporter, site);
        }
        catch (LabException e)
        {
            reporter.Check(false, e.Message);
        }

        if (keep)
            PrintGuide(site);
        var passed = reporter.PrintSummary(
            CpuSchedulingStats.Read(site.Nodes.SelectMany(node => LabNetwork.ListProcesses(node.Name)).Append(Environment.ProcessId)),
            ScenarioLog.Save(FindArtifactsFolder(), scenario, site.Nodes));
        Remove();
        return passed ? 0 : 1;
    }

    /// <summary>Finds the artifacts folder that contains this program, at any depth.</summary>
    private static string FindArtifactsFolder()
    {
        var folder = new DirectoryInfo(AppContext.BaseDirectory);
        while (folder is { Name: not "artifacts" })
            folder = folder.Parent;
        return folder?.FullName
            ?? throw new LabException($"{AppContext.BaseDirectory} is not inside a folder named artifacts: run ./ha lab");
    }

    private static int ReportErrors(Func<int> action)
    {
        try
        {
            return action();
        }
        catch (LabException e)
        {
            Console.Error.WriteLine($"lab: {e.Message}");
            return 1;
        }
    }

    private static void PrintGuide(LabSite site)
    {
        var host = LabNetwork.NamespaceOf(site.Nodes[0].Name);
        Console.WriteLine($"""

            The lab is still running. To look around:
              ip netns exec {host} artifacts/bin/pbm 127.0.0.1:9110 vip show
              ip -n {host} addr show dev eth0
              ip netns exec {LabNetwork.NamespaceOf("client")} curl http://{site.Addresses[0]}/
              ip netns exec {host} tcpdump -vni eth0 'vrrp or arp'
              tail -f {site.Nodes[0].Log}
            ./ha lab down removes it.
            """);
    }

    private sealed record Scenario(string Summary, int Nodes, int Addresses, bool TwoNetworks, Action<ScenarioReporter, LabSite> Run);
}
