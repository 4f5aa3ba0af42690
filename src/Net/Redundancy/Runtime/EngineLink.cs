using HaActors.Net.Link;
using HaActors.Net.Link.Netlink;
using HaActors.Net.Native.Processes;
using HaActors.Net.Redundancy.Runtime.Adverts;
using HaActors.Net.Redundancy.Runtime.Heartbeats;
using HaActors.Net.Redundancy.Runtime.Links;
using HaActors.Net.Redundancy.Runtime.Timing;
using HaActors.Net.Wire;

namespace HaActors.Net.Redundancy.Runtime;

/// <summary>
/// An interface used by the engine: its addresses, its peers and its queue of received frames. Apart from the queue, redundancy thread
/// only.
/// </summary>
internal sealed class EngineLink
{
    // The queue holds one second of 10 ms adverts from ten state machines, or four adverts for each of 250 addresses. A longer queue would
    // mean that the redundancy thread is far behind.
    private const int MaxQueuedFrames = 1024;

    private const int Ids = 256;

    private readonly string _missingInterfaceMessage;
    private readonly string _missingV6Message;
    private readonly string _noCarrierMessage;
    private ulong _mac;
    private long _heardAt;
    private WireAddress _source;
    private WireAddress[] _ownV4 = [];
    private WireAddress[] _globals = [];
    private WireAddress[] _watched = [];
    private WireAddress[] _own = [];
    private MacAddress[] _virtualMacs = [];
    private Action _wake = () => { };
    private DropLog? _drops;
    private Notifier? _notifier;
    private bool _isCapturePrioritySet;

    /// <param name="source">The node's own IPv4 address; default if it has none on this interface yet.</param>
    public EngineLink(InterfaceInfo info, WireAddress source, ILinkPort port, int queueLength = MaxQueuedFrames)
    {
        Frames = new FrameRing(queueLength, PcapLinkPort.MaxFrameLength);
        Name = info.Name;
        _missingInterfaceMessage = $"there is no interface {Name} on this machine";
        _noCarrierMessage = $"{Name} has no carrier";
        _missingV6Message = $"{Name} has no IPv6 address in the subnet of the VIP";
        MissingV4Message = $"{Name} has no IPv4 address to send adverts from";
        _source = source;
        Port = port;
        HasCarrier = info.HasCarrier;
        UpdateInterface(info);
    }

    public string Name { get; }

    /// <summary>True if the link only has and announces the addresses of VIPs whose adverts and heartbeats use other interfaces.</summary>
    public bool IsPassive { get; init; }

    /// <summary>Why the link is not up.</summary>
    public string DownReason => Index == 0 ? _missingInterfaceMessage : _noCarrierMessage;

    /// <summary>SCHED_FIFO priority of the capture thread; 0 for normal scheduling.</summary>
    public int CapturePriority { get; init; }

    public FrameRing Frames { get; }

    /// <summary>Must be the clock of the loop that the link is added to.</summary>
    public TimeProvider Time { private get; init; } = TimeProvider.System;

    /// <summary>The current time, in <see cref="Ticks"/>. Thread-safe.</summary>
    public long Now => Time.GetTimestamp();

    /// <summary>The state machines by ID, IPv4 first and then IPv6. Both families may use the same ID (RFC 9568 section 5.2.3).</summary>
    public VipMachine?[] ByVrid { get; } = new VipMachine?[2 * Ids];

    public int Index { get; private set; }

    /// <summary>The interface's MAC address. Thread-safe, because the capture thread reads it.</summary>
    public MacAddress Mac => new(Volatile.Read(ref _mac));

    /// <summary>True if the node forwards IPv6, which sets the router flag in its neighbour advertisements.</summary>
    public bool IsRouter { get; private set; }

    public WireAddress LinkLocal { get; private set; }

    /// <summary>The result of the last neighbour lookup. Notifier thread only.</summary>
    public IReadOnlyList<NeighbourEntry> Neighbours { get; set; } = [];

    /// <summary>Stopwatch time of the last neighbour lookup; 0 for never. Notifier thread only.</summary>
    public long NeighboursAt { get; set; }

    /// <summary>Addresses of the open VIPs. The array is replaced, never modified, because the capture thread reads it.</summary>
    public WireAddress[] Watched
    {
        get => Volatile.Read(ref _watched);
        set => Volatile.Write(ref _watched, value);
    }

