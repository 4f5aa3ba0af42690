using System.Diagnostics;
using System.Numerics;
using HaActors.Net.Common;
using HaActors.Net.Model.Checks;

namespace HaActors.Net.Health.Schedule;

/// <summary>
/// One check on the scheduler's thread: its due time, its running probe and its counters. Subclasses start and abort the probes.
/// </summary>
/// <remarks>
/// A probe starts when it is due or when the previous one has ended, whichever is later. Missed probes are skipped, not queued. Each due
/// time is computed from the previous one, so delays do not accumulate.
/// </remarks>
internal abstract class ScheduledCheck(
    CheckScheduler scheduler, CheckSettings check, CheckStart start, Action<CheckReport> onReport) : WheelTimer, IScheduledCheck
{
    // A probe may be delayed by a hundredth of its interval, so that several probes share one thread wake-up. A wake-up costs as much as a
    // probe. With longer delays, too many probes of a large cluster would start together.
    private const int SlackDivisor = 100;
    private const long MaxSlack = 64;

    // Postfix counts connections per minute. Four of them fit any limit that admits real clients.
    private const double RateLimitedIntervalMilliseconds = 15_000;

    // About the time that Patroni takes from acquiring the leader key to promoting its server.
    private const double ExpectedChangeIntervalMilliseconds = 50;

    private readonly Random _random = new();
    private HealthCounter _counter = start.Counter;
    private ProbeResult _last;
    private CheckReport _lastReport = new(HealthState.Starting, default);
    private double _phase = start.Phase;
    private long _due;
    private long _interval;
    private long _refreshAt;
    private long _startedAt;
    private int _runs;
    private long _failed;
    private bool _isRunning;
    private bool _isDisposed;

    protected CheckScheduler Scheduler => scheduler;

    protected TimeSpan ProbeTimeout => check.EffectiveTimeout;

    /// <summary>When the running probe times out, in the wheel's milliseconds.</summary>
    protected long Deadline { get; set; }

    public void OnTrafficError(TrafficErrorAction effect, string reason) => scheduler.Post(() => ApplyTrafficError(effect, reason));

    public void Dispose() => scheduler.Post(() =>
    {
        if (_isDisposed)
            return;
        _isDisposed = true;
        scheduler.Wheel.Cancel(this);
        AbortProbe();
        _isRunning = false;
        scheduler.Remove(this);
    });

    /// <summary>Rounds a due time up so that probes start in batches: by at most a hundredth of the interval, and at most 64 ms.</summary>
    /// <param name="due">All values are in milliseconds.</param>
    internal static long AlignDueTime(long due, long interval)
    {
        var step = 1L << BitOperations.Log2((ulong)Math.Clamp(interval / SlackDivisor, 1, MaxSlack));
        return (due + step - 1) & -step;
    }

    /// <summary>Schedules the first probe.</summary>
    public void Begin()
    {
        _due = scheduler.Now + (long)(start.Delay + check.StartDelay).TotalMilliseconds;
        scheduler.Wheel.Set(this, _due);
    }

    public override void Expire()
    {
        if (_isRunning)
        {
            if (scheduler.Now < Deadline)
                scheduler.Wheel.Set(this, Deadline);
            else
                OnTimeout();
        }
        else if (scheduler.Now < _due)
        {
            ScheduleNext();
        }
        else
        {
            _isRunning = true;
            _startedAt = Stopwatch.GetTimestamp();
            Deadline = scheduler.Now + (long)ProbeTimeout.TotalMilliseconds;
            StartProbe();
        }
    }

    /// <summary>Reports the server's current state.</summary>
    public void Report()
    {
        if (_isDisposed)
            return;
        _lastReport = new CheckReport(_counter.State, _last) { Failed = _failed };
        onReport(_lastReport);
    }

    /// <summary>Starts a probe, which may complete synchronously.</summary>
    protected abstract void StartProbe();

    /// <summary>Handles the deadline: fails the probe or extends <see cref="Deadline"/>.</summary>
    protected abstract void OnTimeout();

    /// <summary>Releases the resources of a running or timed-out probe, if there is one.</summary>
    protected abstract void AbortProbe();

    /// <summary>Sets the timer to the current deadline.</summary>
    protected void WaitForDeadline() => scheduler.Wheel.Set(this, Deadline);

    protected bool IsRunning => _isRunning && !_isDisposed;

    protected void CompleteProbe(ProbeCode code, string detail, LateResponse late = LateResponse.None, bool isPortClosed = false) =>
        CompleteProbe(new ProbeResult(code, detail, Stopwatch.GetElapsedTime(_startedAt)) { Late = late, IsPortClosed = isPortClosed });

    /// <summary>Records the result of the running probe.</summary>
    protected void CompleteProbe(ProbeResult result)
    {
        _isRunning = false;
        scheduler.Probes++;
        // As in HAProxy, a local resource shortage does not count against the server.
        if (result.Code != ProbeCode.SOCKERR)
        {
            result = _counter.Interpret(result);
            if (!result.Ok && _counter.IsUsable)
                _failed++;
            _counter = _counter.After(result, check);
            _runs++;
        }

        _last = check.Status == CheckStatus.Enabled ? result : result with { Detail = WithForcedStatus(result.Detail) };
        var interval = NextInterval();
        _due += interval;
        // After a delay of more than one interval, such as a host pause, keep this check's offset within the interval. Otherwise all checks
        // would resume at the same moment.
        if (scheduler.Now - _due >= interval)
            _due = scheduler.Now - ((scheduler.Now - _due) % interval);
        _interval = interval;
        if (HasReachedRunLimit)
            scheduler.Wheel.Cancel(this);
        else
            ScheduleNext();
        ReportIfDue();
    }

    private void ScheduleNext() => scheduler.Wheel.Set(this, AlignDueTime(_due, _interval));

    /// <summary>True once the configured number of probes has run.</summary>
    private bool HasReachedRunLimit => check.Runs > 0 && _runs >= check.Runs;

    // Adds the forced status to the probe's detail text, so that operators see both.
    private string WithForcedStatus(string detail) =>
        $"{(check.Status == CheckStatus.AlwaysFail ? "always-fail" : "always-success")}; {detail}".TrimEnd(' ', ';');

    private long NextInterval()
    {
        var interval = _counter.NextInterval(check).TotalMilliseconds;
        if (_last.IsRateLimited && _counter.State == HealthState.Up)
            interval = Math.Max(interval, RateLimitedIntervalMilliseconds);
        if (_last.IsChangeExpected)
            interval = Math.Min(interval, ExpectedChangeIntervalMilliseconds);
        var part = check.SpreadPercent == 0 ? 1 : 1 + (check.SpreadPercent * ((2 * Random.Shared.NextDouble()) - 1) / 100);
        if (_phase > 0)
            part += _phase - 1;
        _phase = 0;
        return Math.Max(1, (long)(interval * part));
    }

    private void ApplyTrafficError(TrafficErrorAction effect, string reason)
    {
        if (_isDisposed || HasReachedRunLimit || _counter.State == HealthState.Starting)
            return;
        var before = _counter;
        _counter = _counter.AfterTrafficError(effect, check);
        if (_counter != before)
        {
            _last = _last with
            {
                Code = check.Observe == ObserveLayer.Layer7 ? ProbeCode.L7STS : ProbeCode.L4CON,
                Detail = ProbeText.Shorten(reason),
            };
        }

        if (!_isRunning)
        {
            _due = Math.Min(_due, scheduler.Now + (long)check.FastInter.TotalMilliseconds);
            scheduler.Wheel.Set(this, _due);
        }

        ReportIfDue();
    }

    /// <summary>
    /// Returns when to report an unchanged result: about one report interval from now, aligned to this check's phase. The phases spread the
    /// reports, because thousands at the same time would delay the rest of the node.
    /// </summary>
    private long NextUnchangedReportTime()
    {
        var interval = scheduler.UnchangedReportInterval;
        var offset = (long)(start.Phase * interval);
        var turns = (scheduler.Now - offset + (interval / 2)) / interval;
        return ((turns + 1) * interval) + offset;
    }

    private static bool Differ(ProbeResult now, ProbeResult before) => now.Code != before.Code || now.Detail != before.Detail
        || now.Late != before.Late || now.Primary?.Seniority != before.Primary?.Seniority
        || now.Manager != before.Manager || now.Refusal != before.Refusal || now.Certificate != before.Certificate
        || now.LacksGroupGrant != before.LacksGroupGrant || now.LacksStatusGrant != before.LacksStatusGrant || now.Pair != before.Pair
        || now.ReplicationSource != before.ReplicationSource || now.Galera != before.Galera
        || now.DemandsStartTls != before.DemandsStartTls
        || now.IsOutsideGroup != before.IsOutsideGroup || now.Upstreams != before.Upstreams
        || now.AsPrimary?.State != before.AsPrimary?.State
        || (now.AsPrimary is { } asPrimary && Differ(asPrimary.Last, before.AsPrimary!.Last));

    private void ReportIfDue()
    {
        var changed = _counter.State != _lastReport.State || Differ(_last, _lastReport.Last);
        if (!changed && scheduler.Now < _refreshAt)
            return;
        _refreshAt = NextUnchangedReportTime();
        if (changed)
            Report();
        else
            scheduler.UnchangedResults.Add(this);
    }
}
