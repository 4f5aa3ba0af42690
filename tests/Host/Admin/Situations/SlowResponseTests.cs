using HaActors.Actors.Findings;
using HaActors.Actors.Messages;
using HaActors.Net.Health;
using HaActors.Net.Traffic.Stats;
using HaActors.Proxy.Failures;
using HaActors.Tests.Fakes;

namespace HaActors.Host.Tests.Admin.Situations;

/// <summary>A crawler requests a page each second, and leaves before the response. The home page works. Times are seconds.</summary>
public sealed class SlowResponseTests
{
    private const int Duration = 120, Never = 1000;

    [Theory]
    [InlineData(3, 4)]
    [InlineData(1, 10)]
    [InlineData(8, 9)]
    public Task Responses_in_time_only_warn(int patience, int pageSeconds) => Task.Run(() =>
    {
        var (node, levels) = Run(patience, _ => pageSeconds);

        Assert.DoesNotContain(StatusLevel.Bad, levels);
        Assert.Equal([StatusLevel.Warning], levels[20..].Distinct());
        Assert.Contains("are slow", Assert.Single(node.Messages).Title);
        Assert.DoesNotContain(node.ListIncidents(VirtualNode.Site), row => row.Kind == "outage");
    });

    [Fact]
    public Task Visitors_that_get_pages_keep_the_status_good() =>
        Task.Run(() => Assert.Equal([StatusLevel.Good], Run(3, _ => 4, visitorPeriod: 5).Levels.Distinct()));

    [Theory]
    [InlineData(11, 200)]
    [InlineData(4, 500)]
    public Task Late_or_failed_responses_remain_an_outage(int pageSeconds, int status) =>
        Task.Run(() => Assert.Equal([StatusLevel.Bad], Run(3, _ => pageSeconds, status: status).Levels[20..].Distinct()));

    [Theory]
    [InlineData(0)]
    [InlineData(60)]
    public Task Hang_is_found_as_early_as_without_the_responses_and_is_not_dated_back(int hangsAt) => Task.Run(() =>
    {
        var unread = Run(3, _ => Never, readsResponses: false).Levels.IndexOf(StatusLevel.Bad);

        var (node, levels) = Run(3, sentAt => sentAt >= hangsAt ? Never : 4);

        Assert.InRange(levels.IndexOf(StatusLevel.Bad), hangsAt, hangsAt + unread);
        var outage = Assert.Single(node.ListIncidents(VirtualNode.Site), row => row.Kind == "outage");
        Assert.InRange(outage.Seconds, Duration - hangsAt - 10, Duration - hangsAt);
    });

    private static (StatusPipeline Node, List<StatusLevel> Levels) Run(
        int patience, Func<int, int> pageSeconds, int status = 200, int visitorPeriod = Never, bool readsResponses = true)
    {
        var clock = new ManualClock { Start = DateTimeOffset.UnixEpoch.AddYears(56) };
        var node = new StatusPipeline([VirtualNode.Site], 1, new VirtualApplication(clock), clock);
        var server = new HealthMessages.BackendServer("10_0_0_21_80", VirtualNode.First, 100, HealthState.Up, default, default);
        var visits = new VisitCounter(clock);
        var awaited = new Dictionary<int, AwaitedVisit>();
        List<StatusLevel> levels = [];
        for (var now = 0; now < Duration; now++, clock.AdvanceSeconds(1))
        {
            if (now % visitorPeriod == 0)
                visits.Count("/index.php", 200, 0);
            if (now >= patience)
                visits.Count($"/index.php?diff={now}", VirtualApplication.Hangs, patience);
            if (now >= patience && readsResponses)
                awaited[now - patience] = visits.Await(patience);
            foreach (var (_, visit) in awaited.Where(each => each.Key + pageSeconds(each.Key) == now))
                visit.OnResponse(status, 1000L * now);
            node.Add(new([], [new BackendCounters(VirtualNode.Site, 0) { Exchanges = visits.Read(patience) }]), [server]);
            levels.Add(node.Status.Findings[0].Level);
        }

        return (node, levels);
    }
}
