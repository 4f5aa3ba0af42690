using HaActors.Actors.Messages;
using HaActors.Net.Discovery;
using HaActors.Net.Health;
using HaActors.Net.Model;
using HaActors.Net.Model.Checks;
using HaActors.Tests.Fakes;
using HaActors.Tests.Shared;
using static HaActors.Tests.Shared.DockerStandIn;

namespace HaActors.Cluster.Tests.Discovery;

/// <summary>Servers that are added by commands or discovered.</summary>
public sealed class DynamicServerTests
{
    [Fact]
    public async Task Added_server_reaches_all_nodes_and_survives_reloads_until_it_is_removed()
    {
        await using var cluster = new TestCluster();
        await cluster.StartAsync(2);
        var (first, second) = (cluster["h1"], cluster["h2"]);

        Assert.True(await RunAsync(first, new ServerMessages.AddServer("app", ServerEntry.Parse("s3 127.0.0.1:8083"))));
        await PoolAsync("s1:8081 s2:8082 s3:8083", first, second);
        await ReloadAsync(first, Samples.Backend);
        await ReloadAsync(second, Samples.Backend);

        Assert.True(await RunAsync(second, new ServerMessages.SetAddress("app", "s3", ServerEntry.FromAddress("127.0.0.1", 9003))));
        Assert.True(await RunAsync(second, new ServerMessages.SetAddress("app", "s1", ServerEntry.FromAddress("127.0.0.1", 9001))));
        await PoolAsync("s1:9001 s2:8082 s3:9003", first, second);
        first.Probes.Set("s3", ProbeCode.L4CON);
        await PoolAsync("s1:9001 s2:8082", first);

        Assert.False(await RunAsync(first, new ServerMessages.AddServer("app", ServerEntry.Parse("s1 127.0.0.1:1"))));
        Assert.False(await RunAsync(first, new ServerMessages.AddServer("none", ServerEntry.Parse("s4 127.0.0.1:1"))));
        Assert.False(await RunAsync(first, new ServerMessages.RemoveServer("app", "s1")));
        Assert.True(await RunAsync(first, new ServerMessages.RemoveServer("app", "s3")));
        Assert.True(await RunAsync(first, new ServerMessages.RemoveServer("app", "s3")));
        Assert.True(await RunAsync(first, new ServerMessages.SetAddress("app", "s1", null)));
        await PoolAsync("s1:8081 s2:8082", first, second);
    }

    [Fact]
    public async Task Nodes_share_discovered_containers_and_keep_the_last_list_when_Docker_fails()
    {
        using DockerStandIn one = new(Container("a", 81)), two = new(Container("b", 82));
        await using var cluster = new TestCluster { Backend = Discovering(one) };
        await cluster.StartAsync(1);
        cluster.Start("h2", Discovering(two));
        var (first, second) = (cluster["h1"], cluster["h2"]);
        await PoolAsync("h1_a:81 h2_b:82", first, second);

        two.Containers = null;
        await ProblemAsync(first, "the last list stays in use");
        one.Containers = [];
        await PoolAsync("h2_b:82", first, second);
        var sources = await first.AskAsync<ServerMessages.SourceTable>(new ServerMessages.GetDiscoverySources());
        Assert.Equal([("h1", 0), ("h2", 1)], sources.Rows.Select(row => (row.Node, row.Servers)));

        two.Containers = [];
        await PoolAsync("", first, second);
        await ProblemAsync(first, "found no server");
    }

    [Fact]
    public async Task Pool_is_never_empty_while_all_servers_are_replaced()
    {
        using var engine = new DockerStandIn(Container("a", 81));
        await using var cluster = new TestCluster();
        await cluster.StartAsync(1);
        var node = cluster["h1"];
        await PoolAsync("s1:8081 s2:8082", node);
        node.DataPlane.AllPools.Clear();

        await ReloadAsync(node, Discovering(engine));
        await PoolAsync("h1_a:81", node);
        engine.Containers = [Container("b", 82)];
        await PoolAsync("h1_b:82", node);

        Assert.DoesNotContain(node.DataPlane.AllPools, pool => pool.Servers.IsEmpty);
    }

