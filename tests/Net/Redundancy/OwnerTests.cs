using HaActors.Net.Redundancy;
using static HaActors.Net.Tests.Redundancy.MachineDriver;

namespace HaActors.Net.Tests.Redundancy;

/// <summary>Tests the address owner, which has priority 255 (RFC 9568 section 6.4, RFC 3768 section 6.4).</summary>
public sealed class OwnerTests
{
    private const byte Owner = 255;

    [Theory]
    [InlineData(RedundancyEventKind.Startup, TransitionCause.Startup)]
    [InlineData(RedundancyEventKind.LinkUp, TransitionCause.LinkUp)]
    [InlineData(RedundancyEventKind.FaultCleared, TransitionCause.FaultCleared)]
    public void Address_owner_becomes_master_immediately(RedundancyEventKind kind, TransitionCause cause)
    {
        var machine = new MachineDriver(Default, Owner);
        Assert.Equal("stop advert:255 add garp GarpRound=10000 Advert=50000", machine.Apply(kind));
        Assert.Equal((VipState.Master, cause), (machine.State.State, machine.State.Cause));
    }

    [Fact]
    public void Address_owner_stays_master_regardless_of_what_other_nodes_advertise()
    {
        var machine = new MachineDriver(Default, Owner);
        machine.Apply(RedundancyEventKind.Startup);
        Assert.Contains("advert:255", machine.ReceiveAdvert(254));
        Assert.Contains("advert:255", machine.ReceiveAdvert(0));
        Assert.Equal(VipState.Master, machine.State.State);
    }

    [Fact]
    public void Higher_ip_address_wins_between_two_address_owners()
    {
        var machine = new MachineDriver(Default, Owner);
        machine.Apply(RedundancyEventKind.Startup);
        machine.ReceiveAdvert(Owner, source: Lower);
        Assert.Equal(VipState.Master, machine.State.State);
        machine.ReceiveAdvert(Owner, source: Higher);
        Assert.Equal(VipState.Backup, machine.State.State);
    }

    [Fact]
    public void Address_owner_preempts_even_when_preemption_is_disabled()
    {
        var machine = new MachineDriver(Default with { Preempt = false }, Owner);
        machine.Apply(RedundancyEventKind.Startup);
        machine.ReceiveAdvert(Owner, source: Higher);

        // The other node is no longer an owner. Skew_Time is 1/256 of an interval.
        Assert.Equal("MasterDown=195", machine.ReceiveAdvert(254));
        Assert.Contains("advert:255", machine.Fire(RedundancyTimer.MasterDown));
        Assert.Equal((VipState.Master, TransitionCause.Preempted), (machine.State.State, machine.State.Cause));
    }

    [Fact]
    public void Address_owner_hands_over_the_vip_on_shutdown_like_any_other_master()
    {
        var machine = new MachineDriver(Default, Owner);
        machine.Apply(RedundancyEventKind.Startup);
        Assert.Contains("advert:1", machine.Apply(RedundancyEventKind.Shutdown));
        Assert.Equal("advert:0 remove stop", machine.Fire(RedundancyTimer.Handover));
    }
}
