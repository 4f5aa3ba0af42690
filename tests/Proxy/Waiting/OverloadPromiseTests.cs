using HaActors.Tests.Shared;
using static HaActors.Proxy.Tests.Waiting.SimulatedClient;

namespace HaActors.Proxy.Tests.Waiting;

/// <summary>What clients get from sites of generated sizes at three times their capacity. HA_OVERLOAD_SEEDS runs more seeds.</summary>
[Trait("Tier", "Full")]
[Collection(Exclusive.Name)]
public sealed class OverloadPromiseTests(ITestOutputHelper log)
{
    private const long Prompt = 4000, MaxRefresh = 5000, CrawlerTimeout = 10_000;

    // Until then, the queue may still hold the crawlers that came before the room opened.
    private const long Onset = 5000;

    public static TheoryData<int> Seeds => [.. TestSeeds.List("HA_OVERLOAD_SEEDS", 1)];

    [Theory]
    [MemberData(nameof(Seeds))]
    public void Servers_with_room_and_bursts_of_a_page_change_nothing(int seed)
    {
        using var site = Generate(seed);
        var visits = new List<Visit>();
        site.Repeat(site.Capacity / 4, 30_000, () => visits.Add(new SimulatedClient(site).Visit()));
        for (var at = 1000; at < 30_000; at += 6000)
            site.After(at, () => visits.Add(new SimulatedClient(site) { Parts = (int)(1.5 * site.Capacity) }.Visit()));

        site.Run(35_000);

        Assert.All(visits, visit => Assert.InRange(visit.Took, 0, Prompt));
        Assert.Equal(new(), site.Counters.WaitingRoom);
    }

    [Theory]
    [MemberData(nameof(Seeds))]
    public void Real_clients_are_served_beside_crawlers_without_cookies(int seed)
    {
        using var site = Generate(seed);
        var real = new RealClients(site, duration: 30_000);
        Crawl(site, 35_000, () => new(site) { KeepsCookies = false, Timeout = CrawlerTimeout });

        site.Run(35_000);

        AssertPrompt("regular", real.Regular);
        AssertPrompt("new", real.New);
        AssertPrompt("feed", real.Feeds);
        AssertPrompt("form", real.Forms);
        Assert.InRange(site.Received.Count, 0.9 * 35 * site.Capacity, double.MaxValue);
    }

    [Theory]
    [MemberData(nameof(Seeds))]
    public void Visitors_get_in_beside_crawlers_that_follow_the_refresh(int seed)
    {
        using var site = Generate(seed);
        AssertVisitorsGetIn(site, () => new(site) { Timeout = CrawlerTimeout });
    }

    [Theory]
    [MemberData(nameof(Seeds))]
    public void Visitors_get_in_beside_crawlers_that_share_one_cookie(int seed)
    {
        using var site = Generate(seed);
        var shared = new SimulatedClient(site) { Timeout = CrawlerTimeout };
        AssertVisitorsGetIn(site, () => shared);
    }

    [Theory]
    [MemberData(nameof(Seeds))]
    public void Admitted_visitors_are_served_beside_crawlers_that_accept_anything(int seed)
    {
        using var site = Generate(seed);
        var real = new RealClients(site, duration: 30_000);
        Crawl(site, 35_000, () => new(site) { Headers = Any, KeepsCookies = false, Timeout = CrawlerTimeout });

        site.Run(35_000);

        AssertPrompt("admitted", real.Regular.Where(visit => visit.WasAdmitted));
        Assert.All(real.Feeds.Concat(real.Forms), visit => Assert.Empty(visit.Refreshes));
    }

