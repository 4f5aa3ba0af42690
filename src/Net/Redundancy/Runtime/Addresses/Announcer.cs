using System.Numerics;
using HaActors.Net.Link;
using HaActors.Net.Redundancy.Runtime.Timing;
using HaActors.Net.Wire;

namespace HaActors.Net.Redundancy.Runtime.Addresses;

/// <summary>Announces a Master's addresses to its neighbours and verifies that they have learned them. Redundancy thread only.</summary>
internal sealed class Announcer(VipTable vips, Notifier notifier)
{
    // A series of events, such as a rival's adverts, must not use up the budget in its first moments.
    private static readonly long Spacing = Ticks.PerSecond / 4;

    private readonly byte[] _frame = new byte[PcapLinkPort.MaxFrameLength];

    /// <summary>One round of gratuitous ARP and unsolicited neighbour advertisements.</summary>
    /// <param name="isBurst">True for the rounds of a takeover, which have their own interval.</param>
    public void Announce(VipMachine machine, bool isBurst = false)
    {
        if (AnnouncementDelay.AppliesTo(machine, vips.Now))
        {
            // The end of an isolation causes an announcement of its own.
            if (vips.Now < machine.AnnounceAfter)
                vips.Timers.Start(machine.Slot, RedundancyTimer.DelayedGarp, machine.AnnounceAfter);
            return;
        }

        var link = machine.Link;
        var now = vips.Now;
        var isRecent = now - machine.AnnouncedAt < Spacing;
        if (!link.Arp.TrySpend(isRecent && !isBurst ? ArpUse.Optional : ArpUse.Urgent, machine.V4Count, now))
        {
            vips.Timers.Start(machine.Slot, RedundancyTimer.DelayedGarp, now + ArpBudget.RetryDelay);
            return;
        }

        // Requests are the standard form (RFC 5227 section 3). A few devices learn only from replies, so a series begins with both.
        var addsReply = now - machine.AnnouncedAt > Ticks.PerSecond && link.Arp.TrySpend(ArpUse.Repetition, machine.V4Count, now);
        machine.AnnouncedAt = now;
        foreach (var address in machine.AllAddresses)
        {
            var on = machine.LinkOf(address);
            var mac = on == link ? machine.Mac : on.Mac;
            if (address.Address.IsV6)
            {
                on.Port.Send(_frame.AsSpan(0, NeighbourAdvert.WriteUnsolicited(_frame, mac, address.Address, on.IsRouter)));
                continue;
            }

            on.Port.Send(_frame.AsSpan(0, ArpFrame.WriteGratuitous(_frame, ArpFrame.Request, mac, address.Address.V4)));
            if (addsReply)
                on.Port.Send(_frame.AsSpan(0, ArpFrame.WriteGratuitous(_frame, ArpFrame.Reply, mac, address.Address.V4)));
        }
    }

    /// <summary>
    /// Probes the segment for an owner of the VIP's addresses when joining the election. The owner's next advert may not arrive before this
    /// node would take over.
    /// </summary>
    public void ProbeOwner(VipMachine machine)
    {
        var link = machine.Link;
        link.Arp.Spend(machine.V4Count, vips.Now);
        foreach (var (_, address, _) in machine.Addresses)
        {
            if (link.SelectSource(address.IsV6) is { IsNone: false } source)
            {
                link.Port.Send(_frame.AsSpan(0, address.IsV6
                    ? NeighbourAdvert.WriteMulticastSolicitation(_frame, link.Mac, source, address)
                    : ArpFrame.WriteRequest(_frame, link.Mac, source.V4, MacAddress.Broadcast, address.V4)));
            }
        }
    }

    /// <summary>Sends an <see cref="AddressProbe"/> for each address, after one for this node's own, which exposes a proxy.</summary>
    public void ProbeHolders(VipMachine machine)
    {
        var link = machine.Link;
        if (machine.V4Count > 0 && link.SelectSource(v6: false) is { IsNone: false } own)
        {
            link.Arp.Spend(machine.V4Count + 1, vips.Now);
            SendAddressProbe(link, own);
        }

        foreach (var (_, address, _) in machine.Addresses)
        {
            if (address.IsV4 || !link.LinkLocal.IsNone)
                SendAddressProbe(link, address);
        }
    }

    /// <summary>Restarts a timer whose frames must wait for the <see cref="ArpBudget"/>, and returns true in that case.</summary>
    public bool TryDefer(VipMachine machine, RedundancyTimer timer, long now)
    {
        if (timer == RedundancyTimer.Verify && (machine.Unsent & machine.Unanswered) != 0)
            SendProbes(machine);
        else if (timer != RedundancyTimer.GarpRound || machine.Link.Arp.Allows(ArpUse.Repetition, machine.V4Count, now))
            return false;

        vips.Timers.Start(machine.Slot, timer, now + ArpBudget.RetryDelay);
        return true;
    }

