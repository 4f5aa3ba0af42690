using System.Net;
using System.Net.Sockets;
using HaActors.Lab.Measure;
using HaActors.Lab.Network;
using HaActors.Lab.Sites;
using HaActors.Lab.Tests.Site;
using HaActors.Tests.Shared;
using static HaActors.Lab.Tests.Worker.UpgradeSite;

namespace HaActors.Lab.Tests.Worker;

/// <summary>Upgrades that fail, are interrupted or are refused.</summary>
[RunsInPairs]
public sealed class UpgradeFailureTests
{
    private const string PassTrial = """[ "$1" = node ] || { echo program: a script; echo ready to take over; exit; }""" + "\n";

    [Fact]
    public void Node_keeps_serving_if_the_program_or_the_configuration_is_broken()
    {
        using var site = new UpgradeSite();
        site.Start("""ha.frontends.tcp { bind = "*:81", backend = app, timeout-client = 10m }""");
        var client = new LongConnection("c", Vip, 81);
        var probe = Probe(Vip, 80);
        var settings = File.ReadAllText(Programs.SharedConfig);

        AssertFails("no such library", UpgradeToScript("echo no such library >&2; exit 127"));
        AssertFails("cannot take over (exit status 0)", UpgradeToScript("exit 0"));
        AssertFails("a release before 0.13", UpgradeToScript("echo ready to take over"));
        AssertFails("a release before 0.13", UpgradeToScript("echo program: haactors 0.12.0 from /opt; echo ready to take over"));
        AssertFails("format 0", UpgradeToScript("exec $real upgrade-trial 0"));

        File.WriteAllText(Programs.SharedConfig, $"{settings}ha.frontends.www.colour = blue");
        AssertFails("ha.frontends.www.colour", UpgradeToScript("""exec $real "$@" """));
        File.WriteAllText(Programs.SharedConfig, $"{settings}ha.node.max-descriptors = 900");
        AssertFails("ha.node.max-descriptors", UpgradeToScript(PassTrial));
        File.WriteAllText(Programs.SharedConfig, settings);

        // These programs pass the trial. One fails before it has taken anything over, the other when it has the VIP and a worker.
        var other = PathOf("other.conf");
        AssertFails("did not start: cannot read the configuration", UpgradeToScript($"{PassTrial}exec $real node --config {other}"));
        File.WriteAllText(other, $$"""
            include "{{site.Node.Config}}"
            ha.frontends.taken { bind = "127.0.0.1:7000", backend = app }
            """);
        using var taken = Occupy(7000);
        AssertFails("127.0.0.1:7000", UpgradeToScript($"{PassTrial}exec $real node --config {other}"));

        // Each rollback has made the first worker current again, so no other one has carried traffic.
        Assert.DoesNotContain("Old worker", File.ReadAllText(site.Node.Log));
        Assert.Equal(0, probe.Stop().Requests.Lost);
        Assert.Equal("s1", client.CompleteRequest());
        Assert.Equal(0, site.Node.Stop());
        Poll.Until(() => !LabNetwork.ListProcesses("a").Any(), "no process is left");
    }

    [Fact]
    [Trait("Tier", "Gate")]
    public void Upgrade_keeps_a_discovered_server_whose_source_is_gone_and_reports_the_old_worker()
    {
        using var site = new UpgradeSite();
        File.WriteAllText(PathOf("found.servers"), "10.77.0.21:8080\n");
        site.Start($$"""
            ha.frontends.tcp { bind = "*:81", backend = found, timeout-client = 10m, timeout-server = 10m }
            ha.backends.found { discovery.file = "{{PathOf("found.servers")}}", check { inter = 1h, timeout = 20s } }
            """);
        Poll.Until(() => ConnectProbe.Fetch("c", Vip, 81) is not null, "the discovered server is used");
        var client = new LongConnection("c", Vip, 81);
        var since = ReadSince();
        File.Delete(PathOf("found.servers"));

        Assert.Equal((0, ""), UpgradeTo(Programs.Find("haactors")));

        Assert.NotNull(ConnectProbe.Fetch("c", Vip, 81));
        Assert.Equal(since, ReadSince());
        Poll.Until(
            () => site.Node.ShowTable("status").Any(row => row["level"] == "wanted" && row["text"].Contains("old worker")), "status");
        Assert.Equal("s1", client.CompleteRequest());

        string ReadSince() => site.Node.ShowTable("lb").Single(row => row["backend"] == "found")["since"];
    }

