namespace HaActors.Net.Redundancy.Runtime;

/// <summary>The state that <see cref="LinkOutageMonitor"/> keeps for one VIP. Times are in ticks.</summary>
internal sealed class LinkOutage
{
    /// <summary>True from the beginning of this node's outage until the VIP's owner is settled again.</summary>
    public bool IsOpen { get; set; }

    /// <summary>True if this node owned the VIP before the outage, and has not heard a successor since.</summary>
    public bool WasOwner { get; set; }

    public long BeganAt { get; set; }

    /// <summary>Until when a blocking switch port explains that the gateway is silent.</summary>
    public long BlockedUntil { get; set; }

    /// <summary>When frames began to arrive again; null until then.</summary>
    public long? ReconnectedAt { get; set; }

    /// <summary>True while this standby must not attract clients, because it would reset the connections of a returning owner.</summary>
    public bool AwaitsOwner { get; set; }

    /// <summary>Keeps the former owner above its standbys if the outage also fails a weighted track on all of them.</summary>
    public byte MinPriority => IsOpen && WasOwner ? OwnerPriority.Deaf : RedundancyMachine.MinPriority;

    /// <summary>A former owner outranks the standbys that shared its outage, but not a successor that had none.</summary>
    public byte Limit(byte requested)
    {
        if (!IsOpen)
            return requested;
        return WasOwner ? Math.Clamp(requested, OwnerPriority.Deaf, OwnerPriority.Isolated) : RedundancyMachine.MinPriority;
    }
}
