namespace HaActors.Net.Redundancy;

/// <summary>
/// The highest VRRP priorities, which are reserved for owners. A backup stays below every healthy owner until that owner has agreed to a
/// handover. No plan, lost message or partition of the cluster network can therefore make it preempt one.
/// </summary>
public static class OwnerPriority
{
    /// <summary>
    /// The owner that the plan ranks first, or its successor during a handover. 255 is reserved (RFC 9568 section 5.2.4).
    /// </summary>
    public const byte Planned = 254;

    /// <summary>An owner that the plan does not rank first, such as the successor of a failed node.</summary>
    public const byte Holding = 253;

    /// <summary>An owner that has no plan, or that has clients but is in a minority partition. It may have been replaced.</summary>
    public const byte Provisional = 252;

    /// <summary>
    /// An owner whose position is in doubt. Either it has no clients and its partition is neither a majority nor a minority, or it is cut
    /// off but still has clients.
    /// </summary>
    public const byte Uncertain = 251;

    /// <summary>An owner that has probably been replaced: it has stalled, or it is in a minority and has no clients.</summary>
    public const byte Isolated = 250;

    /// <summary>
    /// A backup that the plan ranks first, before the owner has agreed to a handover. It wins only an address that no cluster node holds.
    /// </summary>
    public const byte Claiming = 249;

    /// <summary>Upper bound for all other backups.</summary>
    public const byte MaxBackup = 248;
}
