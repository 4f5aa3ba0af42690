namespace HaActors.Net.Health;

/// <summary>What has been waiting on a Galera server for some time, while a lock or flow control is in effect.</summary>
public enum LockWait
{
    None,

    /// <summary>More statements than usual keep running. They may be locking reads, or writes beside others that commit.</summary>
    Sessions,

    /// <summary>A write waits, and nothing commits.</summary>
    Writes,
}

/// <summary>A Galera server's report on itself and on its cluster.</summary>
/// <param name="CanCommit">True if it is in the primary component and accepts writes, even if it is not synced.</param>
public sealed record GaleraState(bool CanCommit)
{
    /// <summary>True during a state transfer to another server, during a backup, and with <c>wsrep_desync</c>.</summary>
    public bool IsDonor { get; init; }

    /// <summary>True while it receives a state transfer. It then responds only if the method is mysqldump.</summary>
    public bool IsJoining { get; init; }

    /// <summary>True for a donor without <c>wsrep_desync</c> whose method of state transfer locks the tables.</summary>
    public bool MayBlockWrites { get; init; }

    /// <summary>
    /// Set while a donor commits nothing although writes wait: the highest sequence number that it can have replicated so far.
    /// </summary>
    public long? StalledAt { get; init; }

    /// <summary>True once it has been stalled for <see cref="Model.Checks.RoleSettings.MaxWriteWait"/>.</summary>
    public bool IsBlocked { get; init; }

    /// <summary>Only for the status. It has no part in the choice of the writer.</summary>
    public LockWait Wait { get; init; }

    /// <summary>The sequence number of its last commit, if that is some seconds old. A busy server's reports thus stay equal.</summary>
    public long? IdleAt { get; init; }

    /// <summary>Numbers the memberships of the primary component (<c>wsrep_cluster_conf_id</c>). Null outside that component.</summary>
    public long? View { get; init; }

    /// <summary>The members' addresses, separated by commas. They need not be unique, and an arbitrator's is empty.</summary>
    public string Members { get; init; } = "";

    /// <summary>The server's own position in <see cref="Members"/>.</summary>
    public int Index { get; init; }
}
