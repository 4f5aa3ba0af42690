using HaActors.Net.Model.Vips;
using HaActors.Net.Redundancy;
using static HaActors.Net.Tests.Redundancy.Runtime.LoopUnderTest;

namespace HaActors.Net.Tests.Redundancy.Runtime;

public sealed class OwnerPriorityLoopTests : IDisposable
{
    // Longer than the lifetime of an address.
    private static readonly TimeSpan Stall = TimeSpan.FromMilliseconds(1100);

    private readonly LoopUnderTest _test = new();

    private byte Priority => _test.Link.ByVrid[51]!.State.Priority;

    public void Dispose() => _test.Dispose();

    [Fact]
    public void Master_that_resumes_after_a_long_stall_yields_to_the_node_that_took_over()
    {
        StallAsOwner();

        _test.ReceiveAdvert(OwnerPriority.Holding);

        Assert.Equal((VipState.Backup, OwnerPriority.MaxBackup), (_test.StateOf(51), Priority));
    }

    [Fact]
    public void Previous_master_does_not_preempt_a_new_master_that_lowers_its_priority()
    {
        _test.Vips.Open(Vip(), OwnerPriority.Holding, _test.Link);
        _test.RunUntil(() => _test.StateOf(51) == VipState.Master);

        _test.ReceiveAdvert(OwnerPriority.Planned, interval: 4000);
        _test.ReceiveAdvert(OwnerPriority.Isolated, interval: 4000);

        var state = _test.Link.ByVrid[51]!.State;
        Assert.Equal((VipState.Backup, FastTakeoverReason.None), (state.State, state.FastTakeoverReason));
    }

    [Fact]
    public void Master_that_was_not_replaced_during_its_stall_regains_its_priority()
    {
        StallAsOwner();

        _test.Loop.ProcessPending();

        Assert.Equal(OwnerPriority.Isolated, Priority);
        _test.RunUntil(() => Priority == OwnerPriority.Planned);
    }

    [Theory]
    [InlineData(214, OwnerPriority.MaxBackup)]
    [InlineData(OwnerPriority.Claiming, OwnerPriority.Claiming)]
    [InlineData(OwnerPriority.Holding, OwnerPriority.Holding)]
    public void Positive_track_weight_does_not_raise_a_priority_into_the_range_reserved_for_the_vip_owner(byte planned, byte effective)
    {
        _test.Vips.SetTrack("uplink", new TrackEffect(false, 50), "");

        _test.Vips.Open(Vip() with { Track = ["uplink"] }, planned, _test.Link);

        Assert.Equal(effective, Priority);
    }

    private void StallAsOwner()
    {
        _test.Vips.Open(Vip(), OwnerPriority.Planned, _test.Link);
        _test.RunUntil(() => _test.StateOf(51) == VipState.Master);
        _test.Clock.Advance(Stall);
    }
}
