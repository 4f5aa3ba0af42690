using System.Buffers.Binary;
using System.Collections.Concurrent;
using System.Diagnostics;
using System.Net;
using HaActors.Net.Link;
using HaActors.Net.Link.Netlink;
using HaActors.Net.Model;
using HaActors.Net.Model.Vips;
using HaActors.Net.Native;
using HaActors.Net.Redundancy;
using HaActors.Net.Redundancy.Runtime;
using HaActors.Net.Redundancy.Runtime.Adverts;
using HaActors.Net.Status;
using HaActors.Net.Wire;
using HaActors.Tests.Fakes;
using HaActors.Tests.Shared;

namespace HaActors.Net.Tests.Redundancy.Runtime;

/// <summary>Runs the redundancy loop on the test's thread in virtual time, with a fake port and address table that record calls.</summary>
internal sealed class LoopUnderTest : ILinkPort, IAddressTable, IBackgroundWork, IHeartbeatSocket, IDisposable
{
    public const uint Peer = 0x0a4d000c;

    private readonly Notifier _notifier;
    private readonly byte[] _advert = new byte[PcapLinkPort.MaxFrameLength];
    private readonly byte[] _announcement = new byte[NeighbourAdvert.FrameSize];
    private int _advertLength;

    public LoopUnderTest(ServedVips? served = null)
    {
        var logger = new TestLogger(
            text => (text.StartsWith("The redundancy thread woke ", StringComparison.Ordinal) ? Stalls : Notices).Enqueue(text),
            Decisions.Enqueue);
        _notifier = new Notifier(logger, Clock, () => { });
        Wire = new SegmentMonitor(Clock);
        Loop = new RedundancyLoop(this, _notifier, Drops, this, new LoopEnvironment
        {
            Cluster = "test",
            FindInterface = _ => InterfaceLookupFailures-- > 0 ? throw new LinuxException("socket", 24) : Interface,
            NodeEnded = node => Ended.Add(node[0]),
            Wire = Wire,
            Served = served,
            Time = Clock,
        });
        Link = new EngineLink(Interface, 0x0a4d000b, this) { Heartbeats = this, Time = Clock };
        Loop.AddLink(Link);
        Vips.Subscribe(new Subscription(Transitions.Enqueue));
    }

    public RedundancyLoop Loop { get; }

    public SegmentMonitor Wire { get; }

    public ManualClock Clock { get; } = new() { Frequency = Stopwatch.Frequency, Elapsed = TimeSpan.FromHours(1) };

    /// <summary>Nodes whose process was reported as ended.</summary>
    public List<IPAddress> Ended { get; } = [];

    public VipControl Vips => Loop.Vips;

    public DropLog Drops { get; } = new(long.MaxValue);

    public EngineLink Link { get; }

    public ConcurrentQueue<VipTransition> Transitions { get; } = new();

    /// <summary>The result of an interface lookup.</summary>
    public InterfaceInfo Interface { get; set; } = new("eth0", 7, true, new MacAddress(0x0200_0000_0001), []);

    /// <summary>The number of interface lookups that fail before one succeeds.</summary>
    public int InterfaceLookupFailures { get; set; }

    /// <summary>Links for which a new port was requested.</summary>
    public List<EngineLink> RepairRequests { get; } = [];

    /// <summary>Links whose link-local address was requested.</summary>
    public List<EngineLink> LinkLocalRequests { get; } = [];

    /// <summary>Links for which a check of the node's own IPv4 addresses was requested.</summary>
    public List<EngineLink> V4CheckRequests { get; } = [];

    /// <summary>Links that came up and whose neighbours must be resolved again.</summary>
    public List<EngineLink> NeighbourRefreshRequests { get; } = [];

    /// <summary>VIP addresses that another program removed.</summary>
    public List<WireAddress> Removals { get; } = [];

    /// <summary>The kernel's neighbour table.</summary>
    public NeighbourEntry[] Neighbours { get; set; } = [];

