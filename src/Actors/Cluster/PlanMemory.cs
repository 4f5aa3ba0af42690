using System.Collections.Immutable;

namespace HaActors.Actors.Cluster;

/// <summary>
/// The last that this process knew of the cluster. Outlives actor systems: a node that was cut off and starts a new system goes on from it,
/// so that losing only the cluster network moves no address. Safe from any thread.
/// </summary>
public sealed class PlanMemory
{
    private volatile Plan _last = Plan.None;
    private volatile AbsenceTable _absent = AbsenceTable.Empty;
    private volatile ImmutableHashSet<string> _backends = [];

    /// <summary>The plan; <see cref="Plan.None"/>: none yet in this process.</summary>
    public Plan Last
    {
        get => _last;
        set => _last = value;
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
