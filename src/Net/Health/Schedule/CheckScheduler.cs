using System.Collections.Concurrent;
using HaActors.Net.Common;
using HaActors.Net.Health.Probes;
using HaActors.Net.Model.Checks;
using HaActors.Net.Native;

namespace HaActors.Net.Health.Schedule;

/// <summary>
/// Schedules all health checks of a node on one thread, with a timer wheel, an epoll for TCP checks and a command queue. It does no
/// blocking work and does not allocate per TCP probe.
/// </summary>
public sealed class CheckScheduler : ICheckScheduler
{
    private const int EventsPerWait = 512;
    private const ulong WakeToken = ulong.MaxValue;
    private const long MinUnchangedReportInterval = 10_000;
    private const long UnchangedReportSpacing = 25;

    // With this many slots the timer wheel covers 33 s, which is longer than most check intervals.
    private const int WheelSlots = 4096;

    private readonly ConcurrentQueue<Action> _changes = new();
    private readonly EventFd _wake = new();
    private readonly Thread _thread;
    private readonly Epoll _epoll;
    private readonly HashSet<ScheduledCheck> _all = [];
    private bool _isStopping;
    private readonly Lock _wakeGate = new();
    private int _isDisposed;
    private bool _isWakeClosed;

    /// <exception cref="LinuxException">The process has no descriptors left.</exception>
    public CheckScheduler()
    {
        _epoll = new Epoll(EventsPerWait);
        Sockets = new ConnectSocketPool(_epoll);
        Wheel = new TimerWheel(Now, WheelSlots);
        _epoll.Add(_wake.Fd, EpollEvents.In, WakeToken);
        _thread = new Thread(Run) { Name = "ha-checks", IsBackground = true };
        _thread.Start();
    }

    /// <summary>Probes completed since startup.</summary>
    public long Probes { get; internal set; }

    /// <summary>
    /// How often a check whose result has not changed reports the duration of its last probe, in milliseconds. The interval is ten seconds,
    /// or longer if all checks together would exceed forty reports a second. Reports are expensive, because each passes through several
    /// actors.
    /// </summary>
    internal long UnchangedReportInterval => Math.Max(MinUnchangedReportInterval, _all.Count * UnchangedReportSpacing);

    /// <summary>How long the probes of a check may all outlast their own timeout before that counts against the server.</summary>
    internal TimeSpan MaxOverrun { get; init; } = TimeSpan.FromSeconds(10);

    internal ConnectSocketPool Sockets { get; }

    internal TimerWheel Wheel { get; }

    internal UnchangedResultBatcher UnchangedResults { get; } = new();

    /// <summary>Milliseconds on the system's coarse monotonic clock, read once per iteration of the scheduler's loop.</summary>
    internal long Now { get; private set; } = Environment.TickCount64;

    public IScheduledCheck Start(CheckSettings check, IProbe probe, CheckStart start, Action<CheckReport> onReport)
    {
        var started = new StartedCheck(this);
        Post(() =>
        {
            ScheduledCheck scheduled = probe is TcpProbe { Target: { SocketPath: null, TriesAllAddresses: false } } tcp
                ? new ConnectCheck(this, check, tcp.Target, start, onReport)
                : new TaskCheck(this, check, probe, start, onReport);
            started.Check = scheduled;
            _all.Add(scheduled);
            scheduled.Begin();
        });
        return started;
    }

    /// <summary>Stops all checks and the thread.</summary>
    public void Dispose()
    {
        if (Interlocked.Exchange(ref _isDisposed, 1) != 0)
            return;
        Post(() =>
        {
            foreach (var check in _all.ToArray())
                check.Dispose();
            Post(() => _isStopping = true);
        });
        _thread.Join();
        Sockets.Dispose();
        _epoll.Dispose();
        lock (_wakeGate)
        {
            _isWakeClosed = true;
            _wake.Dispose();
        }
    }

    /// <summary>Runs an action on the scheduler's thread. Thread-safe.</summary>
    internal void Post(Action change)
    {
        _changes.Enqueue(change);
        if (Thread.CurrentThread == _thread)
            return;
        // Take the lock because an aborted probe may complete, and try to wake the scheduler, after the scheduler is disposed.
        lock (_wakeGate)
        {
            if (!_isWakeClosed)
                _wake.Signal();
        }
    }

    internal void Remove(ScheduledCheck check) => _all.Remove(check);

    private void Run()
    {
        while (!_isStopping)
        {
            var count = _epoll.Wait(_changes.IsEmpty ? Wheel.TimeoutMilliseconds(Now) : 0);
            Now = Environment.TickCount64;
            for (var i = 0; i < count; i++)
            {
                var token = _epoll.TokenAt(i);
                if (token == WakeToken)
                    _wake.Drain();
                else
                    Sockets.OnEvent((int)token, _epoll.EventsAt(i));
            }

            while (_changes.TryDequeue(out var change))
                change();
            Wheel.Advance(Now);
            Sockets.PollPending();
            UnchangedResults.FlushIfDue(Now);
        }
    }

    /// <summary>The caller's handle. The check itself is created on the scheduler's thread.</summary>
    private sealed class StartedCheck(CheckScheduler scheduler) : IScheduledCheck
    {
        /// <summary>Set and read on the scheduler's thread.</summary>
        public ScheduledCheck? Check { get; set; }

        public void OnTrafficError(TrafficErrorAction effect, string reason) => Post(check => check.OnTrafficError(effect, reason));

        public void Dispose() => Post(check => check.Dispose());

        private void Post(Action<ScheduledCheck> change)
        {
            if (scheduler._isDisposed == 0)
                scheduler.Post(() => change(Check!));
        }
    }
}