    /// <summary>Virtual MACs of the open VIPs. The array is replaced, never modified, because the capture thread reads it.</summary>
    public MacAddress[] VirtualMacs
    {
        get => Volatile.Read(ref _virtualMacs);
        set => Volatile.Write(ref _virtualMacs, value);
    }

    public bool HasCarrier { get; set; }

    /// <summary>True if the capture has stopped unexpectedly and a new port is being opened.</summary>
    public bool IsCaptureStopped { get; set; }

    /// <summary>Notifier thread only.</summary>
    public bool IsLinkLocalLookupPending { get; set; }

    /// <summary>The IPv4 advert source address that the interface has lost; default if none was lost.</summary>
    public WireAddress LostV4 { get; set; }

    /// <summary>True if the node has lost its routes to the subnets of the IPv6 VIPs, and so cannot reply to their clients.</summary>
    public bool HasLostV6 { get; set; }

    /// <summary>The message for IPv4 VIPs when the node has no address of its own here. Thread-safe.</summary>
    public string MissingV4Message { get; }

    public bool IsUp => HasCarrier && !IsCaptureStopped;

    /// <summary>When the link last came up, in ticks; 0 if it has been up from the start.</summary>
    public long UpAt { get; set; }

    /// <summary>When a frame of another host last arrived, in ticks. Thread-safe.</summary>
    public long HeardAt
    {
        get => Volatile.Read(ref _heardAt);
        set => Volatile.Write(ref _heardAt, value);
    }

    public ILinkPort Port { get; set; }

    /// <summary>The heartbeat socket; null if it could not be opened.</summary>
    public IHeartbeatSocket? Heartbeats { get; set; }

    /// <summary>This node's next heartbeat on this interface.</summary>
    public byte[] HeartbeatFrame { get; } = new byte[Heartbeat.MaxFrameLength];

    /// <summary>0 if the frame must be rebuilt because the addresses have changed.</summary>
    public int HeartbeatFrameLength { get; set; }

    /// <summary>When heartbeats were last read, in microseconds of the monotonic clock.</summary>
    public long ReadAt { get; set; }

    /// <summary>The deadline for the next read, in ticks.</summary>
    public long ReadBy { get; set; }

    /// <summary>When the last ARP probe was sent, in ticks.</summary>
    public long LastProbeAt { get; set; } = -TimerTable.Never / 2;

    /// <summary>The nodes that send heartbeats on this interface.</summary>
    public List<Peer> Peers { get; } = [];

    /// <summary>The peers that have not been heard since the link went down. No takeover depends on them.</summary>
    public List<Peer> FormerPeers { get; } = [];

    public LinkIsolation Isolation { get; } = new();

    public UplinkState Uplink { get; } = new();

    /// <summary>The routers that this node's routes use, as of the last lookup.</summary>
    public NeighbourEntry[] Gateways { get; set; } = [];

    /// <summary>In ticks.</summary>
    public long GatewaysLookedUpAt { get; set; }

    /// <summary>The minimum time until the next lookup, in ticks.</summary>
    public long GatewayLookupInterval { get; set; }

    /// <summary>Until when a false takeover on this interface counts, in ticks.</summary>
    public long CautiousUntil { get; set; }

    public ArpBudget Arp { get; } = new();

    /// <summary>The host that has answered a probe for this node's own address, and so answers for any; default for none.</summary>
    public MacAddress ProxyMac { get; set; }

    /// <summary>The node's own addresses on this interface, starting with the IPv4 advert source. Some entries may be empty.</summary>
    public ReadOnlySpan<WireAddress> OwnAddresses => Volatile.Read(ref _own);

    /// <summary>
    /// Returns the advert source address for a family, which for IPv6 is the link-local address. With unicast peers, returns the local
    /// address that is in the peer list. If no local address is in that list and the peers have global IPv6 addresses, returns the first
    /// local global address. Returns default if there is no address yet.
    /// </summary>
    public WireAddress SelectSource(bool v6, params ReadOnlySpan<WireAddress> peers)
    {
        foreach (var peer in peers)
        {
            if (IsOwnAddress(peer))
                return peer;
        }

        return !v6 ? _source : peers.IsEmpty || peers[0].IsLinkLocal ? LinkLocal : _globals.FirstOrDefault();
    }

