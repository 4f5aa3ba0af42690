using HaActors.Net.Redundancy.Runtime.Addresses;
using HaActors.Net.Redundancy.Runtime.Heartbeats;
using HaActors.Net.Redundancy.Runtime.Timing;

namespace HaActors.Net.Redundancy.Runtime;

/// <summary>
/// Keeps the outage of this node's link from moving a VIP. Behind a pulled cable, a restarting switch or a blocking port, the owner's
/// silence proves nothing. The outage therefore limits the priority until an owner is heard, or until frames have arrived for the
/// protocol's timeout. The actors would react too late when two owners meet. Redundancy thread only.
/// </summary>
internal sealed class LinkOutageMonitor(VipTable vips, VipStepper stepper, Announcer announcer)
{
    // The spanning tree blocks a port for twice its forward delay of 15 s (IEEE 802.1D).
    private static readonly long MaxBlockingTime = 35 * Ticks.PerSecond;

    // A more recent takeover may be a result of the outage, because Linux reports a lost carrier up to a second late.
    private static readonly long MinOwnership = 2 * Ticks.PerSecond;

    // An isolation ends only some time after the first frame has arrived.
    private static readonly long IsolationLag = Ticks.PerSecond * 3 / 2;

    // The time in which an owner that was isolated restores its priority.
    private static readonly long RecoveryTime = Ticks.PerSecond / 2;
    private static readonly long RetryInterval = Ticks.PerSecond / 10;

    /// <summary>Call it after the link changes and frames of a pass, and before its timers.</summary>
    public void Poll(long now)
    {
        var isAnyLinkSilent = false;
        foreach (var link in vips.Links)
            isAnyLinkSilent |= IsClosed(link, now) || link.Isolation.IsIsolated;
        for (var slot = 0; slot < vips.BySlot.Count; slot++)
        {
            if (vips.BySlot[slot] is not { IsClosing: false } machine)
                continue;
            var isCutOff = isAnyLinkSilent && IsGroupCutOff(machine, now);
            if (isCutOff || machine.Outage.IsOpen)
                Update(machine, isCutOff, now);
            else
                machine.Outage.WasOwner = IsEstablishedOwner(machine, now);
        }
    }

    /// <summary>Restarts Master_Down_Timer of a standby that must wait for the owner, and returns true in that case.</summary>
    public bool TryDeferTakeover(VipMachine machine, long now)
    {
        if (!machine.Outage.AwaitsOwner || machine.State.FastTakeoverReason != FastTakeoverReason.None)
            return false;
        // Only a gateway is sure to show when the port opens. Without one, the clients may be waiting for an announcement.
        var isBlocked = IsolationDetector.CanProbeGateway(machine.Link) && now < machine.Outage.BlockedUntil;
        if (machine.Outage.ReconnectedAt is null && !isBlocked)
            return false;
        // Without a lost carrier or a returning peer, the gateway may have failed together with the owner, as two guests of one host do.
        if (machine.Outage.BlockedUntil < machine.Outage.BeganAt && !HearsPeer(machine.Link, now))
            return false;
        vips.Timers.Start(machine.Slot, RedundancyTimer.MasterDown, now + RetryInterval);
        return true;
    }

    /// <summary>Restarts Master_Down_Timer while the owner is being upgraded and keeps the VIP, and returns true in that case.</summary>
    public bool TryDeferForUpgrade(VipMachine machine, long now)
    {
        if (vips.RelayProofs.GetValueOrDefault(machine.Vip.Name) is not { IsReserved: true })
            return false;
        vips.Timers.Start(machine.Slot, RedundancyTimer.MasterDown, now + RetryInterval);
        return true;
    }

    /// <summary>True without a carrier, and after its return while the switch port may still be blocking.</summary>
    public static bool IsClosed(EngineLink link, long now) =>
        !link.IsUp || (link.HeardAt < link.UpAt && now - link.UpAt < MaxBlockingTime);

    // The actors keep the priority of an isolated node that still has clients.
    private static bool IsCutOff(VipMachine machine, long now) =>
        machine.Link.Peers.Count + machine.Link.FormerPeers.Count > 0
        && (IsClosed(machine.Link, now) || (machine.Link.Isolation.IsIsolated && machine.PlannedPriority <= OwnerPriority.Deaf));

    private static bool HearsPeer(EngineLink link, long now)
    {
        foreach (var peer in link.Peers)
        {
            if (!peer.IsSilent(now / Ticks.PerMicrosecond))
                return true;
        }

        return false;
    }

    private static bool IsEstablishedOwner(VipMachine machine, long now) => machine.State.State == VipState.Master
        && (machine.Outage.WasOwner || machine.State.Cause == TransitionCause.Preempted || now - machine.Since > MinOwnership);

    /// <summary>A peer whose link returns within the timeout needs that time again before it claims the VIP.</summary>
    private static bool HasWaited(VipMachine machine, long reconnectedAt, long now)
    {
        var timeout = Ticks.From(TakeoverPolicy.MaxTimeout(machine.Vip)) + RecoveryTime;
        var since = reconnectedAt;
        foreach (var peer in machine.Link.Peers)
            since = Math.Max(since, Math.Min(peer.HeardSince * Ticks.PerMicrosecond, reconnectedAt + timeout));
        return now - since >= timeout;
    }

    private bool IsGroupCutOff(VipMachine machine, long now)
    {
        foreach (var group in machine.Vip.Together is null ? [] : vips.SyncGroups)
        {
            foreach (var other in group[0].Vip.Together == machine.Vip.Together ? group : [])
            {
                if (IsCutOff(other, now))
                    return true;
            }
        }

        return IsCutOff(machine, now);
    }

    private void Update(VipMachine machine, bool isCutOff, long now)
    {
        var outage = machine.Outage;
        var priority = machine.EffectivePriority;
        var wasWaiting = outage.AwaitsOwner;
        if (!outage.IsOpen)
            outage.BeganAt = now;
        if (IsClosed(machine.Link, now))
            outage.BlockedUntil = now + IsolationLag;
        outage.ReconnectedAt = isCutOff ? null : outage.ReconnectedAt ?? now;
        var hasHeardOwner = machine.State.State == VipState.Backup && machine.LastHealthyAdvertAt > Math.Max(machine.Since, outage.BeganAt);
        outage.WasOwner &= !hasHeardOwner;
        outage.IsOpen = outage.ReconnectedAt is not { } at || !(hasHeardOwner || HasWaited(machine, at, now));
        outage.AwaitsOwner = outage is { IsOpen: true, WasOwner: false } && vips.DecideTakeover(machine).IsHarmful();
        if (machine.EffectivePriority != priority)
            stepper.Step(machine, RedundancyEvent.PriorityChanged(machine.EffectivePriority, isPlanned: false));
        if (wasWaiting && !outage.AwaitsOwner && machine.State.State == VipState.Master)
            announcer.Announce(machine);
    }
}
