using HaActors.Lab.Network;
using static HaActors.Lab.Tests.Redundancy.EngineUnderTest;

namespace HaActors.Lab.Tests.Redundancy;

/// <summary>With <c>preempt = false</c>, a VIP leaves a running owner only if that owner must release it.</summary>
public sealed class NoPreemptTests
{
    private static readonly string[] Hosts = ["h1", "h2"];

    [Fact]
    public void Drained_owner_releases_its_vip_and_does_not_reclaim_it()
    {
        using var cluster = LabCluster.Named(Programs.Folder, Hosts);
        using var network = LabFixture.Hosts(cluster);
        var nodes = cluster.Nodes;
        cluster.Start($$"""
            ha {
              cluster { name = lab, seeds = {{cluster.Seeds}} }
              vips { web { id = 51, addresses = ["10.77.0.101/24"], preempt = false, advert-interval = 100ms } }
            }

            """);

        Await(
            () => nodes.All(node =>
                node.ShowTable("vip") is [var vip]
                && vip["ranking"].Split(' ') is [var best, _]
                && best == vip["owner"]
                && Holders(Hosts) == best), () => "a plan");
        var owner = Holders(Hosts);
        var other = Hosts.Single(host => host != owner);

        Drain("drain", owner);
        Await(() => Holders(Hosts) == other, () => $"{other} has it");
        Drain("undrain", owner);
        Drain("drain", other);
        Await(() => Holders(Hosts) == owner, () => $"{owner} has it");
        Drain("undrain", other);
        Thread.Sleep(2000);
        Assert.Equal(owner, Holders(Hosts));
        Assert.All(nodes, node => Assert.Equal(0, node.Stop()));

        void Drain(string command, string host)
        {
            var (status, output, error) = nodes[0].Pbm("node", command, "-node", host);
            Assert.True(status == 0, $"{command} {host}: {output}{error}");
        }
    }
}
