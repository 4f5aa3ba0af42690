namespace HaActors.Net.Redundancy;

/// <summary>
/// The highest VRRP priorities, which are reserved for the node that currently holds a VIP (its owner). A backup's priority stays below
/// that of every healthy owner until that owner has agreed to a handover. A backup therefore cannot preempt a healthy owner because of a
/// new placement plan, a lost message or a partition of the cluster network.
/// </summary>
public static class OwnerPriority
{
    /// <summary>
    /// The priority of an owner that the cluster's placement plan ranks first, or of its successor during a handover. 255 is reserved (RFC
    /// 9568 section 5.2.4).
    /// </summary>
    public const byte Planned = 254;

    /// <summary>
    /// The priority of an owner that the placement plan does not rank first, such as a node that took over from a failed one.
    /// </summary>
    public const byte Holding = 253;

    /// <summary>
    /// The priority of an owner that has no placement plan, or that has clients but is in a minority partition. Another node may have taken
    /// over its VIP.
    /// </summary>
    public const byte Provisional = 252;

    /// <summary>
    /// The priority of an owner that may no longer be the right one. Either it has no clients and its partition is neither a majority nor a
    /// minority, or it is cut off from the cluster but still has clients.
    /// </summary>
    public const byte Uncertain = 251;

    /// <summary>
    /// The priority of an owner whose VIP another node has probably taken over. Either the owner has stalled, or it is in a minority
    /// partition and has no clients.
    /// </summary>
    public const byte Isolated = 250;

    /// <summary>
    /// The priority of a backup that the placement plan ranks first, until the owner agrees to a handover. With it, the backup wins only an
    /// address that no cluster node holds.
    /// </summary>
    public const byte Claiming = 249;

    /// <summary>Upper bound for all other backups.</summary>
    public const byte MaxBackup = 248;

    /// <summary>The priority of a planned owner that receives no packets. It outranks only other nodes that cannot serve the VIP.</summary>
    public const byte Deaf = RedundancyMachine.MinPriority + 1;

    /// <summary>The largest priority difference between consecutive ranks of a placement plan.</summary>
    public const int MaxRankStep = 40;

    /// <summary>Puts an owner below every owner that reaches its gateway. Two owners that both lack it keep their order.</summary>
    public static byte WithoutUplink(byte requested) => requested < Isolated ? requested : (byte)(requested - (Planned - Claiming));

    /// <summary>Applies the conditions that the redundancy thread observes itself to the priority that the actors have requested.</summary>
    /// <param name="trackWeight">Added as in keepalived.conf(5), track_file. It never raises a backup to the priority of an owner.</param>
    /// <param name="isSoleNode">True if only routers outside the cluster can take the VIP.</param>
    /// <param name="wasStalled">True if this node was Master during a stall of a second or more.</param>
    public static byte Adjust(byte requested, int trackWeight, bool isSoleNode, bool wasStalled)
    {
        // Other routers usually have priorities that are more than a weight below this node's.
        if (isSoleNode && trackWeight < -MaxRankStep)
            return RedundancyMachine.MinPriority;

        var max = Math.Clamp(requested, MaxBackup, wasStalled ? Isolated : Planned);
        return (byte)Math.Clamp(requested + trackWeight, RedundancyMachine.MinPriority, max);
    }
}
