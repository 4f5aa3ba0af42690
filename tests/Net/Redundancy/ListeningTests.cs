using HaActors.Net.Redundancy;

namespace HaActors.Net.Tests.Redundancy;

/// <summary>Tests the initial listening period at a site with so many VIPs that the election interval is 400 ms.</summary>
public sealed class ListeningTests
{
    private const long Interval = 400_000;

    private static readonly RedundancyParameters Many =
        MachineDriver.Default with { Interval = 1_000_000, ElectionInterval = Interval, TrustsSilence = true };

    private readonly MachineDriver _machine = new(Many, 100);

    public ListeningTests() => Assert.Equal("stop remove MasterDown=1443750", _machine.Apply(RedundancyEventKind.Startup));

    [Fact]
    public void Planned_priority_increase_shortens_the_startup_wait_for_a_master()
    {
        Assert.Equal("MasterDown=215625", _machine.Apply(RedundancyEvent.PriorityChanged(214, isPlanned: true)));
        Assert.Equal("MasterDown=153125", _machine.Apply(RedundancyEvent.PriorityChanged(254, isPlanned: true)));
    }

    [Fact]
    public void Startup_wait_for_a_master_is_not_shortened_while_another_host_holds_the_vip()
    {
        Assert.Equal("MasterDown=3609375", _machine.Apply(RedundancyEventKind.AddressAnswered));
        Assert.Equal("", _machine.Apply(RedundancyEvent.PriorityChanged(254, isPlanned: true)));
    }

    [Fact]
    public void Startup_wait_for_a_master_is_not_shortened_by_a_track_change_or_a_small_planned_priority_increase()
    {
        Assert.Equal("", _machine.Apply(RedundancyEvent.PriorityChanged(150)));
        Assert.Equal("", _machine.Apply(RedundancyEvent.PriorityChanged(101, isPlanned: true)));
    }

    /// <summary>
    /// The cases: an interval set by the operator, an interval so short that adverts arrive in time, and an owner that may not receive the
    /// probe.
    /// </summary>
    [Theory]
    [InlineData(Interval, 0, true)]
    [InlineData(1_000_000, MachineDriver.Interval, true)]
    [InlineData(1_000_000, Interval, false)]
    public void Startup_wait_for_a_master_is_not_shortened_if_adverts_are_fast_or_configured_or_the_vip_cannot_be_probed(
        long interval, long electionInterval, bool hasSegment)
    {
        var machine =
            new MachineDriver(Many with { Interval = interval, ElectionInterval = electionInterval, TrustsSilence = hasSegment }, 100);
        machine.Apply(RedundancyEventKind.Startup);
        Assert.Equal("", machine.Apply(RedundancyEvent.PriorityChanged(254, isPlanned: true)));
    }

    [Fact]
    public void Planned_priority_increase_starts_a_normal_preemption_once_the_master_is_known()
    {
        _machine.ReceiveAdvert(100, MachineDriver.Lower, Interval);
        Assert.Equal("MasterDown=3125", _machine.Apply(RedundancyEvent.PriorityChanged(254, isPlanned: true)));
    }
}
