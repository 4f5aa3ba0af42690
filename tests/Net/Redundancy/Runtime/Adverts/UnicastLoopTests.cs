using HaActors.Net.Link;
using HaActors.Net.Model.Vips;
using HaActors.Net.Redundancy;
using HaActors.Net.Tests.Wire;
using HaActors.Net.Wire;
using HaActors.Tests.Shared;
using static HaActors.Net.Tests.Redundancy.Runtime.LoopUnderTest;

namespace HaActors.Net.Tests.Redundancy.Runtime.Adverts;

/// <summary>A VIP with unicast peers 10.77.0.11, which is this node, .12 and .13.</summary>
public sealed class UnicastLoopTests : IDisposable
{
    private const uint Own = 0x0a4d000b;
    private const uint First = 0x0a4d000c;
    private const uint Second = 0x0a4d000d;

    private readonly LoopUnderTest _test = new();

    public void Dispose() => _test.Dispose();

    [Fact]
    public void Advert_is_unicast_to_each_peer_and_not_multicast()
    {
        BecomeMaster(Peers());
        Assert.Equal([First, Second], _test.Packets.Take(2).Select(packet => packet.To.V4));
        Assert.True(_test.LastAdvert.IsEmpty);
        Assert.All(_test.Packets, packet =>
        {
            Assert.Equal(DropReason.None, AdvertPacket.TryRead(packet.Frame, out var read));
            Assert.Equal((Own, packet.To, 255), (read.Source.V4, read.Destination, read.TimeToLive));
            Assert.Equal(DropReason.None, VrrpAdvert.TryRead(read, out var advert));
            Assert.Equal((51, 100), (advert.Vrid, advert.Priority));
        });
    }

    [Theory]
    [InlineData(VrrpChecksum.PseudoHeader, true)]
    [InlineData(VrrpChecksum.MessageOnly, false)]
    public void Checksum_setting_determines_whether_the_advert_checksum_includes_the_pseudo_header(
        VrrpChecksum checksum, bool withPseudoHeader)
    {
        BecomeMaster(Peers() with { Checksum = checksum });
        AdvertPacket.TryRead(_test.Packets[0].Frame, out var packet);
        var sum = InternetChecksum.Add(packet.Message);
        if (withPseudoHeader)
            sum = InternetChecksum.AddPseudoHeader(Own, First, Ipv4Header.Vrrp, packet.Message.Length, sum);
        Assert.Equal(0, InternetChecksum.Finish(sum));
    }

    [Theory]
    [InlineData(First, Own, 255, null)]
    [InlineData(First, Own, 254, DropReason.WrongTtl)]
    [InlineData(0x0a4d000eu, Own, 255, DropReason.UnknownPeer)]
    [InlineData(First, Second, 255, DropReason.WrongDestination)]
    [InlineData(First, 0xe0000012u, 255, DropReason.WrongDestination)]
    [InlineData(Own, Own, 255, DropReason.OwnFrame)]
    public void Unicast_advert_is_accepted_only_from_a_configured_peer_to_a_local_address_with_a_valid_TTL(
        uint source, uint destination, byte timeToLive, DropReason? reason)
    {
        BecomeMaster(Peers() with { UnicastMinTtl = 255 });
        ReceiveAdvert(source, destination, timeToLive);
        Assert.Equal(reason is null ? VipState.Backup : VipState.Master, _test.StateOf(51));
        Assert.Equal(reason is null ? [] : [$"{reason}"], _test.Drops.Read().Keys);
    }

    [Fact]
    public void Advert_with_a_TTL_below_255_is_accepted_by_default()
    {
        BecomeMaster(Peers());
        ReceiveAdvert(First, Own, 64);
        Assert.Equal(VipState.Backup, _test.StateOf(51));
    }

    [Fact]
    public void Unicast_advert_for_a_vip_without_peers_is_refused()
    {
        BecomeMaster(Vip());
        ReceiveAdvert(First, Own, 255);
        Assert.Equal(["WrongDestination"], _test.Drops.Read().Keys);
    }

    [Fact]
    public void Adverts_to_global_ipv6_peers_use_a_global_source()
    {
        WireAddress own = Ipv6Frames.Address("2001:db8:77::11"), peer = Ipv6Frames.Address("2001:db8:77::12");
        _test.Loop.Links.OnV6Available(_test.Link, new InterfaceInfo("eth0", 7, true, _test.Link.Mac, [])
        {
            LinkLocal = Ipv6Frames.Address("fe80::b"),
            GlobalsV6 = [Ipv6Frames.Address("2001:db8:1::11"), own],
        });
        BecomeMaster(Vip(addresses: "2001:db8:77::101") with { UnicastPeers = [own.ToIPAddress(), peer.ToIPAddress()] });
        Assert.All(_test.Packets, packet => Assert.Equal(peer, packet.To));
        AdvertPacket.TryRead(_test.Packets[0].Frame, out var advert);
        Assert.Equal(own, advert.Source);
    }

    [Fact]
    public void Adverts_to_peers_on_a_second_subnet_are_sent_from_the_local_address_in_that_subnet()
    {
        const uint own = 0xac10000b, peer = 0xac10000c;
        _test.Link.UpdateAddresses(new InterfaceInfo("eth0", 7, true, _test.Link.Mac, [Own, own]) { OwnV4 = [Own, own] });
        BecomeMaster(Vip() with { UnicastPeers = [((WireAddress)own).ToIPAddress(), ((WireAddress)peer).ToIPAddress()] });
        Assert.All(_test.Packets, packet => Assert.Equal(peer, packet.To.V4));
        AdvertPacket.TryRead(_test.Packets[0].Frame, out var advert);
        Assert.Equal(own, advert.Source.V4);
        ReceiveAdvert(peer, own, 255);
        Assert.Equal(VipState.Backup, _test.StateOf(51));
    }

    [Fact]
    public void Adverts_to_peers_allocate_nothing()
    {
        BecomeMaster(Peers());
        _test.Packets.Clear();
        _test.KeepPackets = false;
        Allocations.AssertNone(() => Run(20));

        void Run(int adverts)
        {
            var end = _test.Loop.Sender.Sent + adverts;
            while (_test.Loop.Sender.Sent < end)
                _test.Step();
        }
    }

    private static VipSettings Peers() => Vip() with
    {
        UnicastPeers = [.. new[] { Own, First, Second }.Select(peer => ((WireAddress)peer).ToIPAddress())],
    };

    private void BecomeMaster(VipSettings vip)
    {
        _test.Vips.Open(vip, 100, _test.Link);
        _test.RunUntil(() => _test.Link.FindMachine(51, vip.IsV6)!.State.State == VipState.Master);
    }

    private void ReceiveAdvert(WireAddress source, WireAddress destination, byte timeToLive)
    {
        var frame = new byte[VrrpAdvert.FrameSize(source, 1)];
        VrrpAdvert.Write(frame, new AdvertPath(default, source, destination), 51, 200, 1, [10, 77, 0, 101], VrrpChecksum.PseudoHeader);
        _test.Link.EnqueueFrame(VrrpFrames.WithIpByte(frame, 8, timeToLive));
        _test.Loop.ProcessPending();
    }
}
