using HaActors.Actors.Model;

namespace HaActors.Actors.Replication;

/// <summary>The wire protocol of all replicated tables. The path of the receiving actor identifies the table.</summary>
public static class ReplicationMessages
{
    /// <summary>Entries for the receiver to merge. Retransmitted until the sender receives an <see cref="Ack"/>.</summary>
    /// <param name="Session">The sender's session; see <see cref="Replicator"/>.</param>
    /// <param name="Number">Unique among all pages of the sender.</param>
    /// <param name="Entries">Each entry is one line of JSON. Never modified.</param>
    public sealed record Page(long Session, long Number, ReadOnlyMemory<byte> Entries) : IClusterMessage;

    /// <summary>Confirms that a <see cref="Page"/> was merged.</summary>
    /// <param name="Session">The replication session ID of the node that merged the page.</param>
    public sealed record Ack(long Session, long Number) : IClusterMessage;
}
