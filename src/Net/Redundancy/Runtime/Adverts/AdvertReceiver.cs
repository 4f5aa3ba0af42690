using System.Diagnostics.CodeAnalysis;
using HaActors.Net.Model.Vips;
using HaActors.Net.Redundancy.Runtime.Addresses;
using HaActors.Net.Redundancy.Runtime.Timing;
using HaActors.Net.Wire;

namespace HaActors.Net.Redundancy.Runtime.Adverts;

/// <summary>
/// Validates received adverts and passes each to its VIP's state machine, or returns the reason for dropping it. Redundancy thread only.
/// </summary>
internal sealed class AdvertReceiver(VipStepper stepper, Notifier notifier)
{
    private const long MicrosecondsPerSecond = 1_000_000;

    // Several advertisement intervals of a usual router.
    private static readonly long IdClashLifetime = 10 * Ticks.PerSecond;

    private readonly ProtocolMismatchGuard _mismatchGuard = new(stepper, notifier);
    private long _received;

    /// <summary>Number of valid adverts received. Thread-safe.</summary>
    public long Received => Volatile.Read(ref _received);

    /// <returns><see cref="DropReason.None"/> if a state machine received the advert.</returns>
    public DropReason Receive(EngineLink link, ReadOnlySpan<byte> frame)
    {
        var reason = AdvertPacket.TryRead(frame, out var packet);
        return reason != DropReason.None ? reason
            : CarpAdvert.IsCarp(packet.Message) ? ReceiveCarp(link, packet)
            : Vrrp2Advert.IsVrrp2(packet.Message) ? ReceiveVrrp2(link, packet)
            : ReceiveVrrp3(link, packet);
    }

    private DropReason ReceiveVrrp3(EngineLink link, in AdvertPacket packet)
    {
        var reason = VrrpAdvert.TryRead(packet, out var advert);
        if (reason != DropReason.None)
            return reason;
        if (!TryFind(link, packet, advert.Vrid, RedundancyProtocol.Vrrp3, out var machine, out reason))
        {
            if (reason == DropReason.OtherProtocol && machine!.SharesAnyAddress(advert.Addresses))
            {
                _mismatchGuard.OnAdvert(
                    machine,
                    new ForeignAdvert(
                        advert.Source,
                        RedundancyProtocol.Vrrp3,
                        advert.Priority,
                        advert.IntervalCentiseconds * VrrpTimers.MicrosecondsPerCentisecond));
            }
            else if (reason == DropReason.OtherProtocol)
            {
                return RecordIdClash(machine!, advert.Source, reason);
            }

            return reason;
        }

        if (!machine.SharesAnyAddress(advert.Addresses))
            return RecordIdClash(machine, advert.Source, DropReason.OtherAddresses);
        return Deliver(machine, RedundancyEvent.ForAdvert(
            advert.Priority, advert.Source, advert.IntervalCentiseconds * VrrpTimers.MicrosecondsPerCentisecond));
    }

    private DropReason ReceiveVrrp2(EngineLink link, in AdvertPacket packet)
    {
        var reason = Vrrp2Advert.TryRead(packet, out var advert);
        if (reason != DropReason.None)
            return reason;
        if (!TryFind(link, packet, advert.Vrid, RedundancyProtocol.Vrrp2, out var machine, out reason))
        {
            if (reason == DropReason.OtherProtocol && machine!.SharesAnyAddress(advert.Addresses))
            {
                _mismatchGuard.OnAdvert(
                    machine,
                    new ForeignAdvert(
                        advert.Source, RedundancyProtocol.Vrrp2, advert.Priority, advert.IntervalSeconds * MicrosecondsPerSecond));
            }
            else if (reason == DropReason.OtherProtocol)
            {
                return RecordIdClash(machine!, advert.Source, reason);
            }

            return reason;
        }

        if (!machine.SharesAnyAddress(advert.Addresses))
            return RecordIdClash(machine, advert.Source, DropReason.OtherAddresses);
        if (!advert.IsAuthenticatedBy(machine.Password))
            return RecordMismatch(machine, DropReason.BadAuthentication);
        var interval = advert.IntervalSeconds * MicrosecondsPerSecond;
        return interval != machine.Parameters.Interval ? RecordMismatch(machine, DropReason.OtherInterval)
            : Deliver(machine, RedundancyEvent.ForAdvert(advert.Priority, advert.Source, interval));
    }

