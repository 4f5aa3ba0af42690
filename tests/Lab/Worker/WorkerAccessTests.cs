using HaActors.Lab.Network;

namespace HaActors.Lab.Tests.Worker;

/// <summary>The access to the management ports of a worker that shares the node's account, and of other machines.</summary>
public sealed class WorkerAccessTests
{
    private const string Address = "10.77.0.11";

    [Fact]
    public void Account_of_the_node_is_an_administrator_but_its_worker_and_other_machines_only_read()
    {
        using var hosts = LabFixture.Hosts(("a", $"{Address}/24"), ("c", "10.77.0.3/24"));
        using var node = Start($$"""
            ha.admin { pbm.host = {{Address}}, petabridge { bind = "{{Address}}:9111", level = admin } }
            ha.frontends { port { bind = "*:7001", backend = port }, file { bind = "*:7002", backend = file } }
            ha.frontends.petabridge { bind = "*:7003", backend = petabridge }
            ha.frontends.petabridge.limits.crowd { over = "src conn-rate 777/10s", then = "ban 1m" }
            ha.backends.port.servers.s1.address = "{{Address}}:9110"
            ha.backends.file.servers.s1.address = "unix:{{LabNetwork.StateFolder}}/a.pbm"
            ha.backends.petabridge.servers.s1.address = "{{Address}}:9111"
            """);

        foreach (var port in (int[])[9110, 9111])
        {
            Assert.Equal(0, Pbm("a", port, "ban", "add", "-network", "192.0.2.7").Status);
            Assert.Contains("777", Pbm("a", port, "limit", "show").Output);
        }

        foreach (var port in (int[])[9110, 7001, 7002, 7003])
        {
            var limits = Pbm("c", port, "limit", "show").Output;
            Assert.Contains("crowd", limits);
            Assert.DoesNotContain("777", limits);
            Assert.NotEqual(0, Pbm("c", port, "ban", "add", "-network", "192.0.2.8").Status);
        }
    }

    [Fact]
    public void Worker_only_reads_on_the_haproxy_socket()
    {
        using var hosts = LabFixture.Hosts(("a", $"{Address}/24"), ("c", "10.77.0.3/24"));
        using var node = Start("""
            ha.admin.haproxy-socket { bind = "127.0.0.1:9999", level = admin }
            ha.frontends.stats { bind = "*:7001", backend = stats }
            ha.backends.stats.servers.s1.address = "127.0.0.1:9999"
            """);

        Assert.Equal("admin", Send("a", "127.0.0.1/9999", "show cli level"));
        Assert.Equal("user", Send("c", $"{Address}/7001", "show cli level"));
        Assert.Equal("Permission denied", Send("c", $"{Address}/7001", "set weight stats/s1 7"));
        Assert.Equal("", Send("a", "127.0.0.1/9999", "set weight stats/s1 7"));
    }

    private static LabNode Start(string settings)
    {
        var node = new LabNode("a", Address, Programs.Folder);
        File.WriteAllText(Programs.SharedConfig, settings);
        node.WriteConfig(Programs.SharedConfig);
        node.Start("setpriv", "--bounding-set", "-setuid");
        node.AwaitReady();
        return node;
    }

    private static string Send(string host, string target, string line) =>
        Programs.RunIn(host, "bash", "-c", $"exec 3<>/dev/tcp/{target} && echo '{line}' >&3 && cat <&3 || echo failed").Output.Trim();

    private static (int Status, string Output) Pbm(string host, int port, params string[] command)
    {
        var result = Programs.RunIn(host, [Programs.Find("pbm"), $"{Address}:{port}", .. command]);
        return (result.Status, result.Output);
    }
}
