using HaActors.Net.Redundancy;
using HaActors.Net.Tests.Wire;
using HaActors.Net.Wire;
using static HaActors.Net.Tests.Redundancy.Runtime.LoopUnderTest;

namespace HaActors.Net.Tests.Redundancy.Runtime;

/// <summary>Tests other hosts that claim an address that this node holds.</summary>
public sealed class ClaimLoopTests : IDisposable
{
    private const string HeldV6 = "2001:db8:77::101";
    private static readonly WireAddress Held = 0x0a4d0065;
    private static readonly WireAddress V6 = Ipv6Frames.Address(HeldV6);
    private static readonly MacAddress Foreign = new(0x0200_0000_00ee);

    private readonly LoopUnderTest _test = new();

    public void Dispose() => _test.Dispose();

    [Theory]
    [InlineData(false, "10.77.0.101 is also claimed by 02:00:00:00:00:ee, this node has 02:00:00:00:00:01")]
    [InlineData(true, "2001:db8:77::101 is also claimed by 02:00:00:00:00:ee, this node has 02:00:00:00:00:01")]
    public void Master_defends_its_vip_in_an_address_conflict_and_reports_both_macs_once_a_second(bool v6, string text)
    {
        var held = v6 ? V6 : Held;
        BecomeMaster();
        Wait(150);
        var sent = _test.Loop.Sender.Sent;
        for (var i = 0; i < 5; i++)
            Claim(Foreign, held);
        Wait(100);
        Claim(Foreign, held);
        Wait(50);
        Assert.Equal(VipState.Master, _test.StateOf(51));
        Assert.True(_test.Loop.Sender.Sent > sent);
        Assert.True(AddressClaim.TryRead(_test.LastAnnouncement, out var own));
        Assert.Equal(_test.Link.Mac, own.Mac);
        _test.FlushReports();
        var reported = Assert.Single(_test.Transitions, transition => transition.Remark is not null);
        Assert.Equal((text, VipState.Master), (reported.Remark, reported.To));
    }

    [Fact]
    public void Gratuitous_ARP_followed_by_a_higher_priority_advert_raises_no_conflict_warning()
    {
        BecomeMaster();
        Wait(150);
        // One pass reads both frames, so a stall of the test cannot put the grace time between them.
        EnqueueClaim(Foreign, Held);
        _test.ReceiveAdvert(200);
        Assert.Equal(VipState.Backup, _test.StateOf(51));
        _test.ReceiveAdvert(0);
        _test.RunUntil(() => _test.StateOf(51) == VipState.Master);
        Wait(30);
        AssertNoWarning();
    }

    [Theory]
    [InlineData(1, 0)]
    [InlineData(12, 1)]
    public void Competing_master_is_reported_only_if_it_does_not_yield(int adverts, int reported)
    {
        BecomeMaster();
        Wait(150);
        for (var i = 0; i < adverts; i++)
        {
            _test.ReceiveAdvert(50);
            Wait(adverts == 1 ? 0 : 100);
        }

        Claim(Foreign, Held);
        Wait(50);
        _test.FlushReports();
        Assert.Equal(reported, _test.Transitions.Count(transition => transition.Remark is not null));
    }

    [Fact]
    public void Own_ARP_frames_ARP_for_other_addresses_ARP_probes_and_ARP_just_after_a_takeover_raise_no_conflict_warning()
    {
        BecomeMaster();
        Claim(Foreign, Held);
        Wait(150);
        Claim(_test.Link.Mac, Held);
        Claim(Foreign, 0x0a4d0066);
        Claim(Foreign, 0u);
        Wait(50);
        AssertNoWarning();
    }

    [Fact]
    public void Backup_ignores_other_hosts_that_announce_the_vip()
    {
        _test.Vips.Open(Vip(), 100, _test.Link);
        _test.ReceiveAdvert(200);
        Claim(Foreign, Held);
        Assert.Equal(VipState.Backup, _test.StateOf(51));
        AssertNoWarning();
    }

    private void AssertNoWarning()
    {
        _test.FlushReports();
        Assert.DoesNotContain(_test.Transitions, transition => transition.Remark is not null);
    }

    private void BecomeMaster()
    {
        _test.Vips.Open(Vip(addresses: ["10.77.0.101", HeldV6]), 100, _test.Link);
        _test.RunUntil(() => _test.StateOf(51) == VipState.Master);
    }

    private void Claim(MacAddress mac, WireAddress address)
    {
        EnqueueClaim(mac, address);
        _test.Loop.ProcessPending();
    }

    private void EnqueueClaim(MacAddress mac, WireAddress address)
    {
        Span<byte> frame = stackalloc byte[NeighbourAdvert.FrameSize];
        var length = address.IsV6 ? NeighbourAdvert.WriteUnsolicited(frame, mac, address, router: false)
            : ArpFrame.WriteGratuitous(frame, ArpFrame.Request, mac, address.V4);
        _test.Link.EnqueueFrame(frame[..length]);
    }

    private void Wait(int milliseconds) => _test.RunFor(milliseconds);
}
