using HaActors.Lab.Measure;
using HaActors.Lab.Network;
using HaActors.Lab.Sites;
using static HaActors.Lab.Routed.RoutedSite;

namespace HaActors.Lab.Routed;

/// <summary>
/// <c>./ha lab bgp</c>: each node runs BIRD with the manual's configuration, and the router's route to the VIP must follow the VIP's owner.
/// </summary>
/// <param name="isShort">True for the test variant: one host loss, slow adverts and BFD for a busy machine, and no time limits.</param>
internal sealed class BgpScenario(ScenarioReporter reporter, RoutedSite site, bool isShort)
{
    private static readonly TimeSpan MaxOutage = TimeSpan.FromMilliseconds(300);

    public static void Run(ScenarioReporter reporter, RoutedSite site, bool isShort) => new BgpScenario(reporter, site, isShort).RunSteps();

    private void RunSteps()
    {
        Start();
        reporter.Step("planned move");
        var next = site.NextNodeAfter(AwaitBgpSessions());
        CheckNoLoss(reporter, lifetime: null, () =>
        {
            site.MoveVip(reporter, next);
            site.AwaitService(reporter);
        });
        next.Pbm("vip", "release", "-vip", "web");

        FailTrackedService();
        for (var trial = 1; trial <= (isShort ? 1 : 5); trial++)
            RunHostLossTrial(trial);
    }

    private void Start()
    {
        reporter.Step("start");
        var sessions = site.Nodes.Select(node => $"protocol bgp {node.Name} from nodes {{ neighbor {node.Address} as 64513; }}");
        // The blackhole route simulates the aggregate route of a real router. Without it the router would send ICMP errors while no node
        // announces the VIP.
        RoutedSite.RunScript(Router, "ip route add blackhole 203.0.113.0/24");
        StartBird(Router, $$"""
            router id {{RouterAddress}};
            protocol device {}
            protocol kernel { ipv4 { export all; }; }
            protocol bfd { interface "eth0" { interval {{(isShort ? 1000 : 50)}} ms; multiplier 3; }; }
            template bgp nodes { local as 64512; passive on; bfd on; error wait time 1, 2; ipv4 { import all; export none; }; }
            {{string.Join('\n', sessions)}}
            """);
        site.Configure($$"""
            ha.vips.web { track = [service], advert-interval = {{(isShort ? "1s" : "50ms")}} }
            ha.track.service { type = interface, interface = service0 }
            """);
        using var reader = new StreamReader(typeof(BgpScenario).Assembly.GetManifestResourceStream("bird.conf")!);
        var recipe = reader.ReadToEnd();
        foreach (var node in site.Nodes)
        {
            RoutedSite.RunScript(node.Name, "ip link add service0 up type veth peer name service1; ip link set service1 up");
            StartBird(node.Name, recipe.Replace("10.77.0.11", node.Address));
            node.Start();
        }
    }

    private void FailTrackedService()
    {
        reporter.Step("the tracked service fails");
        var owner = AwaitBgpSessions();
        SetServiceState([owner], "down");
        reporter.Require(MaxWait, "the router uses a healthy node", () => site.NextHop is { } hop && hop != owner);
        SetServiceState(site.Nodes, "down");
        reporter.Require(MaxWait, "without a healthy node the route is withdrawn", () => site.NextHop is null);
        SetServiceState(site.Nodes, "up");
    }

    private void RunHostLossTrial(int trial)
    {
        reporter.Step($"host loss {trial}");
        var owner = AwaitBgpSessions();
        var pings = PingProbe.Start(LabSite.Client, [Vip], realTime: !isShort);
        Thread.Sleep(MaxOutage);
        LabNetwork.SetCable(owner.Name, plugged: false);
        reporter.Await(MaxWait, "another node serves", () => site.NextHop is { } hop && hop != owner && LabSite.Fetch(Vip) is not null);
        Thread.Sleep(MaxOutage);
        var gap = pings.Stop()[0];
        reporter.RecordMeasurement($"no reply for {gap.Longest.TotalMilliseconds:0} ms");
        if (!isShort)
        {
            reporter.Check(!gap.IsOngoing, "the router follows");
            reporter.CheckDuration(gap.Longest, MaxOutage, "the outage");
        }

        LabNetwork.SetCable(owner.Name, plugged: true);
    }

    private LabNode AwaitBgpSessions()
    {
        reporter.Require(MaxWait, "all BGP and BFD sessions are up", () => All("protocols", "Established") && All("bfd sessions", " Up "));
        return site.AwaitService(reporter);

        bool All(string table, string state) =>
            Shell.Try("birdc", "-s", $"{BirdPathOf(Router)}.sock", $"show {table}").Output.AsSpan().Count(state) == site.Nodes.Count;
    }

    private static void SetServiceState(IEnumerable<LabNode> nodes, string state)
    {
        foreach (var node in nodes)
            RoutedSite.RunScript(node.Name, $"ip link set service0 {state}");
    }

    private static void StartBird(string host, string config)
    {
        var file = BirdPathOf(host);
        File.WriteAllText($"{file}.conf", config);
        Shell.Run("bird", "-p", "-c", $"{file}.conf");
        string[] command = ["bird", "-d", "-c", $"{file}.conf", "-s", $"{file}.sock"];
        Shell.Start($"{file}.log", "ip", ["netns", "exec", LabNetwork.NamespaceOf(host), .. command]).Dispose();
    }

    private static string BirdPathOf(string host) => Path.Combine(LabNetwork.StateFolder, $"{host}-bird");
}
