using System.Diagnostics.CodeAnalysis;
using HaActors.Net.Model;
using HaActors.Net.Wire;

namespace HaActors.Net.Redundancy.Runtime;

/// <summary>Takes each advert of another node to the machine of its VIP, or says which rule forbids it. Belongs to the redundancy thread.</summary>
internal sealed class AdvertReceiver(VipStepper stepper, Notifier notifier)
{
    private const long MicrosecondsPerSecond = 1_000_000;

    private readonly OtherDialects _others = new(stepper, notifier);
    private long _received;

    /// <summary>Good ones. Any thread.</summary>
    public long Received => Volatile.Read(ref _received);

    /// <returns><see cref="DropReason.None"/>: a machine has heard it.</returns>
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
            if (reason == DropReason.OtherProtocol && machine!.SharesOneOf(advert.Addresses))
                _others.Hear(machine, new OtherAdvert(advert.Source, RedundancyProtocol.Vrrp3, advert.Priority, advert.IntervalCentiseconds * VrrpTimers.MicrosecondsPerCentisecond));
            return reason;
        }

        if (!machine.SharesOneOf(advert.Addresses))
            return DropReason.OtherAddresses;
        return Hear(machine, RedundancyEvent.Advert(
            advert.Priority, advert.Source, advert.IntervalCentiseconds * VrrpTimers.MicrosecondsPerCentisecond));
    }

    private DropReason ReceiveVrrp2(EngineLink link, in AdvertPacket packet)
    {
        var reason = Vrrp2Advert.TryRead(packet, out var advert);
        if (reason != DropReason.None)
            return reason;
        if (!TryFind(link, packet, advert.Vrid, RedundancyProtocol.Vrrp2, out var machine, out reason))
        {
            if (reason == DropReason.OtherProtocol && machine!.SharesOneOf(advert.Addresses))
                _others.Hear(machine, new OtherAdvert(advert.Source, RedundancyProtocol.Vrrp2, advert.Priority, advert.IntervalSeconds * MicrosecondsPerSecond));
            return reason;
        }

        if (!advert.IsAuthenticatedBy(machine.Password))
            return Mismatch(machine, DropReason.BadAuthentication);
        if (!machine.SharesOneOf(advert.Addresses))
            return DropReason.OtherAddresses;
        var interval = advert.IntervalSeconds * MicrosecondsPerSecond;
        return interval != machine.Parameters.Interval ? Mismatch(machine, DropReason.OtherInterval)
            : Hear(machine, RedundancyEvent.Advert(advert.Priority, advert.Source, interval));
    }

    private DropReason ReceiveCarp(EngineLink link, in AdvertPacket packet)
    {
        var reason = CarpAdvert.TryRead(packet, out var advert);
        if (reason != DropReason.None)
            return reason;
        if (!TryFind(link, packet, advert.Vhid, RedundancyProtocol.Carp, out var machine, out reason))
        {
            // Its addresses are in the hash alone; among the nodes of a cluster an id means the same VIP.
            if (reason == DropReason.OtherProtocol && link.IsPeer(advert.Source))
            {
                // By its own interval: beside our shorter one it would be so slow as to count as a release.
                var interval = advert.AdvBase * MicrosecondsPerSecond;
                _others.Hear(machine!, new OtherAdvert(advert.Source, RedundancyProtocol.Carp, CarpElection.Heard(advert, interval).Priority, interval));
            }

            return reason;
        }

        return machine.Carp!.Key.Accepts(advert) ? Hear(machine, CarpElection.Heard(advert, machine.Parameters.Interval))
            : Mismatch(machine, DropReason.BadAuthentication);
    }

    // The sender ignores this node's advertisements too, so it may hold the same addresses.
    private static DropReason Mismatch(VipMachine machine, DropReason reason)
    {
        machine.MismatchAt = Ticks.Now;
        return reason;
    }

    /// <summary>The machine that an advert of another node is for; its protocol is the advert's.</summary>
    private static bool TryFind(
        EngineLink link,
        scoped in AdvertPacket packet,
        byte id,
        RedundancyProtocol protocol,
        [NotNullWhen(true)] out VipMachine? machine,
        out DropReason reason)
    {
        machine = link.Find(id, packet.Source.IsV6);
        reason = link.IsOwn(packet.Source) ? DropReason.OwnFrame
            : machine is null ? DropReason.UnknownVrid
            : machine.Vip.Protocol != protocol ? DropReason.OtherProtocol
            : JudgePath(machine, packet);
        return reason == DropReason.None;
    }

    /// <summary>Whether an advert came the way that the VIP's adverts go.</summary>
    private static DropReason JudgePath(VipMachine machine, scoped in AdvertPacket packet)
    {
        if (machine.Vip.UnicastPeers.IsEmpty)
            return packet.IsMulticast ? DropReason.None : DropReason.WrongDestination;
        if (packet.Destination != machine.Parameters.Source)
            return DropReason.WrongDestination;
        if (!machine.Peers.AsSpan().Contains(packet.Source))
            return DropReason.UnknownPeer;
        return packet.TimeToLive >= machine.Vip.UnicastMinTtl ? DropReason.None : DropReason.WrongTtl;
    }

    private DropReason Hear(VipMachine machine, in RedundancyEvent advert)
    {
        Volatile.Write(ref _received, _received + 1);
        var now = Ticks.Now;
        if (machine.HeardAt < machine.Since || now - machine.HeardAt > Ticks.PerSecond)
            machine.ContestedSince = now;
        (machine.HeardAt, machine.HeardFrom) = (now, advert.Source);
        stepper.Step(machine, advert);
        return DropReason.None;
    }
}
