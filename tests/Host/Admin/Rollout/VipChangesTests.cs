using System.Net;
using HaActors.Host.Admin.Rollout;
using HaActors.Net.Model;
using HaActors.Net.Model.Vips;
using HaActors.Tests.Fakes;

namespace HaActors.Host.Tests.Admin.Rollout;

public sealed class VipChangesTests
{
    private static readonly VipSettings Main = Samples.Vip("main");

    [Theory]
    [InlineData(RedundancyProtocol.Vrrp2, "password", true)]
    [InlineData(RedundancyProtocol.Vrrp2, "advert-interval", true)]
    [InlineData(RedundancyProtocol.Vrrp2, "protocol", true)]
    [InlineData(RedundancyProtocol.Vrrp2, "addresses", false)]
    [InlineData(RedundancyProtocol.Vrrp3, "advert-interval", false)]
    [InlineData(RedundancyProtocol.Vrrp3, "protocol", false)]
    [InlineData(RedundancyProtocol.Vrrp3, "id", true)]
    [InlineData(RedundancyProtocol.Vrrp3, "unicast-peers", true)]
    [InlineData(RedundancyProtocol.Carp, "addresses", true)]
    [InlineData(RedundancyProtocol.Carp, "advert-interval", false)]
    public void Only_a_change_that_makes_nodes_ignore_each_other_is_a_split(RedundancyProtocol protocol, string key, bool splits)
    {
        var vip = Main with { Protocol = protocol };
        var next = key switch
        {
            "password" => vip with { Password = new Password("new") },
            "advert-interval" => vip with { AdvertInterval = TimeSpan.FromSeconds(7) },
            "protocol" => vip with { Protocol = RedundancyProtocol.Carp },
            "addresses" => vip with { Addresses = vip.Addresses.Add(new IpPrefix(IPAddress.Parse("192.0.2.1"), 32)) },
            "id" => vip with { Id = 99 },
            _ => vip with { UnicastPeers = [IPAddress.Loopback] },
        };

        var warnings = new VipChanges([vip], [next]).ListSplits().ToList();

        Assert.Equal(splits ? 1 : 0, warnings.Count);
        Assert.All(warnings, text => Assert.Contains($"its {key} ", text));
    }

    [Fact]
    public void Routes_of_a_renamed_vip_are_listed_only_if_they_change()
    {
        var vip = Main with { Routes = [VipRoute.ParseWords("default dev a"), VipRoute.ParseWords("default dev b")] };
        var next = vip with { Name = "renamed", Routes = vip.Routes[..1], Rules = [VipRule.ParseWords("table 7 priority 1")] };

        Assert.Equal(
            ["renamed: remove route default dev b", "renamed: add rule from all priority 1 table 7"],
            new VipChanges([vip], [next]).ListRouting());
    }
}
