using HaActors.Config.Credentials;
using HaActors.Lab.Https;
using HaActors.Lab.Network;
using HaActors.Tests.Shared;

namespace HaActors.Lab.Tests.Https;

/// <summary>A pair with Pebble loses both machines.</summary>
public sealed class RestoreTests
{
    private const string CaAddress = "10.77.0.2", Vip = "10.77.0.101";

    private static readonly TimeSpan WaitTimeout = TimeSpan.FromMinutes(3);

    /// <summary>
    /// The path of the machine's disk. Each machine mounts its own folder there, so that paths are equal, as on real ones.
    /// </summary>
    private static string Disk => $"{LabNetwork.StateFolder}/disk";

    [Fact]
    public void Site_is_rebuilt_on_empty_machines_from_one_backup_without_a_new_order()
    {
        using var hosts = LabFixture.Hosts(("a", "10.77.0.11/24"), ("b", "10.77.0.12/24"), ("ca", $"{CaAddress}/24"));
        var ca = new Pebble("ca", CaAddress, Vip, TimeSpan.FromDays(6));
        var client = new HttpsClient("ca", "www.test", ca.RootFile);
        using LabNode a = CreateNode("a", "10.77.0.11"), b = CreateNode("b", "10.77.0.12");
        LabNode[] nodes = [a, b];
        var archive = $"{LabNetwork.StateFolder}/site.tar.gz";
        Install(nodes);
        Start(nodes);
        Pbm(a, "config", "apply", "-watch", "no", "-comment", "https", "-content", $$"""
            {{ca.Config}}
            ha.vips.web { id = 51, addresses = ["{{Vip}}/24"] }
            ha.backends.app.servers.s1.address = "{{CaAddress}}:8081"
            ha.frontends.www { bind = "*:443", mode = http, rules = ["return 200"], tls.acme.names = [www.test] }
            """);
        Pbm(a, "lb", "add-server", "-backend", "app", "-server", "added", "-address", $"{CaAddress}:8082");
        Pbm(a, "ban", "add", "-network", "192.0.2.1");
        string? serial = null;
        Poll.Until(() => (serial = client.FetchSerialNumber(a.Address)) is not null, WaitTimeout, "the certificate is issued");
        Run(a, "haactors", "backup", archive, "--config", $"{Disk}/node.conf");
        var before = (ca.Orders, ca.Accounts);

        foreach (var node in nodes)
        {
            node.Kill();
            Directory.Delete(DiskOf(node), recursive: true);
            Directory.CreateDirectory(DiskOf(node));
        }

        Run(a, "haactors", "restore", archive);
        Run(b, "haactors", "restore", archive, "--name", b.Name, "--address", b.Address);
        Start(nodes);

        Poll.Until(() => client.FetchSerialNumber(Vip) == serial, WaitTimeout, "the VIP serves the same certificate");
        Assert.All(nodes, node => Assert.Equal(serial, client.FetchSerialNumber(node.Address)));
        Assert.Contains(b.ShowTable("lb"), server => server["server"] == "added");
        Assert.Contains("192.0.2.1", Pbm(b, "ban", "show"));
        Assert.Contains("https", Pbm(b, "config", "history"));
        Poll.Until(() => b.Pbm("status", "-check", "yes").Status == 0, WaitTimeout, "the status is good");
        Assert.Equal(before, (ca.Orders, ca.Accounts));
    }

    private static LabNode CreateNode(string name, string address) =>
        new(name, address, Programs.Folder) { Environment = { $"no_proxy={CaAddress}" } };

    private static void Install(LabNode[] nodes)
    {
        Directory.CreateDirectory(Disk);
        var key = ClusterKey.GenerateFileText();
        foreach (var node in nodes)
        {
            Directory.CreateDirectory($"{DiskOf(node)}/state");
            File.WriteAllText($"{DiskOf(node)}/cluster.key", key);
            File.WriteAllText(node.Config, $"include \"{Disk}/node.conf\"");
            File.WriteAllText($"{DiskOf(node)}/node.conf", $$"""
                ha.node { name = {{node.Name}}, interface = eth0, address = "{{node.Address}}" }
                ha.cluster { key = "{{Disk}}/cluster.key", seeds = ["10.77.0.11:4053", "10.77.0.12:4053"] }
                ha.admin { apply.enabled = on, pbm.socket = "{{Disk}}/pbm", http.bind = "127.0.0.1:{{LabNode.PagesPort}}" }
                ha.vips.web { id = 51, addresses = ["{{Vip}}/24"] }
                """);
        }
    }

    private static void Start(LabNode[] nodes)
    {
        Array.ForEach(nodes, node => node.Start(WithDisk(node)));
        Poll.Until(
            () => nodes.All(node => node.ShowTable("node").Count(row => row["status"] == "up") == 2), WaitTimeout, "both are up");
    }

    private static string DiskOf(LabNode node) => $"{Disk}-{node.Name}";

    // "ip netns exec" gives the command its own mount namespace.
    private static string[] WithDisk(LabNode node) =>
        ["sh", "-c", $"mount --bind {DiskOf(node)} {Disk} && exec env STATE_DIRECTORY={Disk}/state \"$@\"", "sh"];

    private static string Pbm(LabNode node, params string[] arguments) => Run(node, "pbm", [$"{Disk}/pbm", .. arguments]);

    private static string Run(LabNode node, string program, params string[] arguments)
    {
        var (status, output, error) = Programs.RunIn(node.Name, [.. WithDisk(node), Programs.Find(program), .. arguments]);
        Assert.True(status == 0, output + error);
        return output;
    }
}
