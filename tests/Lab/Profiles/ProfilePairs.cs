using HaActors.Lab.Network;
using HaActors.Tests.Shared;
using static HaActors.Lab.Tests.Profiles.ProfileNetwork;

namespace HaActors.Lab.Tests.Profiles;

/// <summary>
/// Starts a pair with default timers, in which h1 is preferred. Each method returns the action that moves the VIP to h2 as planned. The
/// processes end with the lab.
/// </summary>
internal static class ProfilePairs
{
    public static Action StartHaActors(ProfileNetwork network)
    {
        var programs = Path.GetDirectoryName(Programs.Find("haactors"))!;
        if (network.Profile == NetworkProfile.SecondCluster)
        {
            using var other = new LabCluster(new LabNode("h3", LabCluster.AddressOf("h3"), programs)) { Name = "other" };
            other.Start($$"""ha { cluster.seeds = {{other.Seeds}}, vips.other { id = 52, addresses = ["{{OtherVip}}/24"] } }""");
            other.Await("the other cluster runs", () => LabNetwork.ReadAddresses("h3").Contains(OtherVip));
        }

        var inside = $$"""vip-defaults.together = both, vips.inside { id = 53, interface = eth1, addresses = ["{{InsideVip}}/24"] }""";
        var cluster = LabCluster.Numbered(programs, 2);
        cluster.Start($$"""
            ha {
              cluster { seeds = {{cluster.Seeds}}, down-after = 3s }
              placement.return-home = true
              vips.web { id = 51, addresses = ["{{network.Prefix}}"], home = h1 }
              {{(network.Profile == NetworkProfile.StrictRpFilter ? inside : "")}}
              frontends.echo { bind = "{{network.Frontend}}", backend = echo }
              backends.echo.servers.s1.address = "{{Server}}"
            }
            """, slowTimers: false);
        cluster.Await("both nodes have a plan", HavePlan);
        if (network.Profile == NetworkProfile.SourceFilter)
        {
            cluster.Await("status names the filter", () => cluster.Nodes.All(
                node => node.ShowTable("status").Any(row => row["text"].Contains("filters source addresses", StringComparison.Ordinal))));
        }

        return () =>
        {
            cluster.Await("both nodes have a plan", HavePlan);
            Assert.Equal(0, cluster.Nodes[0].Pbm("vip", "move", "-vip", "web", "-node", "h2").Status);
            cluster.Await("the VIP moves", () => network.IsOwner("h2"));
        };

        bool HavePlan() => cluster.Nodes.All(node => node.ShowTable("node").Count(row => row["status"] == "up") == 2
            && node.ShowTable("vip") is [var vip, ..] && vip["ranking"] == "h1 h2" && vip["owner"] == "h1");
    }

    public static Action StartKeepalived(ProfileNetwork network)
    {
        if (network.Profile == NetworkProfile.SecondCluster)
            LabKeepalived.Start("h3", 3, $"virtual_router_id 52\nvirtual_ipaddress {{\n{OtherVip}/24\n}}");

        var config = Path.Combine(LabNetwork.StateFolder, "haproxy.cfg");
        File.WriteAllText(config, $"""
            listen echo
              bind :::{network.Frontend.Port} v4v6
              maxconn 1000
              timeout connect 5s
              timeout client 50s
              timeout server 50s
              server s1 {Server}

            """);
        Array.ForEach(Pair, host => LabRouter.Start(host, "haproxy", "-db", "-f", config));
        var first = Start("h1", 150);
        var second = Start("h2", 100);
        return () =>
        {
            Poll.Until(
                () => second.Log.Split("Entering ")[^1].StartsWith("BACKUP", StringComparison.Ordinal),
                LabFixture.ResponseTimeout,
                "h2 is a backup");
            first.Stop();
            Start("h1", 50);
        };

        LabRouter Start(string host, int priority) => LabKeepalived.Start(host, 3, $$"""
            virtual_router_id 51
            priority {{priority}}
            virtual_ipaddress {
                {{network.Prefix}}
                {{(network.Profile == NetworkProfile.StrictRpFilter ? $"{InsideVip}/24 dev eth1" : "")}}
            }
            """);
    }
}
