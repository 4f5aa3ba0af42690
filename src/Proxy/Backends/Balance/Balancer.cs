using HaActors.Net.Common;
using HaActors.Net.Model;

namespace HaActors.Proxy.Backends.Balance;

/// <summary>
/// Selects a server for a session from an immutable set. Only a per-loop counter and the servers' session counts, which all loops share,
/// change between picks. Used by one thread; allocates nothing after construction.
/// </summary>
internal abstract class Balancer
{
    /// <summary>Selects the server for a session.</summary>
    /// <param name="hash">The hash of the session's balancing key. Only the hashing algorithms use it.</param>
    /// <param name="failed">The servers that have failed for this session. They are never picked.</param>
    /// <returns>
    /// Null if no server has a free slot. A hashing algorithm returns its server even when that server is full, because the key must map to
    /// the same server; the session then waits for a slot on it.
    /// </returns>
    public abstract BalancedServer? Pick(ulong hash, ReadOnlySpan<BalancedServer> failed);

    /// <summary>The current position in the rotation.</summary>
    public virtual int Next => 0;

    /// <param name="table">A table built from the same servers. Required only for the hashing algorithms.</param>
    /// <param name="next">
    /// The position of the balancer being replaced, or 0 if there was none. Weights change every second during slow start; restarting the
    /// rotation each time would favour the first servers.
    /// </param>
    public static Balancer Create(ServerPool pool, BalancedServer[] servers, MaglevTable? table, int next) => pool.Balance switch
    {
        BalanceAlgorithm.RoundRobin => new RoundRobin(servers),
        BalanceAlgorithm.StaticRoundRobin => new StaticRoundRobin(servers, next),
        BalanceAlgorithm.LeastConnections => new LeastConnections(servers, next),
        BalanceAlgorithm.LeastBusy => new LeastBusy(servers, next),
        BalanceAlgorithm.First => new FirstAvailable(servers),
        BalanceAlgorithm.Random => new RandomBalancer(servers, pool.Balancing.RandomDraws),
        BalanceAlgorithm.Source or BalanceAlgorithm.Uri or BalanceAlgorithm.Header =>
            new HashBalancer(servers, table!, pool.Balancing.HashBalanceFactor),
        BalanceAlgorithm.UrlParameter =>
            new ParameterBalancer(new HashBalancer(servers, table!, pool.Balancing.HashBalanceFactor), new RoundRobin(servers)),
        BalanceAlgorithm.User => new NoChoice(),
        _ => throw new ArgumentOutOfRangeException(nameof(pool), pool.Balance, "no such algorithm"),
    };

    /// <summary>True if a non-hashing algorithm may pick the server.</summary>
    protected static bool IsEligible(BalancedServer server, ReadOnlySpan<BalancedServer> failed) =>
        server.HasFreeSlot && (failed.IsEmpty || !failed.Contains(server));
}
