using System.Net;
using HaActors.Host.Rollout;
using HaActors.Net.Model;
using HaActors.Net.Model.Vips;
using HaActors.Tests.Fakes;

namespace HaActors.Host.Tests.Rollout;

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

    [Theory]
    [InlineData("from VIP table 7", 300, true)]
    [InlineData("table 7", 300, true)]
    [InlineData("not fwmark 1 table 7", 300, true)]
    [InlineData("from VIP table 7", 0, false)]
    [InlineData("from VIP iif eth1 table 7", 300, false)]
    [InlineData("from 198.51.100.0/24 table 7", 300, false)]
    [InlineData("to 198.51.100.0/24 table 7", 300, false)]
    public void New_rule_for_the_replies_of_a_vip_is_a_warning_once(string rule, int drainSeconds, bool warns)
    {
        var vip = Main with { DrainTimeout = TimeSpan.FromSeconds(drainSeconds) };
        var next = vip with { Rules = [VipRule.ParseWords(rule.Replace("VIP", $"{vip.Addresses[0].Address}"))] };

        Assert.Equal(warns, new VipChanges([vip], [next]).ListRoutingWarnings().Any(text => text.Contains("drain-timeout = 0s")));
        Assert.Empty(new VipChanges([next], [next]).ListRoutingWarnings());
    }

    [Theory]
    [InlineData("ip -6 route del ::/0 2>/dev/null || true", "", false, true)]
    [InlineData("ip rule del table 7; mail", "ip rule del table 7", true, false)]
    [InlineData("/etc/routes down", "", true, true)]
    [InlineData("/etc/mail", "", false, false)]
    [InlineData("/etc/mail", "/etc/mail", true, false)]
    public void Replaced_program_is_a_warning_if_it_has_removed_routes(string before, string after, bool addsRoute, bool warns)
    {
        var vip = Main with { Notify = Main.Notify with { Backup = [before] } };
        var next = vip with { Notify = vip.Notify with { Backup = [after] } };
        next = next with { Routes = addsRoute ? [VipRoute.ParseWords("default dev a")] : [] };

        Assert.Equal(warns, new VipChanges([vip], [next]).ListRoutingWarnings().Any(text => text.Contains("stay on its owner")));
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
