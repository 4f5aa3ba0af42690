using System.Collections.Immutable;
using HaActors.Net.Mailboxes;
using HaActors.Net.Model;
using HaActors.Net.Traffic;
using HaActors.Net.Traffic.Limits;
using HaActors.Net.Traffic.Stats;

namespace HaActors.Tests.Fakes;

/// <content>Applies each request at once, and replies when the test allows it.</content>
public sealed partial class FakeDataPlane : IDataPlane, ILimitRegistry
{
    public event Action? CountersPushed;

    /// <summary>Replies are held back until this task completes.</summary>
    public Task Resumed { get; set; } = Task.CompletedTask;

    public Task Silence { get; set; } = new TaskCompletionSource().Task;

    public DataPlaneCounters Counters => ReadCounters();

    public bool HasLimits => Limits.HasLimits;

    ILimitRegistry IDataPlane.Limits => this;

    public void PushCounters() => CountersPushed?.Invoke();

    public Task RefreshCountersAsync() => Resumed;

    public Task PingAsync() => Resumed;

    public Task<SettleOutcome> SettleAsync() => ReplyAsync(SettleOutcome.Settled);

    public Task OpenFrontendAsync(string frontend) => ApplyAsync(() => OpenFrontend(frontend));

    public Task CloseFrontendAsync(string frontend) => ApplyAsync(() => CloseFrontend(frontend));

    public async Task<ImmutableDictionary<string, string>> ApplyAsync(ProxyConfiguration configuration) =>
        await ReplyAsync(Apply(configuration)).ConfigureAwait(false);

    public Task ReplacePoolAsync(ServerPool pool) => ApplyAsync(() => ReplacePool(pool));

    public Task ResetPeaksAsync() => ApplyAsync(ResetPeaks);

    public Task<int> KillSessionsAsync(SessionFilter filter, SessionOutcome outcome) => ReplyAsync(KillSessions(filter, outcome));

    /// <summary>The number of calls of <see cref="CloseIdleStreamsAsync"/>.</summary>
    public int IdleStreamCloses { get; private set; }

    public Task CloseIdleStreamsAsync() => ReplyAsync(++IdleStreamCloses);

    /// <summary>The last order of <see cref="SetPlacementAsync"/>.</summary>
    public PlacementOrder? Placement { get; private set; }

    public Task<int> SetPlacementAsync(PlacementOrder? order)
    {
        Placement = order;
        return ReplyAsync(0);
    }

    public Task<int> CountMisplacedAsync(PlacementOrder order) => ReplyAsync(0);

    public Task<ImmutableArray<SessionInfo>> ListSessionsAsync(SessionFilter filter, int max) => ReplyAsync(ListSessions(filter, max));

    public Task<ImmutableArray<StickEntry>> TakeStickChangesAsync(int max) => ReplyAsync(TakeStickChanges(max).ToImmutableArray());

    public Task<StickPage> ReadStickEntriesAsync(string? backend, StickCursor from, int max) =>
        ReplyAsync(ReadStickEntries(backend, from, max));

    public Task<ImmutableArray<StickEntry>> MergeStickEntriesAsync(IReadOnlyCollection<StickEntry> entries) =>
        ReplyAsync(MergeStickEntries(entries).ToImmutableArray());

    public Task<T> AskAsync<T>(ProxyQuery<T> query) => ReplyAsync(query switch
    {
        ProxyQuery.ListStickTables => (T)(object)ListStickTables().ToImmutableArray(),
        ProxyQuery.TakeTopSample => (T)(object)TakeTopSample(),
        _ => query.CreateFallback(),
    });

    public Task<int> PurgeCacheAsync(CachePurge purge) => ReplyAsync(PurgeCache(purge));

    public Task<ImmutableArray<LimitHit>> TakeHitsAsync(int max) => ReplyAsync(Limits.TakeHits(max));

    public Task<ImmutableArray<LimitCountBatch>> TakeChangedCountsAsync() => ReplyAsync(Limits.TakeChangedCounts().ToImmutableArray());

    public IAsyncEnumerable<LimitCountBatch> ReadCountsAsync() => Limits.ReadCounts().ToAsyncEnumerable();

    public Task<bool> TryMergeCountsAsync(LimitCountBatch batch) => ReplyAsync(Limits.TryMergeCounts(batch));

    public Task<List<(string Frontend, LimitSettings Limit)>> SweepCountsAsync() => ReplyAsync(
        Limits.SweepCounts().ConvertAll(full => (full.Frontend, Limits.ReadLimits().First(each => each.Limit.Name == full.Limit).Limit)));

    public Task<ImmutableArray<LimitInfo>> ReadLimitsAsync() => Task.FromResult(Limits.ReadLimits());

    private async Task ApplyAsync(Action change)
    {
        change();
        await Resumed.ConfigureAwait(false);
    }

    private async Task<T> ReplyAsync<T>(T reply)
    {
        await Resumed.ConfigureAwait(false);
        return reply;
    }
}
