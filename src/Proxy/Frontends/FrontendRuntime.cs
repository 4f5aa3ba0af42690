using HaActors.Net.Traffic.Stats;

namespace HaActors.Proxy.Frontends;

/// <summary>What all configurations of a frontend share on one loop. Used by the loop's thread; any thread may read the counters.</summary>
internal sealed class FrontendRuntime(SessionLimit limit)
{
    public SessionLimit Limit => limit;

    /// <summary>Indexed by <see cref="FrontendCounter"/>.</summary>
    public CounterCell Counters { get; } = new(FrontendCounter.Count);

    public List<Listener> Listeners { get; } = [];

    /// <summary>The binds on which it accepts HTTP/3 now.</summary>
    public List<QuicBind> QuicBinds { get; } = [];

    public PendingConnections Pending { get; } = new(limit);

    /// <summary>The frontend of the active configuration; null if that has none of this name.</summary>
    public LoopFrontend? Latest { get; set; }
}
