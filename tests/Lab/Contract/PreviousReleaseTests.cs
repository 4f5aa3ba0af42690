using System.Net;
using HaActors.Lab.Measure;
using HaActors.Lab.Network;
using HaActors.Lab.Scenarios;
using HaActors.Lab.Tests.Worker;
using HaActors.Tests.Shared;

namespace HaActors.Lab.Tests.Contract;

/// <summary>Upgrades from the programs of the previous release. Only these tests see its handoff, its workers and its messages.</summary>
[Collection(LabCollection.Name)]
[Trait("Tier", "Release")]
public sealed class PreviousReleaseTests
{
    private const string Vip = UpgradeSite.Vip;

    [Fact]
    public void Cluster_upgrades_node_by_node()
    {
        var previous = Programs.FindPreviousRelease();
        StoryTests.AssertScenarioPasses(
            (reporter, site) =>
            {
                site.EarlierPrograms = previous;
                Upgrade.Run(reporter, site);
            },
            Upgrade.Nodes,
            Upgrade.Addresses);
    }

    [Fact]
    public async Task Running_node_upgrades_in_place_and_keeps_its_connections_and_commands()
    {
        var previous = Programs.FindPreviousRelease();
        using var site = new UpgradeSite();
        site.Node.Programs = previous;
        site.Start($$"""
            ha.frontends.www.bind = "*:81"
            ha.frontends.nat { mode = kernel, bind = "{{Vip}}:83", backend = app }
            ha.frontends.streams { mode = http, bind = "*:82", backend = streams, timeout-client = 10m }
            ha.backends.streams { timeout-server = 10m, servers.s1.address = "10.77.0.21:8082" }
            ha.sites.lab { https = off, to = ["10.77.0.21:8080", "10.77.0.22:8080"], paths."/admin".allow = ["10.0.0.0/8"] }
            ha.sites.lab { buffer-requests = on, maxconn = 100 }
            ha.sites.docs { https = off, root = "/usr/share/doc", clean-urls = on }
            """);
        Assert.Equal(0, site.Node.Pbm("ban", "add", "192.0.2.7").Status);
        Assert.Equal(0, site.Node.Pbm("lb", "set-server", "-backend", "site-lab", "-server", "10_77_0_22_8080", "-state", "maint").Status);
        Poll.Until(() => ConnectProbe.Fetch("c", Vip, 83) is not null, "the kernel forwards");
        Assert.Contains("changes since 0.13", Check());
        using var listener = UpgradeStreams.Listen("s", "10.77.0.21:8082");
        using var streams = new UpgradeStreams("c", IPEndPoint.Parse($"{Vip}:82"), listener, 2);
        var forwarded = new LongConnection("c", Vip, 83);
        var probes = new[] { 80, 81, 83 }.Select(port => UpgradeSite.Probe(Vip, port)).ToList();

        var (status, output, error) = UpgradeSite.Upgrade(site.Node);

        Assert.True(status == 0, output + error + string.Join('\n', File.ReadLines(site.Node.Log).TakeLast(30)));
        site.Node.Programs = Programs.Folder;
        await streams.AdvanceAsync();
        Assert.Contains("streams", site.Node.Pbm("lb", "sessions").Output);
        await streams.AdvanceAsync();
        Assert.All(probes.Select(probe => probe.Stop().Requests).ToList(), requests => Assert.Equal(0, requests.Lost));
        Assert.Equal("s1", forwarded.CompleteRequest());
        Assert.Contains("192.0.2.7", site.Node.Pbm("ban", "show").Output);
        Assert.Contains(site.Node.ShowTable("lb"), row => row["backend"] == "site-lab" && row["admin"] == "maint");
        Assert.DoesNotContain("since 0.13", Check());
        streams.Dispose();
        Poll.Until(() => site.Node.WorkerIds.Count == 1, "the previous worker has ended");
        Assert.Equal(0, site.Node.Stop());
        Poll.Until(() => !LabNetwork.ListProcesses("a").Any(), "no process is left");
        Assert.Empty(Programs.RunIn("a", "nft", "list", "tables").Output);

        string Check() => Programs.RunIn("a", Programs.Find("haactors"), "check", site.Node.Config).Error;
    }
}