    [Fact]
    public async Task Added_server_inherits_the_agent_check_from_the_server_defaults()
    {
        var health = ServerHealthSettings.None with { Agent = new AgentSettings(null, 9, TimeSpan.FromMilliseconds(50), "") };
        var backend = Samples.Backend with { ServerDefaults = Samples.Backend.ServerDefaults with { Health = health } };
        await using var cluster = new TestCluster { Backend = backend };
        await cluster.StartAsync(1);
        var node = cluster["h1"];

        foreach (var port in new[] { 8083, 8084 })
            Assert.True(await RunAsync(node, new ServerMessages.AddServer("app", new ServerEntry("s3", "127.0.0.1", port))));
        await PoolAsync("s1:8081 s2:8082 s3:8084", node);
        node.Probes.Agents["s3"] = "drain";
        await PoolAsync("s1:8081 s2:8082", node);
    }

    [Fact]
    public async Task Demoted_database_primary_is_removed_from_the_pool_and_its_sessions_are_closed()
    {
        var probe = new RedisProbeSettings(null, null, null) { Role = new RoleSettings(DatabaseRole.Primary, TimeSpan.Zero) };
        await using var cluster = new TestCluster { Backend = Samples.Backend with { Check = Samples.Check with { Probe = probe } } };
        await cluster.StartAsync(1);
        var node = cluster["h1"];
        await PoolAsync("s1:8081 s2:8082", node);

        node.Probes.Set("s1", ProbeCode.L7ROLE);

        await PoolAsync("s2:8082", node);
        await Poll.UntilAsync(() => node.DataPlane.KillRequests.Any(kill => kill.Which.Server == "s1"), "its sessions are closed");
    }

    [Fact]
    public async Task Nodes_agree_on_one_of_two_database_primaries_and_keep_it_through_a_reload()
    {
        var probe = new RedisProbeSettings(null, null, null) { Role = new RoleSettings(DatabaseRole.Primary, TimeSpan.Zero) };
        var backend = Samples.Backend with { Check = Samples.Check with { Probe = probe } };
        await using var cluster = new TestCluster { Backend = backend };
        await cluster.StartAsync(2);
        var (first, second) = (cluster["h1"], cluster["h2"]);
        var (weak, strong) = (new PrimaryClaim(1, default), new PrimaryClaim(2, default));
        first.Probes.Primaries["s2"] = weak;
        first.Probes.Set("s1", ProbeCode.L4CON);
        await PoolAsync("s2:8082", first);

        second.Probes.Primaries["s1"] = first.Probes.Primaries["s1"] = strong;
        second.Probes.Primaries["s2"] = weak;
        await PoolAsync("s2:8082", first, second);

        first.DataPlane.KillRequests.Clear();
        await ReloadAsync(first, backend with { Balance = BalanceAlgorithm.First });
        await Poll.UntilAsync(() => first.DataPlane.KillRequests.Any(kill => kill.Which.Server == "s1"), "s1 is rejected again");
        await PoolAsync("s2:8082", first, second);
    }

    private static BackendSettings Discovering(DockerStandIn engine) => Samples.Backend with
    {
        Servers = [],
        Discovery = new DockerDiscovery(engine.SocketPath) { Interval = TimeSpan.FromMilliseconds(100) },
    };

    private static async Task<bool> RunAsync(TestNode node, IIntentQuery command) =>
        (await node.AskAsync<AdminMessages.ChangeResult>(command)).Accepted;

    private static async Task ReloadAsync(TestNode node, BackendSettings backend)
    {
        var next = Samples.Settings(node.Name, Samples.Vips(6)) with
        {
            Revision = 2,
            Backends = [backend],
        };
        Assert.Null((await node.AskAsync<GuardianMessages.Reconfigured>(new GuardianMessages.Reconfigure(next))).Failure);
    }

    private static Task PoolAsync(string expected, params TestNode[] nodes) => Poll.UntilAsync(
        () => nodes.All(node => node.DataPlane.Pools.TryGetValue("app", out var pool)
            && string.Join(' ', pool.Servers.Select(server => $"{server.Name}:{server.Port}")) == expected),
        $"the pool is '{expected}'");

    private static Task ProblemAsync(TestNode node, string text) => Poll.UntilAsync(
        async () => (await node.AskAsync<StatusMessages.ProblemTable>(StatusMessages.GetProblems.Instance)).Rows
            .Any(row => row.Text.Contains(text, StringComparison.Ordinal)),
        $"status reports '{text}'");
}
