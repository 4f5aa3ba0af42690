using System.Diagnostics;
using HaActors.Net.Model.Vips;
using HaActors.Net.Redundancy;
using static HaActors.Net.Tests.Redundancy.Runtime.LoopUnderTest;

namespace HaActors.Net.Tests.Redundancy.Runtime;

/// <summary>Start-up delay, and addresses that are the node's own.</summary>
public sealed class StartupLoopTests : IDisposable
{
    private readonly LoopUnderTest _test = new();

    public void Dispose() => _test.Dispose();

    [Fact]
    public void Vip_with_a_startup_delay_ignores_all_events_until_the_delay_expires()
    {
        var delay = TimeSpan.FromMilliseconds(500);
        _test.Vips.Open(Vip() with { StartupDelay = delay }, 100, _test.Link);
        _test.Vips.SetTrack("uplink", default, "passed");
        _test.Loop.Links.OnCaptureStopped(_test.Link);
        _test.Restore(new Net.Link.InterfaceInfo("eth0", 7, true, _test.Link.Mac, []));
        _test.ReceiveAdvert(0);
        var start = _test.Clock.Elapsed;
        Assert.Equal(VipState.Initialize, _test.StateOf(51));
        _test.RunUntil(() => _test.StateOf(51) == VipState.Master);
        Assert.True(_test.Clock.Elapsed - start > delay);
        Assert.Equal(["web Initialize-Backup startup", "web Backup-Master masterNoResponse"], _test.FlushReports());
    }

    [Fact]
    public void Vip_closed_during_its_startup_delay_never_starts()
    {
        _test.Vips.Open(Vip() with { StartupDelay = TimeSpan.FromMilliseconds(300) }, 100, _test.Link);
        _test.Vips.Close("web", "test");
        _test.RunFor(400);
        Assert.Equal(["web Initialize-Initialize closed: test"], _test.FlushReports());
    }

    [Theory]
    [InlineData(0, FastTakeoverReason.None)]
    [InlineData(600, FastTakeoverReason.Preempting)]
    public void First_plan_of_a_sole_node_skips_the_preempt_delay_only_after_it_has_elapsed(int elapsed, FastTakeoverReason expected)
    {
        _test.Loop.ExpectNodes(0);
        _test.Vips.Open(Vip() with { PreemptDelay = TimeSpan.FromSeconds(600) }, 100, _test.Link);
        _test.ReceiveAdvert(150, interval: 4000);
        var machine = _test.Link.ByVrid[51]!;
        machine.JoinedAt -= elapsed * Stopwatch.Frequency;

        _test.Vips.SetPriority("web", 214, "plan");

        Assert.Equal(expected, machine.State.FastTakeoverReason);
    }

    [Theory]
    [InlineData(false, 86_400)]
    [InlineData(true, 1)]
    public void Address_outlives_a_killed_process_only_if_no_other_node_is_known(bool mayReturn, uint seconds)
    {
        _test.Loop.ExpectNodes(0, mayReturn);
        _test.Vips.Open(Vip(), 100, _test.Link);
        _test.RunFor(600);
        Assert.Equal(seconds, _test.RenewedLifetime);
    }

    [Fact]
    public void Address_owner_starts_as_master_with_priority_255_and_leaves_its_addresses_unchanged()
    {
        _test.Vips.Open(Vip() with { AddressOwner = true, IsAddressOwner = true, Track = ["uplink"] }, 100, _test.Link);
        _test.Vips.SetTrack("uplink", new TrackEffect(false, -50), "lost");
        Assert.Equal(VipState.Master, _test.StateOf(51));
        Assert.Equal(255, _test.LastAdvert[36]);
        _test.RunFor(300);
        Assert.Empty(_test.Held);
        Assert.Equal(0, _test.Renewals);
    }
}
