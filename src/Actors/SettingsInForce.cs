using System.Collections.Immutable;
using HaActors.Net.Model;

namespace HaActors.Actors;

/// <summary>
/// The settings that a node goes by. One per process: it outlives actor systems and restarts of the actors' tree, which always
/// start from the newest. Safe from any thread.
/// </summary>
public sealed class SettingsInForce(ServiceSettings start)
{
    private volatile ServiceSettings _current = start;
    private volatile ServiceSettings? _pending;

    /// <summary>Settings that the guardian has accepted. They become current when the old actors have stopped, even across a restart.</summary>
    public ServiceSettings? Pending
    {
        get => _pending;
        set => _pending = value;
    }

    /// <summary>Frontends of earlier revisions that still listen until those of the current one do. Used by the guardian only.</summary>
    internal ImmutableHashSet<string> RemovedFrontends { get; set; } = [];

    public ServiceSettings Current
    {
        get => _current;
        set => _current = value;
    }
}
