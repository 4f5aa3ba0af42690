using HaActors.Net.Model;

namespace HaActors.Proxy.Tests.Backends.Failover;

/// <summary>The defaults of a site with slow and hung servers, in virtual time.</summary>
public sealed class BusyServerTests
{
    [Fact]
    public void Slow_server_gets_few_requests()
    {
        using var site = new VirtualSite(AsSite, 16, 16, 16);
        site.Servers[0].Slowness = 20;

        var visits = site.Send(200, 60, () => new Visit { Work = 60 });

        Assert.InRange(visits.Count(visit => visit.Runs is ["s1"]), 1, 15);
    }

    [Theory]
    [InlineData(0)]
    [InlineData(100)]
    [InlineData(1500)]
    public void Canary_keeps_its_share_at_any_load(int maxWork)
    {
        var random = new Random(1);
        using var site = new VirtualSite(
            pool => AsSite(pool) with { Servers = pool.Servers.SetItem(0, pool.Servers[0] with { Weight = 10 }) }, 64, 64, 64);

        var visits = site.Send(420, 20, () => new Visit { Work = random.Next(maxWork) });

        Assert.InRange(visits.Count(visit => visit.Runs is ["s1"]), 15, 25);
    }

    [Theory]
    [InlineData(404, 55)]
    [InlineData(500, 20)]
    public void Quick_errors_attract_no_traffic(int status, int max)
    {
        using var site = new VirtualSite(AsSite, 32, 32, 32);
        site.Servers[2].Status = status;

        var visits = site.Send(150, 100, () => new Visit { Work = 700 });

        Assert.InRange(visits.Count(visit => visit.Status == status), 1, max);
    }

    [Theory]
    [InlineData(BalanceAlgorithm.LeastBusy)]
    [InlineData(BalanceAlgorithm.Source)]
    public void Sticky_user_leaves_a_hung_server_after_one_timeout(BalanceAlgorithm balance)
    {
        using var site = new VirtualSite(pool => AsSite(pool) with { Balance = balance }, 4, 4);
        var home = Complete(site, new Visit()).Runs[0];
        site.Servers.Single(server => server.Name == home).IsFrozen = true;

        var cookie = balance == BalanceAlgorithm.Source ? null : home;
        var visits = Enumerable.Range(0, 3).Select(_ => Complete(site, new Visit { Home = cookie })).ToList();

        Assert.Equal([504, 200, 200], visits.Select(visit => visit.Status));
    }

    [Fact]
    public void Sticky_user_stays_after_a_timeout_if_the_server_responds_to_anything_else()
    {
        using var site = new VirtualSite(AsSite, 4, 4);

        Assert.Equal(504, Complete(site, new Visit { Home = "s1", Work = 60_000 }).Status);
        Assert.Equal(["s1"], Complete(site, new Visit { Home = "s1" }).Runs);
    }

    private static Visit Complete(VirtualSite site, Visit visit)
    {
        site.Send(1, 100, () => visit);
        site.Wait(6000);
        return visit;
    }

    private static ServerPool AsSite(ServerPool pool) =>
        pool with { Balance = BalanceAlgorithm.LeastBusy, Timeouts = new(default, TimeSpan.FromSeconds(5), default) };
}
