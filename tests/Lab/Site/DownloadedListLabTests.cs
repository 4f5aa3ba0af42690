using HaActors.Config.Credentials;
using HaActors.Lab.Measure;
using HaActors.Lab.Network;
using HaActors.Tests.Shared;

namespace HaActors.Lab.Tests.Site;

/// <summary>A pair blocks the clients of a downloaded list. Version N of the list has 203.0.113.N, beside others that stay.</summary>
public sealed class DownloadedListLabTests
{
    private const string Outside = "outside", OutsideAddress = "10.77.0.2", Honest = "192.0.2.1";

    private static readonly TimeSpan WaitTimeout = TimeSpan.FromMinutes(2);

    private readonly LabNode _a = CreateNode("a", "10.77.0.11"), _b = CreateNode("b", "10.77.0.12");

    /// <summary>Each machine mounts its own folder there, so that paths are equal, as on real ones.</summary>
    private static string Disk => $"{LabNetwork.StateFolder}/disk";

    private LabNode[] Both => [_a, _b];

    [Fact]
    public void Pair_keeps_the_newest_good_copy_through_an_outage_bad_downloads_restarts_a_restore_and_a_rollback()
    {
        using var hosts = LabFixture.Hosts(("a", "10.77.0.11/24"), ("b", "10.77.0.12/24"), (Outside, $"{OutsideAddress}/24"));
        using LabNode a = _a, b = _b;
        using var source = new ListServer(Outside, OutsideAddress);
        var blocking = Site($"deny = [\"{source.Url}\"]") + $"ha.list-defaults.ca-file = \"{source.CaFile}\"\n";
        Install();
        Start(Both);

        // A new URL must load, and only one node downloads it.
        Assert.Contains("responded with status 503", Refused(b, "config", "apply", "-watch", "no", "-content", blocking));
        source.Publish(Version(1));
        Apply(blocking);
        AssertVersion(1, Both);
        Assert.Equal([503, 200], source.Responses);
        Assert.Contains($"{source.Url} matches", Pbm(a, "lb", "route", "-url", "http://www.test/", "-client", "203.0.113.1"));

        var history = Pbm(a, "config", "history");
        Pbm(b, "list", "update");
        source.Publish(Version(2));
        Pbm(b, "list", "update");
        AssertVersion(2, Both);
        Assert.Equal([503, 200, 304, 200], source.Responses);

        (string, int)[] bad = [("", 0), (Version(3), 9), ($"{Version(3)}nonsense\n", 0), ($"{Version(3)}128.0.0.0/1\n", 0)];
        foreach (var (text, missingBytes) in bad)
        {
            source.Publish(text, missingBytes);
            Refused(a, "list", "update");
            AssertVersion(2, Both);
        }

        Assert.Contains("held", Pbm(b, "list", "show"));
        source.Publish("203.0.113.3\n");
        Assert.Contains("fall from 12 to 1", Refused(a, "list", "update"));
        Pbm(a, "list", "update", "-name", source.Url, "-accept", "yes");
        AssertVersion(3, Both);
        Assert.Equal(history, Pbm(a, "config", "history"));

        // The source fails, and both nodes restart.
        source.Fail();
        Assert.Contains("status 503", Refused(a, "list", "update"));
        Array.ForEach(Both, node => node.Kill());
        Start(Both);
        AssertVersion(3, Both);

        // A node is restored from a backup that has an older copy than its peer.
        var archive = $"{LabNetwork.StateFolder}/site.tar.gz";
        Run(a, "haactors", "backup", archive, "--config", $"{Disk}/node.conf");
        source.Publish(Version(4));
        Pbm(a, "list", "update");
        source.Fail();
        Restore(a, archive);
        a.Start(WithDisk(a));
        a.AwaitReady();
        AssertVersion(4, Both);

        // Both are rebuilt from that backup. A rollback then needs the copy again.
        Restore(a, archive);
        Restore(b, archive, "--name", b.Name, "--address", b.Address);
        Start(Both);
        AssertVersion(3, Both);
        Apply(Site(""));
        Assert.Equal("200", Get(b, "203.0.113.3"));
        Directory.Delete($"{DiskOf(b)}/state/lists", recursive: true);
        Pbm(b, "config", "rollback", "-watch", "no");
        AssertVersion(3, Both);

        // Without any copy, the nodes start and refuse, until the source returns.
        foreach (var node in Both)
        {
            node.Kill();
            Directory.Delete($"{DiskOf(node)}/state/lists", recursive: true);
        }

        Start(Both);
        Assert.All(Both, node => Assert.Equal(("503", "200"), (Get(node, Honest), Get(node, "10.1.1.1"))));
        Poll.Until(() => Pbm(a, "status").Contains("has no copy"), WaitTimeout, "the status names the list");
        source.Publish(Version(5));
        Poll.Until(() => Both.All(node => Get(node, Honest) == "200"), WaitTimeout, "the nodes download the list again");
        AssertVersion(5, Both);
        Poll.Until(() => !Pbm(a, "status").Contains("has no copy"), WaitTimeout, "the status is good again");
    }

