using Akka.Event;
using Akka.Remote;

namespace HaActors.Host.Peers;

/// <summary>
/// Akka's failure detector for one member. It has a fixed deadline, which runs only while this process could have received a heartbeat.
/// A starved node would otherwise take its own delay for the silence of healthy members, and have them removed. Thread-safe.
/// </summary>
public sealed class SilenceDetector : FailureDetector
{
    /// <summary>How often Akka reads <see cref="IsAvailable"/>.</summary>
    internal static readonly TimeSpan PollInterval = TimeSpan.FromMilliseconds(500);

    /// <summary>A node that stays overloaded must still remove a dead member.</summary>
    internal static readonly TimeSpan MaxExtension = TimeSpan.FromSeconds(30);

    private readonly Lock _gate = new();
    private readonly TimeSpan _deadline;
    private readonly TimeProvider _time;
    private readonly Func<Task> _probeThreadPool;
    private Task _probe = Task.CompletedTask;
    private long? _heardAt;
    private long _polledAt;
    private TimeSpan _silence;

    /// <summary>Called by Akka.</summary>
    public SilenceDetector(Akka.Configuration.Config config, EventStream _)
        : this(config.GetTimeSpan("heartbeat-interval") + config.GetTimeSpan("acceptable-heartbeat-pause"), TimeProvider.System, YieldAsync)
    {
    }

    /// <param name="probeThreadPool">Completes when the thread pool, which reads the cluster's connections, has had a free thread.</param>
    internal SilenceDetector(TimeSpan deadline, TimeProvider time, Func<Task> probeThreadPool) =>
        (_deadline, _time, _probeThreadPool) = (deadline, time, probeThreadPool);

    public override bool IsMonitoring => _heardAt is not null;

    public override bool IsAvailable
    {
        get
        {
            lock (_gate)
            {
                if (_heardAt is not { } heardAt)
                    return true;

                CountSilence();
                return _silence < _deadline && _time.GetElapsedTime(heardAt) < _deadline + MaxExtension;
            }
        }
    }

    public override void HeartBeat()
    {
        lock (_gate)
        {
            _heardAt = _polledAt = _time.GetTimestamp();
            _silence = TimeSpan.Zero;
        }
    }

    private static Task YieldAsync() =>
        Task.Factory.StartNew(() => { }, CancellationToken.None, TaskCreationOptions.PreferFairness, TaskScheduler.Default);

    private void CountSilence()
    {
        var elapsed = _time.GetElapsedTime(_polledAt);
        _polledAt = _time.GetTimestamp();
        if (!_probe.IsCompleted)
            return;

        if (elapsed < 2 * PollInterval)
            _silence += elapsed;
        // While heartbeats are on time, no thread is woken.
        if (_silence > PollInterval)
            _probe = _probeThreadPool();
    }
}