    /// <summary>
    /// The reason why VIPs of an address family cannot run on this interface. Null if they can run, or if only the carrier is missing.
    /// </summary>
    public string? UnavailableReason(bool v6)
    {
        if (Index == 0)
            return _missingInterfaceMessage;
        if (v6)
            return HasLostV6 ? _missingV6Message : null;
        return _source.IsNone || !LostV4.IsNone ? MissingV4Message : null;
    }

    /// <summary>Sets the node's own IPv4 address when it appears or changes.</summary>
    public void SetSource(WireAddress source)
    {
        _source = source;
        if (!source.IsNone)
            LostV4 = default;
        SetOwnAddresses([_source, .. _ownV4, LinkLocal, .. _globals]);
    }

    /// <summary>Sets the source MAC address of all frames that are sent from now on.</summary>
    public void SetMac(MacAddress mac)
    {
        Volatile.Write(ref _mac, mac.Value);
        HeartbeatFrameLength = 0;
    }

    /// <summary>Whether the address is one of the node's own on this interface. Thread-safe.</summary>
    public bool IsOwnAddress(WireAddress address) => Volatile.Read(ref _own).AsSpan().Contains(address);

    /// <summary>Whether the address belongs to a node that sends or has sent heartbeats here.</summary>
    public bool IsPeer(WireAddress address) => MacOf(address) is not null;

    /// <inheritdoc cref="IsPeer(WireAddress)"/>
    public bool IsPeer(MacAddress mac)
    {
        foreach (var peer in Peers)
        {
            if (peer.Mac == mac)
                return true;
        }

        return false;
    }

    /// <summary>The MAC address of the heartbeat peer that has the given address; null if there is none.</summary>
    public MacAddress? MacOf(WireAddress address)
    {
        foreach (var peer in Peers)
        {
            if (peer.HasAddress(address))
                return peer.Mac;
        }

        return null;
    }

    /// <summary>Whether the heartbeats from this address have arrived without a silence since the given time, in ticks.</summary>
    public bool HasHeardPeerSince(WireAddress address, long since)
    {
        foreach (var peer in Peers)
        {
            if (peer.HasAddress(address) && peer.IsHeard(since / Ticks.PerMicrosecond, Now / Ticks.PerMicrosecond))
                return true;
        }

        return false;
    }

    /// <inheritdoc cref="HasHeardPeerSince(WireAddress, long)"/>
    public bool HasHeardPeerSince(MacAddress mac, long since)
    {
        foreach (var peer in Peers)
        {
            if (peer.Mac == mac && peer.IsHeard(since / Ticks.PerMicrosecond, Now / Ticks.PerMicrosecond))
                return true;
        }

        return false;
    }

    /// <summary>The index of the gateway to which a claim gives another MAC address, or -1. Also runs on the capture thread.</summary>
    public int FindMovedGateway(in AddressClaim claim)
    {
        var gateways = Gateways;
        for (var i = 0; i < gateways.Length; i++)
        {
            if (gateways[i].Address == claim.Address && gateways[i].Mac != claim.Mac)
                return i;
        }

        return -1;
    }

    /// <summary>Sets the callback that signals a queued frame, and the counter for dropped frames.</summary>
    public void Attach(Action wake, DropLog drops, Notifier notifier) => (_wake, _drops, _notifier) = (wake, drops, notifier);

    /// <summary>Call before a new capture thread starts, so that the thread sets its own scheduling priority.</summary>
    public void ResetCapturePriority() => _isCapturePrioritySet = false;

    /// <summary>Queues a frame for the redundancy thread unless it is irrelevant. Runs on the link's capture thread.</summary>
    public void EnqueueFrame(ReadOnlySpan<byte> frame)
    {
        // Normal-priority threads must not delay a frame on its way to the redundancy thread.
        if (!_isCapturePrioritySet && CapturePriority > 0)
            _ = RealtimeThread.TrySetFifo(CapturePriority);
        _isCapturePrioritySet = true;
        if (IsReflected(frame) || IsIgnoredVirtualMacFrame(frame))
            return;
        HeardAt = Now;
        if (IsUnrelatedClaim(frame))
            return;
        if (!Frames.TryWrite(frame, Now))
            Drop(DropReason.QueueFull);
        _wake();
    }

