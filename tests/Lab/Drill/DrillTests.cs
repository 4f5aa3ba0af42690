using System.Text.Json;
using HaActors.Lab.Sites;
using HaActors.Lab.Tests.Site;

namespace HaActors.Lab.Tests.Drill;

/// <summary><c>pbm vip drill</c> on real nodes.</summary>
public sealed class DrillTests
{
    [Fact]
    public void Failover_drill_keeps_connections_detects_a_firewalled_backup_and_restores_owners_and_pins()
    {
        using var site = new SiteUnderTest(nodes: 2, addresses: 2);
        site.Lab.Configure("""
            ha.backends.app.check { timeout = 20s, outlast-inter = true }
            ha.frontends.www { timeout-client = 10m, timeout-server = 10m }
            """);
        var (owner, other) = site.StartAndPickPair();
        site.Move(owner);
        site.Await("both nodes know the owners, listeners and servers", () => site.Lab.Nodes.All(node =>
            node.ShowTable("vip").Select(row => row["owner"]).SequenceEqual([owner.Name, other.Name])
            && node.ShowTable("traffic").Count(row => row["state"] == "open") == 2
            && node.ShowTable("health").Count(row => row["state"] == "up") == 8));
        var session = new LongConnection(LabSite.Client, site.Lab.Addresses[0], 80);

        var passed = owner.Pbm("vip", "drill", "-o", "json");

        Assert.True(passed.Status == 0, passed.ToString());
        using var report = JsonDocument.Parse(passed.Output);
        Assert.Equal(
            [$"{other.Name} passed", $"{owner.Name} passed"],
            report.RootElement.EnumerateArray().Select(row => $"{row.GetProperty("successor")} {row.GetProperty("result")}"));
        Assert.NotNull(session.CompleteRequest());
        AwaitRestored();

        const string firewall = "table ip lab { chain input { type filter hook input priority 0; tcp dport 80 drop; }; }";
        Assert.Equal(0, Programs.RunIn(other.Name, "nft", firewall).Status);
        var failed = other.Pbm("vip", "drill", "v1");

        Assert.Equal(1, failed.Status);
        Assert.Contains($"cannot connect to frontend www at {site.Lab.Addresses[0]}:80 on {other.Name}", failed.Output);
        AwaitRestored();

        void AwaitRestored() => site.Await("owners and pins are as before", () =>
            owner.ShowTable("vip").Select(row => (row["owner"], row["pin"])).SequenceEqual([(owner.Name, owner.Name), (other.Name, "")]));
    }
}
