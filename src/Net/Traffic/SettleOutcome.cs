namespace HaActors.Net.Traffic;

/// <summary>The result of waiting for a node's data plane. The numbers are part of the cluster protocol.</summary>
public enum SettleOutcome
{
    /// <summary>All earlier changes are in effect, and the counters were read after them.</summary>
    Settled = 0,

    /// <summary>Some traffic is not covered, such as that of an old worker.</summary>
    MayLag = 1,

    /// <summary>A worker sends no heartbeats.</summary>
    WorkerSilent = 2,

    /// <summary>Mode kernel still uses its previous rules.</summary>
    KernelFailed = 3,
}
