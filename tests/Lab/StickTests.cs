using HaActors.Lab.Measure;
using HaActors.Lab.Network;
using HaActors.Tests.Shared;

namespace HaActors.Lab.Tests;

/// <summary>A client stays on its server across reloads, the failure of the node that served it, and that node's return.</summary>
public sealed class StickTests
{
    private const string Client = "c";
    private const string Site = "w";
    private const string SiteAddress = "10.77.0.5";
    private const string Vip = "10.77.0.101";

    [Fact]
    public void Sticky_client_reaches_the_same_server_through_any_node()
    {
        using var cluster = LabCluster.Numbered(Programs.Folder, 3);
        using var network = LabFixture.Hosts(cluster, (Client, "10.77.0.3/24"), (Site, $"{SiteAddress}/24"));
        for (var i = 1; i <= 4; i++)
            Programs.Serve(Site, $"s{i}", $"{SiteAddress}:{8080 + i}");
        var nodes = cluster.Nodes;
        cluster.Start(Settings(cluster, weight: 100));

        Poll.Until(() => nodes.All(node => node.ShowTable("node").Count(row => row["status"] == "up") == 3), "one cluster");
        Poll.Until(() => nodes.All(node => node.ShowTable("lb").Count(row => row["state"] == "up") == 4), "all servers up");
        Poll.Until(() => FetchServerName(Vip) is not null, "the VIP answers");
        var server = FetchServerName(Vip);

        Poll.Until(
            () => nodes.All(node => Table(node).Contains($"\"key\":\"10.77.0.3\",\"server\":\"{server}\"")),
            $"the entry of {server} on all nodes, which have {string.Join(' ', nodes.Select(Table))}");
        Assert.All(nodes, node => AssertSticksTo(server, node.Address));

        File.WriteAllText(cluster.SharedConfig, Settings(cluster, weight: 50));
        var (status, output, error) = nodes[1].Pbm("config", "reload");
        Assert.True(status == 0, output + error);
        AssertSticksTo(server, nodes[1].Address);

        LabNode? owner = null;
        Poll.Until(
            () => (owner = nodes.SingleOrDefault(node => node.Name == nodes[1].ShowTable("vip").SingleOrDefault()?["owner"])) is not null,
            "an owner after the reload");
        owner!.Kill();
        Poll.Until(() => FetchServerName(Vip) is not null, "the VIP answers without its former owner");
        AssertSticksTo(server, Vip);

        owner.Start();
        Poll.Until(() => Table(owner).Contains("10.77.0.3"), "the entry on the node that came back");
        AwaitService(owner);
        AssertSticksTo(server, owner.Address);
        Poll.Until(() => nodes.All(node => node.ShowTable("node").Count(row => row["status"] == "up") == 3), "one cluster again");

        Assert.Equal(0, owner.Stop());
        owner.Start();
        Poll.Until(() => Table(owner).Contains("10.77.0.3"), "the entry after a graceful restart");
        AwaitService(owner);
        AssertSticksTo(server, owner.Address);
        foreach (var node in nodes)
            node.Kill();
    }

    private static string Settings(LabCluster cluster, int weight) => $$"""
        ha {
          cluster { name = lab, seeds = {{cluster.Seeds}} }
          vips { web { id = 51, addresses = ["{{Vip}}/24"] } }
          frontends { www { bind = ["*:80"], backend = app } }
          backends { app { stick = "on src", check { inter = 200ms }
            servers { s1.address = "{{SiteAddress}}:8081", s2.address = "{{SiteAddress}}:8082", s3.address = "{{SiteAddress}}:8083"
                      s4 { address = "{{SiteAddress}}:8084", weight = {{weight}} } } } }
        }

        """;

    private static string? FetchServerName(string address) =>
        ConnectProbe.Fetch(Client, address, 80, LabFixture.ResponseTimeout) is { Length: > 1 } body ? body[..2] : null;

    private static string Table(LabNode node) => node.Pbm("lb", "table", "-backend", "app", "-o", "json").Output;

    // A client that connects before its server is known to be up is assigned another server and sticks to that one.
    private static void AwaitService(LabNode node)
    {
        Poll.Until(() => node.ShowTable("lb").Count(row => row["state"] == "up") == 4, "all servers are up there");
        Poll.Until(() => FetchServerName(node.Address) is not null, "that node serves");
    }

    // Without stickiness, round robin would send the next connection to another server.
    private static void AssertSticksTo(string? server, string address)
    {
        for (var i = 0; i < 5; i++)
            Assert.Equal(server, FetchServerName(address));
    }
}
