using System.Diagnostics;
using System.Text;
using HaActors.Net.Link;
using HaActors.Net.Model;
using HaActors.Net.Wire;

namespace HaActors.Net.Redundancy.Runtime;

/// <summary>One open VIP: its settings in the form that the wire needs, and the state of its machine. Belongs to the redundancy thread.</summary>
internal sealed class VipMachine
{
    private const int TicksPerMicrosecond = (int)TimeSpan.TicksPerMicrosecond;

    private bool _wantsLink;
    private bool _isForgotten;

    public VipMachine(VipSettings vip, byte priority, EngineLink link, int slot)
    {
        Vip = vip;
        Link = link;
        Slot = slot;
        Planned = priority;
        Use(vip);
        State = RedundancyState.Initial(Effective, Parameters.Interval);
    }

    public EngineLink Link { get; }

    /// <summary>What the owners ask for, before tracks.</summary>
    public byte Planned { get; set; }

    /// <summary>What the tracks of the VIP add to it.</summary>
    public int TrackWeight { get; set; }

    /// <summary>A track of the VIP has failed.</summary>
    public bool IsFaulted { get; set; }

    /// <summary>True if this node was Master during a stall that outlasted the address, so another node may be serving it.</summary>
    public bool WasStalled { get; set; }

    /// <summary>
    /// The planned priority plus the track weights (keepalived.conf(5), track_file), or 255 for an address owner. A positive weight does
    /// not lift a backup into the range of <see cref="OwnerPriority"/>.
    /// </summary>
    public byte Effective => Vip.IsAddressOwner
        ? byte.MaxValue
        : (byte)Math.Clamp(Planned + TrackWeight, RedundancyMachine.LowestPriority, MaxPriority);

    private int MaxPriority => Math.Clamp(Planned, OwnerPriority.MaxBackup, WasStalled ? OwnerPriority.Isolated : OwnerPriority.Planned);

    /// <summary>Number in the timer table.</summary>
    public int Slot { get; }

    public VipSettings Vip { get; private set; }

    public RedundancyParameters Parameters { get; private set; }

    public RedundancyState State { get; set; }

    /// <summary><see cref="Stopwatch.GetTimestamp"/> of the last change of state.</summary>
    public long Since { get; set; } = Stopwatch.GetTimestamp();

    public InterfaceAddress[] Addresses { get; private set; } = [];

    /// <summary>Those that come and go with the state: none, if they are the node's own.</summary>
    public InterfaceAddress[] Floating => Vip.IsAddressOwner ? [] : Addresses;

    /// <summary>Another VIP cannot be here that is to be on the same node.</summary>
    public bool IsHeldBack { get; set; }

    public bool CanRun => IsReady && !IsHeldBack;

    /// <summary>Whether its interface can carry it now: adverts need a source, a virtual MAC a link.</summary>
    public bool IsReady => Link.IsUp && !Parameters.Source.IsNone && !IsFaulted && DelayedUntil == 0 && (Vip.VirtualMac is null || VirtualLink != 0);

    /// <summary>Hardware address that its addresses are at.</summary>
    public MacAddress Mac => Vip.VirtualMac is null ? Link.Mac : Vip.RouterMac;

    /// <summary>
    /// Hardware address that its adverts come from. A virtual MAC (RFC 9568 section 7.3) only as long as it is here: switches learn from each
    /// frame where it is, and adverts of a Backup or of a Master that has just yielded would lead them astray.
    /// </summary>
    public MacAddress AdvertMac => Vip.VirtualMac is { FromOwnMac: false } && (State.State == VipState.Master || HasAddresses) ? Mac : Link.Mac;

    /// <summary>Its addresses were put on their link, and not off it since.</summary>
    public bool HasAddresses { get; set; }

    /// <summary>With a virtual MAC: number of the link that carries it; 0: it is not there.</summary>
    public int VirtualLink { get; set; }

    /// <summary>Whether that link is to be up. Any thread.</summary>
    public bool WantsLink
    {
        get => Volatile.Read(ref _wantsLink);
        set => Volatile.Write(ref _wantsLink, value);
    }

    /// <summary>No longer one of the loop's. Any thread.</summary>
    public bool IsForgotten
    {
        get => Volatile.Read(ref _isForgotten);
        set => Volatile.Write(ref _isForgotten, value);
    }

    /// <summary>Takes no part before; Stopwatch time. 0: it does.</summary>
    public long DelayedUntil { get; set; }

    /// <summary>It has addresses of both families.</summary>
    public bool IsMixed { get; private set; }

    /// <summary>The addresses as an advert carries them.</summary>
    public byte[] AddressBytes { get; private set; } = [];

    /// <summary>What its VRRP version 3 adverts promise.</summary>
    public int IntervalCentiseconds => (int)(Parameters.Promised / VrrpTimers.MicrosecondsPerCentisecond);

    /// <summary>Source of the last good advert of another node, whatever came of it.</summary>
    public WireAddress HeardFrom { get; set; }

    /// <summary>Somebody takes part who sends no beats; ticks of the last time. 0: nobody does.</summary>
    public long StrangerAt { get; set; }

    /// <summary>The Master that this Backup hears and that sends no beats, and what it adverts; default: there is none.</summary>
    public OtherAdvert Foreign { get; set; }