    [Theory]
    [MemberData(nameof(Seeds))]
    public void Crowd_is_admitted_in_order_and_keeps_the_servers_busy(int seed)
    {
        using var site = Generate(seed);
        var crowd = new List<Visit>();
        var forms = new List<Visit>();
        var arrival = seed % 2 == 0 ? 8000 : 100;
        site.Repeat(24 * site.Capacity * 1000 / arrival, arrival, () => crowd.Add(new SimulatedClient(site).Visit()));
        var form = new SimulatedClient(site) { Method = "POST" };
        site.After(4000, () => site.Repeat(site.Capacity / 8, 15_000, () => forms.Add(form.Visit())));

        site.Run(40_000);

        Assert.All(crowd, visit => Assert.InRange(visit.Took, 0, 40_000));
        long latest = 0;
        foreach (var together in crowd.GroupBy(visit => visit.Began, visit => visit.Began + visit.Took))
        {
            // The sudden crowd arrives within one refresh, so it has no order to keep.
            if (arrival > MaxRefresh)
                Assert.InRange(latest - together.Min(), long.MinValue, MaxRefresh + (2 * site.PageTime));
            latest = Math.Max(latest, together.Max());
        }

        var needed = 1000 * (crowd.Count + forms.Count) / site.Capacity;
        log.WriteLine($"the last of {crowd.Count} was served after {latest} ms; the servers need {needed:0} ms");
        Assert.InRange(latest, 0, (1.05 * needed) + MaxRefresh);
        Assert.InRange(crowd.SelectMany(visit => visit.Refreshes).Max(), 3, MaxRefresh / 1000);
        AssertPrompt("form", forms);
    }

    [Fact]
    public void Last_browser_before_the_room_opens_takes_no_reserved_turn() => Crowd_is_admitted_in_order_and_keeps_the_servers_busy(16);

    [Theory]
    [MemberData(nameof(Seeds))]
    public void Crowd_keeps_its_order_if_pages_take_seconds(int seed)
    {
        using var site = new SimulatedSite(workers: 2 + (seed % 3), pageTime: 3000, seed);
        var crowd = new List<Visit>();
        site.Repeat(3 * site.Capacity, 60_000, () => crowd.Add(new SimulatedClient(site) { Timeout = 300_000 }.Visit()));

        site.Run(300_000);

        Assert.All(crowd, visit => Assert.InRange(visit.Took, 0, 300_000));
        long latest = 0, lead = 0;
        foreach (var servedAt in crowd.Select(visit => visit.Began + visit.Took))
        {
            lead = Math.Max(lead, latest - servedAt);
            latest = Math.Max(latest, servedAt);
        }

        log.WriteLine($"a visitor was served up to {lead} ms before an earlier one");
        Assert.InRange(lead, 0, MaxRefresh + (2 * site.PageTime));
    }

    [Theory]
    [MemberData(nameof(Seeds))]
    public void Site_is_normal_soon_after_the_overload(int seed)
    {
        using var site = Generate(seed);
        var real = new RealClients(site, duration: 30_000);
        Crawl(site, 10_000, () => new(site) { KeepsCookies = false, Headers = site.Random.Next(2) == 0 ? Html : Any });

        site.Run(20_000);
        var ended = site.Counters.WaitingRoom!;
        site.Run(12_000);

        Assert.NotEqual(0, ended.Pages);
        Assert.Equal(0, ended.Clients);
        Assert.Equal(ended, site.Counters.WaitingRoom);
        Assert.All(real.New.Where(visit => visit.Began > 20_000), visit => Assert.InRange(visit.Took, 0, 4 * site.PageTime));
    }

    [Theory]
    [MemberData(nameof(Seeds))]
    public void Visitors_are_served_beside_crawlers_that_leave_before_their_page_is_made(int seed)
    {
        var random = new Random(seed);
        var workers = random.Next(4, 9);
        var slowPageTime = random.Next(2000, 5000);
        var patience = slowPageTime + random.Next(-500, 1500);
        log.WriteLine($"{workers} workers, {slowPageTime} ms per page, crawlers leave after {patience} ms");
        using var site = new SimulatedSite(workers, pageTime: 100, seed) { SlowPageTime = slowPageTime };
        site.Repeat(
            4000.0 * workers / slowPageTime,
            80_000,
            () => new SimulatedClient(site) { Path = "/slow", KeepsCookies = false, Timeout = patience }.Visit());
        var visits = new List<Visit>();
        site.After(20_000, () => site.Repeat(1, 30_000, () => visits.Add(new SimulatedClient(site) { Timeout = 30_000 }.Visit())));

        site.Run(80_000);

        Assert.InRange(visits.Count(visit => visit.Took <= 30_000), 0.9 * visits.Count, visits.Count);
        Assert.Equal(workers, site.MaxOpenRequests);
    }

