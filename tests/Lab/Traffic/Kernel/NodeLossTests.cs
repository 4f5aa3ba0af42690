using System.Net;
using HaActors.Lab.Network;
using HaActors.Tests.Shared;

namespace HaActors.Lab.Tests.Traffic.Kernel;

/// <summary>The idle connections of a host that is lost, in both address families and behind a stateful firewall.</summary>
public sealed class NodeLossTests
{
    private static readonly string[] Vips = ["10.77.0.101", "fd77::101"];

    [Fact]
    public void Replicated_connections_continue_and_proxied_ones_are_reset()
    {
        Assert.SkipUnless(File.Exists("/usr/sbin/conntrack"), "needs conntrack: Debian package conntrack");
        using var cluster = LabCluster.Named(Programs.Folder, "a", "b");
        using var hosts = LabFixture.Hosts(cluster, ("c", "10.77.0.3/24"), ("s", "10.77.0.21/24"));
        foreach (var (host, number) in new[] { ("a", 11), ("b", 12), ("c", 3), ("s", 21) })
        {
            Run(host, "sysctl", "net.ipv6.conf.all.disable_ipv6=0", "net.ipv6.conf.all.forwarding=1");
            Run(host, "ip", "address", "add", $"fd77::{number}/64", "dev", "eth0", "nodad");
        }

        Run("c", "nft", "table inet firewall { chain input { type filter hook input priority 0; ct state invalid drop; }; }");
        Programs.Serve("s", "s", "[::]:80");
        LabNode a = cluster.Nodes[0], b = cluster.Nodes[1];
        cluster.Start(BuildSettings(cluster), slowTimers: false);
        Poll.Until(() => a.Pbm("vip", "move", "-vip", "v4", "-node", "b").Status == 0, "the cluster accepts a move");
        Poll.Until(() => CountVips(b) == 2 && CountVips(a) == 0, "b owns the VIPs");
        Poll.Until(() => Vips.All(vip => Fetches(vip, 80) && Fetches(vip, 81)), "the VIPs are served");

        var proxied = Vips.Select(vip => new LongConnection("c", vip, 80)).ToList();
        // The second round's replicas prove that the poll which found the proxied connections has arrived completely.
        var replicated = Vips.Select(OpenReplicated).ToList();
        LabNetwork.SetPartitioned(["b"], apart: true);
        b.Kill();

        Assert.All(proxied, connection => Assert.True(connection.WaitForReset()));
        Poll.Until(
            () => a.Pbm("lb", "show").Output.Contains("a:1/0", StringComparison.Ordinal), "a counts the connections that it took over");
        Assert.All(replicated, connection => Assert.Equal("s", connection.CompleteRequest()));
    }

    private static string BuildSettings(LabCluster cluster) => $$"""
        ha {
          cluster { name = lab, down-after = 3s, seeds = {{cluster.Seeds}} }
          vips.v4 { id = 51, addresses = ["10.77.0.101/24"], together = both }
          vips.v6 { id = 52, addresses = ["fd77::101/64"], together = both }
          frontends.proxied { bind = ["10.77.0.101:80", "[fd77::101]:80"], backend = app, timeout-client = 10m, timeout-server = 10m }
          frontends.copied { mode = kernel, replicate-connections = true, bind = ["10.77.0.101:81", "[fd77::101]:81"], backend = both }
          backends.app.servers.s4.address = "10.77.0.21:80"
          backends.both.servers { s4.address = "10.77.0.21:80", s6.address = "[fd77::21]:80" }
        }

        """;

    private static LongConnection OpenReplicated(string vip)
    {
        var connection = new LongConnection("c", vip, 81);
        var port = IPEndPoint.Parse(connection.Client).Port;
        Poll.Until(() => Run("a", "conntrack", "-L").Contains($"sport={port} dport=81 ", StringComparison.Ordinal), "a has the replica");
        return connection;
    }

    private static bool Fetches(string vip, int port) =>
        Programs.RunIn("c", "curl", "-sf", "--noproxy", "*", "-m", "3", $"http://{new IPEndPoint(IPAddress.Parse(vip), port)}").Status == 0;

    private static int CountVips(LabNode node) =>
        LabNetwork.ReadAddresses(node.Name).Union(LabNetwork.ReadAddresses(node.Name, v6: true)).Intersect(Vips).Count();

    private static string Run(string host, params string[] command)
    {
        var result = Programs.RunIn(host, command);
        Assert.True(result.Status == 0, result.Error);
        return result.Output;
    }
}
