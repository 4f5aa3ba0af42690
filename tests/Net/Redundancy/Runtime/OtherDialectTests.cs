using HaActors.Net.Redundancy;
using HaActors.Net.Redundancy.Runtime;
using HaActors.Net.Wire;
using static HaActors.Net.Tests.Redundancy.Runtime.LoopUnderTest;

namespace HaActors.Net.Tests.Redundancy.Runtime;

/// <summary>Two routers of one id that speak different protocols.</summary>
public sealed class OtherDialectTests : IDisposable
{
    private const uint Other = 0x0a4d0063;

    private readonly LoopUnderTest _test = new();

    public void Dispose() => _test.Dispose();

    [Fact]
    public void Owner_yields_to_another_version_that_cannot_hear_it_and_says_so()
    {
        _test.Vips.Open(Vip(), 254, _test.Link);
        _test.PassUntil(() => _test.StateOf(51) == VipState.Master);

        HearVrrp2(priority: 100, address: 102);
        Assert.Equal(VipState.Master, _test.StateOf(51));
        HearVrrp2(priority: 100, address: 101);

        Assert.Equal(VipState.Backup, _test.StateOf(51));
        _test.Reported();
        Assert.Equal(
            "10.77.0.99 adverts it by vrrp2, this node by vrrp3: they cannot agree on an owner until both speak the same protocol",
            _test.Transitions.Single(step => step.Remark is not null).Remark);
    }

    [Theory]
    [InlineData(100, VipState.Master)]
    [InlineData(200, VipState.Backup)]
    [InlineData(150, VipState.Backup)]
    public void Nodes_with_either_version_of_vrrp_go_by_their_priorities(byte priority, VipState state)
    {
        _test.Vips.Open(Vip(), 150, _test.Link);
        _test.PassUntil(() => _test.StateOf(51) == VipState.Master);
        AddNode(Other);

        HearVrrp2(priority, address: 101);
        Assert.Equal(state, _test.StateOf(51));
    }

    [Fact]
    public void Owner_with_vrrp3_yields_to_a_node_that_still_speaks_carp()
    {
        _test.Vips.Open(Vip(), 254, _test.Link);
        _test.PassUntil(() => _test.StateOf(51) == VipState.Master);
        AddNode(LoopUnderTest.Peer);

        _test.HearCarp(advBase: 1, advSkew: 100);
        Assert.Equal(VipState.Backup, _test.StateOf(51));
    }

    [Fact]
    public void Release_by_another_version_is_answered()
    {
        _test.Vips.Open(Vip(), 254, _test.Link);
        HearVrrp2(priority: 100, address: 101);
        HearVrrp2(priority: 0, address: 101);
        _test.PassUntil(() => _test.StateOf(51) == VipState.Master);
        _test.Reported();
        Assert.Equal(TransitionCause.Priority, _test.Transitions.Last().Trigger);
    }

    [Fact]
    public void Address_that_somebody_answers_for_is_not_taken_before_a_slow_owner_is_heard()
    {
        _test.Vips.Open(Vip() with { AdvertInterval = TimeSpan.FromMilliseconds(10) }, 254, _test.Link);
        var answer = new byte[ArpFrame.FrameSize];
        ArpFrame.WriteGratuitous(answer, ArpFrame.Reply, new MacAddress(0x0200_0000_0063), 0x0a4d0065);
        var opened = System.Diagnostics.Stopwatch.StartNew();
        _test.Link.Take(answer);
        _test.PassUntil(() => _test.StateOf(51) == VipState.Master);
        Assert.InRange(opened.Elapsed, TimeSpan.FromSeconds(2.9), TimeSpan.FromSeconds(60));
    }

    private void AddNode(uint address)
    {
        var frame = new byte[Beat.LongestFrame];
        Assert.True(Beat.TryRead(frame.AsSpan(0, Beat.Write(frame, default, 0, 7, [address])), out var beat));
        _test.Link.Peers.Add(new Peer(beat, default, at: 0));
    }

    private void HearVrrp2(byte priority, byte address)
    {
        var frame = new byte[Vrrp2Advert.FrameSize(1)];
        Vrrp2Advert.Write(frame, AdvertPath.ToGroup(default, Other), 51, priority, 1, [10, 77, 0, address], []);
        _test.Link.Take(frame);
        _test.Loop.Pass();
    }
}
