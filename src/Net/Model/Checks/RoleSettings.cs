namespace HaActors.Net.Model.Checks;

/// <summary>The replication role that a database server must have to receive traffic.</summary>
public enum DatabaseRole
{
    Any,

    /// <summary>The one server that takes writes, or each writer of Galera, unless all but one are backups.</summary>
    Primary,

    Replica,

    /// <summary>Every server that takes writes.</summary>
    Writable,
}

/// <summary>The <c>role</c> and <c>max-lag</c> keys of a database check.</summary>
/// <param name="MaxLag">How far a replica may be behind its primary, up to 24 h; zero for no limit.</param>
public sealed record RoleSettings(DatabaseRole Required, TimeSpan MaxLag)
{
    /// <summary>How long the sessions of a replaced Galera writer continue, and those of a primary in a drain that waits.</summary>
    public static readonly TimeSpan WriterGrace = TimeSpan.FromSeconds(10);

    /// <summary>How long a lock may hold up all writes of a Galera donor before it counts as blocked.</summary>
    public static readonly TimeSpan MaxWriteWait = TimeSpan.FromSeconds(10);

    /// <summary>
    /// How long new sessions wait for the successor of a locked Galera writer. Closing a dump ends its lock, so the writes that were
    /// waiting may still commit. The server abandons them within a second of their disconnection.
    /// </summary>
    public static readonly TimeSpan WriterGap = TimeSpan.FromSeconds(1.5);

    /// <summary>The <c>max-lag</c> of read roles, and the lag of a pair's spare server at which status warns.</summary>
    public static readonly TimeSpan DefaultMaxLag = TimeSpan.FromSeconds(30);

    public static readonly TimeSpan DefaultMaxLoss = TimeSpan.FromSeconds(2);

    /// <summary>A pair's successor may lack the writes of this time before the writer's last reply. 2 s to 1 h.</summary>
    public TimeSpan MaxLoss { get; init; } = DefaultMaxLoss;

    /// <summary>True if <see cref="MaxLag"/> is the default. It then fails no check, and only ranks a replica below fresher ones.</summary>
    public bool IsLagAdvisory { get; init; }

    /// <summary>Null if the servers' own reports decide.</summary>
    public FailoverManagerSettings? Manager { get; init; }

    /// <summary>True if only one writer of a cluster that coordinates several gets clients, even if none is a backup.</summary>
    public bool IsSingleWriter { get; init; }

    /// <summary>True if Galera's single writer stays while a backup blocks it.</summary>
    public bool KeepsBlockedWriter { get; init; }

    /// <summary>True if the primary gets the clients while no replica is usable. <see cref="Required"/> is then the replica.</summary>
    public bool FallsBackToPrimary { get; init; }

    /// <summary>True if the nodes choose one of the servers that report being the primary.</summary>
    public bool ChoosesPrimary => Required == DatabaseRole.Primary || FallsBackToPrimary;

    public bool NeedsWrites => Required is DatabaseRole.Primary or DatabaseRole.Writable;
}
