using System.Net;
using HaActors.Actors.Acme;
using HaActors.Actors.Model;
using HaActors.Host.Acme;
using HaActors.Net.Certificates;
using static System.TimeSpan;

namespace HaActors.Host.Tests.Acme;

public sealed class AccountSchedulerTests : SchedulerTest
{
    [Theory]
    [InlineData(429, "too many new orders (300) from this account", "a.shop.com")]
    [InlineData(503, "maintenance", "a.shop.com")]
    [InlineData(429, "too many certificates (50) already issued for \"shop.com\"", "a.shop.com blog.com")]
    [InlineData(429, "too many certificates (5) already issued for this exact set of identifiers", "a.shop.com b.shop.com blog.com")]
    [InlineData(429, "too many failed authorizations (5) for \"a.shop.com\"", "a.shop.com b.shop.com blog.com")]
    public async Task Retry_After_binds_the_certificates_that_it_concerns_on_all_nodes(int status, string detail, string attempts)
    {
        Reload("a.shop.com", "b.shop.com", "blog.com");
        Issuer.Refuse = name => name == "a.shop.com" ? SimulatedCa.Refusal(status, detail, FromHours(1)) : null;
        await PassAsync();
        FailOver();
        Reload("b.shop.com", "blog.com");
        await PassAsync(FromMinutes(59));
        Assert.Equal(attempts.Split(' '), Issuer.Attempts);

        await PassAsync(FromMinutes(1));
        Assert.Equal(2, Issuer.Expiries.Count);
    }

    [Fact]
    public async Task Held_site_shows_the_reason_until_the_retry_command_ends_the_hold()
    {
        Reload("a.com", "b.com");
        Issuer.Refuse = _ => SimulatedCa.Refusal(429, "slow down", FromHours(1));
        await PassAsync();
        var live = new LiveCertificates();
        new AcmeInstaller(Node, live).Update(Settings);
        Assert.Equal(new("pending", Clock.GetUtcNow().AddHours(1), "waiting, because slow down", 0), live.Status[For("b.com").Id]);

        Issuer.Refuse = _ => null;
        Node.Table.RetryFailedOrders("h1");
        await PassAsync();
        Assert.Equal(2, Issuer.Expiries.Count);
    }

    [Theory]
    [InlineData(429, 61)]
    [InlineData(503, 73)]
    public async Task Refusal_of_a_new_site_does_not_let_another_certificate_expire(int status, int renewalDay)
    {
        Reload("old.com");
        await PassAsync();
        Reload("new.com", "old.com");
        Issuer.Refuse = name => name == "new.com" ? SimulatedCa.Refusal(status, "wait", FromDays(100)) : null;
        await RunAsync(FromDays(renewalDay), FromDays(1));

        Assert.Equal(["old.com", "new.com", "old.com"], Issuer.Attempts);
    }

    [Fact]
    public async Task Renewals_come_first_and_failing_sites_last()
    {
        Issuer.WithoutDns.Add("parked.com");
        Reload("parked.com", "old.com");
        await PassAsync();
        Reload("parked.com", "new.com", "old.com");
        await PassAsync(FromDays(61));

        Assert.Equal(["old.com", "new.com", "parked.com"], Issuer.Attempts[2..]);
    }

    [Fact]
    public async Task A_few_orders_run_at_once_and_those_of_removed_sites_end()
    {
        Issuer.Validation = new TaskCompletionSource().Task;
        var slow = Domains(10).Select(name => For(name) with { DnsProgram = ["/bin/true"] }).ToList();
        Reload(slow);
        var waiting = PassAsync();
        Issuer.Validation = Task.CompletedTask;
        Reload(slow.Append(For("new.com")));
        await PassAsync();
        Assert.Equal(["new.com"], Issuer.Expiries.Keys);

        Reload("new.com");
        await PassAsync();
        await waiting;
        await PassAsync();
        Assert.Equal([.. Domains(AccountScheduler.MaxConcurrentOrders), "new.com"], Issuer.Attempts);
        Assert.False(RenewalOf("site0.com").IsOrdering);
    }

    [Fact]
    public async Task Failing_sites_leave_orders_for_new_ones()
    {
        Issuer.WithoutDns.UnionWith(Domains(100, "parked"));
        Reload([.. Issuer.WithoutDns]);
        await RunAsync(FromMinutes(45), FromSeconds(30));
        Reload([.. Issuer.WithoutDns, .. Domains(90)]);
        await PassAsync();

        Assert.Equal(90, Issuer.Expiries.Count);
        Assert.Empty(Issuer.ExceededLimits);
    }

