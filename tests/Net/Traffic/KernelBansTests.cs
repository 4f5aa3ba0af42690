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

        var script = KernelBans.BuildElementsScript(
            [(IPNetwork.Parse("192.0.2.1/32"), 61_000), (IPNetwork.Parse("2001:db8::/64"), 0), (IPNetwork.Parse("10.0.0.1/32"), 61_000)],
            nowUnixMs: 1000,
            guard);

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
        guard.Bans.Set(network, end);
        var changes = new List<(IPNetwork, long)>();
        guard.Bans.Changed += (changed, until) => changes.Add((changed, until));

        guard.ApplyLists(new ClientLists([network], []));

        Assert.Equal((network, end), Assert.Single(changes));
        Assert.DoesNotContain("timeout", KernelBans.BuildElementsScript(changes, 0, guard));
    }

    [Fact]
    public void Timeout_is_at_most_a_year_while_the_clock_is_in_1970() => Assert.Contains(
        "timeout 31536000s", KernelBans.BuildElementsScript([(IPNetwork.Parse("192.0.2.1/32"), 1_800_000_000_000)], 0, new ClientGuard()));

    [Fact]
    public void Ban_table_lists_each_network_with_its_expiry_time()
    {
        var bans = new BanTable();
        var end = DateTimeOffset.UtcNow.AddHours(1).ToUnixTimeMilliseconds();
        IPNetwork[] networks = [IPNetwork.Parse("192.0.2.1/32"), IPNetwork.Parse("192.0.2.0/24"), IPNetwork.Parse("2001:db8::/64")];
        foreach (var network in networks)
            bans.Set(network, end);

        Assert.Equal(networks.Select(network => (network, end)).ToHashSet(), bans.All().ToHashSet());
    }
}
