using HaActors.Lab.Measure;
using HaActors.Lab.Network;
using HaActors.Tests.Shared;

namespace HaActors.Lab.Tests.Health;

/// <summary>Tests source port exhaustion. It is a fault of the node and must not count against the server.</summary>
public sealed class ShortageTests
{
    private const string Host = "a";
    private const string Address = "10.77.0.11";
    private const string Server = "10.77.0.3";

    [Fact]
    public void Server_stays_up_when_the_node_has_no_free_source_port_for_health_checks()
    {
        using var hosts = LabFixture.Hosts((Host, $"{Address}/24"), ("s", $"{Server}/24"));
        using var node = Start("inter = 100ms");
        SetPorts("50000 50000");
        var held = OccupyOnlyPort();
        Poll.Until(() => Row(node)["check"].StartsWith("SOCKERR", StringComparison.Ordinal), "the checks have no port");

        // Long enough for three failed checks, which would mark the server down.
        Thread.Sleep(1000);
        Assert.Equal("up", Row(node)["state"]);
        SetPorts("32768 60999");
        Poll.Until(() => Row(node)["check"].StartsWith("L4OK", StringComparison.Ordinal), "the checks have ports again");
        Assert.True(held.IsAlive());
        Assert.Equal(0, node.Stop());
    }

    [Fact]
    public void Port_exhaustion_for_clients_is_reported_and_does_not_mark_the_server_down()
    {
        using var hosts = LabFixture.Hosts((Host, $"{Address}/24"), ("s", $"{Server}/24"));
        // A single failure would mark the server down, and no check would bring it up again.
        using var node = Start("inter = 1h, observe = layer4, error-limit = 1, on-error = mark-down");
        SetPorts("50000 50000");
        var held = new LongConnection(Host, Server, 8081);

        Assert.True(new LongConnection("s", Address, 80).WaitForReset());
        Assert.Null(new LongConnection("s", Address, 81).CompleteRequest());
        Poll.Until(
            () => File.ReadAllText(node.Log).Contains("app/s1: this node has no free ports", StringComparison.Ordinal),
            "the log tells of it");
        Poll.Until(
            () => node.Pbm("events", "tail", "-about", "app/s1").Output.Contains("no free ports", StringComparison.Ordinal),
            "an event tells of it");

        SetPorts("32768 60999");
        Assert.Equal("s1", new LongConnection("s", Address, 80).CompleteRequest());
        Assert.Equal("s1", new LongConnection("s", Address, 81).CompleteRequest());
        Assert.Equal("up", Row(node)["state"]);
        Assert.True(held.IsAlive());
        Assert.Equal(0, node.Stop());
    }

    private static LabNode Start(string check)
    {
        Programs.Serve("s", "s1", $"{Server}:8081");
        // The first check may be the only one.
        Poll.Until(() => ConnectProbe.Fetch("s", Server, 8081) is not null, "the server responds");
        var node = new LabNode(Host, Address, Programs.Folder);
        Programs.Start($$"""
            ha {
              cluster { name = lab, seeds = ["{{Address}}:4053"] }
              frontends { raw { bind = ["*:80"], backend = app }, web { bind = ["*:81"], mode = http, backend = app } }
              backends { app { retries = 1, check { {{check}} }, servers { s1.address = "{{Server}}:8081" } } }
            }

            """, node);
        Poll.Until(() => node.ShowTable("lb").Any(row => row["state"] == "up"), "the server is up");
        return node;
    }

    /// <summary>Opens a connection on the only source port as soon as no check is using it.</summary>
    private static LongConnection OccupyOnlyPort()
    {
        LongConnection? held = null;
        Poll.Until(
            () =>
            {
                try
                {
                    held = new LongConnection(Host, Server, 8081);
                }
                catch (LabException)
                {
                    // A check is using the port.
                }

                return held is not null;
            },
            "a client has the only port");
        return held!;
    }

    private static IReadOnlyDictionary<string, string> Row(LabNode node) => node.ShowTable("lb").Single();

    private static void SetPorts(string range) =>
        Shell.Run("ip", "netns", "exec", LabNetwork.NamespaceOf(Host), "sysctl", "-qw", $"net.ipv4.ip_local_port_range={range}");
}
