using System.Net;
using HaActors.Net.Redundancy;
using HaActors.Net.Tests.Wire;
using HaActors.Net.Wire;
using HaActors.Tests.Shared;
using static HaActors.Net.Tests.Redundancy.Runtime.LoopUnderTest;

namespace HaActors.Net.Tests.Redundancy.Runtime.Adverts;

/// <summary>Tests CARP through the loop. advskew 0 and a bow-out (255/255) keep the tests fast.</summary>
public sealed class CarpLoopTests : IDisposable
{
    private readonly LoopUnderTest _test = new();
    private readonly byte[] _slower = CarpFrames.Good(51, 1, 100, key: new CarpKey("love", 51, [0x0a4d0065]));

    public void Dispose() => _test.Dispose();

    [Fact]
    public void Backup_takes_over_and_sends_a_valid_advert_after_the_master_announces_its_shutdown()
    {
        BecomeMaster();
        Assert.Equal(DropReason.None, CarpFrames.Read(_test.LastAdvert, out var advert));
        Assert.Equal((51, 1, 0), (advert.Vhid, advert.AdvBase, advert.AdvSkew));
        Assert.True(new CarpKey("love", 51, [0x0a4d0065]).Accepts(advert));
        var counter = advert.Counter;
        _test.Vips.SetPriority("web", 200, "plan");
        CarpFrames.Read(_test.LastAdvert, out advert);
        Assert.Equal((54, counter + 1), (advert.AdvSkew, advert.Counter));
    }

    [Fact]
    public void Dual_stack_vip_is_advertised_over_both_families()
    {
        _test.SetLinkLocal(WireAddress.From(IPAddress.Parse("fe80::1")));
        _test.Vips.Open(CarpVip() with { Addresses = Vip("web", 51, "10.77.0.101", "2001:db8:77::101").Addresses }, 254, _test.Link);
        _test.KeepFrames = true;
        _test.RunUntil(() => _test.StateOf(51) == VipState.Master);
        var adverts = _test.Frames.Where(frame => CarpFrames.Read(frame, out _) == DropReason.None)
            .Select(frame => AdvertPacket.TryRead(frame, out var packet) == DropReason.None && packet.Source.IsV6);
        Assert.Equal([false, true], adverts.Distinct());
    }

    [Fact]
    public void Changing_the_vhid_of_a_master_sends_a_carp_shutdown_advert_and_removes_the_address()
    {
        BecomeMaster();
        _test.Vips.Open(CarpVip() with { Id = 52 }, 254, _test.Link);
        Assert.Equal(DropReason.None, CarpFrames.Read(_test.LastAdvert, out var advert));
        Assert.True(advert.IsBowOut);
        Assert.Empty(_test.Held);
    }

    [Fact]
    public void Higher_priority_advert_with_a_wrong_password_is_dropped_and_counted()
    {
        BecomeMaster();
        _test.Vips.SetPriority("web", 100, "plan");
        _test.ReceiveCarpAdvert(1, 0, "live");
        Assert.Equal(VipState.Master, _test.StateOf(51));
        _test.ReceiveCarpAdvert(1, 0);
        Assert.Equal(VipState.Backup, _test.StateOf(51));
        Assert.Equal(["BadAuthentication"], _test.Drops.Read().Keys);
    }

    [Fact]
    public void Vrrp_and_carp_ignore_and_count_each_others_adverts_with_the_same_id()
    {
        BecomeMaster();
        _test.ReceiveAdvert(255);
        Assert.Equal(VipState.Master, _test.StateOf(51));
        _test.Vips.Open(Vip(), 100, _test.Link);
        _test.RunUntil(() => _test.StateOf(51) == VipState.Master);
        _test.ReceiveCarpAdvert(1, 0);
        Assert.Equal(VipState.Master, _test.StateOf(51));
        Assert.Equal(2, _test.Drops.Read()["OtherProtocol"]);
    }

    [Fact]
    public void New_password_is_applied_without_leaving_master()
    {
        BecomeMaster();
        _test.Vips.Open(CarpVip("live"), 254, _test.Link);
        CarpFrames.Read(_test.LastAdvert, out var advert);
        Assert.True(new CarpKey("live", 51, [0x0a4d0065]).Accepts(advert));
        Assert.Equal(VipState.Master, _test.StateOf(51));
    }

    [Fact]
    public void Sending_and_receiving_adverts_does_not_allocate()
    {
        BecomeMaster();
        Allocations.AssertNone(() => ReceiveSlowerAdverts(30));
    }

    /// <summary>Delivers adverts from a slower Master and checks that each gets a reply.</summary>
    private void ReceiveSlowerAdverts(int count)
    {
        var sent = _test.Loop.Sender.Sent;
        for (var i = 0; i < count; i++)
        {
            _test.Link.EnqueueFrame(_slower);
            _test.Loop.ProcessPending();
        }

        Assert.True(_test.Loop.Sender.Sent >= sent + count);
    }

    private void BecomeMaster()
    {
        _test.Vips.Open(CarpVip(), 254, _test.Link);
        _test.ReceiveCarpAdvert(CarpAdvert.BowOut, CarpAdvert.BowOut);
        _test.RunUntil(() => _test.StateOf(51) == VipState.Master);
    }
}
