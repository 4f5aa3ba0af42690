namespace HaActors.Actors.Model;

/// <summary>
/// A former cluster member. If there are two entries for the same node, the later one wins, so all nodes end up with the same entry.
/// </summary>
/// <param name="Address">The node's cluster host and port.</param>
/// <param name="UnixMs">When the node was removed or an operator ran "node forget", in Unix milliseconds.</param>
/// <param name="IsExpected">True if the node left gracefully or was forgotten, so it is not reported as down.</param>
public sealed record Absence(string Node, string Address, long UnixMs, bool IsExpected)
{
    /// <summary>Whether an entry received from a peer is usable.</summary>
    internal bool IsValid =>
        Node is not null && Address is not null && UnixMs >= 0 && UnixMs <= DateTimeOffset.MaxValue.ToUnixTimeMilliseconds();
}

/// <summary>A node of the cluster, running or not. Property names are JSON keys on disk and on the wire.</summary>
/// <param name="Name">Identifies the node. Equal to the endpoint for a seed that was never seen.</param>
/// <param name="Endpoint">"ADDRESS:PORT" of the cluster port at which the node was last seen.</param>
public sealed record KnownMember(string Name, string Endpoint);
