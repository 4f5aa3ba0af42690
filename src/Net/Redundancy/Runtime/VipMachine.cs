using System.Text;
using HaActors.Net.Link;
using HaActors.Net.Model;
using HaActors.Net.Model.Vips;
using HaActors.Net.Redundancy.Runtime.Addresses;
using HaActors.Net.Redundancy.Runtime.Adverts;
using HaActors.Net.Wire;

namespace HaActors.Net.Redundancy.Runtime;

/// <summary>An open VIP: its settings in wire format and the state of its state machine. Redundancy thread only.</summary>
internal sealed class VipMachine
{
    private const int TicksPerMicrosecond = (int)TimeSpan.TicksPerMicrosecond;

    // The IPv6 addresses that fit into an MTU of 1500 after the IPv6 and VRRP headers. keepalived also leaves out the rest.
    private const int MaxAdvertisedV6 = (1500 - 40 - 8) / WireAddress.V6Size;

    private bool _hasV6Subnet;
    private bool _wantsLink;
    private bool _isRemoved;
    private GatewayPath _gateway;

    public VipMachine(VipSettings vip, byte priority, EngineLink link, EngineLink[] otherLinks, int slot)
    {
        Vip = vip;
        Link = link;
        OtherLinks = otherLinks;
        Slot = slot;
        Since = link.Now;
        PlannedPriority = priority;
        ApplySettings(vip);
        State = RedundancyState.Initial(EffectivePriority, Parameters.Interval);
    }

    public EngineLink Link { get; }

    /// <summary>The links of <see cref="VipSettings.AddressInterfaces"/>.</summary>
    public EngineLink[] OtherLinks { get; }

    /// <summary>The requested priority, before track weights.</summary>
    public byte PlannedPriority { get; set; }

    /// <summary>The sum of the weights of the VIP's tracks.</summary>
    public int TrackWeight { get; set; }

    /// <summary>True if the track weights are large enough to move the VIP to the next node.</summary>
    public bool IsDegraded => TrackWeight < -OwnerPriority.MaxRankStep;

    /// <summary>Stopwatch time when this Backup last stopped being degraded; 0 for never.</summary>
    public long RecoveredAt { get; set; }

    /// <summary>Stopwatch time when this node last joined the election; 0 for never.</summary>
    public long JoinedAt { get; set; }

    /// <summary>When this node last lost its carrier as Master, so that it could not send a release, in ticks; 0 for never.</summary>
    public long CarrierLostAt { get; set; }

    /// <summary>When the addresses were last announced, in ticks.</summary>
    public long AnnouncedAt { get; set; }

    /// <summary>True if no other node can take the VIP, although a router outside the cluster may.</summary>
    public bool IsSoleNode { get; set; }

    /// <summary>A track of the VIP has failed.</summary>
    public bool IsFaulted { get; set; }

    /// <summary>See <see cref="VipTransition.HasFailedTrack"/>.</summary>
    public bool HasFailedTrack { get; set; }

    /// <summary>
    /// True if this node was Master during a stall of a second or more. Another node may have taken over the VIP.
    /// </summary>
    public bool WasStalled { get; set; }

    /// <summary>See <see cref="Heartbeats.UplinkMonitor"/>.</summary>
    public bool LacksUplink { get; set; }

    public LinkOutage Outage { get; } = new();

    /// <summary>The priority on the wire.</summary>
    public byte EffectivePriority => Vip.IsAddressOwner
        ? byte.MaxValue
        : Math.Max(Outage.MinPriority, OwnerPriority.Adjust(LimitedPriority, TrackWeight, IsSoleNode, WasStalled));

    private byte LimitedPriority =>
        LacksUplink ? OwnerPriority.WithoutUplink(Outage.Limit(PlannedPriority)) : Outage.Limit(PlannedPriority);

    /// <summary>Index in the timer table.</summary>
    public int Slot { get; }

    public VipSettings Vip { get; set; }

    public RedundancyParameters Parameters { get; private set; }

    public RedundancyState State { get; set; }

    /// <summary>Stopwatch time of the last change of state.</summary>
    public long Since { get; set; }

    /// <summary>The addresses on the segment of <see cref="Link"/>. Only these are probed and defended.</summary>
    public InterfaceAddress[] Addresses { get; private set; } = [];

