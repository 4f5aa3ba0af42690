using HaActors.Net.Model.Checks;

namespace HaActors.Net.Health.Databases;

/// <summary>
/// Compares the successive probes of one Galera server, to find out whether a lock holds up its writes. The check's account cannot list
/// the sessions, and a running thread may be the dump itself. A write therefore counts as waiting if it has started, no commit has
/// followed, and a thread is still running. Thread-safe, because a late probe can overlap the next.
/// </summary>
internal sealed class GaleraWriteMonitor(TimeProvider time)
{
    // The receive queue also holds a few messages that are not writes.
    private const int MaxIdleQueue = 4;

    private readonly Lock _lock = new();
    private readonly GaleraLockMonitor _waits = new(time);
    private GaleraCounters? _last;
    private long _idleThreads = long.MaxValue;
    private long _waitingWrites;
    private long _tableLocks;
    private long _committedAt;
    private long? _waitingSince;
    private bool _wasLocked;
    private bool _isBlocked;

    /// <summary>Returns the state with the findings of this and the earlier probes.</summary>
    public GaleraState Observe(GaleraState state, GaleraCounters now)
    {
        lock (_lock)
        {
            if (now.LastCommitted != _last?.LastCommitted)
                _committedAt = time.GetTimestamp();
            Compare(_last ?? now, now, state);
            var wait = _waits.Compare(_last ?? now, now, state.IsDonor);
            _last = now;
            return state with
            {
                IsBlocked = _isBlocked,
                Wait = wait,
                StalledAt = _waitingSince is null ? null : now.LastCommitted + now.OpenTransactions,
                IdleAt = time.GetElapsedTime(_committedAt) >= RoleSettings.MaxWriteWait / 2 ? now.LastCommitted : null,
            };
        }
    }

    private void Compare(GaleraCounters before, GaleraCounters now, GaleraState state)
    {
        _tableLocks = state.IsDonor ? Math.Max(0, _tableLocks + now.TableLocks - before.TableLocks) : 0;
        var isLocked = state.IsDonor && (!now.IsOnlyDesynced || _tableLocks > 0);
        // A state transfer takes its lock some time after the server has become a donor.
        CountWaitingWrites(before, now, mayBeNewLock: !_wasLocked || state.MayBlockWrites || now.LockStatements != before.LockStatements);
        _wasLocked = isLocked;

        var isLongWriteRunning = now.ChangedRows != before.ChangedRows && now.StartedWrites == before.StartedWrites;
        if (!isLocked || now.LastCommitted != before.LastCommitted || isLongWriteRunning || now.IsClusterPaused)
        {
            _waitingSince = null;
            _isBlocked = false;
        }
        else if (_waitingWrites > 0 || now.ReceiveQueue > MaxIdleQueue)
        {
            // The time continues while clients give up and try again.
            _waitingSince ??= time.GetTimestamp();
            _isBlocked = time.GetElapsedTime(_waitingSince.Value) >= RoleSettings.MaxWriteWait;
        }
    }

    private void CountWaitingWrites(GaleraCounters before, GaleraCounters now, bool mayBeNewLock)
    {
        var writes = now.StartedWrites - before.StartedWrites;
        // A write that was running at the last probe must not count again when its commit starts.
        var started = Math.Max(_waitingWrites + writes, now.StartedCommits - before.StartedCommits);
        var finished = now.LastCommitted - before.LastCommitted;
        // A commit may end several writes. If the donor has just shown that it commits, any finished statement counts as one of them.
        if (!mayBeNewLock && finished > 0)
            finished = Math.Max(finished, now.FinishedStatements - before.FinishedStatements);
        _idleThreads = Math.Min(_idleThreads, now.RunningThreads);
        var unfinished = Math.Min(started - finished, now.RunningThreads - _idleThreads);
        // The status is not atomic: it may show a commit, and the start of that write only to the next probe.
        var early = writes > 0 ? _waitingWrites + writes - (now.LastCommitted - before.LastCommitted) : 0;
        _waitingWrites = unfinished > 0 ? unfinished : Math.Min(0, early);
    }
}
