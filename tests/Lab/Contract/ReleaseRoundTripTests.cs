using HaActors.Lab.Tests.Worker;

namespace HaActors.Lab.Tests.Contract;

/// <summary>Three nodes go from the previous release to this one and back with <c>haactors upgrade --all</c>, under traffic.</summary>
[Collection(LabCollection.Name)]
[Trait("Tier", "Release")]
public sealed class ReleaseRoundTripTests(ITestOutputHelper log)
{
    [Fact]
    public async Task Cluster_upgrades_and_goes_back_without_a_loss()
    {
        var earlier = Programs.FindPreviousRelease();
        using var site = new ClusterUpgradeSite(log);
        foreach (var node in site.Lab.Nodes)
            node.UseStateFolder();
        site.Start(earlier: earlier);
        var holders = site.Lab.ReadHolders();
        using var traffic = new ClusterUpgradeTraffic();
        await traffic.StartAsync(site.Lab.Addresses);
        List<string> bans = [];

        foreach (var release in new[] { Programs.Folder, earlier })
        {
            bans.Add($"192.0.2.{bans.Count + 1}");
            Assert.Equal(0, site.Lab.Nodes[0].Pbm("ban", "add", bans[^1]).Status);
            site.InstallRelease(release);

            var (status, output) = await site.UpgradeAllAsync();

            Assert.True(status == 0, output);
            Assert.Equal("h1 h2 h3", site.Upgraded);
            site.Await("each VIP is back", () => !holders.Except(site.Lab.ReadHolders()).Any());
            foreach (var node in site.Lab.Nodes)
                Assert.All(bans, ban => Assert.Contains(ban, node.Pbm("ban", "show").Output));
        }

        await traffic.AssertNothingLostAsync();
        traffic.Dispose();
        site.AssertStopLeavesNothing();
    }
}
