namespace HaActors.Host.Admin.Alerts;

/// <summary>What a short appearance of a cause means.</summary>
internal enum CauseTiming
{
    /// <summary>Planned work can cause it for a moment.</summary>
    Normal,

    /// <summary>Even a short appearance is a fault, and counts towards flapping.</summary>
    Strict,

    /// <summary>Planned work can cause it for minutes.</summary>
    Slow,
}

/// <summary>One reason to alert the operator.</summary>
/// <param name="Key">The same on all nodes and throughout an incident, although the text may change.</param>
/// <param name="Command">What the operator should run next.</param>
internal sealed record AlertCause(string Key, bool IsBad, string Text, string Command)
{
    public IReadOnlyList<string> Sites { get; init; } = [];

    public CauseTiming Timing { get; init; }
}

/// <summary>The status as one node sees it.</summary>
/// <param name="Senders">The running members, in the order in which they should send. Lacks this node if its view is incomplete.</param>
internal sealed record AlertView(IReadOnlyList<AlertCause> Causes, List<string> Senders)
{
    /// <summary>True if this node has lost its own network, so that what it sees may not be true for the cluster.</summary>
    public bool IsCutOff { get; init; }
}
