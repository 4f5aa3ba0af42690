using HaActors.Net.Redundancy.Runtime.Timing;

namespace HaActors.Net.Redundancy.Runtime.Heartbeats;

/// <summary>
/// Keeps an owner that was cut off from taking back a VIP with <c>preempt = false</c>. A neighbour that still replies, such as a guest of
/// the same hypervisor, hides the outage from the <see cref="IsolationDetector"/>. So while the peers are silent, this probes the gateway,
/// and lowers the priority of such VIPs if it is silent too. Redundancy thread only.
/// </summary>
internal sealed class UplinkMonitor(VipTable vips, VipStepper stepper, HostProber prober)
{
    // Probes are counted instead of time, so that a stall of this node does not look like an outage.
    private const int MaxUnanswered = 3;

    // Longer than the interval of the IsolationDetector, whose probes of the gateway count too.
    private static readonly long ProbeInterval = Ticks.PerSecond / 2;

    // The two owners must meet before the priority rises again. Either of them may miss an advert or two.
    private static readonly long Retention = 4 * Ticks.PerSecond;

    public void Poll(long now)
    {
        foreach (var link in vips.Links)
        {
            var uplink = link.Uplink;
            if (!link.Isolation.IsProbing)
                uplink.OnReply(now);
            else if (now - uplink.CheckedAt >= ProbeInterval)
                Probe(link, now);

            var isLost = now < uplink.LostUntil;
            if (isLost || uplink.IsLost)
                SetLost(link, isLost);
        }
    }

    private void Probe(EngineLink link, long now)
    {
        var uplink = link.Uplink;
        uplink.CheckedAt = now;
        if (uplink.Unanswered >= MaxUnanswered)
            uplink.LostUntil = now + Retention;
        if (!HasVipWithoutPreemption(link))
            return;

        var isSent = false;
        foreach (var gateway in link.Gateways)
        {
            if (!link.IsPeer(gateway.Address) && HostProber.CanProbe(link, gateway.Address) && HostProber.TrySpend(link, ArpUse.PeerProbe))
                isSent |= prober.TrySend(link, gateway.Mac, gateway.Address);
        }

        if (isSent)
            uplink.Unanswered = Math.Min(uplink.Unanswered + 1, MaxUnanswered);
    }

    private bool HasVipWithoutPreemption(EngineLink link)
    {
        for (var slot = 0; slot < vips.BySlot.Count; slot++)
        {
            if (vips.BySlot[slot] is { Vip.Preempt: false } machine && machine.Link == link)
                return true;
        }

        return false;
    }

    private void SetLost(EngineLink link, bool isLost)
    {
        link.Uplink.IsLost = isLost;
        for (var slot = 0; slot < vips.BySlot.Count; slot++)
        {
            if (vips.BySlot[slot] is not { IsClosing: false } machine || machine.Link != link)
                continue;
            var priority = machine.EffectivePriority;
            machine.LacksUplink = isLost && !machine.Vip.Preempt;
            if (machine.EffectivePriority != priority)
                stepper.Step(machine, RedundancyEvent.PriorityChanged(machine.EffectivePriority, isPlanned: false));
        }
    }
}

/// <summary>The state that <see cref="UplinkMonitor"/> keeps for one interface. Times are in ticks.</summary>
internal sealed class UplinkState
{
    /// <summary>When a gateway last replied, or was probed.</summary>
    public long CheckedAt { get; set; }

    public int Unanswered { get; set; }

    public long LostUntil { get; set; }

    /// <summary>True while the priorities are lowered.</summary>
    public bool IsLost { get; set; }

    public void OnReply(long now)
    {
        CheckedAt = now;
        Unanswered = 0;
    }
}