    /// <summary>State machines whose neighbours were requested.</summary>
    public ConcurrentQueue<VipMachine> NeighbourRequests { get; } = [];

    /// <summary>
    /// State machines whose virtual MAC link was requested. The next two lists record requests to set it down and to remove it.
    /// </summary>
    public List<VipMachine> LinksRequested { get; } = [];

    public List<VipMachine> LinksLowered { get; } = [];

    public List<VipMachine> LinksDropped { get; } = [];

    /// <summary>Links that were set up.</summary>
    public List<int> Raised { get; } = [];

    public ConcurrentQueue<string> Notices { get; } = new();

    /// <summary>The decision trace.</summary>
    public ConcurrentQueue<string> Decisions { get; } = new();

    /// <summary>Stall warnings.</summary>
    public ConcurrentQueue<string> Stalls { get; } = new();

    /// <summary>The addresses currently on the interface.</summary>
    public HashSet<InterfaceAddress> Held { get; } = [];

    /// <summary>The node's own addresses that were to be made usable.</summary>
    public List<InterfaceAddress> Settled { get; } = [];

    /// <summary>The errno that the address table returns; 0 is success.</summary>
    public int AddressErrno { get; set; }

    public int Renewals { get; private set; }

    /// <summary>In seconds.</summary>
    public uint RenewedLifetime { get; private set; }

    public static VipSettings Vip(string name = "web", byte id = 51, params ReadOnlySpan<string> addresses) => new(
        name,
        id,
        [.. (addresses.IsEmpty ? ["10.77.0.101"] : addresses.ToArray()).Select(address => new IpPrefix(IPAddress.Parse(address), 24))],
        "eth0",
        RedundancyProtocol.Vrrp3,
        TimeSpan.FromMilliseconds(10),
        true,
        TimeSpan.Zero,
        null,
        [],
        1,
        [],
        new GarpSettings(2, TimeSpan.Zero, TimeSpan.Zero));

    public VipState StateOf(byte id) => Link.ByVrid[id]?.State.State ?? VipState.Initialize;

    /// <summary>Delivers an advert from another node and runs the loop once.</summary>
    /// <param name="interval">
    /// The advertised interval in centiseconds. The default is long enough that a briefly stalled test does not exceed it.
    /// </param>
    /// <param name="addresses">The advertised addresses; null for those of the VIP with this ID.</param>
    public void ReceiveAdvert(
        byte priority, byte id = 51, WireAddress? source = null, int interval = 20, byte[]? addresses = null, MacAddress mac = default)
    {
        var from = source ?? Peer;
        addresses ??= Link.FindMachine(id, from.IsV6)?.AddressBytes ?? new byte[from.Size];
        Span<byte> frame = stackalloc byte[VrrpAdvert.FrameSize(from, addresses.Length / from.Size)];
        VrrpAdvert.Write(frame, AdvertPath.ToGroup(mac, from), id, priority, interval, addresses, VrrpChecksum.PseudoHeader);
        Link.EnqueueFrame(frame);
        Loop.ProcessPending();
    }

    /// <summary>A CARP VIP of vhid 51 with <see cref="Vip"/>'s address.</summary>
    public static VipSettings CarpVip(string password = "love") => Vip() with
    {
        Protocol = RedundancyProtocol.Carp,
        AdvertInterval = TimeSpan.FromSeconds(1),
        Password = new Password(password),
    };

    public void ReceiveCarpAdvert(byte advBase, byte advSkew, string password = "love")
    {
        Span<byte> frame = stackalloc byte[CarpAdvert.FrameSize];
        CarpAdvert.Write(frame, AdvertPath.ToGroup(default, Peer), 51, advBase, advSkew, 7, new CarpKey(password, 51, [0x0a4d0065]));
        Link.EnqueueFrame(frame);
        Loop.ProcessPending();
    }

