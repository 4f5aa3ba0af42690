using System.Collections.Immutable;
using HaActors.Net.Common;
using HaActors.Net.Model;
using HaActors.Net.Traffic.Stats;
using HaActors.Proxy.Backends.Canaries;
using HaActors.Proxy.Backends.Failover;
using HaActors.Proxy.Rules;
using HaActors.Proxy.Stick;
using HaActors.Proxy.Tls;

namespace HaActors.Proxy.Backends;

/// <summary>
/// A server pool together with the backend state that all loops share. Created each time the pool is replaced, on the thread that requests
/// the replacement.
/// </summary>
/// <param name="Waiting">The state of the backend's queue, the same for all of its pools.</param>
/// <param name="Cells">The backend's counters, by loop.</param>
/// <param name="Table">The hash table of the primary servers; null for non-hashing algorithms.</param>
/// <param name="Stick">The stick table, or null.</param>
/// <param name="OverflowTable">The hash table of the overflow servers.</param>
internal sealed record PoolPlan(
    ServerPool Pool,
    SharedQueueState Waiting,
    ImmutableArray<CounterCell> Cells,
    ImmutableArray<PlannedServer> Servers,
    StickTable? Stick,
    MaglevTable? Table,
    MaglevTable? OverflowTable)
{
    /// <summary>The TLS client configuration; null without TLS.</summary>
    public TlsConnector? Tls { get; init; }

    /// <summary>The backend's HTTP processing, by loop; null entries if it has none.</summary>
    public ImmutableArray<HttpRules?> Http { get; init; }

    /// <summary>By loop; empty without a stick table.</summary>
    public ImmutableArray<StickRule> StickRules { get; init; } = [];

    /// <summary>See <see cref="RouteSettings.SharedTables"/>.</summary>
    public ImmutableArray<StickTable> SharedTables { get; init; } = [];

    /// <summary>The names of servers that were removed from the backend and whose state the loops must now discard.</summary>
    public ImmutableArray<string> Discarded { get; init; } = [];

    /// <summary>See <see cref="ServerPool.Restarting"/>.</summary>
    public ImmutableArray<PlannedServer> Restarting { get; init; } = [];

    /// <summary>The same for all pools of the backend; null without <c>server-failover</c>.</summary>
    public FailoverPolicy? Failover { get; init; }

    /// <summary>Null unless the pool has canaries.</summary>
    public CanaryCounter? Canary { get; init; }

    /// <summary>The hash table of the canaries.</summary>
    public MaglevTable? CanaryTable { get; init; }
}

/// <summary>One server of a <see cref="PoolPlan"/>.</summary>
/// <param name="OnlyBound">True if the server accepts only sessions that are bound to it by persistence.</param>
/// <param name="Number">Its number in the stick table, or -1.</param>
/// <param name="Cells">Its counters, by loop.</param>
internal sealed record PlannedServer(PoolServer Settings, bool OnlyBound, ServerLoad Load, int Number, ImmutableArray<CounterCell> Cells);
