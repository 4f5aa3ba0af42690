using HaActors.Actors.Model;
using HaActors.Actors.Serving;
using HaActors.Net.Health;
using HaActors.Net.Model;
using HaActors.Net.Model.Checks;
using HaActors.Tests.Fakes;

namespace HaActors.Actors.Tests.Serving;

/// <summary>Twelve monitored sites share a server. The first is fast, and each of the others takes 2 s. Times are seconds.</summary>
public sealed class FailingVisitorsTests
{
    private const int Sites = 12, PageSeconds = 2, Turn = 5 * PageSeconds, Duration = 1200;

    [Theory]
    [InlineData(130)]
    [InlineData(165)]
    [InlineData(200)]
    public Task Site_whose_visitors_fail_takes_the_next_turn(int failsAt) => Task.Run(() =>
    {
        var first = Run((site, now) => site == 0 && now >= failsAt).First(visit => visit.Site == 0 && visit.At >= failsAt);

        Assert.InRange(first.At - failsAt, 0, Turn);
    });

    [Theory]
    [InlineData(1)]
    [InlineData(3)]
    [InlineData(11)]
    public Task Sites_that_keep_failing_starve_no_other_and_add_no_load(int failing) => Task.Run(() =>
    {
        var quiet = Run((_, _) => false);

        var visits = Run((site, _) => site < failing);

        var times = visits.Where(visit => visit.Site == Sites - 1).Select(visit => visit.At).Prepend(0).Append(Duration).ToList();
        Assert.All(times.Zip(times.Skip(1)), pair => Assert.InRange(pair.Second - pair.First, 0, 2 * Sites * Turn));
        Assert.InRange(visits.Count(visit => visit.Site > 0), 1, quiet.Count(visit => visit.Site > 0));
    });

    [Fact]
    public Task Site_that_is_down_takes_an_extra_turn_only_when_its_visitors_stop_failing() => Task.Run(() =>
    {
        const int RepairedAt = 600;
        var quiet = Run((_, _) => false, ProbeCode.L7STS);

        var visits = Run((site, now) => site == 0 && now is >= 100 and < RepairedAt, ProbeCode.L7STS);

        Assert.Equal(quiet.Where(visit => visit.At < RepairedAt), visits.Where(visit => visit.At < RepairedAt));
        Assert.Contains(visits.Except(quiet), visit => visit is { Site: 0, At: >= RepairedAt and <= RepairedAt + (2 * Turn) });
    });

    private static List<(int Site, int At)> Run(Func<int, int, bool> failsVisitors, ProbeCode ofFirst = ProbeCode.L7OK)
    {
        var clock = new ManualClock();
        var server = new Server(clock, ofFirst);
        var queue = new ProbeQueue(server, clock);
        var map = ServiceMap.Of(SampleSites.Settings);
        var backend = SampleSites.Settings.Backends[0];
        var redirects = new MonitorRedirects(map, SampleSites.Settings.Sites[0]);
        var settings = new MonitorSettings(new("/slow"), TimeSpan.FromSeconds(1), TimeSpan.FromSeconds(10), [], "")
        {
            Backend = backend.Name,
        };
        var all = Enumerable.Range(0, Sites)
            .Select(site => new MonitorSeries(site == 0 ? settings with { Target = new("/fast") } : settings, backend.Servers[0], 0))
            .ToList();
        List<(int Site, int At)> visits = [];
        for (var now = 0; now < Duration; now++, clock.AdvanceSeconds(1))
        {
            foreach (var (site, series) in all.Index())
            {
                series.Collect(now, redirects);
                if (failsVisitors(site, now))
                    series.OnVisitorFailed(now, isNew: true);
            }

            queue.Start([], all.Where(series => series.IsDue(now)), map, now);
            visits.AddRange(all.Index().Where(each => each.Item.Run?.StartedAt == now).Select(each => (each.Index, now)));
        }

        return visits;
    }

    private sealed class Server(ManualClock clock, ProbeCode ofFirst) : IProbeFactory
    {
        public IProbe Create(string backend, CheckSettings check, ServerSettings server) =>
            ((PageProbeSettings)check.Probe).Request.Uri == "/fast" ? new Page(clock, 0.01, ofFirst) : new Page(clock, PageSeconds);

        public IProbe CreateAgent(CheckSettings check, AgentSettings agent, ServerSettings server) => throw new NotSupportedException();
    }

    private sealed class Page(ManualClock clock, double seconds, ProbeCode code = ProbeCode.L7OK) : IProbe
    {
        public Task<ProbeResult> RunAsync(CancellationToken cancel)
        {
            var result = new TaskCompletionSource<ProbeResult>();
            var delay = TimeSpan.FromSeconds(seconds);
            clock.CreateTimer(_ => result.SetResult(new(code, "", default)), null, delay, TimeSpan.Zero);
            return result.Task;
        }
    }
}
