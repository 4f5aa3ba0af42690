using HaActors.Net.Redundancy.Runtime.Timing;
using HaActors.Net.Wire;

namespace HaActors.Net.Redundancy.Runtime.Addresses;

/// <summary>
/// Detects other hosts that claim an address that this node holds as Master or believes to be unowned. Redundancy thread only.
/// </summary>
internal sealed class AddressConflictDetector(VipTable vips, VipStepper stepper, Announcer announcer, Notifier notifier)
{
    /// <summary>How long another host's claim to an address counts as a conflict, unless a probe confirms it again.</summary>
    public static readonly long ClaimTimeout = Ticks.PerSecond * 3;

    /// <summary>
    /// Delay before reacting when another host claims a VIP address by ARP or NDP, in microseconds. A preempting node claims the address
    /// just before it sends its advert, and that advert makes this node yield within the delay.
    /// </summary>
    private const long Grace = 10_000;

    // Claims are ignored for this long after a takeover. Frames from the previous owner may still arrive, and a burst of announcements is
    // in progress anyway.
    private static readonly long MoveGrace = Ticks.PerSecond / 10;

    // Two hosts that counter each other's announcements must not flood the segment. RFC 5227 section 2.4 specifies 10 s for hosts.
    private static readonly long DefendInterval = Ticks.PerSecond;

    private static readonly long ProbeInterval = Ticks.PerSecond;

    private long _nextProbe;

    /// <summary>Called when another host claims an address that this node holds.</summary>
    public Action Claimed { get; init; } = () => { };

    /// <summary>Probes addresses with a recent conflict, so that status shows the other host for as long as it replies.</summary>
    public void ProbeConflicts(long now)
    {
        if (now < _nextProbe)
            return;

        _nextProbe = now + ProbeInterval;
        for (var slot = 0; slot < vips.BySlot.Count; slot++)
        {
            if (vips.BySlot[slot] is not { State.State: VipState.Master } machine)
                continue;
            if (machine.HasUnprobedAddress && now - machine.Since > MoveGrace)
            {
                machine.HasUnprobedAddress = false;
                machine.ConflictSuspectedAt = now;
            }

            var lastSeenAt = Math.Max(machine.ClaimedAt, machine.ConflictSuspectedAt);
            if ((lastSeenAt > machine.Since && now - lastSeenAt < ClaimTimeout) || NewVipGuard.HasOtherHolder(machine, now))
                announcer.ProbeHolders(machine);
        }
    }

    /// <summary>
    /// Starts a timer when another host claims an address. When it expires, the claim is reported and countered by an announcement, unless
    /// an advert from that host has arrived.
    /// </summary>
    public void OnClaim(EngineLink link, in AddressClaim claim)
    {
        var now = vips.Now;
        if (link.IsOwnAddress(claim.Address) && !claim.ReplyTo.IsNone && AddressProbe.ShowsHolder(claim))
            link.ProxyMac = claim.Mac;
        var isFromHolder = AddressProbe.ShowsHolder(claim) && claim.Mac != link.ProxyMac;
        for (var slot = 0; slot < vips.BySlot.Count; slot++)
        {
            if (vips.BySlot[slot] is { State: { State: VipState.Backup, Master.IsNone: true } } listener
                && listener.Link == link
                && listener.HasAddress(claim.Address))
            {
                if (isFromHolder)
                    listener.Holder = (claim, now);
                stepper.Step(listener, RedundancyEvent.From(RedundancyEventKind.AddressAnswered));
            }

            if (vips.BySlot[slot] is not { State.State: VipState.Master } machine || machine.Link != link
                || !machine.HasAddress(claim.Address) || claim.Mac == machine.Mac || now - machine.Since < MoveGrace)
            {
                continue;
            }

            // Proxy ARP answers announcements too. Probes tell it from a host that has the address.
            if (claim.AnswersAnnouncement)
            {
                machine.ConflictSuspectedAt = now;
                continue;
            }

            // A reply to this node's own probe reaches no other host, so record the conflict without announcing the address again.
            if (AddressProbe.IsReply(claim, link))
            {
                if (isFromHolder)
                    (machine.Conflict, machine.ClaimedAt) = (claim, now);
                else if (now - machine.JoinedAt < ClaimTimeout)
                    machine.ConflictSuspectedAt = now;
                continue;
            }

            Claimed();
            if (now < machine.QuietUntil)
                continue;
            machine.QuietUntil = now + DefendInterval;
            machine.Conflict = claim;
            AnnouncementDelay.OnClaim(machine, claim.Mac, now);
            vips.Timers.Start(machine.Slot, RedundancyTimer.Claim, now + Grace * Ticks.PerMicrosecond);
        }
    }

    /// <summary>Reports an address conflict if the other host's claim was not followed by an advert.</summary>
    public void ReportConflict(VipMachine machine)
    {
        if (machine.State.State != VipState.Master || IsTransientConflict(machine))
            return;
        machine.ClaimedAt = vips.Now;
        notifier.Post(Notification.ForConflict(machine, machine.ClaimedAt));
    }

    /// <summary>
    /// True if adverts show that another node took the address briefly, for example while this owner was stalled. One of the two nodes then
    /// yields within an interval. If the adverts continue, the other node does not receive ours, and the conflict must be reported.
    /// </summary>
    private bool IsTransientConflict(VipMachine machine) =>
        machine.LastAdvertAt > machine.Since
        && vips.Now - machine.LastAdvertAt < DefendInterval
        && vips.Now - machine.ContestedSince < DefendInterval;
}
