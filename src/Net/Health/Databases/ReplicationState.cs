using System.Globalization;

namespace HaActors.Net.Health.Databases;

/// <summary>The role that a database server reports.</summary>
internal enum ReportedRole
{
    Primary,

    /// <summary>One of several writers that coordinate their writes, as in Galera.</summary>
    SharedWriter,

    Replica,

    /// <summary>A replica that has never received its primary's data.</summary>
    EmptyReplica,
}

/// <summary>A position in a replication log. Offsets are comparable only within one log.</summary>
internal readonly record struct LogPosition(string Log, long Offset);

/// <summary>A database server's report on its replication.</summary>
internal sealed record ReplicationState(ReportedRole Role)
{
    /// <summary>How far a replica considers itself behind. Null if that is unknown, because replication is not running.</summary>
    public long? LagSeconds { get; init; }

    /// <summary>True if a replica does not reveal whether its replication runs.</summary>
    public bool HidesLag { get; init; }

    /// <inheritdoc cref="ProbeResult.Pair"/>
    public PairState? Pair { get; init; }

    /// <summary>What a primary has written or a replica has applied; null if unknown.</summary>
    public LogPosition? Position { get; init; }

    /// <inheritdoc cref="ProbeResult.ReplicationSource"/>
    public string? Source { get; init; }

    /// <inheritdoc cref="ProbeResult.Upstreams"/>
    public string? Upstreams { get; init; }

    /// <summary>True if MariaDB has named connections, of which none leads to the backend's primary.</summary>
    public bool FollowsOtherSource { get; init; }

    /// <summary>See <see cref="PrimaryClaim"/>.</summary>
    public long Seniority { get; init; }

    /// <inheritdoc cref="PrimaryClaim.RunId"/>
    public string? RunId { get; init; }

    public long UptimeSeconds { get; init; }

    /// <summary>Set if Group Replication is meant to supply the server's data.</summary>
    public GroupMembership? Group { get; init; }

    /// <summary>True if the server has a configured group whose state the check's account may not read.</summary>
    public bool LacksGroupGrant { get; init; }

    public static long? ParseNumber(string? text) => long.TryParse(text, CultureInfo.InvariantCulture, out var number) ? number : null;
}
