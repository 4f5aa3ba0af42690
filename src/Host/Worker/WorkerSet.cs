using System.Text.Json;
using HaActors.Host.Worker.Replies;
using HaActors.Net.Model;
using HaActors.Net.Native;
using HaActors.Net.Traffic;
using HaActors.Proxy.Protocol;
using Microsoft.Extensions.Logging;

namespace HaActors.Host.Worker;

/// <summary>The current worker, and the old ones that are finishing their connections. Used by the control thread.</summary>
/// <param name="onEnded">Called on the control thread with the cause, if the current worker crashes or hangs.</param>
internal sealed partial class WorkerSet(ControlThread control, Action<string> onEnded, ILogger logger) : IDisposable
{
    private const int StickPageSize = 10_000;

    // The tables can have 10 million entries each. The limit stops a worker that never ends the list.
    private const int MaxStickPages = 100_000;

    private static readonly DataPlaneCounters NoCounters = new([], []);

    private readonly List<WorkerProcess> _old = [];
    private DataPlaneCounters? _ended;
    private Task _removals = Task.CompletedTask;
    private int _generations;
    private volatile bool _isClosing;

    /// <summary>Null from the end of a worker until its replacement is ready.</summary>
    public WorkerProcess? Current { get; private set; }

    /// <summary>The process IDs of all workers, and of some that have ended. Any thread may read them.</summary>
    public IReadOnlyList<int> Ids { get => Volatile.Read(ref field); private set => Volatile.Write(ref field, value); } = [];

    public IReadOnlyList<WorkerProcess> Old => _old;

    public IEnumerable<WorkerProcess> All => Current is null ? _old : _old.Prepend(Current);

    /// <summary>See <see cref="ProxyHandoff.EndedCounters"/>.</summary>
    public string? EndedCounters
    {
        get => _ended is null ? null : JsonSerializer.Serialize(_ended, WorkerJson.Trusted);
        init => _ended = value is null ? null : JsonSerializer.Deserialize<DataPlaneCounters>(value, WorkerJson.Untrusted);
    }

    /// <summary>The frontends for which a worker of the previous program still accepts clients.</summary>
    public IEnumerable<string> InheritedFrontends =>
        from worker in _old
        where !worker.IsRetired
        from frontend in worker.Counters?.Frontends ?? []
        where frontend.IsOpen
        select frontend.Frontend;

    /// <summary>Kills silent workers from now on, because their sessions are about to be reset anyway. Any thread may call it.</summary>
    public void BeginClosing() => _isClosing = true;

    /// <summary>Runs a job for each worker; see <see cref="WorkerProcess.RunAsync"/>.</summary>
    public Task<T[]> AskAllAsync<T>(Func<WorkerProcess, T> job) => Task.WhenAll(All.Select(worker => worker.RunAsync(job)));

    /// <summary>Waits until no other thread expects a reply from a worker, or its exit.</summary>
    public void WaitUntilIdle() => Task.WaitAll(_old.Select(worker => worker.Idle).Append(_removals));

    public void Adopt(HeldWorker held)
    {
        _generations = Math.Max(_generations, held.Generation + 1);
        var worker = WorkerProcess.Adopt(held, logger);
        _old.Add(worker);
        Ids = [.. Ids, worker.Id];
        Watch(worker);
    }

    /// <summary>The worker that was current before an upgrade that has failed; null if it has ended or runs another build.</summary>
    public WorkerProcess? FindResumable() =>
        _old.Where(worker => !worker.IsRetired && worker.Build == WorkerJson.Build).MinBy(worker => worker.Generation);

    /// <summary>Starts a worker without settings. The caller must promote it or dispose of it.</summary>
    /// <exception cref="WorkerStartException">Nothing has changed.</exception>
    public WorkerProcess Launch(WorkerOptions options, bool isTransparent, Action<WorkerProcess> initialize)
    {
        try
        {
            var worker = WorkerProcess.Launch(options, _generations++, isTransparent, logger);
            Ids = [.. All.Select(each => each.Id), worker.Id];
            Prepare(worker, initialize);
            return worker;
        }
        catch (LinuxException error)
        {
            throw new WorkerStartException(error.Message);
        }
    }

    /// <summary>Makes a new or a resumable worker the current one. The previous one becomes old, but still accepts clients.</summary>
    /// <param name="replay">Brings the worker to the state of the proxy.</param>
    /// <exception cref="WorkerStartException">A new worker was stopped. Nothing else has changed.</exception>
    public void Promote(WorkerProcess worker, Action<WorkerProcess> replay)
    {
        Prepare(worker, replay);
        if (!_old.Remove(worker))
            Watch(worker);
        if (Current is not null)
            _old.Add(Current);
        Current = worker;
    }

    public void RemoveCurrentIfEnded()
    {
        if (Current is { Ended.IsCompleted: true } worker)
            OnEnded(worker, worker.Ended.Result);
    }

    /// <summary>Makes the old workers stop accepting, and gives their stick tables to the current one.</summary>
    /// <returns>The workers that this call has retired.</returns>
    public List<WorkerProcess> RetireOld()
    {
        var accepting = _old.FindAll(worker => !worker.IsRetired);
        foreach (var worker in accepting)
        {
            worker.Retire();
            LogRetired(logger, worker.Id);
            if (Current is { } current)
                CopyStickEntries(worker, current);
        }

        return accepting;
    }

