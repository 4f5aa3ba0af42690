using System.Net;
using HaActors.Net.Redundancy;
using HaActors.Net.Tests.Wire;
using HaActors.Net.Wire;

namespace HaActors.Net.Tests.Redundancy;

public sealed class CarpElectionTests
{
    private const long AdvBase = 1_000_000;

    [Theory]
    [InlineData("fe80::1", "fe80::2", true)]
    [InlineData("fe80::2", "fe80::1", false)]
    public void Lower_ipv6_address_wins_a_tie(string other, string own, bool yields) =>
        Assert.Equal(yields, Election.Carp.YieldsTie(WireAddress.From(IPAddress.Parse(other)), WireAddress.From(IPAddress.Parse(own))));

    [Fact]
    public void Every_priority_has_a_distinct_advskew_and_the_highest_has_zero()
    {
        Assert.Equal(Enumerable.Range(0, 254), Enumerable.Range(1, 254).Select(p => (int)CarpElection.AdvSkew((byte)p)).Order());
        Assert.Equal(0, CarpElection.AdvSkew(254));
    }

    [Theory]
    [InlineData(1, 0, 0, 254)]
    [InlineData(1, 253, 0, 1)]
    [InlineData(1, 254, 0, 1)]      // the interval carries what a priority cannot express
    [InlineData(3, 0, 0, 254)]
    [InlineData(3, 1, 0, 0)]        // slower than our timeout
    [InlineData(255, 255, 0, 0)]    // bow-out
    [InlineData(1, 0, 1, 0)]        // OpenBSD's demotion takes precedence
    public void Advskew_and_demotion_of_an_advert_map_to_a_VRRP_priority(byte advBase, byte advSkew, byte demotion, byte priority)
    {
        var e = AdvertEvent(advBase, advSkew, demotion, AdvBase);
        Assert.Equal((priority, CarpFrames.Source), (e.Priority, e.Source));
        Assert.Equal(advBase * 1_000_000L + advSkew * 1_000_000L / 256, e.Interval);
    }

    [Fact]
    public void Carp_shutdown_advert_maps_to_priority_0_even_with_a_long_local_advbase() =>
        Assert.Equal(0, AdvertEvent(255, 255, 0, 100 * AdvBase).Priority);

    [Theory]
    [InlineData(1, 0, VipState.Backup)]       // faster
    [InlineData(1, 155, VipState.Master)]     // slower
    [InlineData(2, 0, VipState.Master)]       // advbase counts before advskew
    public void Master_yields_only_to_a_node_with_a_shorter_advert_interval(byte advBase, byte advSkew, VipState expected)
    {
        var machine = MachineDriver.In(VipState.Master, MachineDriver.Carp);
        machine.Apply(AdvertEvent(advBase, advSkew, 0, AdvBase));
        Assert.Equal(expected, machine.State.State);
    }

    [Theory]
    [InlineData(0x0a4d000c, 0x0a4d000b, false)]
    [InlineData(0x0a4d000b, 0x0a4d000c, true)]
    [InlineData(0x0a4d010b, 0x0a4d000c, true)]     // the last byte is compared first, as in ucarp
    public void Lower_address_wins_when_advert_intervals_are_equal(uint other, uint own, bool yields) =>
        Assert.Equal(yields, Election.Carp.YieldsTie(other, own));

    [Fact]
    public void Backup_takes_over_from_a_demoted_master_even_without_preempt()
    {
        var machine = MachineDriver.In(VipState.Backup, MachineDriver.Carp with { Preempt = false });
        Assert.Equal("MasterDown=3601562", machine.Apply(AdvertEvent(1, 200, 0, AdvBase)));
        Assert.Equal("MasterDown=601562", machine.Apply(AdvertEvent(1, 0, 1, AdvBase)));
        machine.Fire(RedundancyTimer.MasterDown);
        Assert.Equal((VipState.Master, TransitionCause.Priority), (machine.State.State, machine.State.Cause));
    }

    [Fact]
    public void Backup_does_not_adopt_the_advert_interval_of_the_master()
    {
        var machine = MachineDriver.In(VipState.Backup, MachineDriver.Carp with { Preempt = false });
        Assert.Equal("MasterDown=3601562", machine.Apply(AdvertEvent(3, 0, 0, AdvBase)));
    }

    private static RedundancyEvent AdvertEvent(byte advBase, byte advSkew, byte demotion, long interval)
    {
        var frame = VrrpFrames.WithVrrpByte(CarpFrames.Good(advBase: advBase, advSkew: advSkew), 4, demotion);
        Assert.Equal(DropReason.None, CarpFrames.Read(frame, out var advert));
        return CarpElection.ToEvent(advert, interval);
    }
}
