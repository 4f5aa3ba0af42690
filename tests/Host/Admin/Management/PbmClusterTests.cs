using System.Text.Json;
using Akka.Cluster;
using HaActors.Host.Admin.Management;
using HaActors.PbmProtocol.Client;
using HaActors.Tests.Shared;

namespace HaActors.Host.Tests.Admin.Management;

/// <summary>The "cluster" palette on a single-node cluster.</summary>
public sealed class PbmClusterTests
{
    private const string Config = """
        akka.actor.provider = cluster
        akka.remote.dot-netty.tcp { hostname = "127.0.0.1", port = 0 }
        akka.cluster.roles = [mail, web]
        """;

    private static async Task<PbmNode> StartAsync()
    {
        var node = PbmNode.Start(ClusterPalette.Commands, akka: Config);
        var cluster = Cluster.Get(node.System);
        cluster.Join(cluster.SelfAddress);
        // The commands read Cluster.State, which may be updated after the callbacks of RegisterOnMemberUp have run.
        await Poll.UntilAsync(() => cluster.State.Members.Any(member => member.Status == MemberStatus.Up));
        return node;
    }

    [Fact]
    public async Task Cluster_show_command_lists_the_members_as_json_with_stable_keys()
    {
        await using var node = await StartAsync();
        var result = await node.PbmAsync("cluster", "show", "-o", "json");
        Assert.Equal(PbmStatus.Success, result.Status);
        var row = Assert.Single(JsonDocument.Parse(result.Output).RootElement.EnumerateArray());
        Assert.Equal(["address", "roles", "status", "reachable", "version"], row.EnumerateObject().Select(property => property.Name));
        Assert.Equal(Cluster.Get(node.System).SelfAddress.ToString(), row.GetProperty("address").GetString());
        Assert.Equal("mail,web", row.GetProperty("roles").GetString());
        Assert.Equal("Up", row.GetProperty("status").GetString());
        Assert.True(row.GetProperty("reachable").GetBoolean());
    }

    [Fact]
    public async Task Cluster_show_command_lists_the_members_as_a_table()
    {
        await using var node = await StartAsync();
        var lines = (await node.PbmAsync("cluster", "show")).Output.Split('\n');
        Assert.StartsWith("address", lines[0]);
        Assert.Contains("mail,web  Up", lines[1]);
    }

    [Theory]
    [InlineData("show", "-o", "xml", "table, wide or json")]
    [InlineData("leave", "-a", "nonsense", "'nonsense'")]
    [InlineData("down", "-a", "akka.tcp://pbm-test@127.0.0.1:1", "the members are: akka.tcp://pbm-test@127.0.0.1:")]
    public async Task Cluster_command_with_an_invalid_argument_fails_with_a_hint(
        string command, string @switch, string value, string expected)
    {
        await using var node = await StartAsync();
        var result = await node.PbmAsync("cluster", command, @switch, value);
        Assert.Equal(PbmStatus.Failed, result.Status);
        Assert.Contains(expected, result.Error);
    }

    [Fact]
    public async Task Cluster_leave_command_removes_the_node_from_the_cluster()
    {
        await using var node = await StartAsync();
        var removed = new TaskCompletionSource();
        Cluster.Get(node.System).RegisterOnMemberRemoved(() => removed.TrySetResult());
        Assert.Equal(PbmStatus.Success, (await node.PbmAsync("cluster", "leave")).Status);
        await removed.Task.WaitAsync(TimeSpan.FromSeconds(60));
    }
}
