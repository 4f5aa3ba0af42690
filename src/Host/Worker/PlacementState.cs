using HaActors.Net.Mailboxes;
using HaActors.Net.Model;
using HaActors.Net.Traffic;
using HaActors.Net.Traffic.Stats;
using HaActors.Proxy.Protocol;

namespace HaActors.Host.Worker;

/// <summary>Gives the placement of mail users to all workers, because old ones have sessions too. Used by the control thread.</summary>
internal sealed class PlacementState(WorkerSet workers)
{
    public static readonly TimeSpan PollInterval = TimeSpan.FromMilliseconds(50);

    private PlacementOrder? _order;

    /// <inheritdoc cref="IDataPlane.SetPlacementAsync"/>
    public Task<int> SetAsync(PlacementOrder? order)
    {
        _order = order;
        return SumAsync(worker => Send(worker, order));
    }

    /// <inheritdoc cref="IDataPlane.CountMisplacedAsync"/>
    public Task<int> CountAsync(PlacementOrder order) => SumAsync(worker => worker.CallOr(0, new WorkerRequest.CountMisplaced(order)));

    /// <summary>Counts the deliveries that a move waits for.</summary>
    public Task<int> CountMovedDeliveriesAsync() => SumAsync(worker => worker.CallOr(0, new WorkerRequest.CountMovedDeliveries()));

    public void Replay(WorkerProcess worker)
    {
        if (_order is not null)
            Send(worker, _order);
    }

    /// <summary>Closes the sessions that a backend has from before its <c>balance = user</c>. Their users are not known.</summary>
    public void CloseUnrouted(ProxyConfiguration configuration)
    {
        foreach (var pool in configuration.Pools.Values.Where(pool => pool.Balance == BalanceAlgorithm.User))
        {
            var filter = new SessionFilter(Backend: pool.Name) { SkipsRoutedByUser = true };
            _ = workers.AskAllAsync(worker => worker.CallOr(0, new WorkerRequest.KillSessions(filter, SessionOutcome.Killed)));
        }
    }

    // A worker that cannot close its misplaced sessions is ended, which closes them.
    private static int Send(WorkerProcess worker, PlacementOrder? order)
    {
        var closed = worker.CallOr(-1, new WorkerRequest.SetPlacement(order));
        if (closed < 0)
            worker.Kill("did not accept the placement of mail users");
        return Math.Max(closed, 0);
    }

    private async Task<int> SumAsync(Func<WorkerProcess, int> job) => (int)(await workers.AskAllAsync(job)).Sum(count => (long)count);
}
