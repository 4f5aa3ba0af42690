using HaActors.Net.Redundancy.Runtime.Timing;

namespace HaActors.Net.Redundancy.Runtime.Heartbeats;

/// <summary>
/// Extends Master_Down_Interval (RFC 9568 section 6.1) by the time that a bond needs to change its port, during which no advert arrives.
/// The Master is assumed to have a bond like this node's. Redundancy thread only.
/// </summary>
internal static class BondGrace
{
    /// <summary>Handles an expired Master_Down_Timer. Returns true if the timer was restarted.</summary>
    public static bool TryDeferTakeover(VipMachine machine, TimerTable timers, long now)
    {
        var state = machine.State;
        if (machine.Link.FailoverTime == 0
            || state is not { State: VipState.Backup, FastTakeoverReason: FastTakeoverReason.None, Master.IsNone: false })
        {
            return false;
        }

        var interval = machine.Parameters.UnthrottledInterval(state.MasterAdverInterval);
        var usual = machine.Parameters.MasterDownInterval(state.Priority, interval);
        var due = machine.LastAdvertAt + ((usual + machine.Link.FailoverTime) * Ticks.PerMicrosecond);
        if (now >= due)
            return false;
        timers.Start(machine.Slot, RedundancyTimer.MasterDown, due);
        return true;
    }
}
