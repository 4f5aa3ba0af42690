namespace HaActors.Proxy.Core;

/// <summary>How much of the memory budget is in use. Each level adds to the measures of the levels before it.</summary>
public enum MemoryPressure
{
    /// <summary>Less than half.</summary>
    None,

    /// <summary>Half or more. Windows shrink, and transfers get no pipes or large buffers.</summary>
    Saving,

    /// <summary>Three quarters or more. Stalled clients are evicted, and heavy frontends refuse concurrent HTTP/2 streams.</summary>
    Evicting,

    /// <summary>Seven eighths or more. Heavy frontends accept no clients, which leaves the rest to the other frontends.</summary>
    Queueing,

    /// <summary>All of it. No frontend accepts clients, and stalled clients are evicted without a grace period.</summary>
    Exhausted,
}
