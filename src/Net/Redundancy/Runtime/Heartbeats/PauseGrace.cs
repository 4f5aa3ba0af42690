using HaActors.Net.Model.Vips;
using HaActors.Net.Redundancy.Runtime.Timing;

namespace HaActors.Net.Redundancy.Runtime.Heartbeats;

/// <summary>Waits out a pause of the Master where a takeover would reset its connections. Redundancy thread only.</summary>
internal static class PauseGrace
{
    // Keeps the Backups in the order of their priorities. In microseconds.
    private const long SkewInterval = 100_000;

    /// <summary>Handles an expired Master_Down_Timer. Returns true if the timer was restarted.</summary>
    public static bool TryDeferTakeover(VipMachine machine, TimerTable timers, long now)
    {
        var state = machine.State;
        var due = machine.LastAdvertAt + machine.Link.PauseTolerance;
        if (now >= due
            || state is not { State: VipState.Backup, FastTakeoverReason: FastTakeoverReason.None or FastTakeoverReason.Succeeding }
            || machine is { Vip.Protocol: RedundancyProtocol.Vrrp3, Parameters.ThrottledInterval: 0 }
            || !machine.Link.IsPeer(state.Master))
        {
            return false;
        }

        var skew = VrrpTimers.SkewTime(state.Priority, SkewInterval) * Ticks.PerMicrosecond;
        timers.Start(machine.Slot, RedundancyTimer.MasterDown, due + skew);
        return true;
    }
}