    /// <summary>
    /// Restarts Master_Down_Timer if a preemption could not be announced yet, and returns true in that case. The owner serves meanwhile. It
    /// would otherwise yield while the clients still send to it.
    /// </summary>
    public bool TryDeferPreemption(VipMachine machine, long now)
    {
        if (machine.State.FastTakeoverReason != FastTakeoverReason.Preempting)
            return false;

        var allowedAt = machine.Link.Arp.Allows(ArpUse.Urgent, machine.V4Count, now) ? machine.AnnounceAfter : now + ArpBudget.RetryDelay;
        if (allowedAt <= now)
            return false;

        vips.Timers.Start(machine.Slot, RedundancyTimer.MasterDown, allowedAt);
        return true;
    }

    /// <summary>Looks up the neighbours on the first call. Later calls probe those that have not replied.</summary>
    public void ProbeNeighbours(VipMachine machine)
    {
        if (machine.State.ProbesLeft == machine.Parameters.Garp.Verify - 1)
        {
            (machine.Probes, machine.Unanswered) = ([], 0);
            notifier.Post(machine.FindNeighbours);
            return;
        }

        machine.Unsent = machine.Unanswered;
        SendProbes(machine);
    }

    /// <summary>Stores and sends the probes of a new Master.</summary>
    public void StartProbes(VipMachine machine, NeighbourProbe[] probes)
    {
        if (machine.State.State != VipState.Master)
            return;
        machine.Probes = probes;
        machine.Unanswered = probes.Length == NeighbourProbe.MaxPerVip ? ulong.MaxValue : (1ul << probes.Length) - 1;
        machine.Unsent = machine.Unanswered;
        SendProbes(machine);
    }

    /// <summary>
    /// Handles a probe reply that is addressed to our MAC address, which proves that the sender has learned where the VIP address is.
    /// </summary>
    /// <param name="destination">The reply's destination MAC address.</param>
    public void OnProbeReply(EngineLink link, in AddressClaim reply, MacAddress destination)
    {
        for (var slot = 0; slot < vips.BySlot.Count; slot++)
        {
            if (vips.BySlot[slot] is not { Unanswered: not 0 } machine || machine.Link != link || machine.Mac != destination)
                continue;
            for (var left = machine.Unanswered; left != 0; left &= left - 1)
            {
                var bit = BitOperations.TrailingZeroCount(left);
                var probe = machine.Probes[bit];
                if (probe.Address == reply.ReplyTo && probe.Neighbour.Address == reply.Address)
                    machine.Unanswered &= ~(1ul << bit);
            }
        }
    }

    /// <summary>
    /// Reports gateways that did not reply to the probes. Other neighbours are not reported, because they come and go, whereas a silent
    /// gateway may cut off all clients behind it.
    /// </summary>
    public void ReportSilentGateways(VipMachine machine)
    {
        for (var left = machine.Unanswered; left != 0; left &= left - 1)
        {
            var probe = machine.Probes[BitOperations.TrailingZeroCount(left)];
            if (!probe.Neighbour.IsGateway)
                continue;
            notifier.Post(Notification.ForSilentGateway(machine, probe, vips.Now));
            machine.Link.Isolation.IsSuspected = true;
        }

        machine.Unanswered = 0;
    }

    private void SendAddressProbe(EngineLink link, WireAddress target) =>
        link.Port.Send(_frame.AsSpan(0, AddressProbe.Write(_frame, link.Mac, link.LinkLocal, target)));

    /// <summary>
    /// Sends the probes of the current round. A retry also repeats the announcement, because some hosts update their neighbour cache only
    /// from an announcement. A peer that has not replied is usually the lost owner, and gets no retry.
    /// </summary>
    private void SendProbes(VipMachine machine)
    {
        if (AnnouncementDelay.AppliesTo(machine, vips.Now))
            machine.Unsent = 0;

        var link = machine.Link;
        var isRetry = machine.State.ProbesLeft < machine.Parameters.Garp.Verify - 1;
        for (machine.Unsent &= machine.Unanswered; machine.Unsent != 0; machine.Unsent &= machine.Unsent - 1)
        {
            var (neighbour, address) = machine.Probes[BitOperations.TrailingZeroCount(machine.Unsent)];
            if (isRetry && !neighbour.IsGateway && link.IsPeer(neighbour.Address))
                continue;
            // A node that receives nothing needs the rest of its budget to find that out.
            var isUrgent = neighbour.IsGateway && !(isRetry && link.Isolation.LacksReplies);
            if (address.IsV4 && !link.Arp.TrySpend(isUrgent ? ArpUse.Urgent : ArpUse.Repetition, isRetry ? 2 : 1, vips.Now))
                return;

            if (isRetry)
            {
                link.Port.Send(_frame.AsSpan(0, address.IsV6
                    ? NeighbourAdvert.WriteUnsolicited(_frame, machine.Mac, address, link.IsRouter, neighbour.Mac)
                    : ArpFrame.WriteGratuitous(_frame, ArpFrame.Reply, machine.Mac, address.V4, neighbour.Mac)));
            }
            link.Port.Send(_frame.AsSpan(0, address.IsV6
                ? NeighbourAdvert.WriteUnicastSolicitation(_frame, machine.Mac, address, neighbour.Mac, neighbour.Address)
                : ArpFrame.WriteRequest(_frame, machine.Mac, address.V4, neighbour.Mac, neighbour.Address.V4)));
        }
    }
}
