using HaActors.Net.Model.Checks;

namespace HaActors.Net.Health.Databases;

/// <summary>
/// Finds the waits that replace no writer, and only show in the status: those for the table locks of a synced server, for flow control,
/// and those of locking reads. No counter shows a locking read, so a lasting rise of the running threads stands for it.
/// </summary>
internal sealed class GaleraLockMonitor(TimeProvider time)
{
    // The dump itself accounts for one thread.
    private const int MinExtraThreads = 2;

    // The weight of one probe in the moving average of the running threads.
    private const double ProbeWeight = 0.1;

    // A blocked donor has been replaced by then.
    private static readonly TimeSpan MaxWait = RoleSettings.MaxWriteWait + TimeSpan.FromSeconds(2);

    private double? _usualThreads;
    private long _tableLocks;
    private bool _holdsTables;
    private long? _crowdedSince;
    private StuckWrite? _stuck;

    public LockWait Compare(GaleraCounters before, GaleraCounters now, bool isDonor)
    {
        var commits = now.LastCommitted - before.LastCommitted;
        var writes = now.StartedWrites - before.StartedWrites;
        var hasStuckWrite = writes > commits && now.RunningThreads > before.RunningThreads;
        _usualThreads ??= now.RunningThreads;
        _tableLocks = Math.Max(0, _tableLocks + now.TableLocks - before.TableLocks);
        // A dump that is cut sends no UNLOCK TABLES.
        var isCalm = commits > 0 && !hasStuckWrite && now.RunningThreads <= _usualThreads;
        _holdsTables = _tableLocks > 0 && (now.LockStatements != before.LockStatements || (_holdsTables && !isCalm));
        if (!_holdsTables && !now.HasFlowControl && (!isDonor || now.IsOnlyDesynced))
        {
            _usualThreads += (now.RunningThreads - _usualThreads) * ProbeWeight;
            _crowdedSince = null;
            _stuck = null;
            return LockWait.None;
        }

        _crowdedSince = now.RunningThreads >= _usualThreads + MinExtraThreads ? _crowdedSince ?? time.GetTimestamp() : null;
        var isLongWriteRunning = writes == 0 && now.ChangedRows != before.ChangedRows;
        if (commits != 0 || isLongWriteRunning)
            _stuck = null;
        if (hasStuckWrite)
            _stuck ??= new StuckWrite(time.GetTimestamp(), before.RunningThreads);
        // The finding stands while clients give up and try again.
        if (_stuck is not null && now.RunningThreads > _stuck.OtherThreads && HasLasted(_stuck.Start))
            _stuck = _stuck with { IsConfirmed = true };
        if (_stuck is { IsConfirmed: true })
            return LockWait.Writes;
        return HasLasted(_crowdedSince) ? LockWait.Sessions : LockWait.None;
    }

    private bool HasLasted(long? start) => start is { } timestamp && time.GetElapsedTime(timestamp) >= MaxWait;

    private sealed record StuckWrite(long Start, long OtherThreads, bool IsConfirmed = false);
}
