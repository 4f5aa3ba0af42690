using HaActors.Lab.Network;
using HaActors.Lab.Sites;

namespace HaActors.Lab.Tests.Worker;

/// <summary><c>haactors upgrade --all</c> on h1 of three nodes. It upgrades h2, h3 and h1, in that order.</summary>
[RunsInPairs]
[StartsFirst]
public sealed class ClusterUpgradeTests(ITestOutputHelper log)
{
    private const string PassTrial = """[ "$1" = node ] || exec $real "$@" """ + "\n";

    [Fact]
    public async Task Nothing_is_lost_if_the_second_program_cannot_start_and_the_next_command_is_interrupted()
    {
        using var site = new ClusterUpgradeSite(log);
        site.Start();
        var holders = site.Lab.ReadHolders();
        using var traffic = new ClusterUpgradeTraffic();
        await traffic.StartAsync(site.Lab.Addresses);

        site.InstallScript("h3", "echo 'program: haactors 9.9 (commit 0) from /there'; echo ready to take over");
        AssertEnds(3, "is haactors 9.9", await site.UpgradeAllAsync());
        Assert.Equal("", site.Upgraded);

        // This program fails only after it has adopted the relay and started its actors: the lab's web server has the port.
        var broken = UpgradeSite.PathOf("broken.conf");
        File.WriteAllText(broken, $$"""
            include "{{site.Lab.GetNode("h3").Config}}"
            ha.frontends.taken { bind = "10.77.0.13:8081", backend = streams }
            """);
        site.InstallScript("h3", $"{PassTrial}exec $real node --config {broken}");
        AssertEnds(3, "h3: the new program did not start", await site.UpgradeAllAsync());
        Assert.Equal("h2", site.Upgraded);

        site.Install("h3");
        AssertEnds(137, "h2: already upgraded", await site.UpgradeAllAsync(interruptAt: "h3: upgrading"));
        site.Await("the run has ended", () => File.ReadAllText(site.Lab.GetNode("h1").Log).Contains("the command was interrupted"));
        Assert.Equal("h2 h3", site.Upgraded);

        AssertEnds(0, "h3: already upgraded", await site.UpgradeAllAsync());
        Assert.Equal("h1 h2 h3", site.Upgraded);
        await traffic.AssertNothingLostAsync();
        site.Await("each VIP is back", () => !holders.Except(site.Lab.ReadHolders()).Any());
        traffic.Dispose();
        site.AssertStopLeavesNothing();
    }

    [Fact]
    [Trait("Tier", "Release")]
    public async Task One_command_upgrades_all_nodes_and_loses_nothing()
    {
        using var site = new ClusterUpgradeSite(log);
        site.Start("ha.vips.v2.virtual-mac = true, ha.vips.v3.preempt = false");
        using var traffic = new ClusterUpgradeTraffic();
        await traffic.StartAsync(site.Lab.Addresses);

        AssertEnds(0, "Upgraded.", await site.UpgradeAllAsync());

        Assert.Equal("h1 h2 h3", site.Upgraded);
        await traffic.AssertNothingLostAsync();
        AssertEnds(0, "h1: already upgraded", await site.UpgradeAllAsync());
    }

    [Fact]
    [Trait("Tier", "Release")]
    public async Task Host_that_is_lost_during_its_pause_costs_only_its_own_connections_and_is_reported()
    {
        using var site = new ClusterUpgradeSite(log);
        LabSite.ShortenDownAfter();
        site.Start();
        var vips = site.Lab.ReadHolders().ToDictionary(each => each.Value, each => each.Key);
        var doomed = new LongConnection(LabSite.Client, vips["h2"], LabSite.ServicePort);
        var kept = new LongConnection(LabSite.Client, vips["h3"], LabSite.ServicePort);
        var paused = UpgradeSite.PathOf("paused");

        // By then the peers have stopped their ARP probes.
        site.InstallScript("h2", $"{PassTrial}sleep 12; touch {paused}; exec sleep 200");
        await site.UpgradeAllAsync(interruptAt: "h2: upgrading");
        site.Await("h2 is silent", () => File.Exists(paused));
        Assert.True(doomed.IsAlive());
        LabNetwork.SetCable("h2", plugged: false);

        Assert.True(doomed.WaitForReset());
        Assert.True(kept.IsAlive());
        site.Await("its VIP is served", () => LabSite.Fetch(vips["h2"]) is not null);
        site.Await("status", () => site.Lab.GetNode("h3").ShowTable("status").Any(row => row["text"].Contains("h2 has not returned")));
    }

    private static void AssertEnds(int status, string text, (int Status, string Output) result) =>
        Assert.True(result.Status == status && result.Output.Contains(text), $"exit status {result.Status}: {result.Output}");
}
