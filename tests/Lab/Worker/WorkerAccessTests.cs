using HaActors.Lab.Network;

namespace HaActors.Lab.Tests.Worker;

/// <summary>The access to pbm of a worker that shares the node's account, and of other machines.</summary>
public sealed class WorkerAccessTests
{
    private const string Address = "10.77.0.11";

    [SkippableFact]
    public void Account_of_the_node_is_an_administrator_but_its_worker_and_other_machines_only_read()
    {
        using var hosts = LabFixture.Hosts(("a", $"{Address}/24"), ("c", "10.77.0.3/24"));
        using var node = new LabNode("a", Address, Programs.Folder);
        File.WriteAllText(Programs.SharedConfig, $$"""
            ha.admin.pbm.host = {{Address}}
            ha.frontends { port { bind = "*:7001", backend = port }, file { bind = "*:7002", backend = file } }
            ha.backends.port.servers.s1.address = "{{Address}}:9110"
            ha.backends.file.servers.s1.address = "unix:{{LabNetwork.StateFolder}}/a.pbm"
            """);
        node.WriteConfig(Programs.SharedConfig);
        node.Start("setpriv", "--bounding-set", "-setuid");
        node.AwaitReady();

        Assert.Equal(0, Pbm("a", 9110, "ban", "add", "-network", "192.0.2.7"));
        foreach (var port in (int[])[9110, 7001, 7002])
        {
            Assert.Equal(0, Pbm("c", port, "node", "show"));
            Assert.NotEqual(0, Pbm("c", port, "ban", "add", "-network", "192.0.2.8"));
        }
    }

    private static int Pbm(string host, int port, params string[] command) =>
        Shell.Try("ip", ["netns", "exec", LabNetwork.NamespaceOf(host), Programs.Find("pbm"), $"{Address}:{port}", .. command]).Status;
}
