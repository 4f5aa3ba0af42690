using HaActors.Net.Redundancy;
using HaActors.Net.Redundancy.Runtime.Heartbeats;
using HaActors.Net.Wire;
using static HaActors.Net.Tests.Redundancy.Runtime.LoopUnderTest;

namespace HaActors.Net.Tests.Redundancy.Runtime.Adverts;

/// <summary>Tests two routers with the same ID but different protocols.</summary>
public sealed class ProtocolMismatchTests : IDisposable
{
    private const uint Other = 0x0a4d0063;

    private readonly LoopUnderTest _test = new();

    public void Dispose() => _test.Dispose();

    [Fact]
    public void Master_yields_and_warns_when_a_router_advertises_the_same_vip_with_another_vrrp_version()
    {
        _test.Vips.Open(Vip(), 254, _test.Link);
        _test.RunUntil(() => _test.StateOf(51) == VipState.Master);

        ReceiveVrrp2Advert(priority: 100, address: 102);
        Assert.Equal(VipState.Master, _test.StateOf(51));
        ReceiveVrrp2Advert(priority: 100, address: 101);

        Assert.Equal(VipState.Backup, _test.StateOf(51));
        _test.FlushReports();
        Assert.Equal(
            "10.77.0.99 advertises it with vrrp2, but this node uses vrrp3: they cannot agree on an owner until both use the same protocol",
            _test.Transitions.Single(step => step.Remark is not null).Remark);
    }

    [Theory]
    [InlineData(100, VipState.Master)]
    [InlineData(200, VipState.Backup)]
    [InlineData(150, VipState.Backup)]
    public void Priority_decides_between_cluster_nodes_with_different_vrrp_versions(byte priority, VipState state)
    {
        _test.Vips.Open(Vip(), 150, _test.Link);
        _test.RunUntil(() => _test.StateOf(51) == VipState.Master);
        AddNode(Other);

        ReceiveVrrp2Advert(priority, address: 101);
        Assert.Equal(state, _test.StateOf(51));
    }

    [Fact]
    public void Vrrp3_master_yields_to_a_cluster_node_that_still_uses_carp()
    {
        _test.Vips.Open(Vip(), 254, _test.Link);
        _test.RunUntil(() => _test.StateOf(51) == VipState.Master);
        AddNode(LoopUnderTest.Peer);

        _test.ReceiveCarpAdvert(advBase: 1, advSkew: 100);
        Assert.Equal(VipState.Backup, _test.StateOf(51));
    }

    [Fact]
    public void Priority_0_advert_of_another_vrrp_version_triggers_a_takeover()
    {
        _test.Vips.Open(Vip(), 254, _test.Link);
        ReceiveVrrp2Advert(priority: 100, address: 101);
        ReceiveVrrp2Advert(priority: 0, address: 101);
        _test.RunUntil(() => _test.StateOf(51) == VipState.Master);
        _test.FlushReports();
        Assert.Equal(TransitionCause.Priority, _test.Transitions.Last().Trigger);
    }

    [Fact]
    public void ARP_reply_for_the_vip_delays_the_takeover_at_startup()
    {
        _test.Vips.Open(Vip() with { AdvertInterval = TimeSpan.FromMilliseconds(10) }, 254, _test.Link);
        var reply = new byte[ArpFrame.FrameSize];
        ArpFrame.WriteGratuitous(reply, ArpFrame.Reply, new MacAddress(0x0200_0000_0063), 0x0a4d0065);
        var opened = _test.Clock.Elapsed;
        _test.Link.EnqueueFrame(reply);
        _test.RunUntil(() => _test.StateOf(51) == VipState.Master);
        Assert.InRange(_test.Clock.Elapsed - opened, TimeSpan.FromSeconds(2.9), TimeSpan.FromSeconds(60));
    }

    private void AddNode(uint address)
    {
        var frame = new byte[Heartbeat.MaxFrameLength];
        Assert.True(Heartbeat.TryRead(frame.AsSpan(0, Heartbeat.Write(frame, default, 0, 7, [address])), out var heartbeat));
        _test.Link.Peers.Add(new Peer(heartbeat, default, at: 0));
    }

    private void ReceiveVrrp2Advert(byte priority, byte address)
    {
        var frame = new byte[Vrrp2Advert.FrameSize(1)];
        Vrrp2Advert.Write(frame, AdvertPath.ToGroup(default, Other), 51, priority, 1, [10, 77, 0, address], []);
        _test.Link.EnqueueFrame(frame);
        _test.Loop.ProcessPending();
    }
}
