using System.CommandLine;
using HaActors.Lab.Cache;
using HaActors.Lab.Explore;
using HaActors.Lab.Https;
using HaActors.Lab.Loopback;
using HaActors.Lab.Mail;
using HaActors.Lab.Measure;
using HaActors.Lab.Network;
using HaActors.Lab.Operations;
using HaActors.Lab.Routed;
using HaActors.Lab.Scenarios;
using HaActors.Lab.Sites;

namespace HaActors.Lab;

/// <summary>The lab. lab/run.sh starts it, and accepts only the scenarios and options that lab/usage.txt lists.</summary>
internal static class Program
{
    private static readonly Dictionary<string, Scenario> Scenarios = new()
    {
        ["three-nodes"] = new(3, 6, false, ThreeNodes.Run),
        ["two-nodes"] = new(TwoNodes.Nodes, TwoNodes.Addresses, false, TwoNodes.Run),
        ["host-loss"] = new(3, 6, false, HostLoss.Run),
        ["five-nodes"] = new(FiveNodes.Nodes, FiveNodes.Addresses, false, FiveNodes.Run),
        ["rolling-restart"] = new(FiveNodes.Nodes, FiveNodes.Addresses, false, RollingRestart.Run),
        ["upgrade"] = new(Upgrade.Nodes, Upgrade.Addresses, false, Upgrade.Run),
        ["apply"] = new(ConfigApply.Nodes, ConfigApply.Addresses, false, ConfigApply.Run),
        ["migration"] = new(Migration.Nodes, Migration.Addresses, false, Migration.Run),
        ["deaths"] = new(CrashDuringMove.Nodes, CrashDuringMove.Addresses, false, CrashDuringMove.Run),
        ["https"] = new(HttpsScenario.Nodes, HttpsScenario.Addresses, false, HttpsScenario.Run),
        ["cache"] = new(CacheScenario.Nodes, CacheScenario.Addresses, false, CacheScenario.Run),
        ["mail"] = new(MailScenario.Nodes, MailScenario.Addresses, false, MailScenario.Run),
        ["operations"] = new(OperationsScenario.Nodes, OperationsScenario.Addresses, false, OperationsScenario.Run),
        ["partitions"] = new(Partitions.Nodes, Partitions.Addresses, true, Partitions.Run),
        ["cold-start"] = new(ColdStart.Nodes, ColdStart.Addresses, false, ColdStart.Run),
        ["pool"] = new(Pool.Nodes, Pool.Addresses, false, Pool.Run),
        ["flood"] = new(Flood.Nodes, Flood.Addresses, false, Flood.Run),
        ["chaos"] = new(Chaos.Nodes, Chaos.Addresses, false, Chaos.Run),
    };

    private static int Main(string[] args) => CreateCommand().Parse(args).Invoke();

    internal static RootCommand CreateCommand()
    {
        var scenario = new Argument<string>("scenario")
        {
            Description = "./ha lab --help describes the scenarios",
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
        var noRelay = new Option<bool>("--no-relay") { Description = "the kernel does not let nftables rewrite packets here" };
        var root = new RootCommand("Runs and measures a scenario with nodes and a client in network namespaces.")
        {
            scenario, keep, from, strict, noRelay,
        };
        ScenarioReporter CreateReporter(ParseResult parsed) => new() { IsStrict = parsed.GetValue(strict) };
        root.SetAction(parsed => ReportErrors(() => RunScenario(
            parsed.GetValue(scenario)!, CreateReporter(parsed), parsed.GetValue(keep), parsed.GetValue(from)!, parsed.GetValue(noRelay))));

        var down = new Command("down", "removes every trace of a lab, also of one that crashed");
        down.SetAction(_ => ReportErrors(() =>
        {
            LabNetwork.Remove();
            return 0;
        }));
        root.Add(down);

        var loopback = new LoopbackCommand();
        loopback.SetAction(parsed => ReportErrors(() => loopback.Run(parsed, CreateReporter(parsed), FindArtifactsFolder())));
        root.Add(loopback);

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
        return root;
    }

    private static int RunScenario(string scenario, ScenarioReporter reporter, bool keep, string earlier, bool noRelay)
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
        if (noRelay)
            site.RunWithoutRelay();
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
        if (noRelay)
        {
            Console.WriteLine("""

                Connections that survive a VIP move were not shown: this kernel lets no user namespace rewrite packets, which that needs.
                The lab therefore set fast-takeover = on; by default, such nodes replace a lost host after 3 to 4 s.
                To see everything with default settings, run ./ha lab as the machine's root.
                """);
        }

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
        var host = site.Nodes[0].Name;
        Console.WriteLine($"""

            The lab is still running. To look around:
              ./ha lab exec {host} artifacts/bin/haactors 127.0.0.1:9110 vip show
              ./ha lab exec {host} ip addr show dev eth0
              ./ha lab exec {LabSite.Client} curl http://{site.Addresses[0]}/
              ./ha lab exec {host} tail -f {site.Nodes[0].Log}
            ./ha lab down removes it.
            """);
    }

    private sealed record Scenario(int Nodes, int Addresses, bool TwoNetworks, Action<ScenarioReporter, LabSite> Run);
}
