using HaActors.Net.Redundancy;
using HaActors.Net.Redundancy.Runtime.Heartbeats;
using HaActors.Net.Redundancy.Runtime.Timing;
using HaActors.Net.Wire;
using static HaActors.Net.Tests.Redundancy.Runtime.LoopUnderTest;

namespace HaActors.Net.Tests.Redundancy.Runtime.Addresses;

/// <summary>The advert of a preempting node makes the owner remove the address, so it must not overtake the announcement.</summary>
public sealed class PreemptionTests : IDisposable
{
    private const uint Address = 0x0a4d0065;
    private static readonly MacAddress PeerMac = new(0x0200_0000_0002);

    private readonly LoopUnderTest _test = new();

    public void Dispose() => _test.Dispose();

    [Fact]
    public void Node_that_has_just_yielded_announces_the_address_before_it_preempts()
    {
        _test.Vips.Open(Vip(), 100, _test.Link);
        _test.RunFor(2000);
        ReceiveHeartbeat();
        ReceiveAnnouncement();
        _test.ReceiveAdvert(200, interval: 5);
        Assert.Equal(VipState.Backup, _test.StateOf(51));

        Assert.Equal(["announcement", "advert"], Preempt());
    }

    [Fact]
    public void Node_whose_arp_budget_is_spent_announces_the_address_before_it_preempts()
    {
        BecomeBackup();
        SpendArpBudget();

        Assert.Equal(["announcement", "advert"], Preempt());
    }

    [Fact]
    public void Release_is_taken_over_without_waiting_for_the_arp_budget()
    {
        BecomeBackup();
        SpendArpBudget();

        _test.ReceiveAdvert(0);
        _test.RunFor(50);

        Assert.Equal(VipState.Master, _test.StateOf(51));
    }

    private void BecomeBackup()
    {
        _test.Vips.Open(Vip(), 100, _test.Link);
        _test.ReceiveAdvert(200, interval: 5);
    }

    private void SpendArpBudget()
    {
        while (_test.Link.Arp.TrySpend(ArpUse.Urgent, 1, _test.Link.Now))
        {
        }
    }

    /// <summary>Returns the kinds of frames that the node sends until it is Master, in the order of their first occurrence.</summary>
    private string[] Preempt()
    {
        _test.KeepFrames = true;
        _test.Vips.SetPriority("web", 250, "plan");
        _test.RunUntil(() => _test.StateOf(51) == VipState.Master);
        return [.. _test.Frames.Select(frame => ArpFrame.TryRead(frame, out _) ? "announcement" : "advert").Distinct()];
    }

    private void ReceiveHeartbeat()
    {
        var frame = new byte[Heartbeat.MaxFrameLength];
        var length = Heartbeat.Write(frame, PeerMac, HeartbeatMonitor.HashClusterName("test"), 7, [LoopUnderTest.Peer]);
        Heartbeat.Update(frame, 1, 0, Heartbeat.Group);
        _test.RepliesToProbe = _ => true;
        _test.IncomingHeartbeats.Enqueue(frame[..length]);
        _test.RunUntil(() => _test.IncomingHeartbeats.Count == 0);
    }

    private void ReceiveAnnouncement()
    {
        var frame = new byte[ArpFrame.FrameSize];
        ArpFrame.WriteGratuitous(frame, ArpFrame.Request, PeerMac, Address);
        _test.Link.EnqueueFrame(frame);
    }
}
