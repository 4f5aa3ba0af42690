using System.Collections.Immutable;
using HaActors.Actors.Model;

namespace HaActors.Actors.Cluster;

/// <summary>The last cluster state known to this process. Survives reloads and restarts of the actor system. Thread-safe.</summary>
public sealed class RetainedClusterState
{
    private volatile Plan _last = Plan.None;
    private volatile AbsenceTable _absent = AbsenceTable.Empty;
    private volatile ImmutableHashSet<string> _backends = [];
    private volatile ConnectivityEvidence _evidence = new();
    private long _incarnation;

    /// <summary>The last plan, or <see cref="Plan.None"/> if this process has had none.</summary>
    public Plan Last
    {
        get => _last;
        set => _last = value;
    }

    /// <summary>
    /// The Akka UID of the actor system that adopted <see cref="Last"/>. A later actor system may join another cluster, so it uses that
    /// plan only as a fallback.
    /// </summary>
    public long Incarnation
    {
        get => Volatile.Read(ref _incarnation);
        set => Volatile.Write(ref _incarnation, value);
    }

    internal ConnectivityEvidence Evidence
    {
        get => _evidence;
        set => _evidence = value;
    }

    /// <inheritdoc cref="ClusterSnapshot.Roster"/>
    public ImmutableArray<KnownMember> Roster { get; set; } = [];

    /// <summary>The former members.</summary>
    public AbsenceTable Absent
    {
        get => _absent;
        set => _absent = value;
    }

    /// <summary>The backends for which peers may hold health reports from this process.</summary>
    public ImmutableHashSet<string> Backends
    {
        get => _backends;
        set => _backends = value;
    }
}
