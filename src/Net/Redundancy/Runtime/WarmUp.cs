using System.Net;
using HaActors.Net.Link;
using HaActors.Net.Link.Netlink;
using HaActors.Net.Model;
using HaActors.Net.Model.Vips;
using HaActors.Net.Redundancy.Runtime.Adverts;
using HaActors.Net.Redundancy.Runtime.Links;
using HaActors.Net.Wire;

namespace HaActors.Net.Redundancy.Runtime;

/// <summary>
/// Runs a state machine through its whole lifecycle against stubs, so that the path from frame to effect is JIT-compiled before the first
/// failover.
/// </summary>
internal static class WarmUp
{
    private const byte Vrid = 1;
    private const int AnyLink = 1;
    private const uint Own = 1;
    private const uint Peer = 2;

    private static readonly WireAddress OwnV6 = WireAddress.From(IPAddress.Parse("fe80::1"));

    /// <summary>Signs and verifies one CARP advert, to load the crypto library. Thread-safe.</summary>
    public static void LoadCarpCrypto()
    {
        Span<byte> frame = stackalloc byte[CarpAdvert.FrameSize];
        var key = new CarpKey("", Vrid, []);
        CarpAdvert.Write(frame, AdvertPath.ToGroup(default, Own), Vrid, 1, 0, 0, key);
        AdvertPacket.TryRead(frame, out var packet);
        CarpAdvert.TryRead(packet, out var advert);
        _ = key.Accepts(advert);
    }

    /// <summary>Takes a few milliseconds once compiled. Thread-safe.</summary>
    /// <param name="notifier">Must not have subscribers yet.</param>
    public static void Run(Notifier notifier)
    {
        var info = new InterfaceInfo("warm-up", -1, HasCarrier: true, default, []);
        var background = new NullBackgroundWork();
        var loop = background.Loop = new RedundancyLoop(new NullAddressTable(), notifier, new DropLog(1), background, new());
        using var port = new NullLinkPort();
        var link = new EngineLink(info, Own, port);
        loop.AddLink(link);
        RunLifecycle(loop, link, CreateVipSettings(IPAddress.Loopback), Peer);
        RunLifecycle(loop, link,
            CreateVipSettings(IPAddress.Loopback) with { VirtualMac = new VirtualMacSettings("warm-up", FromOwnMac: false) }, Peer);
        link.UpdateAddresses(info with { LinkLocal = OwnV6 });
        RunLifecycle(loop, link, CreateVipSettings(IPAddress.IPv6Loopback), WireAddress.From(IPAddress.IPv6Loopback));

        // Interface 0 does not exist, so this changes nothing in the kernel.
        using var table = new NetlinkAddressTable();
        table.Remove([new InterfaceAddress(0, Own, 32)]);
    }

    private static void RunLifecycle(RedundancyLoop loop, EngineLink link, VipSettings vip, WireAddress peer)
    {
        loop.Vips.Open(vip, 254, link);
        ReceiveAdvert(200);
        ReceiveAdvert(0);
        PassUntilMaster();
        ReceiveAdvert(200);
        ReceiveAdvert(255);
        ReceiveAdvert(100);
        PassUntilMaster();
        loop.Vips.SetPriority(vip.Name, 10, "");
        loop.Vips.Close(vip.Name, "");
        ReceiveAdvert(200);

        void ReceiveAdvert(byte priority)
        {
            Span<byte> frame = stackalloc byte[VrrpAdvert.FrameSize(peer, 1)];
            var address = vip.Addresses[0].Address.GetAddressBytes();
            VrrpAdvert.Write(frame, AdvertPath.ToGroup(default, peer), Vrid, priority, 1, address, VrrpChecksum.PseudoHeader);
            link.EnqueueFrame(frame);
            loop.ProcessPending();
        }

        // Busy-waiting is fine here, because the Skew_Time of priority 254 is below 0.1 ms.
        void PassUntilMaster()
        {
            while (link.FindMachine(Vrid, vip.IsV6)!.State.State != VipState.Master)
                loop.ProcessPending();
        }
    }

    // Uses an advert interval of 1 s, although the simulated adverts use 10 ms. With a 10 ms interval, JIT compilation would be logged as a
    // stall.
    private static VipSettings CreateVipSettings(IPAddress address) => new(
        "warm-up",
        Vrid,
        [new IpPrefix(address, 32)],
        "",
        RedundancyProtocol.Vrrp3,
        TimeSpan.FromSeconds(1),
        Preempt: true,
        TimeSpan.Zero,
        null,
        [],
        1,
        [],
        new GarpSettings(1, TimeSpan.Zero, TimeSpan.Zero));

    private sealed class NullBackgroundWork : IBackgroundWork
    {
        public RedundancyLoop? Loop { get; set; }

        public void ReopenPort(EngineLink link)
        {
        }

        public void FindLinkLocal(EngineLink link)
        {
        }

        public void ResetFailedNeighbours(EngineLink link)
        {
        }

        public void CheckV4(EngineLink link)
        {
        }

        public void ReportAddressRemoved(VipMachine machine, WireAddress address)
        {
        }

        public void FindNeighbours(VipMachine machine)
        {
        }

        public void FindGateways(EngineLink link)
        {
        }

        public void FindProbeTargets(EngineLink link)
        {
        }

        public void CreateLink(VipMachine machine) => Loop!.VipLinks.OnLinkCreated(machine, AnyLink);

        public void DeleteLink(VipMachine machine)
        {
        }

        public void SetLinkDown(VipMachine machine)
        {
        }
    }

    private sealed class NullAddressTable : IAddressTable
    {
        public int Add(ReadOnlySpan<InterfaceAddress> addresses) => 0;

        public int SkipDuplicateDetection(ReadOnlySpan<InterfaceAddress> addresses) => 0;

        public int SetLinkUp(int interfaceIndex) => 0;

        public int Renew(ReadOnlySpan<InterfaceAddress> addresses) => 0;

        public int Remove(ReadOnlySpan<InterfaceAddress> addresses) => 0;
    }
}
