using System.Collections.Concurrent;
using HaActors.Host.Worker.Replies;
using HaActors.Net.Traffic;
using HaActors.Net.Traffic.Limits;
using HaActors.Proxy.Protocol;

namespace HaActors.Host.Worker;

/// <summary>The old workers that are finishing their connections.</summary>
/// <param name="Ids">Their process IDs. Empty if there are none.</param>
/// <param name="Memory">The bytes that their traffic uses.</param>
public sealed record OldWorkers(IReadOnlyList<int> Ids, long Sessions, long Memory);

/// <summary>
/// Reports the connections and memory of old workers to the current one, so that limits and the budget hold for the node as a whole. Used
/// by the control thread. Other threads read the old workers, so that a stopped one delays no request to the current one.
/// </summary>
internal sealed class OldWorkerLoad : IDisposable
{
    // Most requests end soon after the switch, and the current worker can use their slots only when it learns of that.
    private const int FastPolls = 30;
    private static readonly TimeSpan FastInterval = TimeSpan.FromMilliseconds(100);

    // A count of open connections expires after 2 s.
    private static readonly TimeSpan SlowInterval = TimeSpan.FromMilliseconds(500);

    private const int MaxUnsentBatches = 1000;

    private readonly ControlThread _control;
    private readonly WorkerSet _workers;
    private readonly SavedRates _rates;
    private readonly Timer _timer;
    private readonly ConcurrentQueue<LimitCountBatch> _unsent = [];
    private Task _reading = Task.CompletedTask;
    private int _polls;
    private bool _isDisposed;

    public OldWorkerLoad(ControlThread control, WorkerSet workers, SavedRates rates)
    {
        _rates = rates;
        _control = control;
        _workers = workers;
        _timer = new Timer(_ => control.Post(Poll));
    }

    /// <summary>Raised after each poll.</summary>
    public event Action<OldWorkers>? Changed;

    /// <summary>Polls the old workers from now until the last has ended.</summary>
    /// <param name="retired">The workers that have just stopped accepting. They are read at once.</param>
    public void Start(List<WorkerProcess> retired)
    {
        _polls = 0;
        Report([.. retired.SelectMany(Read)]);
    }

    /// <summary>Sends the load of all other workers to this one.</summary>
    public void SendTo(WorkerProcess receiver)
    {
        var others = _workers.All.Where(worker => worker != receiver).ToList();
        foreach (var worker in others.Where(worker => !worker.IsRetired))
            worker.TryReadCounters();
        var counters = others.Select(worker => worker.Counters).OfType<DataPlaneCounters>().ToList();
        var frontends = counters.SelectMany(each => each.Frontends, (_, each) => new OpenSessions(each.Frontend, null, each.Sessions));
        var servers = counters.SelectMany(each => each.Backends).SelectMany(backend => backend.Servers)
            .Select(server => new OpenSessions(server.Backend, server.Server, server.Sessions));
        receiver.Send(new WorkerRequest.SetOldLoad(
            [.. frontends.Concat(servers).Where(open => open.Count > 0)], counters.Sum(each => each.Resources.MemoryUsed)));
    }

    /// <summary>Returns the limit counts that have changed in the old workers, which the peers need too. Any thread may call it.</summary>
    public IEnumerable<LimitCountBatch> TakeChangedCounts()
    {
        while (_unsent.TryDequeue(out var batch))
            yield return batch;
    }

    public void Dispose()
    {
        _isDisposed = true;
        _timer.Dispose();
    }

    private static List<LimitCountBatch> Read(WorkerProcess worker)
    {
        worker.TryReadCounters();
        return [.. worker.CallOr([], new WorkerRequest.TakeChangedCounts(), ReplyChecks.CheckCounts)];
    }

    private void Poll()
    {
        if (_isDisposed || !_reading.IsCompleted)
            return;
        var reading = Task.WhenAll(_workers.Old.Select(worker => worker.RunAsync(Read)));
        _reading = reading;
        _ = reading.ContinueWith(read => _control.Post(() => Report([.. read.Result.SelectMany(each => each)])), TaskScheduler.Default);
    }

    private void Report(List<LimitCountBatch> changes)
    {
        if (_isDisposed)
            return;
        _rates.Add(changes);
        // The first report is part of an upgrade, which should not wait for a worker to exit.
        if (_polls > 0)
            _workers.StopFinished();
        if (_workers.Current is { } current)
        {
            ForwardCounts(changes, current);
            SendTo(current);
        }

        var busy = _workers.Old.Where(worker => worker.Sessions > 0).ToList();
        var memory = busy.Sum(worker => worker.Counters!.Resources.MemoryUsed);
        Changed?.Invoke(new OldWorkers([.. busy.Select(worker => worker.Id)], busy.Sum(worker => worker.Sessions), memory));
        if (_workers.Old.Count > 0)
            _timer.Change(_polls++ < FastPolls ? FastInterval : SlowInterval, Timeout.InfiniteTimeSpan);
    }

    private void ForwardCounts(List<LimitCountBatch> changes, WorkerProcess current)
    {
        foreach (var batch in changes)
        {
            current.CallOr(false, new WorkerRequest.MergeCounts(batch));
            if (_unsent.Count < MaxUnsentBatches)
                _unsent.Enqueue(batch);
        }
    }
}
