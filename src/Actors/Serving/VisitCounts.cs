using HaActors.Net.Traffic.Stats;

namespace HaActors.Actors.Serving;

/// <summary>The visits of a backend between two readings. <see cref="ExchangeCounters"/> describes each count.</summary>
internal readonly struct VisitCounts(ExchangeCounters before, ExchangeCounters now)
{
    public long All { get; } = now.Visits - before.Visits;

    public long Good { get; } = now.GoodVisits - before.GoodVisits;

    public long Stale { get; } = now.StaleVisits - before.StaleVisits;

    public long Failed { get; } = now.FailedVisits - before.FailedVisits;

    public long Outages { get; } = now.OutageVisits - before.OutageVisits;

    public long Pages { get; } = now.GoodPages - before.GoodPages;

    public long HomeResponses { get; } = now.HomeResponses - before.HomeResponses;

    public long HomeFailures { get; } = now.HomeFailures - before.HomeFailures;

    public long Regressions { get; } = now.RegressedVisits - before.RegressedVisits;

    public long NotFound { get; } = now.NotFoundVisits - before.NotFoundVisits;

    public long Abandoned { get; } = now.AbandonedVisits - before.AbandonedVisits;

    public long Waiting { get; } = now.WaitingVisits;

    public long PromptWaiting { get; } = now.PromptWaitingVisits;

    public long Slow { get; } = now.SlowVisits - before.SlowVisits;

    public long Awaited { get; } = now.AwaitedVisits - before.AwaitedVisits;

    public long AwaitedMilliseconds { get; } = now.AwaitedMilliseconds - before.AwaitedMilliseconds;

    public long NewFailures { get; } = now.NewFailures - before.NewFailures;

    public long Lost { get; } = now.LostVisits - before.LostVisits;

    public long BrokenPaths { get; } = now.BrokenPaths - before.BrokenPaths;
}