    /// <summary>Copies the stick tables of the workers that accept clients. The receiver needs them before it accepts any.</summary>
    public void CopyStickEntries(WorkerProcess to)
    {
        foreach (var worker in All.Where(worker => worker != to && !worker.IsRetired))
            CopyStickEntries(worker, to);
    }

    /// <summary>Lets the old workers end the idle sessions of a dead server.</summary>
    public void SendToOld(KeepAliveChange change)
    {
        foreach (var worker in _old)
            _ = worker.PostAsync(old => old.CallOr(false, new WorkerRequest.WatchServers(change)));
    }

    /// <inheritdoc cref="WorkerProxy.LimitOldWorkersAsync"/>
    public int LimitOld(IReadOnlyList<int> ids, TimeSpan time)
    {
        var outdated = _old.FindAll(worker => ids.Contains(worker.Id));
        foreach (var worker in outdated.Where(worker => worker.Deadline is null))
        {
            worker.Deadline = Environment.TickCount64 + (long)time.TotalMilliseconds;
            LogLimited(logger, worker.Id, time.TotalSeconds);
        }

        return outdated.Count;
    }

    /// <summary>Stops the retired workers that have no sessions or no time left.</summary>
    public void StopFinished()
    {
        foreach (var worker in _old.FindAll(worker => worker is { IsRetired: true, Counters: not null, Sessions: 0 }))
        {
            LogFinished(logger, worker.Id);
            Remove(worker);
        }

        foreach (var worker in _old.FindAll(worker => worker.IsRetired && worker.Deadline <= Environment.TickCount64))
        {
            LogExpired(logger, worker.Id, worker.Sessions);
            Remove(worker);
        }
    }

    /// <summary>Adds up the last counters of all workers since the node started.</summary>
    /// <param name="active">Null if it is not known yet.</param>
    public DataPlaneCounters SumCounters(ProxyConfiguration? active)
    {
        _ended = _ended is null ? null : CounterSum.WithoutRemoved(_ended, active);
        var all = All.OrderByDescending(worker => (worker == Current, worker.Generation)).Select(worker => worker.Counters).Append(_ended);
        return CounterSum.WithoutRemoved(all.OfType<DataPlaneCounters>().DefaultIfEmpty(NoCounters).Aggregate(CounterSum.Add), active);
    }

    public Task ResetPeaksAsync()
    {
        _ended = _ended is null ? null : CounterSum.ResetPeaks(_ended);
        return Task.WhenAll(All.Select(each => each.PostAsync(worker => worker.Send(new WorkerRequest.ResetPeaks()))));
    }

    public void Dispose()
    {
        foreach (var worker in All.ToList())
            Remove(worker);
        WaitUntilIdle();
    }

    private static void CopyStickEntries(WorkerProcess from, WorkerProcess to)
    {
        var cursor = StickCursor.Start;
        for (var pages = 0; cursor is not null && pages < MaxStickPages; pages++)
        {
            var page = from.CallOr(new StickPage([], null), new WorkerRequest.ReadStickEntries(Backend: null, cursor, StickPageSize));
            to.CallOr([], new WorkerRequest.MergeStickEntries([.. page.Entries]));
            cursor = page.Next;
        }
    }

    private void Prepare(WorkerProcess worker, Action<WorkerProcess> step)
    {
        try
        {
            step(worker);
        }
        catch (Exception error) when (error is LinuxException or ListenException or WorkerEndedException)
        {
            if (!_old.Contains(worker))
                worker.Dispose();
            throw new WorkerStartException(error is WorkerEndedException ? $"it {worker.Ended.Result}" : error.Message);
        }
    }

    private void Watch(WorkerProcess worker)
    {
        worker.WatchSilence(isSilent => control.SetSilent(worker.Id, isSilent), () => _isClosing);
        _ = worker.Ended.ContinueWith(ended => control.Post(() => OnEnded(worker, ended.Result)), TaskScheduler.Default);
    }

    private void OnEnded(WorkerProcess worker, string cause)
    {
        if (!All.Contains(worker))
            return;
        var wasCurrent = worker == Current;
        Remove(worker);
        if (wasCurrent)
            onEnded($"worker {worker.Id} {cause}");
        else
            LogOldWorkerEnded(logger, worker.Id, cause);
    }

    private void Remove(WorkerProcess worker)
    {
        if (!_old.Remove(worker))
            Current = null;
        _removals = Task.WhenAll(_removals, worker.PostAsync(removed => removed.Dispose()));
        if (worker.Counters is { } counters)
            _ended = _ended is null ? CounterSum.End(counters) : CounterSum.Add(CounterSum.End(counters), _ended);
    }

    [LoggerMessage(LogLevel.Information, "Old worker {Id} has stopped accepting and finishes its connections")]
    private static partial void LogRetired(ILogger logger, int id);

    [LoggerMessage(LogLevel.Information, "Old worker {Id} has finished its connections")]
    private static partial void LogFinished(ILogger logger, int id);

    [LoggerMessage(LogLevel.Information, "Old worker {Id} uses a replaced library, so its connections have {Seconds:0} s to finish")]
    private static partial void LogLimited(ILogger logger, int id, double seconds);

    [LoggerMessage(LogLevel.Information, "Old worker {Id} is stopped with {Sessions} connections, because it uses a replaced library")]
    private static partial void LogExpired(ILogger logger, int id, long sessions);

    [LoggerMessage(LogLevel.Error, "Old worker {Id} {Cause}; its connections are lost")]
    private static partial void LogOldWorkerEnded(ILogger logger, int id, string cause);
}
