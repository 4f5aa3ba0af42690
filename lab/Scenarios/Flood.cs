using System.Net;
using HaActors.Lab.Measure;
using HaActors.Lab.Network;
using HaActors.Lab.Sites;

namespace HaActors.Lab.Scenarios;

/// <summary>
/// One client floods a frontend while 50 others use it normally. A limit bans the flooder, and the others are barely affected.
/// </summary>
internal static class Flood
{
    public const int Nodes = 2;
    public const int Addresses = 2;

    private const string FlooderAddress = "10.77.0.2";      // LabSite.Watcher
    private const int Clients = 50;
    private const int Rate = 5000;

    // The allowed latency, as a multiple of the baseline.
    private const double Tolerance = 2;

    private static readonly TimeSpan Minute = TimeSpan.FromMinutes(1);
    private static readonly TimeSpan WaitTimeout = TimeSpan.FromSeconds(30);

    public static void Run(ScenarioReporter reporter, LabSite site)
    {
        // Use relaxed timing, so that a busy node does not appear dead. Moving its addresses would break connections.
        site.Configure("""
            ha.vip-defaults.advert-interval = 300ms
            ha.frontends.www.limits { flood { over = "src conn-rate 300/10s", then = "ban 10m" } }
            """);
        ThreeNodes.Start(reporter, site);
        reporter.Await(
            WaitTimeout, "servers have passed their checks", () => site.Addresses.All(address => LabSite.Fetch(address) is not null));
        foreach (var node in site.Nodes)
        {
            MeasureUnderFlood(reporter, site, node);
            reporter.Check(node.Pbm("ban", "remove", "-network", FlooderAddress).Status == 0, "the ban is lifted");
        }
    }

    private static void MeasureUnderFlood(ScenarioReporter reporter, LabSite site, LabNode node)
    {
        var target = new IPEndPoint(IPAddress.Parse(site.ReadHolders().Single(held => held.Value == node.Name).Key), 80);
        reporter.Step($"One minute of normal load on {node.Name}");
        var baseline = LatencyClients.Measure(LabSite.Client, target, Clients, Minute);
        reporter.RecordMeasurement($"{baseline.Answers} responses, 99 % of them within {baseline.P99:0.0} ms");

        reporter.Step($"One minute on {node.Name} with a flooding client");
        var flooder = FloodClient.Start(LabSite.Watcher, target, Rate, Minute * 2);
        var busy = LatencyClients.Measure(LabSite.Client, target, Clients, Minute);
        var rate = flooder.Stop();
        reporter.RecordMeasurement(
            $"{busy.Answers} responses, 99 % of them within {busy.P99:0.0} ms, during a flood of {rate:0} connections a second");
        reporter.Check(busy.Errors.Count == 0, $"only the flooding client is rejected: {busy.Errors.Count} "
            + $"errors{string.Concat(busy.Errors.Take(3).Select(error => $"; {error}"))}");
        reporter.CheckSpeed(busy.P99 <= baseline.P99 * Tolerance, $"99 % of the responses took at most {Tolerance:0} "
            + $"times as long as before: {busy.P99:0.0} ms, previously {baseline.P99:0.0} ms");
        reporter.Await(WaitTimeout, "the kernel drops the flooding client's packets", () =>
            Shell.Try(
                "ip", "netns", "exec", LabNetwork.NamespaceOf(node.Name), "nft", "list", "set", "inet", "haactors_bans",
                "ha_clients4").Output.Contains($"{FlooderAddress} "));
        reporter.Await(WaitTimeout, "every node has banned that client, and no other", () =>
            site.Nodes.All(each =>
                each.Pbm("ban", "show", "-o", "json").Output is var bans
                && bans.Contains($"\"{FlooderAddress}\"")
                && bans.Split("network").Length == 2));
    }
}
