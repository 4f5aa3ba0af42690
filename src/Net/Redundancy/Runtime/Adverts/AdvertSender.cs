using HaActors.Net.Link;
using HaActors.Net.Model.Vips;
using HaActors.Net.Redundancy.Runtime.Timing;
using HaActors.Net.Wire;

namespace HaActors.Net.Redundancy.Runtime.Adverts;

/// <summary>Builds the adverts of each protocol and sends them by multicast or to unicast peers. Redundancy thread only.</summary>
internal sealed class AdvertSender(Notifier notifier)
{
    private const long MicrosecondsPerSecond = 1_000_000;

    // After a longer loss of carrier, the missing heartbeats have started a takeover.
    private static readonly long MaxUnnoticedFlap = Ticks.PerSecond * 20 / 1000;

    private static readonly long UnsentNoticeInterval = 60 * Ticks.PerSecond;

    private readonly byte[] _frame = new byte[PcapLinkPort.MaxFrameLength];
    private long _sent;
    private long _unsent;
    private long _nextUnsentNotice;

    /// <summary>Number of adverts sent. Thread-safe.</summary>
    public long Sent => Volatile.Read(ref _sent);

    /// <summary>Number of adverts that the kernel failed to send. Thread-safe.</summary>
    public long Unsent => Volatile.Read(ref _unsent);

    public void Send(VipMachine machine, byte priority)
    {
        if (!machine.Link.HasCarrier)
        {
            // Without a carrier no peer would receive the release.
            machine.CarrierLostAt = machine.Link.Now;
            return;
        }

        var path = AdvertPath.ToGroup(machine.AdvertMac, machine.Parameters.Source);
        if (machine.Vip.UnicastPeers.IsEmpty)
        {
            Send(machine, path, priority);
            // Advertise in both IP versions: BSD's CARP has a timer for each, and a Backup takes over when either expires.
            if (machine.Vip.Protocol == RedundancyProtocol.Carp
                && machine.IsDualStack
                && machine.Link.SelectSource(!machine.Vip.IsV6) is { IsNone: false } other)
            {
                Send(machine, AdvertPath.ToGroup(machine.AdvertMac, other), priority);
            }
        }

        foreach (var peer in machine.Peers)
        {
            var length = Write(machine, path with { Destination = peer }, priority);
            RecordSend(machine, peer, machine.Link.Port.SendPacket(_frame.AsSpan(EthernetHeader.Size..length), peer));
        }
    }

    /// <summary>
    /// Sends the release that a short loss of carrier has prevented. The peers still hear this node's heartbeats, so they would wait for
    /// three slow adverts. A flap also looks short if it ended while this thread was stalled.
    /// </summary>
    public void SendOwedRelease(VipMachine machine)
    {
        if (machine.Link.Now - machine.CarrierLostAt < MaxUnnoticedFlap)
            Send(machine, priority: 0);
    }

    /// <summary>
    /// Sends an advert to the Master's host alone, if that host's MAC address is known from its heartbeats. If it is not known, sends a
    /// normal advert.
    /// </summary>
    public void SendToMaster(VipMachine machine, byte priority)
    {
        if (!machine.Vip.UnicastPeers.IsEmpty || machine.Link.MacOf(machine.State.Master) is not { } mac)
        {
            Send(machine, priority);
            return;
        }

        var path = AdvertPath.ToGroup(machine.AdvertMac, machine.Parameters.Source);
        var length = Write(machine, path, priority);
        mac.Write(_frame);
        RecordSend(machine, machine.State.Master, machine.Link.Port.Send(_frame.AsSpan(0, length)));
    }

    private void Send(VipMachine machine, in AdvertPath path, byte priority) =>
        RecordSend(machine, path.Destination, machine.Link.Port.Send(_frame.AsSpan(0, Write(machine, path, priority))));

    private void RecordSend(VipMachine machine, WireAddress destination, bool wasSent)
    {
        if (wasSent)
        {
            Volatile.Write(ref _sent, _sent + 1);
            return;
        }

        Volatile.Write(ref _unsent, _unsent + 1);
        var now = machine.Link.Now;
        if (machine.State.State != VipState.Master || now < _nextUnsentNotice)
            return;     // a release may fail on an interface that is going down before its link notification is read
        _nextUnsentNotice = now + UnsentNoticeInterval;
        notifier.Log(RedundancyLog.AdvertNotSent, machine.Vip.Name, $"{destination}", machine.Link.Name);
    }

    private int Write(VipMachine machine, in AdvertPath path, byte priority) => machine.Vip.Protocol switch
    {
        RedundancyProtocol.Carp => machine.Carp!.Write(_frame, path, priority),
        RedundancyProtocol.Vrrp2 => Vrrp2Advert.Write(
            _frame,
            path,
            machine.Vip.Id,
            priority,
            (byte)(machine.Parameters.Interval / MicrosecondsPerSecond),
            machine.AddressBytes,
            machine.Password),
        _ => VrrpAdvert.Write(
            _frame,
            path,
            machine.Vip.Id,
            priority,
            machine.IntervalCentiseconds,
            machine.AddressBytes,
            machine.Vip.Checksum),
    };
}