    private DropReason ReceiveCarp(EngineLink link, in AdvertPacket packet)
    {
        var reason = CarpAdvert.TryRead(packet, out var advert);
        if (reason != DropReason.None)
            return reason;
        if (!TryFind(link, packet, advert.Vhid, RedundancyProtocol.Carp, out var machine, out reason))
        {
            // A CARP advert carries the addresses only in its hash, so they cannot be compared with the VIP's. If the sender is a cluster
            // node, a matching ID is enough to identify the VIP.
            if (reason == DropReason.OtherProtocol && link.IsPeer(advert.Source))
            {
                // Evaluate the advert with the sender's own interval. With our shorter interval, the sender would look so slow that its
                // advert would count as a release.
                var interval = advert.AdvBase * MicrosecondsPerSecond;
                _mismatchGuard.OnAdvert(
                    machine!,
                    new ForeignAdvert(advert.Source, RedundancyProtocol.Carp, CarpElection.ToEvent(advert, interval).Priority, interval));
            }

            return reason == DropReason.OtherProtocol ? RecordCarpClash(machine!, advert.Source, reason) : reason;
        }

        return machine.Carp!.Key.Accepts(advert) ? Deliver(machine, CarpElection.ToEvent(advert, machine.Parameters.Interval))
            : RecordMismatch(machine, RecordCarpClash(machine, advert.Source, DropReason.BadAuthentication));
    }

    // A CARP advert does not show whether its addresses differ, but a new VIP must not share the id in either case.
    private static DropReason RecordCarpClash(VipMachine machine, WireAddress router, DropReason reason) =>
        machine is { IsNew: true, Vip.HasDerivedId: true } ? RecordIdClash(machine, router, reason) : reason;

    // Records an advert whose password or interval differs from the VIP's. Its sender ignores this node's adverts too, so the sender may
    // hold the same addresses.
    private static DropReason RecordMismatch(VipMachine machine, DropReason reason)
    {
        machine.ConflictSuspectedAt = machine.Link.Now;
        return reason;
    }

    // A node of this cluster has other addresses only until it has the same configuration.
    private static DropReason RecordIdClash(VipMachine machine, WireAddress router, DropReason reason)
    {
        if (!machine.Link.IsPeer(router))
            machine.IdClash = (router, machine.Link.Now + IdClashLifetime);
        return reason;
    }

    /// <summary>Finds the state machine for another node's advert, and checks that the protocol matches.</summary>
    private static bool TryFind(
        EngineLink link,
        scoped in AdvertPacket packet,
        byte id,
        RedundancyProtocol protocol,
        [NotNullWhen(true)] out VipMachine? machine,
        out DropReason reason)
    {
        machine = link.FindMachine(id, packet.Source.IsV6);
        reason = link.IsOwnAddress(packet.Source) ? DropReason.OwnFrame
            : machine is null ? DropReason.UnknownVrid
            : machine.Vip.Protocol != protocol ? DropReason.OtherProtocol
            : ValidatePath(machine, packet);
        return reason == DropReason.None;
    }

    /// <summary>Checks that the advert's destination, source and TTL match the VIP's multicast or unicast settings.</summary>
    private static DropReason ValidatePath(VipMachine machine, scoped in AdvertPacket packet)
    {
        if (machine.Vip.UnicastPeers.IsEmpty)
            return packet.IsMulticast ? DropReason.None : DropReason.WrongDestination;
        if (packet.Destination != machine.Parameters.Source)
            return DropReason.WrongDestination;
        if (!machine.Peers.AsSpan().Contains(packet.Source))
            return DropReason.UnknownPeer;
        return packet.TimeToLive >= machine.Vip.UnicastMinTtl ? DropReason.None : DropReason.WrongTtl;
    }

    private DropReason Deliver(VipMachine machine, in RedundancyEvent advert)
    {
        Volatile.Write(ref _received, _received + 1);
        var now = machine.Link.Now;
        AnnouncementDelay.OnAdvert(machine, advert.Source, now);
        if (machine.LastAdvertAt < machine.Since || now - machine.LastAdvertAt > Ticks.PerSecond)
            machine.ContestedSince = now;
        (machine.LastAdvertAt, machine.LastAdvertSource) = (now, advert.Source);
        if (advert.Priority > OwnerPriority.Deaf + Math.Max(0, machine.TrackWeight))
            machine.LastHealthyAdvertAt = now;
        stepper.Step(machine, advert);

        return DropReason.None;
    }
}
