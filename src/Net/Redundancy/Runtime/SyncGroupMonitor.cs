using HaActors.Net.Redundancy.Runtime.Timing;

namespace HaActors.Net.Redundancy.Runtime;

/// <summary>
/// Keeps the VIPs of a sync group (keepalived's vrrp_sync_group) on one node. If one VIP of a group cannot run on this node, the others
/// leave the election too. This node does not take over a VIP on a timeout while the owner of another VIP in the group is still
/// advertising. Redundancy thread only.
/// </summary>
internal sealed class SyncGroupMonitor(VipTable vips, VipStepper stepper)
{
    // The minimum time by which a takeover is deferred, because two interfaces detect the same failure at slightly different times.
    private static readonly long MinWait = Ticks.PerSecond / 200;

    /// <summary>Checks whether all VIPs of each group can run. Call at the end of each pass.</summary>
    public void Poll()
    {
        foreach (var group in vips.SyncGroups)
        {
            var unavailable = 0;
            foreach (var machine in group)
                unavailable += IsUnavailable(machine) ? 1 : 0;
            foreach (var machine in group)
            {
                var isHeldBack = unavailable > (IsUnavailable(machine) ? 1 : 0);
                if (isHeldBack != machine.IsHeldBack)
                    SetHeldBack(machine, group, isHeldBack);
            }
        }
    }

    /// <summary>
    /// Defers the takeover of a VIP whose owner is silent until the other VIPs of its sync group can be taken over too. Returns true if the
    /// timer was restarted.
    /// </summary>
    public bool TryDeferTakeover(VipMachine machine, long now)
    {
        if (machine.Vip.Together is null
            || machine.State
                is not
                {
                    State: VipState.Backup,
                    FastTakeoverReason: FastTakeoverReason.None or FastTakeoverReason.Succeeding,
                    Master.IsNone: false,
                })
        {
            return false;
        }

        foreach (var group in vips.SyncGroups)
        {
            if (Array.IndexOf(group, machine) < 0)
                continue;
            foreach (var other in group)
            {
                if (other == machine || !IsOwnerAlive(other, now))
                    continue;
                vips.Timers.Start(machine.Slot, RedundancyTimer.MasterDown, now + Math.Max(MinWait, (now - machine.LastAdvertAt) / 8));
                return true;
            }
        }

        return false;
    }

    private static bool IsOwnerAlive(VipMachine machine, long now)
    {
        if (machine.State is not { State: VipState.Backup, FastTakeoverReason: FastTakeoverReason.None, Master.IsNone: false } state)
            return false;
        return (now - machine.LastAdvertAt) / Ticks.PerMicrosecond
            < machine.Parameters.MasterDownInterval(state.Priority, state.MasterAdverInterval) * 3 / 4;
    }

    // A new VIP gets its virtual MAC link within milliseconds. That wait must not fault the running VIPs of its group.
    private static bool IsUnavailable(VipMachine machine) =>
        !machine.IsReadyExceptForVirtualLink
        || machine.HasVirtualLinkFailed
        || machine.State is { State: VipState.Initialize, Cause: TransitionCause.AddressFailed };

    private void SetHeldBack(VipMachine machine, VipMachine[] group, bool isHeldBack)
    {
        machine.IsHeldBack = isHeldBack;
        if (isHeldBack)
        {
            foreach (var other in group)
            {
                if (other != machine && IsUnavailable(other))
                    machine.Reason = $"{other.Vip.Name}, in the same together group, cannot run on this node";
            }

            stepper.Step(machine, RedundancyEvent.From(RedundancyEventKind.Fault));
        }
        else if (machine.CanRun)
        {
            stepper.Step(machine, RedundancyEvent.From(RedundancyEventKind.FaultCleared));
        }
    }
}
