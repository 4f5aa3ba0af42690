using System.Net.Sockets;
using HaActors.Lab.Measure;
using HaActors.Lab.Network;
using HaActors.Tests.Shared;

namespace HaActors.Lab.Tests.Traffic.Kernel;

/// <summary>
/// Tests frontends in kernel mode that forward TCP and UDP on one port to two servers, guided by the node's health checks.
/// </summary>
public sealed class KernelModeBenchTests
{
    private const string Node = "a";
    private const string Client = "c";
    private const string Address = "10.77.0.11";
    private const string ClientAddress = "10.77.0.3";
    private const int Port = 80;
    private const int ServerPort = 8080;

    [Fact]
    [Trait("Tier", "Gate")]
    public void Clients_reach_only_healthy_servers_and_shutdown_leaves_no_kernel_state()
    {
        Assert.SkipUnless(File.Exists("/usr/sbin/nft"), "needs nft: Debian package nftables");
        using var hosts =
            LabFixture.Hosts((Node, $"{Address}/24"), (Client, $"{ClientAddress}/24"), ("s1", "10.77.0.21/24"), ("s2", "10.77.0.22/24"));
        Shell.Run("ip", "netns", "exec", LabNetwork.NamespaceOf(Node), "sysctl", "-qw", "net.ipv4.ip_forward=0");
        Poll.Until(() => !LabNetwork.HasTentativeAddress(Node), "its own addresses are there");
        var before = State();
        Programs.Serve("s1", "s1", $"10.77.0.21:{ServerPort}");
        Programs.Serve("s2", "s2", $"10.77.0.22:{ServerPort}");
        using var first = UdpTestClient.Serve("s1", "10.77.0.21", ServerPort);
        using var second = UdpTestClient.Serve("s2", "10.77.0.22", ServerPort);
        using var node = new LabNode(Node, Address, Programs.Folder);
        Programs.Start($$"""
            ha {
              cluster { name = lab, seeds = ["{{Address}}:4053"] }
              frontends.www { mode = kernel, bind = ["{{Address}}:{{Port}}", "udp {{Address}}:{{Port}}"], backend = app }
              backends.app { check { inter = 200ms }, servers { s1 { address = "10.77.0.21:{{ServerPort}}", on-marked-down = shutdown-sessions }, s2.address = "10.77.0.22:{{ServerPort}}" } }
            }

            """, node);
        Poll.Until(() => node.ShowTable("lb").Count(row => row["state"] == "up") == 2, "the servers are up");

        AwaitRoundRobin();
        Assert.Equal(["s1", "s2"], Enumerable.Range(0, 2).Select(_ => FetchServerName(Node)).Order());
        var udpClients = Enumerable.Range(0, 4).Select(_ => UdpTestClient.Connect(Client, Address, Port)).ToArray();
        Assert.Equal(
            [$"s1 {Address}", $"s1 {Address}", $"s2 {Address}", $"s2 {Address}"],
            udpClients.Select(udpClient => udpClient.Query()).Order());
        var held = Enumerable.Range(0, 4).Select(_ => new LongConnection(Client, Address, Port)).ToArray();
        Poll.Until(() => node.ShowTable("lb").All(row => row["sessions"] == "4"), "two connections and two UDP flows each are shown");

        // Drain a server: existing clients stay, new ones go to the other server.
        RunCommand("set-server", "-backend", "app", "-server", "s1", "-state", "drain");
        Assert.True(Enumerable.Range(0, 4).All(_ => FetchServerName(Client) == "s2"), "nobody new comes to the drained one");
        Assert.Equal(2, udpClients.Count(udpClient => udpClient.Query() == $"s1 {Address}"));
        RunCommand("set-server", "-backend", "app", "-server", "s1", "-state", "ready");
        Assert.Equal(["s1", "s1", "s2", "s2"], held.Select(each => each.CompleteRequest()).Order());

        // Flushing the ruleset does not interrupt forwarding.
        var (status, _, error) = Programs.RunIn(Node, "nft", "flush", "ruleset");
        Assert.True(status == 0, error);
        Assert.NotNull(FetchServerName(Client));

        // A server's machine fails silently.
        AwaitRoundRobin();
        held = [.. Enumerable.Range(0, 2).Select(_ => new LongConnection(Client, Address, Port))];
        LabNetwork.SetCable("s1", plugged: false);
        Poll.Until(() => node.ShowTable("lb").Any(row => row["state"] == "down"), "its check fails");
        Poll.Until(
            () => udpClients.All(udpClient => udpClient.Query() == $"s2 {Address}"), "datagrams of the same clients go to the other one");
        Assert.All(Enumerable.Range(0, 4), _ => Assert.Equal("s2", FetchServerName(Client)));
        Assert.Equal([SocketError.ConnectionReset, null], held.Select(CompleteAndGetError).OrderByDescending(end => end));

        node.Kill();
        Poll.Until(() => State() == before, "nothing is left behind");
        node.Start();
        Poll.Until(() => FetchServerName(Client) == "s2", "it serves again");
        Assert.Equal(0, node.Stop());
        Assert.Equal(before, State());

        void AwaitRoundRobin() =>
            Poll.Until(
                () => Enumerable.Range(0, 4).Select(_ => FetchServerName(Client)).Distinct().Order().SequenceEqual(["s1", "s2"]),
                "connections go to both by turns");

        void RunCommand(params string[] command)
        {
            var (status, output, error) = node.Pbm(["lb", .. command]);
            Assert.True(status == 0, $"{output}{error}");
        }
    }

