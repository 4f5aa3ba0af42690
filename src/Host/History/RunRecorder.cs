using HaActors.Actors.Alerts;
using HaActors.Actors.Model.Alerts;

namespace HaActors.Host.History;

/// <summary>Records when this node runs, so that the history can tell a quiet night from a power cut. Thread-safe.</summary>
/// <param name="isUpgraded">True if an upgrade started this program. The old worker has served meanwhile.</param>
/// <param name="hasCrashed">True if the previous process ended without a planned stop. A full disk also leaves its run open.</param>
/// <param name="lastAlive">When that process was last known to run, in Unix milliseconds; 0 if unknown.</param>
internal sealed class RunRecorder(string node, IncidentTable table, bool isUpgraded, bool hasCrashed, long lastAlive = 0)
{
    /// <summary>How often an idle node stores its run.</summary>
    public const long SaveMilliseconds = 600_000;

    /// <summary>After a longer pause between two calls, the machine was suspended.</summary>
    public const long MaxPauseMilliseconds = 30_000;

    private readonly Lock _lock = new();
    private readonly ClockSteps _steps = new(table);
    private Incident? _run;
    private long _savedAt;
    private bool _hasStarted;
    private bool _isStopping;

    public void Continue()
    {
        lock (_lock)
        {
            if (_isStopping)
                return;
            FollowClock();
            var now = table.Now;
            if (!_hasStarted)
                ReviewLastRun(now);
            if (_run is not null && Math.Abs(now - _run.End) > MaxPauseMilliseconds)
                Interrupt();
            var run = _run ?? new Incident(IncidentKind.Run, "", node, now, "");
            _run = run with { End = Math.Max(run.End, now), IsOpen = true };
            // A member that returns must learn that this node has run in its absence.
            if (!run.IsOpen || now - _savedAt >= SaveMilliseconds || table.HasRunBegun(after: _savedAt, until: now))
                Save(_run);
            else
                table.Extend(_run);
        }
    }

    /// <summary>Marks a planned end. If the node runs on, as after a failed upgrade, so does the run.</summary>
    public void End()
    {
        lock (_lock)
        {
            FollowClock();
            if (_run is { IsOpen: true } && table.Now - _run.End is > 0 and <= MaxPauseMilliseconds)
                _run = _run with { End = table.Now };
            Close();
        }
    }

    /// <summary>Ends the run when a stop begins. New clients are refused while the open connections finish.</summary>
    public void Stop()
    {
        lock (_lock)
        {
            End();
            _run = null;
            _isStopping = true;
        }
    }

    /// <summary>Ends the run, because this node no longer sees the clients.</summary>
    public void Interrupt()
    {
        lock (_lock)
        {
            Close();
            _run = null;
        }
    }

    /// <summary>Continues the run across a step of the clock, which is no time without service.</summary>
    private void FollowClock()
    {
        var step = _steps.Take();
        if (step == 0 || _run is not { IsOpen: true } run)
            return;

        // A start that follows the earlier runs may have had the right time. Moving it forward would invent a gap.
        var earlier = table.Read()
            .Where(each => each is { Kind: IncidentKind.Run, End: > 0 } && each.Node == node && each.Start != run.Start).ToList();
        if (step > 0 && earlier.Count > 0 && earlier.TrueForAll(each => each.End <= run.Start))
        {
            Save(run with { End = run.End + step });
            return;
        }

        // An entry cannot be deleted, but the history skips one that ends at 0.
        table.Write(run with { End = 0, IsOpen = false });
        Save(run with { Start = Math.Max(1, run.Start + step), End = run.End + step });
    }

    private void Close()
    {
        if (_run is { IsOpen: true })
            Save(_run with { IsOpen = false });
    }

    private void ReviewLastRun(long now)
    {
        _hasStarted = true;
        var last = table.Read().Where(entry => entry.Kind == IncidentKind.Run && entry.Node == node && entry.Start <= now)
            .MaxBy(run => run.End);
        if (hasCrashed && last is { IsOpen: true } && lastAlive - last.End is > 0 and < 2 * SaveMilliseconds)
            table.Write(last with { End = Math.Min(lastAlive, now), IsOpen = false });
        if (isUpgraded && last is not null && now - last.End < SaveMilliseconds)
            _run = last with { End = now, IsOpen = false };
        if (hasCrashed)
            table.Write(Incident.At(IncidentKind.Crash, $"node {node}", node, now, $"{node} started after a crash or a power cut", []));
    }

    private void Save(Incident run)
    {
        table.Write(run);
        _run = run with { Version = run.Version + 1 };
        _savedAt = run.End;
    }
}
