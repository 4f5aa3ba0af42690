using HaActors.Actors.Cluster;
using HaActors.Actors.Health;
using HaActors.Actors.Messages;
using HaActors.Actors.Model;
using HaActors.Net.Health;
using HaActors.Net.Model.Checks;

namespace HaActors.Actors.Tests.Health;

public sealed class SharedProbingTests : VirtualTimeTest
{
    private const string ServerAddress = "10.0.0.1:80";

    private static readonly string[] Nodes = ["h1", "h2", "h3", "h4"];

    [Fact]
    public void Probe_assignment_is_balanced_and_independent_of_node_order()
    {
        var servers = Enumerable.Range(0, 400).Select(i => new ServerName("app", $"s{i}")).ToList();

        Assert.All(servers, server => Assert.Equal(
            SharedProbing.SelectProbingNodes(server, Nodes, 2).ToArray(),
            SharedProbing.SelectProbingNodes(server, Nodes.Reverse(), 2).ToArray()));
        var shares = servers.SelectMany(server => SharedProbing.SelectProbingNodes(server, Nodes, 2)).CountBy(node => node).ToDictionary();
        Assert.All(Nodes, node => Assert.InRange(shares[node], 150, 250));
        Assert.Equal(Nodes, SharedProbing.SelectProbingNodes(servers[0], Nodes, 0).ToArray());
    }

    [Fact]
    public void Node_failure_reassigns_only_the_probes_of_the_failed_node()
    {
        foreach (var server in Enumerable.Range(0, 100).Select(i => new ServerName("app", $"s{i}")))
        {
            var before = SharedProbing.SelectProbingNodes(server, Nodes, 2);
            var after = SharedProbing.SelectProbingNodes(server, Nodes.Where(node => node != "h2"), 2);
            Assert.Equal(before.Contains("h2") ? 1 : 2, before.Intersect(after).Count());
        }
    }

    [Theory]
    [InlineData("h2:up", HealthState.Up, "h2")]
    [InlineData("h2:down h3:up", HealthState.Up, "h3")]
    [InlineData("h2:going-down", HealthState.GoingDown, "h2")]
    [InlineData("h2:down h3:down", HealthState.Down, "h2")]
    [InlineData("h2:starting", null, "")]
    [InlineData("h1:up", null, "")]
    [InlineData("", null, "")]
    public void Check_result_from_a_peer_that_can_reach_the_server_is_preferred(string states, HealthState? state, string node)
    {
        var relied =
            SharedProbing.PeerHealthOf(SnapshotWith(states, "L4OK"), "h1", new ServerName("app", "s1"), ServerAddress, ["h1", "h2", "h3"]);

        Assert.Equal(state, relied?.State);
        Assert.Equal(node, relied?.Node ?? "");
    }

    [Fact]
    public void Peer_result_is_ignored_if_the_peer_did_not_probe_the_server_itself() =>
        Assert.Null(SharedProbing.PeerHealthOf(SnapshotWith("h2:up", "Unknown"), "h1", new ServerName("app", "s1"), ServerAddress, ["h2"]));

    [Theory]
    [InlineData(ServerAddress, true)]
    [InlineData("10.0.0.2:80", false)]
    [InlineData(null, true)]
    public void Peer_result_for_a_server_with_the_same_name_but_another_address_is_ignored(string? address, bool counts)
    {
        var snapshot = Snapshots.Of(3, Plan.None).With(new ClusterMessages.HealthReport(
            "h2", 1, 2, "app", [new ClusterMessages.ServerHealth("s1", "up", "L4OK", "", 1, 0) { Address = address }]));

        Assert.Equal(counts, SharedProbing.PeerHealthOf(snapshot, "h1", new ServerName("app", "s1"), ServerAddress, ["h2"]) is not null);
    }

    [Fact]
    public void Check_result_from_a_node_whose_reports_are_stale_is_ignored()
    {
        var snapshot = SnapshotWith("h2:up", "L4OK").WithStaleNodes(["h2"]);

        Assert.Null(SharedProbing.PeerHealthOf(snapshot, "h1", new ServerName("app", "s1"), ServerAddress, ["h2"]));
    }

    internal static ClusterSnapshot SnapshotWith(string states, string check) => states.Split(' ', StringSplitOptions.RemoveEmptyEntries)
        .Select(verdict => verdict.Split(':'))
        .Aggregate(Snapshots.Of(3, Plan.None), (snapshot, parts) => snapshot.With(new ClusterMessages.HealthReport(
            parts[0],
            1,
            2,
            "app",
            [
                new ClusterMessages.ServerHealth("s1", parts[1], check, "", 1, 0),
                new ClusterMessages.ServerHealth("s2", parts[1], check, "", 1, 0),
            ])));
}