    [Theory]
    [InlineData("roundrobin")]
    [InlineData("source, source-client = true")]
    public void Reload_that_switches_between_proxy_mode_and_kernel_mode_breaks_no_connection(string balance)
    {
        Assert.SkipUnless(File.Exists("/usr/sbin/nft"), "needs nft: Debian package nftables");
        using var hosts = LabFixture.Hosts((Node, $"{Address}/24"), (Client, $"{ClientAddress}/24"), ("s1", "10.78.0.21/24"));
        Shell.Run("ip", "-n", LabNetwork.NamespaceOf(Node), "addr", "add", "10.78.0.1/24", "dev", "eth0");
        Shell.Run("ip", "-n", LabNetwork.NamespaceOf("s1"), "route", "add", "default", "via", "10.78.0.1");
        Programs.Serve("s1", "s1", $"10.78.0.21:{ServerPort}");
        Programs.Serve(Node, "own", $"10.78.0.1:{ServerPort}");
        using var node = new LabNode(Node, Address, Programs.Folder);
        Programs.Start($$"""
            ha {
              cluster { name = lab, seeds = ["{{Address}}:4053"] }
              frontends.www { bind = ["{{Address}}:{{Port}}"], backend = own }
              backends {
                own { check { inter = 200ms }, servers.own.address = "10.78.0.1:{{ServerPort}}" }
                app { balance = {{balance}}, check { inter = 200ms }, servers.s1.address = "10.78.0.21:{{ServerPort}}" }
              }
            }

            """, node);
        AwaitStart(node, "own");
        Poll.Until(() => FetchServerName(Client) == "own", "the proxy serves");
        var byProxy = Enumerable.Range(0, 3).Select(_ => new LongConnection(Client, Address, Port)).ToArray();

        Reload("ha.frontends.www { mode = kernel, backend = app }");
        Poll.Until(() => FetchServerName(Client) == "s1", "Linux serves");
        var byKernel = Enumerable.Range(0, 3).Select(_ => new LongConnection(Client, Address, Port)).ToArray();
        Assert.Equal("own", byProxy[0].CompleteRequest());

        Reload("");
        Poll.Until(() => FetchServerName(Client) == "own", "the proxy serves again");
        Assert.All(byKernel, each => Assert.Equal("s1", each.CompleteRequest()));
        Assert.All(byProxy[1..], each => Assert.Equal("own", each.CompleteRequest()));
        Poll.Until(
            () => !Programs.RunIn(Node, "nft", "list", "tables").Output.Contains("forward", StringComparison.Ordinal),
            "nothing is left when the last one has ended");

        void Reload(string own)
        {
            node.WriteConfig(Programs.SharedConfig, own);
            var (status, output, error) = node.Pbm("config", "reload");
            Assert.True(status == 0, $"{output}{error}");
        }
    }

    [Fact]
    public void Sticky_client_keeps_its_server_after_a_reload()
    {
        Assert.SkipUnless(File.Exists("/usr/sbin/nft"), "needs nft: Debian package nftables");
        using var hosts =
            LabFixture.Hosts((Node, $"{Address}/24"), (Client, $"{ClientAddress}/24"), ("s1", "10.77.0.21/24"), ("s2", "10.77.0.22/24"));
        Programs.Serve("s1", "s1", $"10.77.0.21:{ServerPort}");
        Programs.Serve("s2", "s2", $"10.77.0.22:{ServerPort}");
        using var node = new LabNode(Node, Address, Programs.Folder);
        Programs.Start($$"""
            ha {
              cluster { name = lab, seeds = ["{{Address}}:4053"] }
              frontends.www { mode = kernel, bind = ["{{Address}}:{{Port}}"], backend = app }
              backends.app { stick = "on src", check { inter = 200ms, timeout = 10s }, servers.s2.address = "10.77.0.22:{{ServerPort}}" }
            }

            """, node);
        AwaitStart(node, "s2");
        Poll.Until(() => FetchServerName(Client) == "s2", "the only server responds");

        // The new bind makes the reload replace the actors. Without the table, round robin would select s1 first.
        node.WriteConfig(Programs.SharedConfig, $$"""
            ha.frontends.www.bind = ["{{Address}}:{{Port}}", "{{Address}}:81"]
            ha.backends.app.servers.s1 { address = "10.77.0.21:{{ServerPort}}", init-state = down }
            """);
        var (status, output, error) = node.Pbm("config", "reload");
        Assert.True(status == 0, $"{output}{error}");
        Poll.Until(
            () => Programs.RunIn(Node, "nft", "list", "ruleset").Output.Contains("to 10.77.0.21", StringComparison.Ordinal),
            "the rules have the new server");

        Assert.All(Enumerable.Range(0, 4), _ => Assert.Equal("s2", FetchServerName(Client)));
    }

    /// <summary>A node serves clients before its start is complete. It accepts reloads only once its status pages respond.</summary>
    private static void AwaitStart(LabNode node, string server) =>
        Poll.Until(() => node.ShowTable("lb").Any(row => row["server"] == server && row["state"] == "up"), $"{server} is up");

    /// <summary>Completes the request and returns the socket error, or null if a response arrived.</summary>
    private static SocketError? CompleteAndGetError(LongConnection connection)
    {
        try
        {
            Assert.Equal("s2", connection.CompleteRequest());
            return null;
        }
        catch (SocketException e)
        {
            return e.SocketErrorCode;
        }
    }

    private static string? FetchServerName(string host) =>
        ConnectProbe.Fetch(host, Address, Port, LabFixture.ResponseTimeout)?.Split(':')[0];

    private static string State() =>
        $"{LabNetwork.DumpNetworkState(Node)}\n"
        + $"{Programs.RunIn(Node, "sysctl", "net.ipv4.ip_forward", "net.ipv4.conf.eth0.forwarding").Output}";
}
