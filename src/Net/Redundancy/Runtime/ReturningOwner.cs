using HaActors.Net.Redundancy.Runtime.Timing;

namespace HaActors.Net.Redundancy.Runtime;

/// <summary>
/// Gives an owner that was cut off, and has not been replaced, the time to notice its return. Its first adverts still offer the VIP, which
/// would move away and back. An owner that only receives nothing has sent heartbeats all along, and is replaced at once.
/// </summary>
internal static class ReturningOwner
{
    // The owner restores its priority once its peers' heartbeats are proven, after about 0.2 s.
    private static readonly long RecoveryTime = Ticks.PerSecond * 4 / 10;

    // An advert can precede the first heartbeat by one heartbeat interval.
    private static readonly long HeartbeatDelay = Ticks.PerSecond * 3 / 100;

    /// <summary>Restarts Master_Down_Timer if the owner has just returned, and returns true in that case.</summary>
    public static bool TryDeferPreemption(VipTable vips, VipMachine machine, long now)
    {
        if (machine.State is not { FastTakeoverReason: FastTakeoverReason.Preempting, MasterPriority: OwnerPriority.Deaf })
            return false;

        // Frequent adverts without heartbeats must not prolong the wait for ever.
        var until = machine.LastAdvertAt + Math.Min(HeartbeatDelay, Ticks.From(machine.Vip.AdvertInterval) / 2);
        foreach (var peer in machine.Link.Peers)
        {
            if (!peer.HasAddress(machine.State.Master) || peer.IsSilent(now / Ticks.PerMicrosecond))
                continue;

            // An offer that began after the return shows a new fault.
            var returnedAt = peer.HeardSince * Ticks.PerMicrosecond;
            if (machine.LastHealthyAdvertAt > returnedAt - HeartbeatDelay)
                return false;
            until = returnedAt + RecoveryTime;
        }

        if (until <= now)
            return false;
        vips.Timers.Start(machine.Slot, RedundancyTimer.MasterDown, until);
        return true;
    }
}
