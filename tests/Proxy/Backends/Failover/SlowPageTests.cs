using HaActors.Net.Model;
using HaActors.Proxy.Tests.Http;
using HaActors.Proxy.Tests.Http2;
using HaActors.Tests.Shared;

namespace HaActors.Proxy.Tests.Backends.Failover;

/// <summary>What <c>least-busy</c> promises, on generated sites in virtual time. HA_BALANCE_SEEDS=N runs N seeds.</summary>
[Trait("Tier", "Full")]
public sealed class SlowPageTests
{
    private const int Pages = 120, Long = 100_000;
    private const string Html = "Content-Type: text/html; charset=utf-8";

    public static TheoryData<int> Seeds => [.. TestSeeds.List("HA_BALANCE_SEEDS", 6)];

    [Theory]
    [MemberData(nameof(Seeds))]
    public void Server_that_is_slow_to_make_its_pages_gets_few_visitors(int seed)
    {
        var random = new Random(seed);
        using var site = CreateSite([.. random.GetItems([50, 100, 150], random.Next(2, 4))]);
        site.Servers[0].Slowness = random.Next(100, 400);
        AddTransfers(site, random, random.Next(3) * 5);

        var visits = site.Send(Pages, 20 * random.Next(3, 8), () => CreatePage(sendsHeadFirst: seed % 3 > 0));

        Assert.InRange(visits.Count(visit => visit.Runs is ["s1", ..]), 0, Pages / 5);
    }

    [Theory]
    [MemberData(nameof(Seeds))]
    public void Downloads_streams_and_slow_uploads_leave_the_shares_as_they_are(int seed)
    {
        var random = new Random(seed);
        int[] weights = [100, random.GetItems([5, 10, 30, 100], 1)[0]];
        using var site = CreateSite(weights);
        AddTransfers(site, random, random.Next(10, 30));

        var visits = site.Send(Pages, 100, () => CreatePage(sendsHeadFirst: random.Next(2) == 0));

        var share = Pages * weights[1] / weights.Sum();
        Assert.InRange(visits.Count(visit => visit.Runs is ["s2", ..]), share - 2, share + 2);
    }

    [Theory]
    [InlineData(150, 50, 100, Pages)]
    [InlineData(95, 5, 6, 13)]
    public void Smaller_server_relieves_a_slow_one_unless_it_is_a_canary(int slow, int other, int min, int max)
    {
        using var site = CreateSite([slow, other]);
        site.Servers[0].Slowness = 150;

        var visits = site.Send(Pages, 120, () => CreatePage(sendsHeadFirst: true));

        Assert.InRange(visits.Count(visit => visit.Runs is ["s2", ..]), min, max);
    }

    [Theory]
    [InlineData(10_000, 1)]
    [InlineData(100_000, 0)]
    public void Unfinished_page_counts_unless_it_waits_for_its_client(int sent, int nextServer)
    {
        using var proxy = new HttpProxyFixture(pool: new() { ServerClose = true }, servers: 2, balance: BalanceAlgorithm.LeastBusy);
        var clock = new LoopClock(proxy.Plane);
        // This client never extends its window of 64 kB.
        new Http2TestPeer(proxy.Connect()).SendRequest(1, isEnd: true);
        proxy.Accept().SendText($"HTTP/1.1 200 OK\r\n{Html}\r\nContent-Length: 200000\r\n\r\n{new string('x', sent)}");
        clock.Advance(100);

        foreach (var server in new[] { 1, nextServer })
        {
            var client = proxy.Connect();
            client.SendText(HttpProxyFixture.Get);
            proxy.Accept(server).SendText(HttpProxyFixture.Ok);
            client.Expect(HttpProxyFixture.Ok);
        }
    }

    private static Visit CreatePage(bool sendsHeadFirst) =>
        sendsHeadFirst ? new() { EarlyHead = Html, Timeout = 20_000 } : new() { Fields = "Accept: text/html\r\n" };

    private static VirtualSite CreateSite(int[] weights) => new(
        pool => pool with
        {
            Balance = BalanceAlgorithm.LeastBusy,
            Servers = [.. pool.Servers.Select((server, i) => server with { Weight = weights[i] })],
        },
        Array.ConvertAll(weights, _ => Pages));

    private static void AddTransfers(VirtualSite site, Random random, int count)
    {
        // An endless HTML stream looks like a slow page at first.
        site.Send(count / 4, 20, () => Create(Html));
        site.Wait(10_100);
        string?[] heads =
        [
            "Content-Type: application/zip", "Content-Type: application/x-ndjson", "Content-Type: text/event-stream",
            $"{Html}\r\nContent-Disposition: attachment", null,
        ];
        site.Send(count, 20, () => Create(heads[random.Next(heads.Length)]));

        static Visit Create(string? head) => new()
        {
            Home = "s1",
            Work = 0,
            Delay = Long,
            Timeout = Long,
            EarlyHead = head,
            Method = head is null ? "POST" : "GET",
            Fields = head is null ? "Content-Length: 1000\r\n" : "",
        };
    }
}
