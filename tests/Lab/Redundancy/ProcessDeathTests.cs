using System.Diagnostics;
using HaActors.Lab.Measure;
using HaActors.Lab.Network;
using static HaActors.Lab.Tests.Redundancy.EngineUnderTest;

namespace HaActors.Lab.Tests.Redundancy;

/// <summary>Peers detect a dead process by its closed cluster connection, long before its adverts time out.</summary>
[Collection(LabCollection.Name)]
[Trait("Tier", "Gate")]
public sealed class ProcessDeathTests(ITestOutputHelper output)
{
    private static readonly string[] Hosts = ["h1", "h2", "h3"];

    [Fact]
    public void Vip_of_a_killed_node_is_taken_over_before_the_master_down_interval_expires()
    {
        using var cluster = LabCluster.Named(Programs.Folder, Hosts);
        using var network = LabFixture.Hosts(cluster, ("client", "10.77.0.1/24"));
        var nodes = cluster.Nodes;
        cluster.Start($$"""
            ha {
              cluster { name = lab, seeds = {{cluster.Seeds}} }
              placement.return-home = true
              vips { web { id = 51, addresses = ["10.77.0.101/24"], home = h1, advert-interval = 2s } }
            }

            """);

        cluster.Await(
            "h1 to own the VIP by the plan",
            () => Holders(Hosts) == "h1" && nodes.All(node =>
                node.ShowTable("vip") is [var vip] && vip["owner"] == "h1" && vip["ranking"].Split(' ') is ["h1", _, _]));
        var successor = nodes[1].ShowTable("vip")[0]["ranking"].Split(' ')[1];
        var probe = PingProbe.Start("client", [Vip]);
        Thread.Sleep(200);
        var since = Stopwatch.StartNew();
        nodes[0].Kill();
        Await(() => Holders(Hosts) == successor, () => $"{successor} has the address");
        var seen = since.ElapsedMilliseconds;
        Thread.Sleep(100);
        output.WriteLine($"address moved {seen} ms after SIGKILL at adverts of 2 s; {probe.Stop()[0]}");
        Assert.InRange(seen, 0, 5000);      // the dead interval is above 6 s
        Await(
            () => nodes.First(node => node.Name == successor).ShowTable("vip")[0]["cause"] == "masterNoResponse: its process ended",
            () => "cause");
    }
}