    [Fact]
    public void Signals_between_the_two_programs_take_effect_after_the_upgrade()
    {
        using var site = new UpgradeSite();
        site.Start("""
            ha.node.shutdown-timeout = 2m
            ha.frontends.tcp { bind = "*:81", backend = app, timeout-client = 10m }
            """);
        // The stop does not wait for a reload, but it waits for this client.
        var client = new LongConnection("c", Vip, 81);

        Assert.Equal((0, ""), UpgradeToScript($"""{PassTrial}kill -HUP $$; kill -TERM $$; exec $real "$@" """));

        Poll.Until(() => CountReloads() == 1, "the node has reloaded");
        foreach (var count in new[] { 2, 3 })
        {
            LabNative.Signal(site.Node.ProcessId, LabNative.SigHangUp);
            Poll.Until(() => CountReloads() == count, "the stopping node has reloaded again");
        }

        Assert.Equal("s1", client.CompleteRequest());
        Poll.Until(() => !site.Node.IsRunning, "the node has stopped");
        // A periodic poll reports the end of the old worker.
        Assert.EndsWith("stopped", ReadLog().Trim().Split('\n').Last(line => !line.Contains("has finished its connections")));

        string ReadLog() => File.ReadAllText(site.Node.Log).Split("upgrading: executing")[1];
        int CountReloads() => ReadLog().AsSpan().Count("matches the active configuration");
    }

    [Fact]
    public void Nothing_is_left_if_the_new_program_dies()
    {
        using var site = new UpgradeSite();
        var before = ReadKernelState();
        site.Start($$"""ha.frontends.nat { mode = kernel, bind = "{{Vip}}:81", backend = app }""");

        AssertFails("the node ended during the upgrade", UpgradeToScript($"{PassTrial}kill -KILL $$"));

        Poll.Until(() => !LabNetwork.ListProcesses("a").Any(), "no process is left");
        Assert.Equal(before, ReadKernelState());
    }

    [Fact]
    public void Owner_of_a_vip_without_the_relay_is_upgraded_only_after_a_drain()
    {
        using var site = new SiteUnderTest(nodes: 2, addresses: 2);
        LabSite.AppendSharedConfig("ha.vips.v1.drain-timeout = 0s, ha.backends.app.check.timeout = 20s");
        var (node, peer) = site.StartAndPickPair();
        var load = LabSite.StartLoad([site.Lab.Addresses[1]], 4, lifetime: TimeSpan.FromSeconds(1));

        var refused = Upgrade(node);
        AssertFails($"when it moves. To upgrade anyway, run haactors node drain {node.Name} --wait", (refused.Status, refused.Error));
        Assert.Equal(0, RunHaactors(node, "node", "drain", node.Name, "--wait"));
        var own = ConnectProbe.Start(LabSite.Client, node.Address, 80, LabFixture.ResponseTimeout);
        var upgraded = Upgrade(node);
        Assert.Equal((0, ""), (upgraded.Status, upgraded.Error));
        Assert.Contains("Restarted the same version in place. The node runs haactors ", upgraded.Output);
        site.Await("the node has rejoined", () => LabSite.IsOneCluster([node, peer]));
        Assert.Equal(0, peer.Pbm("node", "undrain", node.Name).Status);
        site.Await("it has a VIP again", () => site.Lab.IsBalanced([node, peer]));

        Assert.Equal(0, own.Stop().Requests.Lost);
        Assert.Empty(load.Stop().Errors);
    }

    private static int RunHaactors(LabNode node, params string[] words) =>
        Programs.RunIn(node.Name, ["env", $"PATH={Programs.Folder}", "haactors", PathOf($"{node.Name}.pbm"), .. words]).Status;

    private static void AssertFails(string reason, (int Status, string Error) result)
    {
        Assert.True(result.Error.Contains(reason), $"expected {reason} in: {result.Error}");
        Assert.Equal(3, result.Status);
    }

    private static TcpListener Occupy(int port)
    {
        TcpListener? listener = null;
        NamespaceThread.Start("a", () =>
        {
            listener = new TcpListener(IPAddress.Loopback, port);
            listener.Start();
        }).Join();
        return listener!;
    }
}
