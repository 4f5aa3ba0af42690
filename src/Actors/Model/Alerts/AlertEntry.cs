namespace HaActors.Actors.Model.Alerts;

/// <summary>The values are part of the wire format and of the state file.</summary>
public enum AlertState
{
    /// <summary>The operator has been told of the cause, but not of its end.</summary>
    Open,
    Closed,

    /// <summary>A failover that no node has sent yet. It has no end.</summary>
    Unsent,
}

/// <summary>What the cluster has told the operator about one cause. Replicated; the later entry of a key wins.</summary>
/// <param name="Node">The node that wrote the entry.</param>
/// <param name="Sites">The affected sites, separated by spaces.</param>
public sealed record AlertEntry(string Key, AlertState State, string Node, bool IsBad, string Text, string Sites)
{
    /// <summary>When it was written, in Unix milliseconds, but always later than the entry that it replaced.</summary>
    public long Stamp { get; init; }

    /// <summary>For a failover: how many have occurred in short succession.</summary>
    public int Count { get; init; }
}
