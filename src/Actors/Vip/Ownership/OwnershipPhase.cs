namespace HaActors.Actors.Vip.Ownership;

/// <summary>This node's progress towards owning a VIP. At most one timeout runs in each phase.</summary>
internal enum OwnershipPhase
{
    /// <summary>The VIP's state machine is not running, for example because of the startup delay, the link or a track.</summary>
    Stopped,

    /// <summary>Backup during <c>preempt-delay</c>.</summary>
    Delayed,

    /// <summary>Backup that does not want the VIP now.</summary>
    Standby,

    /// <summary>Backup that waits for a move to be prepared.</summary>
    Requested,

    /// <summary>Backup that preempts the owner, because the move is prepared.</summary>
    Agreed,

    /// <summary>Backup whose move is not prepared. It takes the VIP only if no cluster node holds it.</summary>
    NotAgreed,

    /// <summary>Master just after a failover. A better successor that was late, or an owner that was briefly silent, can win.</summary>
    Elected,

    /// <summary>Master.</summary>
    Owning,

    /// <summary>Master that must give the VIP up and has waited in vain for a planned move.</summary>
    Yielding,

    /// <summary>The node is stopping. No other phase follows.</summary>
    Released,
}