    /// <summary>Also those on <see cref="OtherLinks"/>.</summary>
    public InterfaceAddress[] AllAddresses { get; private set; } = [];

    /// <summary>
    /// The addresses that are added when this node becomes Master and removed when it stops being Master. Empty for an address owner, whose
    /// addresses are permanent.
    /// </summary>
    public InterfaceAddress[] Floating => Vip.IsAddressOwner ? [] : AllAddresses;

    /// <summary>True if another VIP of the same sync group cannot run on this node.</summary>
    public bool IsHeldBack { get; set; }

    public bool CanRun => IsReady && !IsHeldBack;

    /// <summary>Whether the interface can carry the VIP now. Adverts need a source address, and a virtual MAC needs its link.</summary>
    public bool IsReady => IsReadyExceptForVirtualLink && (Vip.VirtualMac is null || VirtualLink != 0);

    public bool IsReadyExceptForVirtualLink =>
        Link.IsUp && !Parameters.Source.IsNone && !IsFaulted && DelayedUntil == 0 && !(Vip.IsV6 && LacksV6Route)
        && FindOtherLinkDown() is null;

    /// <summary>True if the node cannot reply on the IPv6 addresses. A VIP that begins with an IPv4 address still serves that.</summary>
    public bool LacksV6Route => Link.HasLostV6 && _hasV6Subnet;

    /// <summary>Whether the virtual MAC link was lost or could not be created. False during the first attempt to create it.</summary>
    public bool HasVirtualLinkFailed { get; set; }

    /// <summary>The MAC address that the VIP's addresses resolve to.</summary>
    public MacAddress Mac => Vip.VirtualMac is null ? Link.Mac : Vip.RouterMac;

    /// <summary>
    /// The source MAC address of adverts. The virtual MAC (RFC 9568 section 7.3) is used only while this node holds it. Switches learn from
    /// every frame, so adverts from a Backup or a Master that has just yielded would mislead them.
    /// </summary>
    public MacAddress AdvertMac =>
        Vip.VirtualMac is { FromOwnMac: false } && (State.State == VipState.Master || HasAddresses) ? Mac : Link.Mac;

    /// <summary>True while the addresses are assigned to the link.</summary>
    public bool HasAddresses { get; set; }

    /// <summary>True from the kernel's notice that an address of this owner was removed until the next renewal.</summary>
    public bool HasLostAddress { get; set; }

    /// <summary>The interface index of the virtual MAC link; 0 if it does not exist.</summary>
    public int VirtualLink { get; set; }

    /// <summary>
    /// The addresses that were removed and added again to change their label. Each stays in this list until the kernel's notification of
    /// its removal arrives.
    /// </summary>
    public List<WireAddress> RelabelledAddresses { get; } = [];

    /// <summary>Whether the VIP's virtual MAC link should be up. Thread-safe.</summary>
    public bool WantsLink
    {
        get => Volatile.Read(ref _wantsLink);
        set => Volatile.Write(ref _wantsLink, value);
    }

    /// <summary>True once the VIP has been removed from the loop. Thread-safe.</summary>
    public bool IsRemoved
    {
        get => Volatile.Read(ref _isRemoved);
        set => Volatile.Write(ref _isRemoved, value);
    }

    /// <summary>Stopwatch time until which the VIP stays out of the election; 0 if it is not delayed.</summary>
    public long DelayedUntil { get; set; }

    public bool IsDualStack { get; private set; }

    /// <summary>The number of IPv4 addresses.</summary>
    public int V4Count { get; private set; }

    /// <summary>The addresses as an advert carries them.</summary>
    public byte[] AddressBytes { get; private set; } = [];

    /// <summary>The interval carried in VRRP version 3 adverts.</summary>
    public int IntervalCentiseconds => (int)(Parameters.Interval / VrrpTimers.MicrosecondsPerCentisecond);

    /// <summary>Source of the last valid advert from another node, regardless of its effect.</summary>
    public WireAddress LastAdvertSource { get; set; }

    /// <summary>The advert of the current Master if that Master sends no heartbeats; otherwise default. Backup only.</summary>
    public ForeignAdvert ExternalMaster { get; set; }

