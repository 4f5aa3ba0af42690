using System.Collections.Immutable;

namespace HaActors.Actors.Cluster;

/// <summary>
/// The last that this process knew of the cluster. Outlives reloads and actor systems. Safe from any thread.
/// </summary>
public sealed class PlanMemory
{
    private volatile Plan _last = Plan.None;
    private volatile AbsenceTable _absent = AbsenceTable.Empty;
    private volatile ImmutableHashSet<string> _backends = [];
    private volatile bool _hadMajority;
    private long _incarnation;

    /// <summary>The plan; <see cref="Plan.None"/>: none yet in this process.</summary>
    public Plan Last
    {
        get => _last;
        set => _last = value;
    }

    /// <summary>
    /// The actor system that adopted <see cref="Last"/>. A later one may join another cluster, and uses the plan only as a fallback.
    /// </summary>
    public long Incarnation
    {
        get => Volatile.Read(ref _incarnation);
        set => Volatile.Write(ref _incarnation, value);
    }

    /// <summary>True once this process has been part of a majority.</summary>
    public bool HadMajority
    {
        get => _hadMajority;
        set => _hadMajority = value;
    }

    /// <summary>Nodes that were members.</summary>
    public AbsenceTable Absent
    {
        get => _absent;
        set => _absent = value;
    }

    /// <summary>The backends that peers may have verdicts on from this process.</summary>
    public ImmutableHashSet<string> Backends
    {
        get => _backends;
        set => _backends = value;
    }
}
