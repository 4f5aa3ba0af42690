using HaActors.Lab.Network;
using HaActors.Lab.Routed;
using HaActors.Lab.Sites;
using HaActors.Net.Redundancy;

namespace HaActors.Lab.Tests.Routed;

[Trait("Tier", "Timed")]
public sealed class Ipv6OnlyTests
{
    private const string Vip = "fd77::100";

    [Fact]
    public void Nodes_without_IPv4_form_a_cluster_keep_connections_and_fail_over()
    {
        using var lab = LabFixture.Hosts(("h1", "fd77::11/64"), ("h2", "fd77::12/64"), (LabSite.Client, "fd77::1/64"));
        using LabNode first = new("h1", "fd77::11", Programs.Folder), second = new("h2", "fd77::12", Programs.Folder);
        LabNode[] nodes = [first, second];
        Until("the addresses are usable", () => !new[] { "h1", "h2", LabSite.Client }.Any(LabNetwork.HasTentativeAddress));
        Programs.Serve(LabSite.Client, "web", "[fd77::1]:8080");
        Shell.Run(Programs.Find("haactors"), "cluster-key", LabSite.ClusterKey);
        Programs.Start($$"""
            ha.log.level = debug
            ha.cluster.seeds = ["[fd77::11]:4053", "[FD77:0::12]:4053"]
            ha.vips.web { id = 51, addresses = ["{{Vip}}/64"], advert-interval = 1s, home = h1 }
            ha.frontends.www { bind = "[::]:80", backend = app }
            ha.backends.app.servers.s1.address = "[fd77::1]:8080"
            """, nodes);
        Until("the cluster is healthy", () => LabSite.IsOneCluster(nodes) && nodes.All(IsGood));
        Move(first);
        Until("the client is served", IsServed);

        var load = LabSite.StartLoad([Vip], connections: 2, lifetime: null);
        try
        {
            Until("clients are connected", () => load.Opened >= 2 && load.Responses >= 2);
            Move(second);
            var responses = load.Responses;
            Until("the clients continue", () => load.Responses > responses + 20);
        }
        finally
        {
            load.Stop();
        }

        Assert.Empty(load.Errors);
        LabNetwork.SetCable(second.Name, plugged: false);
        Until("the other node takes over", () => Holds(first) && IsServed());
        // Only a peer whose kernel has replied to a probe is ever declared dead.
        Until("heartbeats detect the loss", () => File.ReadAllText(first.Log).Contains($" to {PeerPhase.Dead}"));

        void Move(LabNode to)
        {
            Until("the move is accepted", () => to.Pbm("vip", "move", "-vip", "web", "-node", to.Name).Status == 0);
            Until($"{to.Name} is the owner", () => nodes.Where(Holds).SequenceEqual([to]));
        }

        void Until(string description, Func<bool> condition)
        {
            var reporter = TimeLimits.CreateReporter();
            reporter.Await(RoutedSite.MaxWait, description, condition);
            var logs = nodes.Where(node => File.Exists(node.Log)).SelectMany(node => File.ReadLines(node.Log).TakeLast(30));
            Assert.True(reporter.Failures.Count == 0, string.Join('\n', logs.Concat(reporter.Failures)));
        }
    }

    private static bool Holds(LabNode node) => LabSite.InterfaceAddresses(node).Contains(Vip);

    private static bool IsGood(LabNode node) =>
        node.ShowTable("status").Any(row => row["level"] == "good" && row["text"].EndsWith(" served", StringComparison.Ordinal));

    private static bool IsServed() =>
        Programs.RunIn(LabSite.Client, "curl", "-sf", "-m", "5", "--noproxy", "*", $"http://[{Vip}]/").Status == 0;
}
