using System.Collections.Concurrent;
using System.Net;
using HaActors.Net.Health;
using HaActors.Net.Health.Factory;
using HaActors.Net.Health.Schedule;
using HaActors.Net.Model;
using HaActors.Net.Model.Checks;
using HaActors.Tests.Shared;

namespace HaActors.Net.Tests.Health.Schedule;

/// <summary>Tests checks while the thread pool is starved. Runs alone, because all tests share the pool.</summary>
[Collection(nameof(StarvedPoolTests))]
[CollectionDefinition(nameof(StarvedPoolTests), DisableParallelization = true)]
public sealed class StarvedPoolTests : IDisposable
{
    private static readonly TimeSpan TestTimeout = TimeSpan.FromSeconds(60);

    private static readonly CheckSettings Check = new(
        new HttpProbeSettings("GET", "/", null, [new(200, 399)]),
        TestTimeout,
        TestTimeout,
        TestTimeout,
        TimeSpan.FromMilliseconds(100),
        2,
        3);

    private readonly CheckScheduler _scheduler = new();
    private readonly ManualResetEventSlim _free = new();

    [Fact]
    public void Probe_waiting_for_a_pool_thread_is_not_reported_as_timed_out()
    {
        // The pool grows by only one or two threads a second, so this saturates it.
        for (var i = 0; i < 400; i++)
            ThreadPool.QueueUserWorkItem(_ => _free.Wait());
        using var reports = new BlockingCollection<CheckReport>();

        using var check =
            _scheduler.Start(Check, new HealthyProbe(), new CheckStart(default, 0, new HealthCounter(HealthState.Up, 0)), reports.Add);
        WaitForTenTimeouts();
        Assert.Empty(reports);

        _free.Set();
        Assert.True(reports.TryTake(out var report, TestTimeout));
        Assert.Equal((HealthState.Up, ProbeCode.L7OK), (report.State, report.Last.Code));
    }

    public void Dispose()
    {
        _free.Set();
        _scheduler.Dispose();
    }

    /// <summary>TCP checks keep running, because the scheduler has its own thread.</summary>
    private void WaitForTenTimeouts()
    {
        var tcp =
            Check with { Probe = new TcpProbeSettings(), Inter = Check.Timeout, FastInter = Check.Timeout, DownInter = Check.Timeout };
        using var tcpCheck = _scheduler.Start(
            tcp with { Runs = 10 },
            new ProbeFactory().Create("app", tcp, new ServerSettings("s1", IPAddress.Loopback.ToString(), 1, 100, false)),
            default,
            _ => { });
        Poll.Until(() => _scheduler.Probes >= 10, TestTimeout);
    }

    private sealed class HealthyProbe : IProbe
    {
        public Task<ProbeResult> RunAsync(CancellationToken cancel) => Task.FromResult(new ProbeResult(ProbeCode.L7OK, "", TimeSpan.Zero));
    }
}
