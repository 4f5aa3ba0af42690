using HaActors.Net.Redundancy.Runtime.Timing;

namespace HaActors.Net.Redundancy.Runtime;

/// <summary>
/// Lowers the priority of the VIPs for which this node is Master to <see cref="OwnerPriority.Isolated"/> after a stall of a second or
/// more. A successor that took over meanwhile has the clients by now, and must not be preempted without a handover. Runs on
/// the redundancy thread.
/// </summary>
internal sealed class StallDemotion(VipTable vips, VipStepper stepper)
{
    // How long the lowered priority lasts. A node that has taken over replies as soon as it receives a lower-priority advert, so the
    // demotion only has to outlast a few lost frames.
    private static readonly long Duration = Ticks.PerSecond;

    private long _restoreAt = TimerTable.Never;

    public void Demote(long now)
    {
        _restoreAt = now + Duration;
        SetStalled(true);
    }

    /// <summary>
    /// Restores the priority of the VIPs for which this node is still Master. A VIP that another node took over keeps the lowered priority
    /// until the cluster's placement plan next sets it.
    /// </summary>
    public void RestoreIfDue(long now)
    {
        if (now < _restoreAt)
            return;
        _restoreAt = TimerTable.Never;
        SetStalled(false);
    }

    private void SetStalled(bool wasStalled)
    {
        for (var slot = 0; slot < vips.BySlot.Count; slot++)
        {
            if (vips.BySlot[slot] is not { State.State: VipState.Master, IsClosing: false } machine)
                continue;
            machine.WasStalled = wasStalled;
            stepper.Step(machine, RedundancyEvent.PriorityChanged(machine.EffectivePriority, false));
        }
    }
}