    /// <summary>The last advert for its addresses by another protocol; default: there was none.</summary>
    public OtherAdvert Other { get; set; }

    /// <summary>The operator is not told of such before; Stopwatch time.</summary>
    public long NextOtherNotice { get; set; }

    /// <summary>The Master without beats at the last look; default: there was none.</summary>
    public WireAddress Unknown { get; set; }

    /// <summary>With VRRP version 2: 0-8 bytes.</summary>
    public byte[] Password { get; private set; } = [];

    /// <summary>With CARP only.</summary>
    public CarpVoice? Carp { get; private set; }

    /// <summary>The other nodes that adverts go to one by one, with unicast peers.</summary>
    public WireAddress[] Peers { get; private set; } = [];

    /// <summary>Why the priority was set last; told with the next transition.</summary>
    public string? Reason { get; set; }

    /// <summary>Stopwatch time of the last good advert of another node; 0: none.</summary>
    public long HeardAt { get; set; }

    /// <summary>When this node's reign as Master was first answered by adverts of another one that have not ceased since; Stopwatch time.</summary>
    public long ContestedSince { get; set; }

    /// <summary>Who claimed which of its addresses last.</summary>
    public AddressClaim Rival { get; set; }

    /// <summary>Stopwatch time when that claim was reported, because no advertisement explained it; 0: never.</summary>
    public long ClaimedAt { get; set; }

    /// <summary>Stopwatch time of the last advertisement with its id that had another password or interval; 0: none.</summary>
    public long MismatchAt { get; set; }

    /// <summary>Stopwatch time when this Master last asked whether another host has its addresses; 0: never.</summary>
    public long ProbedAt { get; set; }

    /// <summary>State of the <see cref="WireObserver"/>.</summary>
    public WireObserver.Contest Contest { get; set; }

    /// <summary>No further claim is answered before; Stopwatch time.</summary>
    public long QuietUntil { get; set; }

    /// <summary>For the notifying thread: finds out whom to ask.</summary>
    public Action SeekNeighbours { get; set; } = () => { };

    /// <summary>What neighbours were asked since the last takeover; replaced, never changed.</summary>
    public Question[] Questions { get; set; } = [];

    /// <summary>The questions without an answer, a bit each.</summary>
    public ulong Unanswered { get; set; }

    /// <summary>Asked to end; forgotten once it is in Initialize.</summary>
    public bool IsClosing { get; set; }

    /// <summary>Takes new settings; the vrid and the interface stay.</summary>
    public void Use(VipSettings vip)
    {
        Vip = vip;
        Password = Encoding.ASCII.GetBytes(vip.Password?.Text ?? "");
        Carp = vip.Protocol == RedundancyProtocol.Carp ? new CarpVoice(vip) : null;
        Parameters = new RedundancyParameters(
            Election.Of(vip.Protocol),
            default,
            vip.AdvertInterval.Ticks / TicksPerMicrosecond,
            vip.Preempt,
            vip.PreemptDelay.Ticks / TicksPerMicrosecond,
            GarpTimes.Of(vip.Garp))
        {
            CalmInterval = vip.CalmInterval.Ticks / TicksPerMicrosecond,
            HasSegment = vip.UnicastPeers.IsEmpty,
        };
        AddressBytes = [.. vip.Addresses
            .Where(prefix => prefix.Address.AddressFamily == vip.Addresses[0].Address.AddressFamily)
            .SelectMany(prefix => prefix.Address.GetAddressBytes())];
        IsMixed = vip.Addresses.Any(prefix => prefix.Address.AddressFamily != vip.Addresses[0].Address.AddressFamily);
        FollowInterface();
    }

    /// <summary>
    /// Whether an advert with these addresses is about this VIP. One in common is enough, so that the nodes can get a changed list one by one.
    /// </summary>
    /// <param name="advertised">As an advert of the VIP's IP version carries them.</param>
    public bool SharesOneOf(ReadOnlySpan<byte> advertised)
    {
        var size = Vip.IsV6 ? WireAddress.V6Size : WireAddress.V4Size;
        for (; !advertised.IsEmpty; advertised = advertised[size..])
        {
            if (Has(WireAddress.Read(advertised[..size])))
                return true;
        }

        return false;
    }

    /// <summary>The nodes watch over each other now, or no longer.</summary>
    public void SetCalm(bool isCalm) => Parameters = Parameters with { IsCalm = isCalm };

    /// <summary>Whether an address is one of its own.</summary>
    public bool Has(WireAddress address)
    {
        foreach (var own in Addresses)
        {
            if (own.Address == address)
                return true;
        }

        return false;
    }

    /// <summary>Takes the present number and address of the interface.</summary>
    public void FollowInterface()
    {
        var peers = Vip.UnicastPeers.Select(WireAddress.From).ToArray();
        Parameters = Parameters with { Source = Link.SourceOf(Vip.IsV6, peers) };
        Peers = [.. peers.Where(peer => !Link.IsOwn(peer))];
        var isOwnLink = Vip.VirtualMac is not null;
        Addresses = [.. Vip.Addresses.Select(prefix =>
            new InterfaceAddress(isOwnLink ? VirtualLink : Link.Index, WireAddress.From(prefix.Address), (byte)prefix.Length) { IsOnOwnLink = isOwnLink })];
    }
}
