using HaActors.Actors.Model;
using HaActors.Actors.Serving;
using HaActors.Net.Health;
using HaActors.Net.Model;
using HaActors.Net.Model.Checks;
using HaActors.Tests.Fakes;

namespace HaActors.Actors.Tests.Serving;

public sealed class ProbeQueueTests
{
    [Theory]
    [InlineData(1, 18, 12)]
    [InlineData(50, 1, 21)]
    [InlineData(50, 18, 22)]
    public Task Sites_take_turns_and_slow_probes_leave_the_server_mostly_idle(int sites, int seconds, int maxPercent) => Task.Run(() =>
    {
        const int Duration = 6000;
        var clock = new ManualClock();
        var server = new SlowServer(clock, TimeSpan.FromSeconds(seconds));
        var queue = new ProbeQueue(server, clock);
        var backend = SampleSites.Settings.Backends[0];
        var all = Enumerable.Range(0, sites).Select(_ => new DueProbe(new(), backend, [backend.Servers[0]])).ToList();

        for (var now = 0; now < Duration; now++, clock.AdvanceSeconds(1))
        {
            all.ForEach(site => site.Series.Collect(now));
            var due = all.Where(site => site.Series.MayStart(now, ProbeSeries.ShortPause));
            queue.Start(due, [], ServiceMap.Of(SampleSites.Settings), now);
        }

        Assert.All(all, site => Assert.NotNull(site.Series.Failure));
        Assert.InRange(100 * server.Count * seconds / Duration, 1, maxPercent);
    });

    [Fact]
    public Task Monitor_skips_the_queue_once_after_a_late_success() => Task.Run(() =>
    {
        var clock = new ManualClock();
        var queue = new ProbeQueue(new SlowServer(clock, TimeSpan.FromSeconds(25), ProbeCode.L7OK), clock);
        var backend = SampleSites.Settings.Backends[0];
        var settings = new MonitorSettings(new("/"), TimeSpan.FromSeconds(10), TimeSpan.FromSeconds(10), [], "")
        {
            Backend = backend.Name,
        };
        var all = Enumerable.Range(0, 3).Select(_ => new MonitorSeries(settings, backend.Servers[0], 0)).ToList();
        var redirects = new MonitorRedirects(ServiceMap.Of(SampleSites.Settings), SampleSites.Settings.Sites[0]);
        List<int> turns = [];

        for (var now = 0; now < 900; now++, clock.AdvanceSeconds(1))
        {
            all.ForEach(series => series.Collect(now, redirects));
            queue.Start([], all.Where(series => series.IsDue(now)), ServiceMap.Of(SampleSites.Settings), now);
            turns.Add(all.FindIndex(series => series.Run?.StartedAt == now));
        }

        Assert.Equal([0, 0, 1, 1, 2, 2, 0, 1, 2], turns.Where(site => site >= 0));
    });

    private sealed class SlowServer(ManualClock clock, TimeSpan delay, ProbeCode code = ProbeCode.L7STS) : IProbeFactory, IProbe
    {
        public int Count { get; private set; }

        public IProbe Create(string backend, CheckSettings check, ServerSettings server) => this;

        public IProbe CreateAgent(CheckSettings check, AgentSettings agent, ServerSettings server) => throw new NotSupportedException();

        public Task<ProbeResult> RunAsync(CancellationToken cancel)
        {
            Count++;
            var result = new TaskCompletionSource<ProbeResult>();
            clock.CreateTimer(_ => result.SetResult(new(code, "status 500", default)), null, delay, TimeSpan.Zero);
            return result.Task;
        }
    }
}
