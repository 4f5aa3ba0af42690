using HaActors.Net.Redundancy.Runtime.Timing;
using HaActors.Net.Wire;

namespace HaActors.Net.Redundancy.Runtime.Heartbeats;

/// <summary>
/// Extends Master_Down_Interval (RFC 9568 section 6.1) while the Master's heartbeats arrive with gaps. At 30 % loss three adverts in a row
/// are lost every few seconds, and each needless takeover resets connections of a healthy owner. Redundancy thread only.
/// </summary>
internal static class LossyLinkGrace
{
    // The longest extension, in microseconds; ten adverts at the default interval. There must be a limit, because a live Master may have
    // released the VIP with an advert that was lost.
    private const long MaxExtension = 500_000;

    /// <summary>Handles an expired Master_Down_Timer. Returns true if the timer was restarted.</summary>
    public static bool TryDeferTakeover(VipMachine machine, TimerTable timers, long now)
    {
        var state = machine.State;
        var timeout = machine.Parameters.MasterDownInterval(state.Priority, state.MasterAdverInterval) + MaxExtension;
        if (state is not { State: VipState.Backup, FastTakeoverReason: FastTakeoverReason.None or FastTakeoverReason.Suspecting }
            || (now - machine.LastAdvertAt) / Ticks.PerMicrosecond >= timeout
            || !IsAliveAndLossy(machine.Link, state.Master, now / Ticks.PerMicrosecond))
        {
            return false;
        }

        timers.Start(machine.Slot, RedundancyTimer.MasterDown, now + (PeerFailureDetector.HeartbeatInterval * Ticks.PerMicrosecond));
        return true;
    }

    private static bool IsAliveAndLossy(EngineLink link, WireAddress master, long nowMicroseconds)
    {
        foreach (var peer in link.Peers)
        {
            if (peer.HasAddress(master) && peer.IsLossy(nowMicroseconds) && !peer.IsSilent(nowMicroseconds))
                return true;
        }

        return false;
    }
}