    [Fact]
    public async Task Migrated_subdomains_wait_only_until_the_key_that_their_status_names_is_set()
    {
        var names = Subdomains(80);
        foreach (var name in names)
            Issuer.Expiries[name] = Clock.GetUtcNow().AddDays(30);
        Issuer.WithoutDns.UnionWith(names);
        Reload(names);
        await PassAsync();
        Issuer.WithoutDns.Clear();
        Issuer.Attempts.Clear();
        await PassAsync(FromMinutes(1));
        Assert.Equal(50, Issuer.Attempts.Count);

        // The simulated certificates cannot be installed, so the status comes from a node without them.
        var observer = Node with { Table = new AcmeTable(Clock) { Peers = Node.Table.Peers } };
        observer.Table.Merge(Node.Table.Entries.OfType<AcmeRenewal>());
        new AcmeInstaller(observer, new LiveCertificates()).Update(Settings);
        Assert.Matches("ca-limits = none.*NXDOMAIN", Node.Problems.Current.Single(each => each.Subject == For(names[^1]).Id).Text);

        Reload(names.Select(name => For(name) with { HasRateLimits = false }));
        await PassAsync();
        Assert.Equal(names, Issuer.Attempts);
        Assert.Empty(Issuer.ExceededLimits);
    }

    [Theory]
    [InlineData(true, 1)]
    [InlineData(false, 91)]
    public async Task Subdomains_with_another_key_type_or_an_expired_certificate_do_not_wait(bool usesRsa, int days)
    {
        Reload(Subdomains(60));
        await RunAsync(FromDays(3), FromDays(1));
        Issuer.Attempts.Clear();
        Reload(Subdomains(60).Select(name => For(name) with { UsesRsa = usesRsa }));
        await PassAsync(FromDays(days));

        Assert.Equal(60, Issuer.Attempts.Count);
        Assert.Empty(Issuer.ExceededLimits);
    }

    [Fact]
    public async Task Orders_at_another_ca_are_not_paced()
    {
        Reload(Domains(301).Select(name => For(name) with { HasRateLimits = false }));
        await PassAsync();

        Assert.Equal(["orders"], Issuer.ExceededLimits);
    }

    [Theory]
    [InlineData(0, 2)]
    [InlineData(5, 10)]
    public async Task Name_that_begins_to_resolve_is_noticed_within_minutes(int lagOfTheCa, int minutes)
    {
        await ParkAsync();
        FailOver();
        Records = _ => [IPAddress.Parse("203.0.113.7")];
        await RunAsync(FromMinutes(lagOfTheCa), FromMinutes(1));
        Issuer.WithoutDns.Clear();
        await RunAsync(FromMinutes(minutes - lagOfTheCa), FromMinutes(1));

        Assert.Single(Issuer.Expiries);
    }

    [Fact]
    public async Task Ever_changing_addresses_cause_few_attempts_and_do_not_hide_the_move_to_this_node()
    {
        Records = _ => [new IPAddress((long)Clock.Elapsed.TotalMinutes)];
        await ParkAsync();
        Issuer.Attempts.Clear();
        await RunAsync(FromDays(30), FromMinutes(10));
        Assert.InRange(Issuer.Attempts.Count, 30, 100);

        Records = _ => [Settings.Node.Address];
        Issuer.WithoutDns.Clear();
        await RunAsync(FromMinutes(2), FromMinutes(1));
        Assert.Single(Issuer.Expiries);
    }

    [Fact]
    public async Task Attempts_stay_hourly_while_the_ca_is_down()
    {
        Reload("a.com");
        Issuer.Refuse = _ => SimulatedCa.Refusal(500, "down", null);
        await RunAsync(FromDays(1), FromHours(1));

        Assert.Equal(24, Issuer.Attempts.Count);
    }

    [Fact]
    public async Task Unchanged_renewal_windows_are_not_written()
    {
        Reload(Domains(10));
        await RunAsync(FromHours(1), FromMinutes(30));
        var version = Node.Table.Version;
        await RunAsync(FromDays(1), FromHours(1));

        Assert.Equal((50, version), (Issuer.WindowRequests, Node.Table.Version));
    }

    [Fact]
    public async Task Waiting_orders_are_not_taken_from_a_node_that_works_through_them()
    {
        var table = Node.Table;
        table.Changed += _ => table.Peers = table.Peers with { Digests = table.Peers.Digests.SetItem("h0", table.Digest) };
        Reload(Domains(10));
        table.Write(RenewalOf("site0.com") with { IsOrdering = true }, "h0");
        await RunAsync(FromMinutes(30), FromMinutes(1));
        Assert.Empty(Issuer.Attempts);

        await RunAsync(FromMinutes(10), FromMinutes(1));
        Assert.Equal(10, Issuer.Expiries.Count);
    }

    private static string[] Subdomains(int count) => [.. Enumerable.Range(0, count).Select(i => $"team{i}.example.com")];

    private async Task ParkAsync()
    {
        Issuer.WithoutDns.Add("parked.com");
        Reload("parked.com");
        await RunAsync(FromDays(7.5), FromMinutes(10));
        Assert.True(RenewalOf("parked.com").RetryAt > Clock.GetUtcNow().AddHours(1));
    }
}
