using HaActors.Net.Health.Probes;
using HaActors.Net.Model.Checks;

namespace HaActors.Net.Health.Schedule;

/// <summary>
/// A check whose probes run as tasks on the thread pool. The result of a probe that outlasts its timeout is discarded, and the next probe
/// starts only after the overdue one has ended.
/// </summary>
internal sealed class TaskCheck : ScheduledCheck
{
    // The extra time allowed after a probe's timeout. Probes enforce their own timeout, but may overrun it, for example if a program is
    // slow to terminate.
    private static readonly TimeSpan GracePeriod = TimeSpan.FromMilliseconds(250);

    private const long NotStarted = long.MaxValue;

    private readonly IProbe _probe;
    private readonly CancellationTokenSource _abort = new();
    private long _probeStartedAt = NotStarted;
    private long? _overrunSince;    // null if the last probe ended in time
    private bool _isLate;
    private bool _isBusy;
    private int _attempt;

    public TaskCheck(CheckScheduler scheduler, CheckSettings check, IProbe probe, CheckStart start, Action<CheckReport> onReport)
        : base(scheduler, check, start, onReport) => _probe = probe;

    protected override void StartProbe()
    {
        if (_isBusy)
        {
            // The previous probe has timed out but is still running, so this probe cannot start.
            CompleteAsOverdue();
            return;
        }

        (_isBusy, _isLate) = (true, false);
        Volatile.Write(ref _probeStartedAt, NotStarted);
        StartTimeoutAt(Scheduler.Now);
        _ = RunAsync(++_attempt);
    }

    protected override void OnTimeout()
    {
        // Thread pool starvation is not the server's fault, so the timeout starts when the probe gets a thread.
        StartTimeoutAt(Math.Min(Volatile.Read(ref _probeStartedAt), Scheduler.Now));
        if (Deadline <= Scheduler.Now)
            CompleteAsOverdue();
    }

    private void StartTimeoutAt(long begin)
    {
        Deadline = begin + (long)(ProbeTimeout + GracePeriod).TotalMilliseconds;
        WaitForDeadline();
    }

    private void CompleteAsOverdue()
    {
        _isLate = true;
        _overrunSince ??= Scheduler.Now;
        // A probe of a silent server ends itself. If it has not even done that, this process got no time to read a response either.
        if (_probe is not ProgramProbe && Scheduler.Now - _overrunSince < Scheduler.MaxOverrun.TotalMilliseconds)
        {
            CompleteProbe(ProbeCode.SOCKERR, "this node was too busy to complete the probe");
            return;
        }

        var code = _probe is ProgramProbe ? ProbeCode.PROCTOUT : ProbeCode.L7TOUT;
        CompleteProbe(code, $"timed out after {ProbeTimeout.TotalMilliseconds:0} ms", LateResponse.Awaited);
    }

    protected override void AbortProbe() => _abort.Cancel();

    private async Task RunAsync(int attempt)
    {
        // Run even the first step off the scheduler's thread, because starting a program takes time.
        var result = await Task.Run(() =>
        {
            Volatile.Write(ref _probeStartedAt, Environment.TickCount64);
            return _probe.RunAsync(_abort.Token);
        }).ConfigureAwait(false);
        Scheduler.Post(() => OnProbeCompleted(attempt, result));
    }

    private void OnProbeCompleted(int attempt, ProbeResult result)
    {
        if (attempt != _attempt)
            return;
        _isBusy = false;
        if (!IsRunning || _isLate)
            return;
        _overrunSince = null;
        CompleteProbe(result);
    }
}
