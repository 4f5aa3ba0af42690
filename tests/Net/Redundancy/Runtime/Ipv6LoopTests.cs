using HaActors.Net.Link;
using HaActors.Net.Redundancy;
using HaActors.Net.Tests.Wire;
using HaActors.Net.Wire;
using static HaActors.Net.Tests.Redundancy.Runtime.LoopUnderTest;

namespace HaActors.Net.Tests.Redundancy.Runtime;

public sealed class Ipv6LoopTests : IDisposable
{
    private static readonly WireAddress Own = Ipv6Frames.Address("fe80::b");
    private static readonly WireAddress Peer = Ipv6Frames.Address("fe80::c");
    private static readonly InterfaceAddress V6 = new(7, Ipv6Frames.Address("2001:db8:77::101"), 24);
    private static readonly InterfaceAddress V4 = new(7, 0x0a4d0065, 24);

    private readonly LoopUnderTest _test = new();

    public void Dispose() => _test.Dispose();

    [Fact]
    public void Ipv6_vip_requests_a_link_local_address_and_stays_in_Initialize_until_it_is_assigned()
    {
        _test.Vips.Open(Vip(addresses: "2001:db8:77::101"), 100, _test.Link);
        Assert.Equal([_test.Link], _test.LinkLocalRequests);
        Assert.Equal(VipState.Initialize, State());
        _test.SetLinkLocal(Own);
        _test.RunUntil(() => State() == VipState.Master);
        Assert.Equal([V6], _test.Held);
        Assert.Equal(DropReason.None, VrrpAdvert.TryRead(_test.LastAdvert, out var advert));
        Assert.Equal((51, 100, Own), (advert.Vrid, advert.Priority, advert.Source));
        Assert.Equal(V6.Address, WireAddress.Read(advert.Addresses));
    }

    [Fact]
    public void Same_vrid_forms_separate_virtual_routers_for_IPv4_and_IPv6()
    {
        _test.SetLinkLocal(Own);
        _test.Vips.Open(Vip("four"), 100, _test.Link);
        _test.Vips.Open(Vip("six", addresses: "2001:db8:77::101"), 100, _test.Link);
        _test.RunUntil(() => State() == VipState.Master && _test.StateOf(51) == VipState.Master);
        _test.ReceiveAdvert(200, source: Peer);
        Assert.Equal((VipState.Backup, VipState.Master), (State(), _test.StateOf(51)));
        Assert.Equal([V4], _test.Held);
        _test.ReceiveAdvert(200);
        Assert.Equal(VipState.Backup, _test.StateOf(51));
    }

    [Fact]
    public void Higher_link_local_address_wins_at_equal_priority()
    {
        _test.SetLinkLocal(Own);
        _test.Vips.Open(Vip(addresses: "2001:db8:77::101"), 100, _test.Link);
        _test.RunUntil(() => State() == VipState.Master);
        _test.ReceiveAdvert(100, source: Ipv6Frames.Address("fe80::a"));
        Assert.Equal(VipState.Master, State());
        _test.ReceiveAdvert(100, source: Peer);
        Assert.Equal(VipState.Backup, State());
    }

    [Fact]
    public void IPv6_address_of_an_IPv4_vip_fails_over_with_it_but_is_not_listed_in_adverts()
    {
        _test.Vips.Open(Vip(addresses: ["10.77.0.101", "2001:db8:77::101"]), 100, _test.Link);
        _test.RunUntil(() => _test.StateOf(51) == VipState.Master);
        Assert.Equal([V4, V6], _test.Held.OrderBy(address => address.Address));
        Assert.Equal(DropReason.None, VrrpAdvert.TryRead(_test.LastAdvert, out var advert));
        Assert.Equal([10, 77, 0, 101], advert.Addresses.ToArray());
        Assert.True(NeighbourAdvert.TryRead(_test.LastAnnouncement, out var announced));
        Assert.Equal((V6.Address, true), (announced.Target, announced.IsOverride));
        _test.ReceiveAdvert(200);
        Assert.Empty(_test.Held);
    }

    [Fact]
    public void Carp_master_sends_regular_and_shutdown_adverts_over_ipv6()
    {
        _test.SetLinkLocal(Own);
        var vip = CarpVip() with { Addresses = Vip(addresses: "2001:db8:77::101").Addresses };
        _test.Vips.Open(vip, 254, _test.Link);
        _test.RunUntil(() => State() == VipState.Master);
        Assert.Equal(DropReason.None, CarpFrames.Read(_test.LastAdvert, out var advert));
        Assert.Equal((51, 1, 0, Own), (advert.Vhid, advert.AdvBase, advert.AdvSkew, advert.Source));
        Assert.True(new CarpKey("love", 51, [V6.Address]).Accepts(advert));
        _test.Vips.Open(vip with { Id = 52 }, 254, _test.Link);
        Assert.Equal(DropReason.None, CarpFrames.Read(_test.LastAdvert, out advert));
        Assert.True(advert.IsBowOut);
    }

    [Fact]
    public void Own_frames_that_are_looped_back_are_counted_and_ignored()
    {
        _test.SetLinkLocal(Own);
        _test.Vips.Open(Vip(addresses: "2001:db8:77::101"), 100, _test.Link);
        _test.ReceiveAdvert(200, source: Own);
        Assert.Equal(["OwnFrame"], _test.Drops.Read().Keys);
    }

    private VipState State() => _test.Link.FindMachine(51, v6: true)?.State.State ?? VipState.Initialize;
}