    private static LabNode CreateNode(string name, string address) =>
        new(name, address, Programs.Folder) { Environment = { $"no_proxy={OutsideAddress}" } };

    private static string Site(string keys) => $$"""
        ha.clients.trusted-proxies = ["{{OutsideAddress}}"]
        ha.sites."www.test" { https = off, respond.status = 200, {{keys}} }

        """;

    private static string Version(int number) =>
        string.Concat(Enumerable.Range(1, 10).Select(i => $"198.51.100.{i}\n")) + $"10.1.1.1\n203.0.113.{number}\n";

    private static void AssertVersion(int number, LabNode[] nodes) => Assert.All(nodes, node => Assert.Equal(
        ["403", "200", "200", "200"],
        new[] { $"203.0.113.{number}", $"203.0.113.{number - 1}", Honest, "10.1.1.1" }.Select(client => Get(node, client))));

    private static string Get(LabNode node, string client) => Programs.RunIn(
        Outside, "curl", "-s", "--noproxy", "*", "-o", "/dev/null", "-w", "%{http_code}", "-H", "Host: www.test",
        "-H", $"X-Forwarded-For: {client}", $"http://{node.Address}/").Output;

    private static void Start(LabNode[] nodes)
    {
        Array.ForEach(nodes, node => node.Start(WithDisk(node)));
        Array.ForEach(nodes, node => node.AwaitReady());
        Poll.Until(() => nodes.All(node => node.ShowTable("node").Count(row => row["status"] == "up") == 2), WaitTimeout, "both are up");
    }

    private static void Restore(LabNode node, params string[] arguments)
    {
        node.Kill();
        Directory.Delete(DiskOf(node), recursive: true);
        Directory.CreateDirectory(DiskOf(node));
        Run(node, "haactors", ["restore", .. arguments]);
    }

    private static string DiskOf(LabNode node) => $"{Disk}-{node.Name}";

    // "ip netns exec" gives the command its own mount namespace.
    private static string[] WithDisk(LabNode node) =>
        ["sh", "-c", $"mount --bind {DiskOf(node)} {Disk} && exec env STATE_DIRECTORY={Disk}/state \"$@\"", "sh"];

    private static string Pbm(LabNode node, params string[] arguments) => Run(node, "pbm", [$"{Disk}/pbm", .. arguments]);

    private static string Refused(LabNode node, params string[] arguments)
    {
        var (status, output, error) = Programs.RunIn(node.Name, [.. WithDisk(node), Programs.Find("pbm"), $"{Disk}/pbm", .. arguments]);
        Assert.True(status != 0, output);
        return output + error;
    }

    private static string Run(LabNode node, string program, params string[] arguments)
    {
        var (status, output, error) = Programs.RunIn(node.Name, [.. WithDisk(node), Programs.Find(program), .. arguments]);
        Assert.True(status == 0 || arguments is [_, "status"], output + error);
        return output;
    }

    private void Apply(string text) => Pbm(_a, "config", "apply", "-watch", "no", "-content", text);

    private void Install()
    {
        Directory.CreateDirectory(Disk);
        var key = ClusterKey.GenerateFileText();
        foreach (var node in Both)
        {
            Directory.CreateDirectory($"{DiskOf(node)}/state");
            File.WriteAllText($"{DiskOf(node)}/cluster.key", key);
            File.WriteAllText(node.Config, $"include \"{Disk}/node.conf\"");
            File.WriteAllText($"{DiskOf(node)}/node.conf", $$"""
                ha.cluster.acceptable-pause = 8s
                ha.node { name = {{node.Name}}, interface = eth0, address = "{{node.Address}}" }
                ha.cluster { key = "{{Disk}}/cluster.key", seeds = ["10.77.0.11:4053", "10.77.0.12:4053"] }
                ha.admin { apply.enabled = on, pbm.socket = "{{Disk}}/pbm", http.bind = "127.0.0.1:{{LabNode.PagesPort}}" }
                {{Site("")}}
                """);
        }
    }
}
