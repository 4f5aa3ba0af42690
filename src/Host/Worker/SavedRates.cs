using System.Net;
using HaActors.Host.Worker.Replies;
using HaActors.Net.Model;
using HaActors.Net.Traffic;
using HaActors.Net.Traffic.Limits;
using HaActors.Proxy.Limits;
using HaActors.Proxy.Protocol;

namespace HaActors.Host.Worker;

/// <summary>
/// The node's copy of the rates that its workers have counted, so that a new worker continues with them. Used by the control thread.
/// </summary>
internal sealed class SavedRates
{
    // Enough for several hundred thousand keys. The rest follows while the worker already accepts clients.
    private const long MaxDelayMilliseconds = 1000;

    private readonly LimitRegistry _copy = new();

    /// <param name="tracked">See <see cref="RateTableRegistry.ListTables"/>.</param>
    public void Configure(ProxyConfiguration configuration, List<(string Frontend, LimitSettings Limit)> tracked)
    {
        foreach (var frontend in configuration.Frontends)
            _copy.UpdateLimits(frontend.Name, frontend.Limits.RemoveAll(limit => limit.Count == LimitCount.OpenConnections));
        _copy.RetainFrontends(configuration.Frontends.Select(frontend => frontend.Name));
        _copy.Tracked.Activate(tracked);
    }

    public void Add(IEnumerable<LimitCountBatch> batches)
    {
        foreach (var batch in batches)
            _copy.TryMergeCounts(batch);
    }

    public void Clear(ProxyQuery.ClearTable query) => new ClientCounters(_copy).Clear(query);

    /// <inheritdoc cref="LimitRegistry.ClearBanCounts"/>
    public void ClearBanCounts(IPNetwork network) => _copy.ClearBanCounts(network);

    public void Sweep() => _copy.SweepCounts();

    /// <summary>Reads all rates of a worker, such as that of the previous program.</summary>
    public void CopyFrom(WorkerProcess worker)
    {
        var request = new WorkerRequest.ReadCounts(Random.Shared.NextInt64());
        for (var pages = 0; pages < WorkerLimits.MaxPages; pages++)
        {
            if (worker.CallOr([], request, ReplyChecks.CheckCounts) is not { IsEmpty: false } page)
                return;
            Add(page);
        }
    }

    /// <param name="accept">Makes the worker accept clients.</param>
    public void Replay(WorkerProcess worker, Action accept)
    {
        using var batches = _copy.ReadCounts().GetEnumerator();
        SendUntil(Environment.TickCount64 + MaxDelayMilliseconds);
        accept();
        SendUntil(long.MaxValue);

        void SendUntil(long deadline)
        {
            while (Environment.TickCount64 < deadline && batches.MoveNext())
                worker.CallOr(false, new WorkerRequest.MergeCounts(batches.Current));
        }
    }
}
