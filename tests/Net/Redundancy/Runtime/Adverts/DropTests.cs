using HaActors.Net.Model.Vips;
using HaActors.Net.Redundancy;
using HaActors.Net.Tests.Wire;
using HaActors.Net.Wire;
using static HaActors.Net.Tests.Redundancy.Runtime.LoopUnderTest;

namespace HaActors.Net.Tests.Redundancy.Runtime.Adverts;

/// <summary>Tests the reasons for which the receiver drops an advert. The codecs' drop reasons are covered by their own tests.</summary>
public sealed class DropTests : IDisposable
{
    private readonly LoopUnderTest _test = new();

    private static readonly Dictionary<DropReason, Action<LoopUnderTest>> Triggers = new()
    {
        [DropReason.OwnFrame] = test => test.ReceiveAdvert(200, source: (WireAddress)0x0a4d000b),
        [DropReason.UnknownVrid] = test => test.ReceiveAdvert(200, id: 77),
        [DropReason.OtherProtocol] = test => test.ReceiveCarpAdvert(1, 0),
        [DropReason.UnknownPeer] = test =>
        {
            test.Vips.Open(Vip("peers", 52) with { UnicastPeers = [System.Net.IPAddress.Parse("10.77.0.13")] }, 100, test.Link);
            Deliver(test, VrrpFrame(52, destination: (WireAddress)0x0a4d000b));
        },
        [DropReason.BadAuthentication] = test =>
        {
            test.Vips.Open(CarpVip() with { Name = "carp", Id = 51 }, 100, test.Link);
            test.ReceiveCarpAdvert(1, 0, "live");
        },
        [DropReason.OtherInterval] = test =>
        {
            test.Vips.Open(
                Vip("two", 53) with { Protocol = RedundancyProtocol.Vrrp2, AdvertInterval = TimeSpan.FromSeconds(1) }, 100, test.Link);
            var frame = new byte[Vrrp2Advert.FrameSize(1)];
            Vrrp2Advert.Write(frame, AdvertPath.ToGroup(default, 0x0a4d000c), 53, 200, 2, [10, 77, 0, 101], []);
            Deliver(test, frame);
        },
        [DropReason.OtherAddresses] = test => test.ReceiveAdvert(200, addresses: [10, 77, 0, 102]),
        [DropReason.QueueFull] = test =>
        {
            for (var i = 0; i < 1100; i++)
                test.Link.EnqueueFrame(VrrpFrame(51));
        },
    };

    public static TheoryData<DropReason> Reasons => [.. Triggers.Keys];

    public void Dispose() => _test.Dispose();

    [Theory]
    [MemberData(nameof(Reasons))]
    public void Dropped_frame_is_counted_under_its_drop_reason(DropReason reason)
    {
        _test.Vips.Open(Vip(), 100, _test.Link);
        Triggers[reason](_test);
        Assert.Contains($"{reason}", _test.Drops.Read().Keys);
    }

    [Fact]
    public void Higher_priority_router_with_the_same_id_but_other_addresses_is_ignored()
    {
        _test.Vips.Open(Vip(), 254, _test.Link);
        _test.ReceiveAdvert(0);
        _test.RunUntil(() => _test.StateOf(51) == VipState.Master);
        _test.ReceiveAdvert(255, addresses: [10, 77, 0, 102, 10, 77, 0, 103]);
        Assert.Equal(VipState.Master, _test.StateOf(51));
        _test.ReceiveAdvert(255, addresses: [10, 77, 0, 102, 10, 77, 0, 101]);
        Assert.Equal(VipState.Backup, _test.StateOf(51));
    }

    [Fact]
    public void Every_drop_reason_has_a_test_case() => Assert.Empty(
        Enum.GetValues<DropReason>()
            .Except(Triggers.Keys)
            .Except([DropReason.None])
            .Except(VrrpAdvertTests.Rejected().Select(row => row.Data.Item1)));

    private static byte[] VrrpFrame(byte id, WireAddress? destination = null)
    {
        var frame = new byte[VrrpAdvert.FrameSize(0x0a4d000cu, 1)];
        var path = AdvertPath.ToGroup(default, 0x0a4d000c);
        VrrpAdvert.Write(
            frame, destination is { } to ? path with { Destination = to } : path, id, 200, 1, [10, 77, 0, 101], VrrpChecksum.PseudoHeader);
        return frame;
    }

    private static void Deliver(LoopUnderTest test, byte[] frame)
    {
        test.Link.EnqueueFrame(frame);
        test.Loop.ProcessPending();
    }
}
