namespace HaActors.Net.Redundancy;

/// <summary>The liveness of a peer.</summary>
public enum PeerPhase
{
    /// <summary>Heartbeats arrive, but the peer has not yet replied to an ARP probe, so an unanswered probe would prove nothing.</summary>
    Unproven,

    /// <summary>Heartbeats arrive.</summary>
    Alive,

    /// <summary>Heartbeats have stopped, and ARP probes are testing whether the host is alive.</summary>
    Probing,

    /// <summary>The host replies to probes, but the process sends no heartbeats.</summary>
    Stalled,

    /// <summary>The process has sent no heartbeats for a long time, and probing has stopped.</summary>
    Gone,

    /// <summary>The host does not reply to probes either: it is dead or unreachable.</summary>
    Dead,
}

/// <summary>The inputs of the peer failure detector.</summary>
public enum PeerEventKind
{
    /// <summary>A heartbeat arrived.</summary>
    Heartbeat,

    /// <summary>The peer's kernel replied to a probe.</summary>
    ProbeReply,

    /// <summary><see cref="PeerState.Due"/> was reached.</summary>
    Due,

    /// <summary>Connections to the peer's process closed abruptly, as they do when it crashes.</summary>
    Closed,
}

/// <summary>An event for <see cref="PeerFailureDetector.Step"/>.</summary>
/// <param name="At">Monotonic time of the event, in microseconds.</param>
/// <param name="Sequence">The sequence number, for a heartbeat.</param>
public readonly record struct PeerEvent(PeerEventKind Kind, long At, uint Sequence = 0);

/// <summary>The action that the failure detector requests.</summary>
public enum PeerEffect
{
    None,

    /// <summary>Send an ARP probe.</summary>
    Probe,

    /// <summary>The peer is dead. Its addresses need a new owner now.</summary>
    DeclareDead,

    /// <summary>The peer's process is stalled. Its VIPs use the normal advert timeout, as without heartbeats.</summary>
    MarkStalled,

    /// <summary>The peer's process has exited: its connections closed after its last heartbeat. Its addresses need a new owner.</summary>
    End,

    /// <summary>The peer is alive again.</summary>
    MarkAlive,
}

/// <summary>The failure detector's state for one peer. Times are in microseconds.</summary>
/// <param name="LastHeartbeatAt">Time of the last heartbeat.</param>
/// <param name="Due">The next timeout; <see cref="long.MaxValue"/> for none.</param>
/// <param name="Sequence">Sequence number of the last heartbeat.</param>
/// <param name="ProbesSent">Number of unanswered probes until the verdict.</param>
/// <param name="IsStalled">No heartbeat has arrived since the process was found stalled.</param>
/// <param name="Loss">Fraction of recent heartbeats that were lost.</param>
/// <param name="ClosedAt">When connections to the process last closed; 0 for never.</param>
public readonly record struct PeerState(
    PeerPhase Phase,
    long LastHeartbeatAt,
    long Due,
    uint Sequence,
    int ProbesSent,
    bool IsStalled,
    double Loss,
    long ClosedAt = 0)
{
    /// <summary>The further silence that is tolerated because a bond may be changing its port.</summary>
    public long FailoverTime { get; init; }

    /// <summary>True if connections to the process have closed since the last heartbeat.</summary>
    public bool HasClosed => ClosedAt > LastHeartbeatAt;
}
