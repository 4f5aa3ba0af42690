using HaActors.Net.Redundancy.Runtime.Timing;

namespace HaActors.Net.Redundancy.Runtime;

/// <summary>Delays VIPs after process start (keepalived's vrrp_startup_delay). Redundancy thread only.</summary>
internal sealed class StartDelay(VipTable vips, VipStepper stepper, Notifier notifier)
{
    private readonly long _started = vips.Now;

    /// <summary>When the next VIP may join the election; <see cref="TimerTable.Never"/> if none is waiting.</summary>
    public long Next { get; private set; } = TimerTable.Never;

    /// <summary>Delays a VIP for the rest of its startup delay. A VIP opened after that time starts immediately.</summary>
    public void Begin(VipMachine machine)
    {
        var until = _started + (long)(machine.Vip.StartupDelay.TotalSeconds * Ticks.PerSecond);
        if (until <= vips.Now)
            return;
        machine.DelayedUntil = until;
        Next = Math.Min(Next, until);
        notifier.Log(RedundancyLog.StartDelayed, machine.Vip.Name, machine.Vip.StartupDelay.TotalSeconds);
    }

    /// <summary>Starts the VIPs whose delay has elapsed.</summary>
    public void Poll()
    {
        var now = vips.Now;
        if (now < Next)
            return;
        Next = TimerTable.Never;
        foreach (var machine in vips.All)
        {
            if (machine.DelayedUntil > now)
                Next = Math.Min(Next, machine.DelayedUntil);
            else if (machine.DelayedUntil != 0)
                Start(machine, now);
        }
    }

    private void Start(VipMachine machine, long now)
    {
        machine.DelayedUntil = 0;
        stepper.CausedAt = now;
        if (machine is { CanRun: true, IsClosing: false })
            stepper.Step(machine, RedundancyEvent.From(RedundancyEventKind.Startup));
    }
}
