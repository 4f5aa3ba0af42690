using System.Collections.Concurrent;
using System.Diagnostics;
using HaActors.Net.Health;
using HaActors.Net.Health.Factory;
using HaActors.Net.Health.Schedule;
using HaActors.Net.Model;
using HaActors.Net.Model.Checks;
using HaActors.Tests.Shared;

namespace HaActors.Lab.Tests.Health;

/// <summary>
/// Runs a health check against a loopback port as a node would. A test can wait for its state changes and time its probes.
/// </summary>
internal sealed class ObservedCheck : IDisposable
{
    // Only a broken check takes this long.
    private static readonly TimeSpan WaitTimeout = TimeSpan.FromSeconds(30);

    // The allowance for a busy machine on top of the configured times: a fixed part plus the observed scheduling delay for each of several
    // steps, up to a maximum.
    private static readonly TimeSpan Slack = TimeSpan.FromSeconds(1);
    private static readonly TimeSpan MaxSlack = TimeSpan.FromSeconds(8);
    private const int Steps = 5;

    private readonly CheckScheduler _scheduler = new();
    private readonly BlockingCollection<(long At, CheckReport Report)> _pendingReports = [];
    private readonly ConcurrentQueue<(long At, CheckReport Report)> _log = new();
    private readonly TimedProbes _probes;
    private readonly CheckSettings _check;
    private long _faultStartedAt;
    private long _faultAppliedAt;
    private long _stateReachedAt;

    public ObservedCheck(int port, ProbeSettings settings)
    {
        SchedulingDelayMonitor.EnsureStarted();
        _check = new CheckSettings(
            settings, TimeSpan.FromSeconds(1), TimeSpan.FromMilliseconds(200), TimeSpan.FromMilliseconds(200), TimeSpan.FromSeconds(1),
            Rise: 2, Fall: 2);
        _probes = new TimedProbes(new ProbeFactory().Create("app", _check, new ServerSettings("s1", "127.0.0.1", port, 100, false)));
        _scheduler.Start(_check, _probes, default, report =>
        {
            var entry = (Stopwatch.GetTimestamp(), report);
            _log.Enqueue(entry);
            _pendingReports.Add(entry);
        });
    }

    /// <summary>Call before applying a fault. Waits until the check is up, because probes may have failed on a busy machine.</summary>
    public void BeginFault()
    {
        Poll.Until(() => _log.Last().Report.State == HealthState.Up, WaitTimeout, "it does not stay up");
        while (_pendingReports.TryTake(out _))
        {
        }

        _faultStartedAt = Stopwatch.GetTimestamp();
    }

    /// <summary>Records that the fault has been applied.</summary>
    public void MarkFaultApplied() => _faultAppliedAt = Stopwatch.GetTimestamp();

    /// <summary>
    /// Waits until the check reports the state and code. Other reports are skipped, including those of probes from before the change.
    /// </summary>
    public void WaitForState(HealthState state, ProbeCode code, string when)
    {
        var clock = Stopwatch.StartNew();
        var seen = new List<string>();
        while (_pendingReports.TryTake(
            out var entry, WaitTimeout - clock.Elapsed > TimeSpan.Zero ? WaitTimeout - clock.Elapsed : TimeSpan.Zero))
        {
            var report = entry.Report;
            if (report.State == state && report.Last.Code == code)
            {
                _stateReachedAt = entry.At;
                return;
            }

            seen.Add($"{report.State} {report.Last.Code} {report.Last.Detail}");
        }

        Assert.Fail($"{when}: not {state} with {code} within {WaitTimeout.TotalSeconds} s; was {string.Join(", ", seen)}");
    }

    /// <summary>
    /// Asserts, with the check's own timestamps, that it passed through going-down, went down as soon as the interval and timeouts allow,
    /// and kept each probe within its timeout.
    /// </summary>
    public void AssertWentDownInTime(string when)
    {
        var since = _log.Where(entry => entry.At >= _faultStartedAt).ToArray();
        var down = since.First(entry => entry.Report.State == HealthState.Down);
        Assert.Contains(since, entry => entry.At < down.At && entry.Report.State == HealthState.GoingDown);
        var failing =
            _probes.Since(_faultStartedAt).Where(run => run.End <= down.At).Reverse().TakeWhile(run => !run.Result.Ok).Reverse().ToArray();
        // No more failures than the fall setting requires. The scheduler discards a probe that ends too late, and reports SOCKERR instead.
        var discarded = failing.Skip(1).Count(next => _log.Last(entry => entry.At < next.Start).Report.Last.Code == ProbeCode.SOCKERR);
        Assert.InRange(failing.Length - discarded, 0, _check.Fall);
        AssertWithin(
            _check.Inter + ((_check.EffectiveTimeout + _check.FastInter) * _check.Fall),
            Stopwatch.GetElapsedTime(_faultAppliedAt, down.At),
            $"{when}: detection");
        foreach (var run in failing)
        {
            AssertWithin(_check.EffectiveTimeout, run.Took, $"{when}: failing probe");
            if (run.Result.Code is ProbeCode.L4TOUT or ProbeCode.L6TOUT or ProbeCode.L7TOUT)
                Assert.True(run.Took > _check.EffectiveTimeout * 0.9, $"{when}: given up after {run.Took.TotalMilliseconds:0} ms");
        }
    }

    /// <summary>
    /// Asserts that the check came up after "rise" successful probes, one fastinter apart. Later probes are ignored because one may fail on
    /// a busy machine before this method runs.
    /// </summary>
    public void AssertCameUpInTime()
    {
        var runs = _probes.Since(_faultStartedAt)
            .Where(run => run.End <= _stateReachedAt)
            .Reverse()
            .TakeWhile(run => run.Result.Ok)
            .Reverse()
            .Take(_check.Rise)
            .ToArray();
        Assert.NotEmpty(runs);
        AssertWithin(
            (_check.FastInter + _check.EffectiveTimeout) * _check.Rise, Stopwatch.GetElapsedTime(runs[0].Start, runs[^1].End), "rise");
    }

    public void Dispose() => _scheduler.Dispose();

    private void AssertWithin(TimeSpan allowed, TimeSpan took, string what)
    {
        var busy = Slack + (SchedulingDelayMonitor.MaxDelaySince(_faultStartedAt) * Steps);
        busy = busy < MaxSlack ? busy : MaxSlack;
        Assert.True(
            took <= allowed + busy,
            $"{what} took {took.TotalMilliseconds:0} ms; "
            + $"allowed are {allowed.TotalMilliseconds:0} ms and {busy.TotalMilliseconds:0} ms for a busy machine");
    }

    private readonly record struct ProbeRun(long Start, long End, ProbeResult Result)
    {
        public TimeSpan Took => Stopwatch.GetElapsedTime(Start, End);
    }

    /// <summary>Records the start and end time of each probe.</summary>
    private sealed class TimedProbes(IProbe inner) : IProbe
    {
        private readonly ConcurrentQueue<ProbeRun> _runs = new();

        public ProbeRun[] Since(long timestamp) => [.. _runs.Where(run => run.End >= timestamp)];

        public async Task<ProbeResult> RunAsync(CancellationToken cancel)
        {
            var start = Stopwatch.GetTimestamp();
            var result = await inner.RunAsync(cancel);
            _runs.Enqueue(new ProbeRun(start, Stopwatch.GetTimestamp(), result));
            return result;
        }
    }
}