    /// <summary>Lets time pass without running the loop.</summary>
    public void Stall(int milliseconds) => Clock.Elapsed += TimeSpan.FromMilliseconds(milliseconds);

    /// <summary>Runs the loop for a millisecond. Delivers no report, and so allocates nothing.</summary>
    public void Step()
    {
        Stall(1);
        Loop.ProcessPending();
    }

    public void RunFor(int milliseconds)
    {
        var end = Clock.Elapsed + TimeSpan.FromMilliseconds(milliseconds);
        RunUntil(() => Clock.Elapsed > end);
    }

    public void RunUntil(Func<bool> condition)
    {
        var limit = Clock.Elapsed + TimeSpan.FromSeconds(15);
        while (!condition())
        {
            Assert.True(Clock.Elapsed < limit, "not within 15 s");
            Step();
            _notifier.RunDue();
        }
    }

    /// <summary>Delivers all reports, and returns the transitions.</summary>
    public IReadOnlyList<string> FlushReports()
    {
        _notifier.RunDue();
        return [.. Transitions.Select(t => $"{t.Vip} {t.From}-{t.To} {t.Cause}")];
    }

    public void Dispose() => _notifier.RunDue();

    private readonly Queue<byte[]> _probeReplies = new();

    /// <summary>Heartbeats that the loop has yet to receive.</summary>
    public Queue<byte[]> IncomingHeartbeats { get; } = new();

    /// <summary>The destination of each heartbeat sent.</summary>
    public List<MacAddress> HeartbeatDestinations { get; } = [];

    /// <summary>The last heartbeat sent, padded with zeros.</summary>
    public byte[] LastHeartbeat { get; } = new byte[Heartbeat.MaxFrameLength];

    /// <summary>The roll-call byte of the last heartbeat sent.</summary>
    public byte LastRollCall { get; private set; }

    /// <summary>Decides whether a peer's kernel replies to an ARP probe.</summary>
    public Func<ArpFrame, bool> RepliesToProbe { get; set; } = _ => false;

    void IHeartbeatSocket.Send(ReadOnlySpan<byte> frame)
    {
        if (!ArpFrame.TryRead(frame, out var arp))
        {
            HeartbeatDestinations.Add(MacAddress.Read(frame));
            LastRollCall = frame[17];
            Array.Clear(LastHeartbeat);
            frame.CopyTo(LastHeartbeat);
            return;
        }

        var reply = new byte[ArpFrame.FrameSize];
        ArpFrame.WriteGratuitous(reply, ArpFrame.Reply, new MacAddress(0x0200_0000_0002), arp.TargetIp);
        BinaryPrimitives.WriteUInt32BigEndian(reply.AsSpan(38), arp.SenderIp);
        if (RepliesToProbe(arp))
            _probeReplies.Enqueue(reply);
    }

    int IHeartbeatSocket.ReceiveHeartbeat(Span<byte> frame, out long age) => Receive(IncomingHeartbeats, frame, out age);

    int IHeartbeatSocket.ReceiveProbeReply(Span<byte> frame, out long age) => Receive(_probeReplies, frame, out age);

    private static int Receive(Queue<byte[]> queue, Span<byte> frame, out long age)
    {
        age = 0;
        if (!queue.TryDequeue(out var next))
            return 0;
        next.CopyTo(frame);
        return next.Length;
    }

    void IBackgroundWork.ReopenPort(EngineLink link) => RepairRequests.Add(link);

    void IBackgroundWork.FindLinkLocal(EngineLink link) => LinkLocalRequests.Add(link);

    void IBackgroundWork.ResetFailedNeighbours(EngineLink link) => NeighbourRefreshRequests.Add(link);

    void IBackgroundWork.CheckV4(EngineLink link) => V4CheckRequests.Add(link);

    void IBackgroundWork.ReportAddressRemoved(VipMachine machine, WireAddress address) => Removals.Add(address);

    void IBackgroundWork.FindNeighbours(VipMachine machine) => NeighbourRequests.Enqueue(machine);

