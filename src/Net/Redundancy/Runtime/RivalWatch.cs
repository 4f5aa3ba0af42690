using HaActors.Net.Wire;

namespace HaActors.Net.Redundancy.Runtime;

/// <summary>Watches for other machines that claim an address which this node holds as Master, or which it could take for nobody's. Belongs to the redundancy thread.</summary>
internal sealed class RivalWatch(VipTable vips, VipStepper stepper, Announcer announcer, Notifier notifier)
{
    /// <summary>How long a claim counts unless a probe confirms it.</summary>
    public static readonly long ClaimTimeout = Ticks.PerSecond * 3;

    /// <summary>
    /// From a claim to what is done about it, microseconds: a node that takes the address over by rule claims it just before its
    /// advert, which makes this one yield in that time.
    /// </summary>
    private const long Grace = 10_000;

    // Frames of the former owner may still come in after a takeover, and a burst of announcements is under way anyway.
    private static readonly long MoveGrace = Ticks.PerSecond / 10;

    // Two machines that answer each other's announcements must not flood the segment; RFC 5227 section 2.4 has 10 s for hosts.
    private static readonly long DefendInterval = Ticks.PerSecond;

    private static readonly long ProbeInterval = Ticks.PerSecond;

    private long _nextProbe;

    /// <summary>
    /// Probes the addresses for which there is a recent sign of a rival, so that status shows it for as long as it replies. Other addresses are not
    /// probed, because a proxy ARP router would reply for them too.
    /// </summary>
    public void Probe(long now)
    {
        if (now < _nextProbe)
            return;

        _nextProbe = now + ProbeInterval;
        for (var slot = 0; slot < vips.BySlot.Count; slot++)
        {
            if (vips.BySlot[slot] is { State.State: VipState.Master } machine
                && Math.Max(machine.ClaimedAt, machine.MismatchAt) is var sign && sign > machine.Since && now - sign < ClaimTimeout)
            {
                machine.ProbedAt = now;
                announcer.AskOwner(machine);
            }
        }
    }

    /// <summary>Starts the timer after which a claim that no advert has explained is told and countered.</summary>
    public void Take(EngineLink link, in AddressClaim claim)
    {
        var now = Ticks.Now;
        for (var slot = 0; slot < vips.BySlot.Count; slot++)
        {
            if (vips.BySlot[slot] is { State: { State: VipState.Backup, Master.IsNone: true } } listener && listener.Link == link && listener.Has(claim.Address))
                stepper.Step(listener, RedundancyEvent.Of(RedundancyEventKind.AddressAnswered));
            if (vips.BySlot[slot] is not { State.State: VipState.Master } machine || machine.Link != link || !machine.Has(claim.Address)
                || claim.Mac == machine.Mac || now - machine.Since < MoveGrace)
            {
                continue;
            }

            // Only this node receives the reply to its probe, so there is nothing to counter.
            if (!claim.AnswerTo.IsNone && link.IsOwn(claim.AnswerTo) && now - machine.ProbedAt < ProbeInterval)
            {
                (machine.Rival, machine.ClaimedAt) = (claim, now);
                continue;
            }

            if (now < machine.QuietUntil)
                continue;
            machine.QuietUntil = now + DefendInterval;
            machine.Rival = claim;
            vips.Timers.Start(machine.Slot, RedundancyTimer.Claim, now + Grace * Ticks.PerMicrosecond);
        }
    }

    /// <summary>Tells of a rival whose claim no advert has explained.</summary>
    public void Report(VipMachine machine)
    {
        if (machine.State.State != VipState.Master || IsBeingSettled(machine))
            return;
        machine.ClaimedAt = Ticks.Now;
        notifier.Post(Notification.Claim(machine, machine.ClaimedAt));
    }

    /// <summary>
    /// Another node took the address for a moment, as of an owner that was held up, and its adverts say so: one of the two yields within an interval. If
    /// the adverts go on, it does not hear this node, and somebody has to know.
    /// </summary>
    private static bool IsBeingSettled(VipMachine machine) =>
        machine.HeardAt > machine.Since && Ticks.Now - machine.HeardAt < DefendInterval && Ticks.Now - machine.ContestedSince < DefendInterval;
}
