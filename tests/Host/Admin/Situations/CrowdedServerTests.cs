using HaActors.Tests.Shared;

namespace HaActors.Host.Tests.Admin.Situations;

/// <summary>The turns of the monitors on one server. Times are seconds. <c>HA_CROWD_SEEDS</c> sets the number of generated runs.</summary>
[Trait("Tier", "Full")]
public sealed class CrowdedServerTests
{
    private const int FaultAt = 150;

    private static readonly CrowdedSite Blog = new("blog.test") { Fault = CrowdFault.Hang };

    public static TheoryData<int> Seeds =>
        [12, .. Enumerable.Range(100, int.TryParse(Environment.GetEnvironmentVariable("HA_CROWD_SEEDS"), out var count) ? count : 6)];

    [Theory]
    [MemberData(nameof(Seeds))]
    public Task Only_broken_sites_are_down_and_a_hang_with_visitors_is_soon_found(int seed) => Task.Run(() =>
    {
        var server = CrowdedServer.Draw(seed, hasMonitors: true).Run();

        Assert.Equal(1, server.MaxOutstandingProbes);
        Assert.All(server.Sites.Where(site => site.Fault == CrowdFault.None), site => Assert.DoesNotContain(site.Name, server.DownAfter));
        Assert.All(
            server.Sites.Where(site => site is { Fault: CrowdFault.Hang, Period: 1 or 5, Polls: not CrowdPolls.Abandoned }),
            site => Assert.InRange(server.DownAfter.GetValueOrDefault(site.Name, -1), 0, 90));
    });

    /// <summary>Each site has the times until its status and its alert show the outage. The load counts the node's requests.</summary>
    [Fact]
    public Task Times_and_load_equal_their_record() => Task.Run(() => RuleRecord.Check(
        "crowded-server",
        from seed in Enumerable.Range(0, 8)
        from hasMonitors in (bool[])[true, false]
        let server = CrowdedServer.Draw(seed, hasMonitors).Run()
        let times = from site in server.Sites
                    where site.Fault != CrowdFault.None
                    select $"{server.DownAfter.GetValueOrDefault(site.Name, -1)}/{server.FindAlertTime(site.Name) ?? -1}"
        select $"seed {seed}, {(hasMonitors ? "monitors" : "probes")}: load {server.Probes.Count}; {string.Join(' ', times)}"));

    [Theory]
    [InlineData(1, 10)]
    [InlineData(5, 3)]
    [InlineData(30, 50)]
    public Task Hung_request_of_a_neighbour_counts_for_a_site_whose_visitors_wait(int period, int patience) => Task.Run(() =>
    {
        var shop = new CrowdedSite("shop.test", period, patience) { Fault = CrowdFault.Hang };

        var server = new CrowdedServer([Blog, shop], FaultAt).Run();

        Assert.Equal(Blog, server.Probes.Find(probe => probe.SentAt >= FaultAt)!.Site);
        Assert.InRange(server.FindAlertTime(shop.Name)!.Value, 0, 50 + period);
        var outage = Assert.Single(server.Node.ListIncidents(shop.Name), row => row.Kind == "outage");
        Assert.InRange(outage.Seconds, CrowdedServer.FaultSeconds - period - 5, CrowdedServer.FaultSeconds + 5);
    });

    [Theory]
    [InlineData(1, CrowdPolls.None)]
    [InlineData(0, CrowdPolls.Answered)]
    [InlineData(0, CrowdPolls.Abandoned)]
    [InlineData(30, CrowdPolls.Abandoned)]
    internal Task Neighbour_with_pages_or_long_polls_stays_up(int period, CrowdPolls polls) => Task.Run(() =>
    {
        var server = new CrowdedServer([Blog, new("chat.test", period) { Polls = polls, PageSeconds = 2 }], FaultAt).Run();

        Assert.Equal([Blog.Name], server.DownAfter.Keys);
    });

    [Fact]
    public Task Broken_urls_take_no_turn_from_others_but_another_failing_url_does() => Task.Run(() =>
    {
        var sites = Enumerable.Range(0, 30).Select(i => new CrowdedSite($"s{i}.test", i < 5 ? 1 : 0) { HasBrokenUrl = i < 5 }).ToList();
        sites[2] = sites[2] with { Fault = CrowdFault.Errors };

        var server = new CrowdedServer(sites, FaultAt).Run();

        var quiet = server.Probes.Where(probe => probe.Site == sites[20] && probe.SentAt is > 60 and < FaultAt).ToList();
        Assert.Equal([30], quiet.Zip(quiet.Skip(1), (first, next) => next.SentAt - first.SentAt).Distinct());
        Assert.InRange(server.DownAfter[sites[2].Name], 0, 13);
    });
}
