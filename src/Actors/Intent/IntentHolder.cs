using HaActors.Actors.Model;

namespace HaActors.Actors.Intent;

/// <summary>
/// Holds the state set by operator commands, such as drains, pins and server weights. One per process, so it outlives actor systems. One
/// actor writes it; any thread may read it.
/// </summary>
public sealed class IntentHolder
{
    private volatile OperatorIntent _current = OperatorIntent.Empty;

    public OperatorIntent Current
    {
        get => _current;
        set => _current = value;
    }

    /// <summary>The server and frontend overrides, which the guardian derives and the traffic actors read.</summary>
    public OverrideHolder Overrides { get; } = new();

    /// <summary>Whether this node may undo the <c>node forget</c> of its name that has the given stamp.</summary>
    public Func<long, bool> MayReturn { get; set; } = _ => true;

    /// <summary>Null if the node has no state folder.</summary>
    public IStateStore<OperatorIntent>? Store { get; init; }
}