    /// <summary>Counts a dropped frame and logs the first of its kind. Thread-safe.</summary>
    /// <param name="reason"><see cref="DropReason.None"/> if the frame was not dropped.</param>
    public void Drop(DropReason reason)
    {
        // Only UDP arrives with the wrong protocol: relayed gateway probes and other hosts' BFD packets, which are not adverts.
        if (reason is DropReason.None or DropReason.WrongProtocol)
            return;

        // An unknown VRID is counted but not logged. A VIP that is not open here, or belongs to other routers, is not a fault.
        if (_drops?.RecordDrop(reason, Now) == true && reason != DropReason.UnknownVrid)
            _notifier!.Log(RedundancyLog.AdvertDropped, Name, reason);
    }

    /// <summary>How long a bond below the interface needs to change its port, in microseconds; 0 without a bond.</summary>
    public long FailoverTime { get; set; }

    /// <summary>The state machine for an ID and family.</summary>
    public ref VipMachine? FindMachine(byte id, bool v6) => ref ByVrid[id + (v6 ? Ids : 0)];

    /// <summary>Updates the properties that can change when an interface is recreated under the same name.</summary>
    public void UpdateInterface(InterfaceInfo info)
    {
        Index = info.Index;
        SetMac(info.Mac);
        UpdateAddresses(info);
    }

    /// <summary>
    /// Updates the node's own addresses and its IPv6 router flag. Keeps the old addresses while new ones are missing or not yet valid.
    /// </summary>
    public void UpdateAddresses(InterfaceInfo info)
    {
        IsRouter = info.IsRouter;
        if (!info.OwnV4.IsEmpty)
            _ownV4 = [.. info.OwnV4];
        if (!info.LinkLocal.IsNone)
        {
            LinkLocal = info.LinkLocal;
            _globals = [.. info.GlobalsV6];
        }

        SetOwnAddresses([.. ((WireAddress[])[_source, .. _ownV4, LinkLocal, .. _globals]).Distinct()]);
    }

    private void SetOwnAddresses(WireAddress[] addresses)
    {
        Volatile.Write(ref _own, addresses);
        HeartbeatFrameLength = 0;
    }

    /// <summary>
    /// Whether the frame is an address claim that involves none of our VIPs. A busy segment must not wake the redundancy thread.
    /// </summary>
    private bool IsUnrelatedClaim(ReadOnlySpan<byte> frame) =>
        AddressClaim.IsCandidate(frame) && !(AddressClaim.TryRead(frame, out var claim)
            && (Watched.AsSpan().Contains(claim.Address) || FindMovedGateway(claim) >= 0 || IsOwnAddress(claim.Address)
                || (!claim.ReplyTo.IsNone && Watched.AsSpan().Contains(claim.ReplyTo))));

    /// <summary>
    /// True if the network has returned one of our own frames, as a switch port in hairpin mode does. An advert must also have our IP
    /// address, because two Masters share a MAC address if a notify program moves it with the VIP.
    /// </summary>
    private bool IsReflected(ReadOnlySpan<byte> frame) =>
        EthernetHeader.TryRead(frame, out var ethernet) && ethernet.Source == Mac
        && (AdvertPacket.TryRead(frame, out var packet) != DropReason.None || IsOwnAddress(packet.Source));

    /// <summary>
    /// True if a frame from a virtual MAC should be ignored. That applies to our own adverts, which the capture filter cannot distinguish
    /// from a peer's. It also applies to ARP and NDP claims for the virtual MAC, because adverts alone decide which node holds that MAC.
    /// </summary>
    private bool IsIgnoredVirtualMacFrame(ReadOnlySpan<byte> frame)
    {
        var macs = VirtualMacs;
        if (macs.Length == 0 || !EthernetHeader.TryRead(frame, out var ethernet) || !macs.AsSpan().Contains(ethernet.Source))
            return false;
        return AddressClaim.TryRead(frame, out var claim) ? macs.AsSpan().Contains(claim.Mac)
            : AdvertPacket.TryRead(frame, out var packet) == DropReason.None && IsOwnAddress(packet.Source);
    }
}
