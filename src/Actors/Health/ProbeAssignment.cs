namespace HaActors.Actors.Health;

/// <summary>Whether this node is assigned to probe a server, and the result from the other assigned nodes.</summary>
/// <param name="PeerHealth">Null if no other assigned node has a result.</param>
internal sealed record ProbeAssignment(bool IsAssigned, PeerCheckResult? PeerHealth)
{
    /// <summary>The assignment that every check starts with.</summary>
    public static readonly ProbeAssignment Initial = new(true, null);
}
