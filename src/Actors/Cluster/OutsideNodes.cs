using System.Collections.Immutable;

namespace HaActors.Actors.Cluster;

/// <summary>
/// Records whether nodes of this site run outside the cluster, for example with an incompatible earlier version or with other keys. Only
/// VRRP or CARP adverts then coordinate those nodes with the cluster. One per process; thread-safe.
/// </summary>
public sealed class OutsideNodes
{
    private volatile bool _arePresent;
    private volatile bool _areJoining;
    private volatile ImmutableHashSet<string> _vacantSeeds = [];

    public bool ArePresent
    {
        get => _arePresent;
        set => _arePresent = value;
    }

    /// <summary>Seed hosts that report that no node runs there, for example before their migration from keepalived.</summary>
    public ImmutableHashSet<string> VacantSeeds
    {
        get => _vacantSeeds;
        set => _vacantSeeds = value;
    }

    /// <summary>Whether a seed has replied that it has no cluster yet, so it is about to join this one.</summary>
    public bool AreJoining
    {
        get => _areJoining;
        set => _areJoining = value;
    }
}
