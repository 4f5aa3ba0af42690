using System.Net;
using System.Net.Sockets;
using HaActors.Lab.Network;
using HaActors.Tests.Shared;
using static HaActors.Lab.Tests.Traffic.Kernel.DirectRoutingSite;

namespace HaActors.Lab.Tests.Traffic.Kernel;

/// <summary>Tests direct routing through two nodes, with checks, reloads, moves and failures.</summary>
[RunsInPairs]
public sealed class DirectRoutingClusterTests
{
    private const int CheckPort = 81;

    [Fact]
    public void Connections_survive_a_reload_a_vip_move_a_node_stop_and_a_node_crash()
    {
        using var site = new DirectRoutingSite();
        var checks = new[] { OpenCheckListener(site, 1), OpenCheckListener(site, 2) };
        using var cluster = LabCluster.Named(Programs.Folder, "a", "b");
        LabNode a = cluster.Nodes[0], b = cluster.Nodes[1];
        cluster.Start($$"""
            ha {
              cluster { name = lab, seeds = {{cluster.Seeds}} }
              node.shutdown-timeout = 1s
              vips.web { id = 51, addresses = ["{{site.Vip}}/24"], labels = ["{{site.Vip}} eth0:1"] }
              frontends.www { mode = kernel, direct-routing = true, bind = ["{{site.Bind}}"], backend = app }
              backends.app {
                balance = random
                check { inter = 200ms, timeout = 10s, port = {{CheckPort}} }
                servers { s1.address = "10.77.0.21:80", s2.address = "10.77.0.22:80" }
              }
            }

            """);
        AwaitServersUp(a, b);
        Move(a, b);
        var held = Enumerable.Range(0, 8).Select(i => site.ConnectTo($"s{1 + (i % 2)}")).ToArray();
        Poll.Until(() => a.ShowTable("lb").All(row => row["sessions"] == "4"), "the connections are shown");

        Assert.Contains($"{site.Vip}/32", Run("a", "ip addr show label eth0:1"), StringComparison.Ordinal);
        a.WriteConfig(Programs.SharedConfig, $"ha.vips.web.labels = [\"{site.Vip} eth0:2\"]");
        RunCommand(a, "config", "reload");
        Poll.Until(() => Run("a", "ip addr show label eth0:2").Contains($"{site.Vip}/32", StringComparison.Ordinal), "the label changes");
        a.WriteConfig(Programs.SharedConfig);
        RunCommand(a, "config", "reload");
        Assert.DoesNotContain("by another program", File.ReadAllText(a.Log), StringComparison.Ordinal);
        Assert.All(held, connection => connection.Exchange());

        // The hash no longer selects s1, so only the previous owner knows where its connections go.
        RunCommand(a, "lb", "set-server", "-backend", "app", "-server", "s1", "-state", "drain");
        Assert.True(IsOnlyServer("s2"));
        Move(b, a);
        AwaitOnly("s2");
        Assert.All(held, connection => connection.Exchange());
        RunCommand(a, "lb", "set-server", "-backend", "app", "-server", "s1", "-state", "ready");
        Poll.Until(() => ProbeServer() == "s1", "s1 gets new connections again");

        Assert.Equal(0, a.Stop());
        Assert.All(held, connection => connection.Exchange());
        Assert.Equal("", Run("a", "nft list tables").Trim());

        a.Start();
        AwaitServersUp(a, b);
        b.Kill();
        Poll.Until(() => Holds(a), "a takes over");
        Assert.All(held, connection => connection.Exchange());

        checks[0].Dispose();
        AwaitOnly("s2");
        Assert.All(held, connection => connection.Exchange());

        void Move(LabNode to, LabNode from)
        {
            Poll.Until(() => to.Pbm("vip", "move", "-vip", "web", "-node", to.Name).Status == 0, "the move is accepted");
            Poll.Until(() => Holds(to) && !Holds(from), $"{to.Name} has the VIP");
        }

        bool Holds(LabNode node) => LabNetwork.ReadAddresses(node.Name).Contains($"{site.Vip}");

        bool IsOnlyServer(string server) => Enumerable.Range(0, 30).All(_ => ProbeServer() == server);

        void AwaitOnly(string server) => Poll.Until(() => IsOnlyServer(server), $"only {server} gets new connections");

        string ProbeServer()
        {
            var connection = site.Connect();
            connection.Close();
            return connection.Server;
        }
    }

    /// <summary>The backlog holds the checks of several minutes, so nothing has to accept them.</summary>
    private static Socket OpenCheckListener(DirectRoutingSite site, int server)
    {
        var listener = site.Open($"s{server}", SocketType.Stream);
        listener.Bind(new IPEndPoint(site.Address(20 + server), CheckPort));
        listener.Listen();
        return listener;
    }

    private static void AwaitServersUp(params LabNode[] nodes) => Poll.Until(
        () => nodes.All(node => node.ShowTable("lb").Count(row => row["state"] == "up") == 2
            && Run(node.Name, "nft list ruleset") is var rules
            && rules.Contains("dup to 10.77.0.21", StringComparison.Ordinal)
            && rules.Contains("dup to 10.77.0.22", StringComparison.Ordinal)),
        "all nodes use both servers");

    private static void RunCommand(LabNode node, params string[] command)
    {
        var (status, output, error) = node.Pbm(command);
        Assert.True(status == 0, $"{output}{error}");
    }
}
