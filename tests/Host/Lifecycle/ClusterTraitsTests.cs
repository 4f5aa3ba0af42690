using System.Collections.Immutable;
using System.Net;
using HaActors.Config;
using HaActors.Config.Values;
using HaActors.Host.Lifecycle;
using HaActors.Net.Model;

namespace HaActors.Host.Tests.Lifecycle;

public sealed class ClusterTraitsTests
{
    private const string Vip = "ha.vips.web { id = 51, addresses = [\"10.0.0.100/24\"] }";

    [Fact]
    public void Node_without_seeds_shares_the_first_vip_of_a_reload_with_its_peer()
    {
        var peer = ClusterTraits.Of(Read("10.0.0.11", Vip), incoming: null);

        var own = ClusterTraits.Of(Read("10.0.0.12", ""), Read("10.0.0.12", Vip));

        Assert.Equal(["10.0.0.100"], own.Intersect(peer));
    }

    private static HostSettings Read(string address, string text)
    {
        var links = ImmutableDictionary<string, ImmutableArray<IpPrefix>>.Empty.Add("eth0", [new(IPAddress.Parse(address), 24)]);
        return new HaConfigReader(new Interfaces(links), "lb").ReadText($"ha.node.interface = eth0\n{text}").Settings!;
    }
}
