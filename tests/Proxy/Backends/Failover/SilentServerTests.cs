using HaActors.Net.Model;
using HaActors.Net.Traffic.Stats;
using HaActors.Tests.Shared;

namespace HaActors.Proxy.Tests.Backends.Failover;

/// <summary>Busy, frozen and broken servers, in virtual time.</summary>
public sealed class SilentServerTests
{
    public static TheoryData<int> Seeds => [.. Enumerable.Range(1, 12)];

    [Theory]
    [MemberData(nameof(Seeds))]
    [Trait("Tier", "Full")]
    public void Healthy_servers_run_each_request_once_and_keep_their_users(int seed)
    {
        const int patient = 200_000;
        var random = new Random(seed);
        using var site = new VirtualSite([.. Enumerable.Range(0, random.Next(2, 5)).Select(_ => random.Next(1, 5))]);
        var visits = site.Send(250, interval: 100 * random.Next(1, 6), () => new Visit
        {
            Method = random.Next(5) == 0 ? "POST" : "GET",
            Home = random.Next(3) == 0 ? $"s{1 + random.Next(site.Servers.Length)}" : null,
            Work = random.Next(12) == 0 ? random.Next(600, 15_000) : random.Next(100),
            Delay = random.Next(12) == 0 ? random.Next(5000, 30_000) : 0,
            Timeout = random.Next(5) == 0 ? random.Next(200, 3000) : patient,
        });
        site.Wait(patient);

        Assert.All(visits, visit => Assert.Single(visit.Runs));
        Assert.All(visits.Where(visit => visit.Home is not null), visit => Assert.Equal(visit.Home, visit.Runs[0]));
        Assert.All(visits.Where(visit => visit.Timeout == patient), visit => Assert.Equal(200, visit.Status));
        Assert.Contains(site.Servers, server => server.Probes > 0);
        Assert.All(site.Servers, server => Assert.Null(site.SuspicionOf(server.Name)));
    }

    [Theory]
    [InlineData(40, 8)]
    [InlineData(1000, 1)]
    public void Frozen_server_keeps_its_requests_and_users_and_gets_no_others_until_it_resumes(int interval, int maxDelayed)
    {
        using var site = new VirtualSite(4, 4, 4);
        site.Send(9, interval, () => new Visit());
        site.Servers[0].IsFrozen = true;
        var visits = site.Send(40_000 / interval, interval, () => new Visit { Timeout = 100_000 });
        var sticky = site.Send(1, interval, () => new Visit { Home = "s1", Timeout = 100_000 })[0];
        site.Wait(15_000);
        Assert.InRange(visits.Count(visit => visit.Status != 200), 1, maxDelayed);
        Assert.Equal(ServerFault.Unresponsive, site.SuspicionOf("s1"));

        site.Servers[0].IsFrozen = false;
        site.Wait(1000);
        Assert.All(site.Visits, visit => Assert.Equal((200, 1), (visit.Status, visit.Runs.Count)));
        Assert.Equal(["s1"], sticky.Runs);
        Assert.Null(site.SuspicionOf("s1"));
        Assert.Contains(site.Send(6, 100, () => new Visit()), visit => visit.Runs is ["s1"]);
    }

    [Theory]
    [InlineData(true, 200)]
    [InlineData(false, 500)]
    public void Server_that_responds_to_probes_but_fails_its_pages_gets_few_requests(bool hangs, int status)
    {
        using var site = new VirtualSite(4, 4, 4);
        site.Send(9, 60, () => new Visit());
        (site.Servers[0].HangsOnPages, site.Servers[0].Status) = (hangs, status);
        var visits = site.Send(300, 60, () => new Visit());
        site.Wait(1000);

        Assert.InRange(visits.Count(visit => visit.Status != 200), 1, 12);
        Assert.All(visits, visit => Assert.Single(visit.Runs));
    }

    [Theory]
    [InlineData(700, 100)]
    [InlineData(3000, 100)]
    [InlineData(3000, 1000)]
    public void Quick_errors_attract_no_traffic_from_slow_servers(int pageTime, int interval)
    {
        using var site = new VirtualSite(2, 32, 32);
        site.Servers[2].Status = 404;
        var visits = site.Send(150, interval, () => new Visit { Work = pageTime });

        Assert.InRange(visits.Count(visit => visit.Status == 404), 45, 55);
        Assert.Equal(0, site.Suspicions);
    }

    [Theory]
    [InlineData(1)]
    [InlineData(3)]
    [Trait("Tier", "Full")]
    public void Long_polls_are_shared_evenly_without_suspicion_and_with_few_probes(int oneIn)
    {
        var random = new Random(1);
        using var site = new VirtualSite(1, 1);
        var visits = site.Send(200, 300, () => new Visit { Delay = random.Next(oneIn) == 0 ? 25_000 : 0, Timeout = 60_000 });

        Assert.InRange(visits.Count(visit => visit.Runs is ["s1"]), 90, 110);
        Assert.Equal(0, site.Suspicions);
        Assert.InRange(site.Servers[0].Probes, 1, 12);
    }

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public void Probes_leave_an_address_that_a_reload_has_removed(bool keepsName)
    {
        using var site = new FailoverSite();
        using var replacement = new ScriptedServer(keepsName ? "s1" : "s3");
        var clock = new LoopClock(site.Proxy);
        site.S1.Script = _ => site.S1.Hang();
        site.Send("GET /report");
        clock.Advance(1000);
        site.S1.Await("HEAD /");
        site.Use(site.Pool with
        {
            Servers = [new PoolServer(replacement.Name, replacement.Endpoint, 100), site.Pool.Servers[1]],
            Balance = BalanceAlgorithm.RoundRobin,
        });
        clock.Advance(6000);

        ProxyFixture.WaitUntil(() => site.Fetch("GET /") == $"200 {replacement.Name}", "a request at the new address");
        Assert.Equal(2, site.S1.Connections);
    }

    [Fact]
    public void Sticky_clients_in_the_queue_of_a_frozen_server_take_its_slot_in_turn()
    {
        const string cookie = "Cookie: S=s1\r\n";
        using var site = new FailoverSite(configure: pool => pool with
        {
            Servers = [pool.Servers[0] with { MaxConnections = 1 }, pool.Servers[1]],
            Balancing = pool.Balancing with { QueueTimeout = ProxyFixture.TestTimeout },
            Http = new() { Cookie = new CookieSettings("S") },
        });
        var clock = new LoopClock(site.Proxy);
        site.WarmUp();
        site.S1.Script = _ => site.S1.Hang();
        var first = site.Send("POST /first", cookie);
        site.S1.Await("POST /first");
        var second = site.Send("POST /next", cookie);
        var third = site.Send("POST /next", cookie);
        clock.Advance(1000);
        site.S1.Await("HEAD /");
        Assert.All(site.S1.Received, request => Assert.Equal("shop.test", request["Host"]));
        clock.Advance(11_000);
        Assert.True(site.Counters is { Suspicion: ServerFault.Unresponsive, Waiting: 2 });

        // An abandoned request keeps its slot until the server timeout.
        first.Abort();
        Assert.NotEmpty(site.Proxy.NextLogLine());
        clock.Advance(9000);
        site.S1.Await("POST /next");
        Assert.Equal(ServerFault.Unresponsive, site.Counters.Suspicion);
        site.S1.Release();
        Assert.Equal(("200 s1", "200 s1"), (FailoverSite.Read(second), FailoverSite.Read(third)));
    }
}
