using HaActors.Net.Model;

namespace HaActors.Actors.Common;

/// <summary>
/// A node's active settings. One per process: it outlives actor systems and restarts of the actor tree, which always start from the latest
/// settings. Thread-safe.
/// </summary>
public sealed class ActiveSettings(NodeConfiguration start)
{
    private volatile NodeConfiguration _current = start;
    private volatile NodeConfiguration _effective = start;

    /// <summary><see cref="Current"/> with the servers that were discovered or changed at run time. Set by the guardian.</summary>
    public NodeConfiguration Effective
    {
        get => _effective;
        internal set => _effective = value;
    }

    public NodeConfiguration Current
    {
        get => _current;
        set => _current = value;
    }
}
