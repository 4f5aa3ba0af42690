using System.Net.Sockets;
using HaActors.Lab.Measure;
using HaActors.Lab.Network;

namespace HaActors.Lab.Tests.Traffic;

/// <summary>Frontends whose connections Linux passes to two servers, TCP and UDP on one port, while the node's checks tell which of them works.</summary>
public sealed class KernelModeTests
{
    private const string Node = "a";
    private const string Client = "c";
    private const string Address = "10.77.0.11";
    private const string ClientAddress = "10.77.0.3";
    private const int Port = 80;
    private const int ServerPort = 8080;
    private static readonly TimeSpan Patience = TimeSpan.FromSeconds(60);

    [SkippableFact]
    public void Clients_go_to_servers_that_work_and_nothing_is_left_behind()
    {
        Skip.IfNot(File.Exists("/usr/sbin/nft"), "needs nft: Debian package nftables");
        using var hosts = LabFixture.Hosts((Node, $"{Address}/24"), (Client, $"{ClientAddress}/24"), ("s1", "10.77.0.21/24"), ("s2", "10.77.0.22/24"));
        Shell.Run("ip", "netns", "exec", LabNetwork.Namespace(Node), "sysctl", "-qw", "net.ipv4.ip_forward=0");
        Until(() => !LabNetwork.HasTentative(Node), "its own addresses are there");
        var before = State();
        Programs.Serve("s1", "s1", $"10.77.0.21:{ServerPort}");
        Programs.Serve("s2", "s2", $"10.77.0.22:{ServerPort}");
        using var first = DatagramTalk.Serve("s1", "10.77.0.21", ServerPort);
        using var second = DatagramTalk.Serve("s2", "10.77.0.22", ServerPort);
        using var node = new LabNode(Node, Address, Programs.Folder);
        Programs.Start($$"""
            ha {
              cluster { name = lab, seeds = ["{{Address}}:4053"] }
              frontends.www { mode = kernel, bind = ["{{Address}}:{{Port}}", "udp {{Address}}:{{Port}}"], backend = app }
              backends.app { check { inter = 200ms }, servers { s1 { address = "10.77.0.21:{{ServerPort}}", on-marked-down = shutdown-sessions }, s2.address = "10.77.0.22:{{ServerPort}}" } }
            }

            """, node);
        Until(() => node.Show("lb").Count(row => row["state"] == "up") == 2, "the servers are up");

        AwaitTurns();
        Assert.Equal(["s1", "s2"], Enumerable.Range(0, 2).Select(_ => Ask(Node)).Order());
        var talks = Enumerable.Range(0, 4).Select(_ => DatagramTalk.Begin(Client, Address, Port)).ToArray();
        Assert.Equal([$"s1 {Address}", $"s1 {Address}", $"s2 {Address}", $"s2 {Address}"], talks.Select(talk => talk.Ask()).Order());
        var held = Enumerable.Range(0, 4).Select(_ => new LongConnection(Client, Address, Port)).ToArray();
        Until(() => node.Show("lb").All(row => row["sessions"] == "2"), "the open connections are shown");

        // Drained: who is there stays, others go elsewhere.
        Order("set-server", "-backend", "app", "-server", "s1", "-state", "drain");
        Until(() => Enumerable.Range(0, 4).All(_ => Ask(Client) == "s2"), "nobody new comes to the drained one");
        Assert.Equal(2, talks.Count(talk => talk.Ask() == $"s1 {Address}"));
        Order("set-server", "-backend", "app", "-server", "s1", "-state", "ready");
        Assert.Equal(["s1", "s1", "s2", "s2"], held.Select(each => each.End()).Order());

        // A reload of the packet filter takes nothing away.
        var (status, _, error) = Programs.RunIn(Node, "nft", "flush", "ruleset");
        Assert.True(status == 0, error);
        Assert.NotNull(Ask(Client));

        // A server's machine dies, which says nothing to anybody.
        AwaitTurns();
        held = [.. Enumerable.Range(0, 2).Select(_ => new LongConnection(Client, Address, Port))];
        LabNetwork.SetCable("s1", plugged: false);
        Until(() => node.Show("lb").Any(row => row["state"] == "down"), "its check fails");
        Until(() => talks.All(talk => talk.Ask() == $"s2 {Address}"), "datagrams of the same clients go to the other one");
        Assert.All(Enumerable.Range(0, 4), _ => Assert.Equal("s2", Ask(Client)));
        Assert.Equal([SocketError.ConnectionReset, null], held.Select(EndOf).OrderByDescending(end => end));

        node.Kill();
        Until(() => State() == before, "nothing is left behind");
        node.Start();
        Until(() => Ask(Client) == "s2", "it serves again");
        Assert.Equal(0, node.Stop());
        Assert.Equal(before, State());

        void AwaitTurns() =>
            Until(() => Enumerable.Range(0, 4).Select(_ => Ask(Client)).Distinct().Order().SequenceEqual(["s1", "s2"]), "connections go to both by turns");

        void Order(params string[] order)
        {
            var (status, output, error) = node.Pbm(["lb", .. order]);
            Assert.True(status == 0, $"{output}{error}");
        }
    }

