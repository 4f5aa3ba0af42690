using System.Net;
using HaActors.Net.Model;
using HaActors.Net.Traffic.Limits;

namespace HaActors.Net.Tests.Traffic;

public sealed class KernelBansTests
{
    [Fact]
    public void Nftables_script_updates_ban_timeouts_and_omits_allow_listed_clients()
    {
        var guard = new ClientGuard();
        guard.ApplyLists(new ClientLists([IPNetwork.Parse("10.0.0.0/8")], []));

        var script = BanScript.BuildElements(
            [Ban("192.0.2.1/32", 61_000), Ban("2001:db8::/64", 0), Ban("10.0.0.1/32", 61_000), Ban("192.0.2.0/24", 61_000)],
            nowUnixMs: 1000,
            guard,
            forwards: false);

        Assert.Equal(
            """
            add element inet haactors_bans clients4 { 192.0.2.1 }
            delete element inet haactors_bans clients4 { 192.0.2.1 }
            add element inet haactors_bans clients4 { 192.0.2.1 timeout 60s }
            add element inet haactors_bans clients6 { 2001:db8:: }
            delete element inet haactors_bans clients6 { 2001:db8:: }
            add element inet haactors_bans clients4 { 10.0.0.1 }
            delete element inet haactors_bans clients4 { 10.0.0.1 }

            """,
            script);
    }

    [Fact]
    public void Adding_a_banned_client_to_the_allow_list_removes_its_kernel_ban()
    {
        var guard = new ClientGuard();
        var (network, end) = (IPNetwork.Parse("192.0.2.1/32"), DateTimeOffset.UtcNow.AddHours(1).ToUnixTimeMilliseconds());
        guard.Bans.Set(new(network, end));
        var changes = new List<NetworkBan>();
        guard.Bans.Changed += changes.Add;

        guard.ApplyLists(new ClientLists([network], []));

        Assert.Equal(new(network, end), Assert.Single(changes));
        Assert.DoesNotContain("timeout", BanScript.BuildElements(changes, 0, guard, forwards: true));
    }

    [Fact]
    public void Timeout_is_at_most_a_year_while_the_clock_is_in_1970() => Assert.Contains(
        "timeout 31536000s", BanScript.BuildElements([Ban("192.0.2.1/32", 1_800_000_000_000)], 0, new ClientGuard(), forwards: false));

    [Fact]
    public void Ban_table_lists_each_network_with_its_expiry_time()
    {
        var bans = new BanTable();
        var end = DateTimeOffset.UtcNow.AddHours(1).ToUnixTimeMilliseconds();
        IPNetwork[] networks = [IPNetwork.Parse("192.0.2.1/32"), IPNetwork.Parse("192.0.2.0/24"), IPNetwork.Parse("2001:db8::/64")];
        foreach (var network in networks)
            bans.Set(new(network, end));

        Assert.Equal(networks.Select(network => new NetworkBan(network, end)).ToHashSet(), bans.All().ToHashSet());
    }

    [Theory]
    [InlineData(0, false)]
    [InlineData(61_000, true)]
    public void Network_is_refused_in_mode_kernel_but_only_an_operators_ban_closes_its_connections(long closesUntil, bool closes)
    {
        var ban = Ban("192.0.2.0/24", 61_000) with { ClosesAllUntil = closesUntil };

        var script = BanScript.BuildElements([ban], 1000, new ClientGuard(), forwards: true);

        Assert.Contains("clients4_24 { 192.0.2.0 timeout 60s }", script);
        Assert.Equal(closes, script.Contains("closed4_24 { 192.0.2.0 timeout 60s }"));
    }

    private static NetworkBan Ban(string network, long end) => new(IPNetwork.Parse(network), end);
}
