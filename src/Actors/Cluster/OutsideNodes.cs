using System.Collections.Immutable;

namespace HaActors.Actors.Cluster;

/// <summary>
/// Whether nodes of this site run outside of its cluster, as those of an earlier version do whose messages this one cannot read, or those with other
/// keys. Adverts are all that binds the two halves. One per process; any thread.
/// </summary>
public sealed class OutsideNodes
{
    private volatile bool _areThere;
    private volatile bool _areComing;
    private volatile ImmutableHashSet<string> _vacant = [];

    public bool AreThere
    {
        get => _areThere;
        set => _areThere = value;
    }

    /// <summary>Hosts of seeds whose machines say that no node runs there, as before they are moved from keepalived.</summary>
    public ImmutableHashSet<string> Vacant
    {
        get => _vacant;
        set => _vacant = value;
    }

    /// <summary>Whether a seed has answered that it has no cluster yet, so that it will join this one in a moment.</summary>
    public bool AreComing
    {
        get => _areComing;
        set => _areComing = value;
    }
}
