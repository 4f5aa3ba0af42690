namespace HaActors.Net.Traffic.Stats;

/// <summary>The state of the proxy's budget for memory and descriptors. Sizes are in bytes, and counts are since startup.</summary>
public readonly record struct ResourceUsage
{
    public long MemoryBudget { get; init; }

    public long MemoryUsed { get; init; }

    public int MaxSockets { get; init; }

    /// <summary>The open sockets to clients and servers.</summary>
    public int Sockets { get; init; }

    /// <summary>Connections and streams that ended with <see cref="SessionOutcome.OverBudget"/>.</summary>
    public long Evictions { get; init; }

    public long RefusedStreams { get; init; }

    /// <summary>How often a listener left clients in its queue for lack of memory or descriptors.</summary>
    public long AcceptPauses { get; init; }

    /// <summary>The exceptions that the event loops have contained.</summary>
    public long InternalErrors { get; init; }
}
