using HaActors.Lab.Measure;
using HaActors.Lab.Network;
using HaActors.Lab.Sites;
using HaActors.Tests.Shared;

namespace HaActors.Lab.Tests;

/// <summary>A node whose file has no cluster settings.</summary>
public sealed class SingleNodeTests
{
    private const string Vip = "10.77.0.101";
    private const string Vips = $$"""ha.vips.web { id = 51, addresses = ["{{Vip}}/24"] }""" + "\n";

    [Fact]
    public async Task Stopping_node_keeps_its_vip_for_an_open_connection_and_reports_that_it_serves_no_new_ones()
    {
        using var hosts = LabFixture.Hosts(("a", "10.77.0.11/24"), ("c", "10.77.0.3/24"));
        using var node = new LabNode("a", "10.77.0.11", Programs.Folder);
        Programs.Serve("a", "s1", "10.77.0.11:8081");
        Programs.Start(Vips + """
            ha.node.shutdown-timeout = 2m
            ha.frontends.www { bind = "*:80", backend = app }
            ha.backends.app.servers.s1.address = "10.77.0.11:8081"
            """, node);
        Poll.Until(
            () => ConnectProbe.Fetch("c", Vip, 80) is not null && StatusOf(node).Contains("1 of 1 address served"), "the node serves");
        Poll.Until(() => node.Pbm("status", "-check", "yes").Status == 0, "the node is a member");
        var client = new LongConnection("c", Vip, 80);
        Poll.Until(() => node.Pbm("lb", "sessions").Output.Contains(client.Client), "the node has accepted the client");

        var stopped = Task.Run(node.Stop);
        Poll.Until(() => StatusOf(node).Contains("0 of 1 address served"), "status shows the stop");
        Poll.Until(() => File.ReadAllText(node.Log).Contains("draining for at most 00:02:00"), "the drain has the whole timeout");

        Assert.Equal("s1", client.CompleteRequest());
        Assert.Equal(0, await stopped);
        Assert.DoesNotContain(Vip, LabNetwork.ReadAddresses("a"));
    }

    [Fact]
    public void Insecure_cluster_port_stays_closed_until_a_second_node_appears_and_then_shows_in_a_good_status()
    {
        using var hosts = LabFixture.Hosts(("a", "10.77.0.11/24"), ("b", "10.77.0.12/24"));
        using var first = new LabNode("a", "10.77.0.11", Programs.Folder);
        using var second = new LabNode("b", "10.77.0.12", Programs.Folder);
        Programs.Start(Vips, first);
        Poll.Until(() => StatusOf(first).Contains("1 of 1 address served"), "the first node serves");
        Assert.DoesNotContain(":4053", ListenersOf(first));
        Assert.DoesNotContain("has no key", StatusOf(first));

        second.Defaults = first.Defaults;
        second.WriteConfig(Programs.SharedConfig, """ha.cluster.seeds = ["10.77.0.11:4053"]""");
        second.Start();

        Poll.Until(() => LabSite.IsOneCluster([first, second]), "one cluster");
        Poll.Until(
            () => first.Pbm("status", "-check", "yes") is (0, var text, _) && text.Contains("10.77.0.11:4053 has no key"), "the notice");
    }

    [Fact]
    public void Nodes_without_a_key_share_a_vip_with_closed_cluster_ports()
    {
        using var hosts = LabFixture.Hosts(("a", "10.77.0.11/24"), ("b", "10.77.0.12/24"));
        using var first = new LabNode("a", "10.77.0.11", Programs.Folder) { Environment = { $"{Shell.InsecureVariable}=off" } };
        using var second = new LabNode("b", "10.77.0.12", Programs.Folder) { Environment = { $"{Shell.InsecureVariable}=off" } };
        Programs.Start(Vips, first);
        Poll.Until(() => LabNetwork.ReadAddresses("a").Contains(Vip), "the first node serves");
        Programs.Start(Vips, second);

        Poll.Until(() => first.Pbm("status").Output.Contains("A cluster key would add"), "the notice");
        Poll.Until(() => second.Pbm("vip", "show").Output.Contains("10.77.0.11"), "the standby knows the owner");
        Poll.Until(() => second.Pbm("status", "-check", "yes").Status == 0, "the standby's status is good");
        Assert.NotEqual(0, first.Pbm("cluster", "join", "-a", "akka.tcp://ha@10.77.0.12:4053").Status);
        Assert.DoesNotContain(":4053", ListenersOf(first) + ListenersOf(second));
        first.Kill();
        Poll.Until(() => LabNetwork.ReadAddresses("b").Contains(Vip), "the second node takes over");
    }

    [Fact]
    public void Cluster_join_opens_the_insecure_cluster_port()
    {
        using var hosts = LabFixture.Hosts(("a", "10.77.0.11/24"));
        using var node = new LabNode("a", "10.77.0.11", Programs.Folder);
        Programs.Start("", node);
        Poll.Until(() => LabSite.IsOneCluster([node]), "the node runs");
        Assert.DoesNotContain(":4053", ListenersOf(node));

        Assert.Equal(0, node.Pbm("cluster", "join", "-a", "akka.tcp://ha@10.77.0.12:4053").Status);

        Poll.Until(() => ListenersOf(node).Contains("10.77.0.11:4053"), "the port is open");
    }

    /// <summary>The secure bit takes the privileges from uid 0, which unlike another account can always read the built programs.</summary>
    [Fact]
    public void Programs_do_not_inherit_the_ambient_capabilities_of_the_node()
    {
        const string Capabilities = "+net_raw,+net_admin,+setuid,+setgid,+kill";
        using var hosts = LabFixture.Hosts(("a", "10.77.0.11/24"));
        using var node = new LabNode("a", "10.77.0.11", Programs.Folder);
        File.WriteAllText(Programs.SharedConfig, """
            ha.check-defaults { type = program, command = /bin/sh, arguments = [-c, "grep CapEff /proc/self/status"] }
            ha.backends.own { check.script-user = root, servers.s1.address = "10.77.0.11:1" }
            ha.backends.other { check.script-user = nobody, servers.s1.address = "10.77.0.11:1" }
            """);
        node.WriteConfig(Programs.SharedConfig);
        node.Start("setpriv", "--securebits=+noroot", $"--inh-caps={Capabilities}", $"--ambient-caps={Capabilities}", "--");

        Poll.Until(() => node.ShowTable("health").Count(row => row["detail"].Contains("CapEff")) == 2, "both programs have run");

        Assert.All(node.ShowTable("health"), row => Assert.EndsWith("0000000000000000", row["detail"]));
    }

    private static string StatusOf(LabNode node) => string.Join('\n', node.ShowTable("status").Select(row => row["text"]));

    private static string ListenersOf(LabNode node) => Programs.RunIn(node.Name, "ss", "-Hltn").Output;
}