    void IBackgroundWork.FindProbeTargets(EngineLink link) => link.Isolation.Neighbours = Neighbours;

    void IBackgroundWork.FindGateways(EngineLink link) => link.Gateways = Array.FindAll(Neighbours, each => each.IsGateway);

    void IBackgroundWork.CreateLink(VipMachine machine) => LinksRequested.Add(machine);

    void IBackgroundWork.DeleteLink(VipMachine machine) => LinksDropped.Add(machine);

    void IBackgroundWork.SetLinkDown(VipMachine machine) => LinksLowered.Add(machine);

    long ILinkPort.Lost => 0;

    void ILinkPort.Start(FrameHandler received, Action stopped)
    {
    }

    /// <summary>The last advert sent.</summary>
    public ReadOnlySpan<byte> LastAdvert => _advert.AsSpan(0, _advertLength);

    /// <summary>The last gratuitous ARP or neighbour advertisement sent.</summary>
    public ReadOnlySpan<byte> LastAnnouncement => _announcement;

    bool ILinkPort.Send(ReadOnlySpan<byte> frame)
    {
        if (AdvertPacket.TryRead(frame, out _) == DropReason.None)
            frame[..(_advertLength = frame.Length)].CopyTo(_advert);
        else
            frame.CopyTo(_announcement);
        if (KeepFrames)
            Frames.Add(frame.ToArray());
        return !FailsToSend;
    }

    public bool FailsToSend { get; set; }

    /// <summary>All frames sent while <see cref="KeepFrames"/> is true.</summary>
    public List<byte[]> Frames { get; } = [];

    public bool KeepFrames { get; set; }

    /// <summary>The packets sent to unicast peers, wrapped as frames.</summary>
    public List<(WireAddress To, byte[] Frame)> Packets { get; } = [];

    /// <summary>Whether packets are recorded in <see cref="Packets"/>.</summary>
    public bool KeepPackets { get; set; } = true;

    bool ILinkPort.SendPacket(ReadOnlySpan<byte> packet, WireAddress destination)
    {
        if (!KeepPackets)
            return true;
        byte[] header = [.. new byte[12], .. destination.IsV4 ? (byte[])[0x08, 0x00] : [0x86, 0xdd]];
        Packets.Add((destination, [.. header, .. packet]));
        return true;
    }

    /// <summary>Replaces the interface and gives the link a new port.</summary>
    public void Restore(InterfaceInfo info) => Loop.Links.Restore(Link, Interface = info, this);

    /// <summary>Sets the interface's link-local address.</summary>
    public void SetLinkLocal(WireAddress address) =>
        Loop.Links.OnV6Available(Link, new InterfaceInfo("eth0", 7, true, Link.Mac, []) { LinkLocal = address });

    int IAddressTable.Add(ReadOnlySpan<InterfaceAddress> addresses)
    {
        // Gives a takeover a duration to report.
        Clock.Elapsed += TimeSpan.FromMicroseconds(1);
        if (AddressErrno == 0)
            Held.UnionWith(addresses.ToArray().Select(address => address with { Lifetime = 0 }));
        return AddressErrno;
    }

    int IAddressTable.SkipDuplicateDetection(ReadOnlySpan<InterfaceAddress> addresses)
    {
        Settled.AddRange(addresses);
        return AddressErrno;
    }

    int IAddressTable.SetLinkUp(int interfaceIndex)
    {
        Raised.Add(interfaceIndex);
        return AddressErrno;
    }

    int IAddressTable.Renew(ReadOnlySpan<InterfaceAddress> addresses)
    {
        Renewals++;
        RenewedLifetime = addresses[0].Lifetime;
        return AddressErrno;
    }

    int IAddressTable.Remove(ReadOnlySpan<InterfaceAddress> addresses)
    {
        Held.ExceptWith(addresses.ToArray());
        return 0;
    }
}