    /// <summary>The last advert for these addresses in another protocol; default for none.</summary>
    public ForeignAdvert MismatchedAdvert { get; set; }

    /// <summary>Stopwatch time before which no further protocol mismatch is reported.</summary>
    public long NextMismatchWarningAt { get; set; }

    /// <summary>
    /// The Master that was seen in the last poll and sends no heartbeats; default for none. It is reported as external if the next poll
    /// sees it too.
    /// </summary>
    public WireAddress UnconfirmedExternalMaster { get; set; }

    /// <summary>The VRRP version 2 password, 0-8 bytes.</summary>
    public byte[] Password { get; private set; } = [];

    /// <summary>Null unless the protocol is CARP.</summary>
    public CarpAdvertWriter? Carp { get; private set; }

    /// <summary>The unicast peers, without this node.</summary>
    public WireAddress[] Peers { get; private set; } = [];

    /// <summary>The reason for the last priority change, reported with the next transition.</summary>
    public string? Reason { get; set; }

    /// <summary>Stopwatch time of the last valid advert from another node; 0 for none.</summary>
    public long LastAdvertAt { get; set; }

    /// <summary>Stopwatch time when the current unbroken series of competing adverts began, while this node is Master.</summary>
    public long ContestedSince { get; set; }

    /// <summary>The last claim by another host to one of the addresses.</summary>
    public AddressClaim Conflict { get; set; }

    /// <summary>
    /// Stopwatch time when another host's claim to an address was last reported as a conflict because no advert followed it; 0 for never.
    /// </summary>
    public long ClaimedAt { get; set; }

    /// <summary>
    /// Stopwatch time of the last advert with a different password or interval, or of a late reply that a proxy may have sent; 0 for none.
    /// </summary>
    public long ConflictSuspectedAt { get; set; }

    /// <summary>Stopwatch time of the last advert with a priority above <see cref="OwnerPriority.Deaf"/>; 0 for none.</summary>
    public long LastHealthyAdvertAt { get; set; }

    /// <summary>True from a reload that adds an address until this node, as Master, probes for another holder.</summary>
    public bool HasUnprobedAddress { get; set; }

    /// <summary>The last router that advertised other addresses with this VIP's ID, and the stopwatch time until which it counts.</summary>
    public (WireAddress Router, long Until) IdClash { get; set; }

    /// <summary>True until the <see cref="NewVipGuard"/> admits the VIP.</summary>
    public bool IsNew { get; set; }

    /// <summary>A job for the notifier thread that adds the VIP to the <see cref="ServedVips"/>.</summary>
    public Action RecordServed { get; set; } = () => { };

    /// <summary>The last sign that a host has one of the addresses while no Master is known, and its stopwatch time.</summary>
    public (AddressClaim Claim, long At) Holder { get; set; }

    /// <summary>The competing adverts that the <see cref="SegmentObserver"/> has counted.</summary>
    public SegmentObserver.CompetingMaster Contest { get; set; }

    /// <summary>Stopwatch time before which this node does not answer another host's claim to an address with a new announcement.</summary>
    public long QuietUntil { get; set; }

    /// <summary>Stopwatch time before which announcements wait; see <see cref="AnnouncementDelay"/>.</summary>
    public long AnnounceAfter { get; set; }

    /// <summary>Stopwatch time of the last sign of a second owner whose adverts do not arrive; 0 once it was announced against.</summary>
    public long RivalSuspectedAt { get; set; }

    /// <summary>Valid while this node is Master.</summary>
    public ref GatewayPath Gateway => ref _gateway;

    /// <summary>A job for the notifier thread that looks up the neighbours to probe.</summary>
    public Action FindNeighbours { get; set; } = () => { };

    /// <summary>The neighbour probes since the last takeover. The array is replaced, never modified.</summary>
    public NeighbourProbe[] Probes { get; set; } = [];

    /// <summary>A bit mask of the probes that have no reply.</summary>
    public ulong Unanswered { get; set; }

    /// <summary>A bit mask of the probes of the current round that wait for the <see cref="Timing.ArpBudget"/>.</summary>
    public ulong Unsent { get; set; }

    /// <summary>True until the state machine starts, if the program before an upgrade was Master and has left the addresses.</summary>
    public bool IsInherited { get; set; }

