namespace HaActors.Net.Health;

/// <summary>
/// A writable MySQL or MariaDB server's report on its own replication, as in a pair whose servers replicate from each other. Its texts
/// are <see cref="LogPositions"/>, so that equal reports compare equal.
/// </summary>
public sealed record PairState(string ServerId)
{
    /// <summary>True if an SQL thread runs; null if the server hides that.</summary>
    public bool? IsApplying { get; init; }

    /// <summary>The IDs of the servers whose changes an SQL thread applies, separated by spaces; null if the server hides them.</summary>
    public string? Sources { get; init; }

    /// <summary>False if nothing suggests that it has ever been a replica.</summary>
    public bool HasReplicated { get; init; }

    /// <summary>True while it has received changes that it has not applied yet.</summary>
    public bool HasBacklog { get; init; }

    /// <summary>Its latest own write, as a GTID, as a position in its binary log, or both. Empty if unknown.</summary>
    public string Written { get; init; } = "";

    /// <summary>How far it has applied the writes of other servers.</summary>
    public string Applied { get; init; } = "";

    /// <summary>How far it has received them. Empty without a backlog, because a restart may have discarded the relay log.</summary>
    public string Received { get; init; } = "";

    /// <summary>The timestamp before its queries; 0 without positions. It makes each check of a pair count as a new result.</summary>
    public long SeenAt { get; init; }

    /// <summary>Whether it has applied all that another server had <see cref="Written"/>. False if that is unknown.</summary>
    public bool Covers(string written) => LogPositions.Reach(Applied, written);

    public bool HasReceived(string written) => Covers(written) || LogPositions.Reach(Received, written);

    /// <summary>False if it hides its channels, and has no GTID of the other server. It may have begun as a copy of that one.</summary>
    public bool CanCompare(string written) => Sources is not null || LogPositions.Find(Applied, LogPositions.First(written)) is not null;
}