    [SkippableTheory]
    [InlineData("roundrobin")]
    [InlineData("source, source-client = true")]
    public void Reload_between_proxy_and_kernel_breaks_no_connection(string balance)
    {
        Skip.IfNot(File.Exists("/usr/sbin/nft"), "needs nft: Debian package nftables");
        using var hosts = LabFixture.Hosts((Node, $"{Address}/24"), (Client, $"{ClientAddress}/24"), ("s1", "10.78.0.21/24"));
        Shell.Run("ip", "-n", LabNetwork.Namespace(Node), "addr", "add", "10.78.0.1/24", "dev", "eth0");
        Shell.Run("ip", "-n", LabNetwork.Namespace("s1"), "route", "add", "default", "via", "10.78.0.1");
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
        Until(() => Ask(Client) == "own", "the proxy serves");
        var byProxy = Enumerable.Range(0, 3).Select(_ => new LongConnection(Client, Address, Port)).ToArray();

        Reload("ha.frontends.www { mode = kernel, backend = app }");
        Until(() => Ask(Client) == "s1", "Linux serves");
        var byKernel = Enumerable.Range(0, 3).Select(_ => new LongConnection(Client, Address, Port)).ToArray();
        Assert.Equal("own", byProxy[0].End());

        Reload("");
        Until(() => Ask(Client) == "own", "the proxy serves again");
        Assert.All(byKernel, each => Assert.Equal("s1", each.End()));
        Assert.All(byProxy[1..], each => Assert.Equal("own", each.End()));
        Until(() => !Programs.RunIn(Node, "nft", "list", "tables").Output.Contains("forward", StringComparison.Ordinal), "nothing is left when the last one has ended");

        void Reload(string own)
        {
            node.WriteConfig(Programs.SharedConfig, own);
            var (status, output, error) = node.Pbm("config", "reload");
            Assert.True(status == 0, $"{output}{error}");
        }
    }

    /// <summary>Null: it was answered.</summary>
    private static SocketError? EndOf(LongConnection connection)
    {
        try
        {
            Assert.Equal("s2", connection.End());
            return null;
        }
        catch (SocketException e)
        {
            return e.SocketErrorCode;
        }
    }

    private static string? Ask(string host) => ConnectProbe.Fetch(host, Address, Port, LabFixture.AnswerLimit)?.Split(':')[0];

    private static string State() => $"{LabNetwork.State(Node)}\n{Programs.RunIn(Node, "sysctl", "net.ipv4.ip_forward", "net.ipv4.conf.eth0.forwarding").Output}";

    private static void Until(Func<bool> condition, string what) => LabFixture.Until(condition, Patience, what);
}