    /// <summary>True after a close request. The VIP is removed once it reaches Initialize.</summary>
    public bool IsClosing { get; set; }

    /// <summary>Applies new settings. The VRID and the interface stay the same.</summary>
    public void ApplySettings(VipSettings vip)
    {
        Vip = vip;
        Password = Encoding.UTF8.GetBytes(vip.Password?.Text ?? "");
        Carp = vip.Protocol == RedundancyProtocol.Carp ? new CarpAdvertWriter(vip) : null;
        Parameters = new RedundancyParameters(
            Election.ForProtocol(vip.Protocol),
            default,
            vip.AdvertInterval.Ticks / TicksPerMicrosecond,
            vip.Preempt,
            vip.PreemptDelay.Ticks / TicksPerMicrosecond,
            GarpTimes.From(vip.Garp))
        {
            ElectionInterval = vip.ElectionInterval.Ticks / TicksPerMicrosecond,
        };
        AddressBytes = [.. vip.Addresses
            .Where(prefix => prefix.Address.AddressFamily == vip.Addresses[0].Address.AddressFamily)
            .Take(Math.Min(vip.AdvertisedAddresses, vip.IsV6 ? MaxAdvertisedV6 : VipSettings.MaxAddresses))
            .SelectMany(prefix => prefix.Address.GetAddressBytes())];
        V4Count = vip.Addresses.Count(prefix => WireAddress.From(prefix.Address).IsV4);
        _hasV6Subnet = vip.V6Subnets().Any();
        IsDualStack = vip.Addresses.Any(prefix => prefix.Address.AddressFamily != vip.Addresses[0].Address.AddressFamily);
        UpdateFromInterface();
    }

    /// <summary>
    /// Whether an advert with these addresses refers to this VIP. One common address is enough, so that a changed list can be rolled out
    /// node by node.
    /// </summary>
    /// <param name="advertised">The addresses in wire format, in the VIP's IP version.</param>
    public bool SharesAnyAddress(ReadOnlySpan<byte> advertised)
    {
        var size = Vip.IsV6 ? WireAddress.V6Size : WireAddress.V4Size;
        for (; !advertised.IsEmpty; advertised = advertised[size..])
        {
            if (HasAddress(WireAddress.Read(advertised[..size])))
                return true;
        }

        return false;
    }

    /// <summary>Whether the address belongs to this VIP.</summary>
    public bool HasAddress(WireAddress address)
    {
        foreach (var own in AllAddresses)
        {
            if (own.Address == address)
                return true;
        }

        return false;
    }

    /// <summary>Picks up the current index and address of the interface.</summary>
    public void UpdateFromInterface()
    {
        var peers = Vip.UnicastPeers.Select(WireAddress.From).ToArray();
        Parameters = Parameters with { Source = Link.SelectSource(Vip.IsV6, peers) };
        Peers = [.. peers.Where(peer => !Link.IsOwnAddress(peer))];
        AllAddresses = [.. Vip.Addresses.Select(Locate)];
        Addresses = [.. Vip.Addresses.Where(prefix => Vip.OtherInterfaceOf(prefix.Address) is null).Select(Locate)];
    }

    /// <summary>Returns the first of <see cref="OtherLinks"/> that is not up, or null.</summary>
    public EngineLink? FindOtherLinkDown() => Array.Find(OtherLinks, static link => !link.IsUp);

    /// <summary>The link on which one of <see cref="AllAddresses"/> is announced.</summary>
    public EngineLink LinkOf(in InterfaceAddress address)
    {
        foreach (var link in OtherLinks)
        {
            if (link.Index == address.InterfaceIndex)
                return link;
        }

        return Link;
    }

    private InterfaceAddress Locate(IpPrefix prefix)
    {
        var isOwnLink = Vip.VirtualMac is not null;
        var link = Array.Find(OtherLinks, other => other.Name == Vip.OtherInterfaceOf(prefix.Address)) ?? Link;
        return new InterfaceAddress(isOwnLink ? VirtualLink : link.Index, WireAddress.From(prefix.Address), (byte)prefix.Length)
        {
            IsOnOwnLink = isOwnLink,
            Label = Vip.LabelOf(prefix.Address),
        };
    }
}