    [Theory]
    [MemberData(nameof(Seeds))]
    public void Crowd_keeps_waiting_through_a_stall(int seed)
    {
        using var site = Generate(seed);
        var crowd = new List<Visit>();
        site.Repeat(3 * site.Capacity, 10_000, () => crowd.Add(new SimulatedClient(site) { Timeout = 90_000 }.Visit()));
        var stall = site.Random.Next(8000, 20_000);
        site.After(11_000, () => site.Hangs = true);
        site.After(11_000 + stall, () => site.Hangs = false);

        site.Run(45_000 + stall);

        var waiting = crowd.FindAll(visit => visit.Refreshes.Count > 0);
        Assert.InRange(waiting.Count, crowd.Count / 2, crowd.Count);
        Assert.All(waiting, visit => Assert.InRange(visit.Took, 0, 90_000));
        Assert.NotEqual(0, site.Counters.Exchanges.FailedVisits);
    }

    private static void Crawl(SimulatedSite site, long duration, Func<SimulatedClient> create) =>
        site.Repeat(3 * site.Capacity, duration, () => create().Visit());

    private SimulatedSite Generate(int seed)
    {
        var random = new Random(seed);
        var pageTime = 100 * random.Next(1, 6);
        var workers = Math.Max(2, random.Next(15, 60) * pageTime / 1000);
        log.WriteLine($"{workers} workers, {pageTime} ms per page");
        return new SimulatedSite(workers, pageTime, seed);
    }

    private void AssertVisitorsGetIn(SimulatedSite site, Func<SimulatedClient> createCrawler)
    {
        var real = new RealClients(site, duration: 25_000);
        Crawl(site, 45_000, createCrawler);

        site.Run(45_000);

        AssertPrompt("admitted", real.Regular.Where(visit => visit.WasAdmitted));
        AssertPrompt("feed and form", real.Feeds.Concat(real.Forms));
        log.WriteLine($"new: the longest wait was {real.New.Max(visit => visit.Took)} ms");
        Assert.All(real.New, visit => Assert.InRange(visit.Took, 0, 30_000));
    }

    private void AssertPrompt(string kind, IEnumerable<Visit> visits)
    {
        var times = visits.Where(visit => visit.Began >= Onset).Select(visit => visit.Took).Order().ToList();
        var prompt = times.Count(time => time <= Prompt);
        log.WriteLine($"{kind}: {prompt} of {times.Count} within {Prompt} ms, median {times[times.Count / 2]} ms");
        Assert.True(prompt >= 0.9 * times.Count, $"{kind}: only {prompt} of {times.Count} were served within {Prompt} ms");
    }

    /// <summary>Together they need less than half of the capacity.</summary>
    private sealed class RealClients
    {
        public RealClients(SimulatedSite site, long duration)
        {
            var regulars = Enumerable.Range(0, 5).Select(number => new SimulatedClient(site) { Parts = number % 3 }).ToList();
            var rate = site.Capacity / 20;
            site.Repeat(2 * rate, duration, () => Regular.Add(regulars[site.Random.Next(regulars.Count)].Visit()));
            site.Repeat(rate, duration, () => New.Add(new SimulatedClient(site).Visit()));
            site.Repeat(rate, duration, () => Feeds.Add(new SimulatedClient(site) { Headers = "Accept: application/atom+xml" }.Visit()));
            site.Repeat(rate, duration, () => Forms.Add(new SimulatedClient(site) { Method = "POST" }.Visit()));
        }

        public List<Visit> Regular { get; } = [];

        public List<Visit> New { get; } = [];

        public List<Visit> Feeds { get; } = [];

        public List<Visit> Forms { get; } = [];
    }
}
