using HaActors.Net.Health;
using HaActors.Net.Model;

namespace HaActors.Actors.Serving;

/// <summary>The successive requests of a site's monitor to one server, or to its folder. Times are in seconds.</summary>
internal sealed class MonitorSeries(MonitorSettings settings, ServerSettings server, long createdAt)
{
    private double _previousCost;
    private long _lastInterval;
    private bool _isOverdue;
    private int _lateSuccesses;

    // When the outstanding request fails next. Null if there is none.
    private long? _failsAt;

    public MonitorSettings Settings { get; set; } = settings;

    public ServerSettings Server { get; set; } = server;

    /// <summary>The latest request, or null.</summary>
    public ProbeRun? Run { get; private set; }

    public long FailuresInARow { get; private set; }

    /// <summary>When the first of the failed requests was sent.</summary>
    public long FailingSince { get; private set; }

    /// <summary>The last result, such as "status 200"; null before the first.</summary>
    public string? Detail { get; private set; }

    /// <summary>True if the next request probably changes the state: after one failure, or the response that ends a stall.</summary>
    public bool IsUrgent => FailuresInARow == 1 || (_lateSuccesses == 1 && Run?.Outcome is { Ok: true });

    private long Interval => (long)Settings.Interval.TotalSeconds;

    // The queue alone would not notice a slow site between fast neighbours.
    private long MinInterval => Math.Max(Interval, ProbeQueue.GetInterval(Run?.Cost ?? 0, _previousCost));

    public bool IsDue(long now) => Run is null || (_failsAt is null && now - Run.StartedAt >= MinInterval);

    /// <summary>The time between the last two requests, or the wait for the next one if that is longer.</summary>
    public long GetEffectiveInterval(long now) => Math.Max(Math.Max(MinInterval, _lastInterval), now - (Run?.StartedAt ?? createdAt));

    public void Start(ProbeRun run)
    {
        _lastInterval = run.StartedAt - (Run?.StartedAt ?? createdAt);
        _previousCost = Run?.Cost ?? 0;
        _failsAt = run.StartedAt + (long)Settings.Timeout.TotalSeconds;
        _isOverdue = false;
        Run = run;
    }

    /// <summary>Returns true if a request has passed. A late response does not pass, but lets the next request start.</summary>
    public bool Collect(long now)
    {
        if (_failsAt is null)
            return false;
        if (Run!.Outcome is not { } outcome)
        {
            if (now >= _failsAt)
                TimeOut(now);
            return false;
        }

        _failsAt = null;
        if (outcome.Ok)
            _lateSuccesses = _isOverdue ? _lateSuccesses + 1 : 0;

        // The node's own lack of sockets says nothing about the site.
        if (_isOverdue || outcome.Code == ProbeCode.SOCKERR)
            return false;
        Count(outcome.Ok, outcome.Detail);
        return outcome.Ok;
    }

    private void TimeOut(long now)
    {
        _isOverdue = true;
        _failsAt = now + Interval;
        Count(hasPassed: false, $"no answer within {Settings.Timeout.TotalSeconds} s");
    }

    private void Count(bool hasPassed, string detail)
    {
        if (FailuresInARow == 0)
            FailingSince = Run!.StartedAt;
        FailuresInARow = hasPassed ? 0 : FailuresInARow + 1;
        Detail = detail;
    }
}
