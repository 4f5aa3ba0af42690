using System.Buffers.Binary;
using HaActors.Net.Redundancy;
using HaActors.Net.Redundancy.Runtime.Heartbeats;
using HaActors.Net.Status;
using HaActors.Net.Wire;
using static HaActors.Net.Tests.Redundancy.Runtime.LoopUnderTest;

namespace HaActors.Net.Tests.Redundancy.Runtime.Adverts;

public sealed class SegmentObserverTests : IDisposable
{
    private readonly LoopUnderTest _test = new();
    private uint _sequence;

    private SegmentSnapshot View => _test.Wire.Current;

    public void Dispose() => _test.Dispose();

    [Fact]
    public void Backup_reports_the_current_master_until_its_last_vip_is_closed()
    {
        _test.Vips.Open(Vip() with { AdvertInterval = TimeSpan.FromSeconds(1) }, 100, _test.Link);
        _test.ReceiveAdvert(200, interval: 4000);
        RunUntil(() => View.Owners.ContainsKey("web"));
        Assert.Equal(("10.77.0.12", "10.77.0.11"), (View.Owners["web"].Address, Assert.Single(View.OwnAddresses)));

        _test.Vips.CloseAll("test");
        RunUntil(() => View.OwnAddresses.IsEmpty && View.Owners.IsEmpty);
    }

    [Fact]
    public void Router_with_the_same_id_and_other_addresses_is_a_problem_until_it_falls_silent()
    {
        var problems = new NodeProblems(TimeProvider.System);
        _test.Vips.Open(Vip(), 200, _test.Link);
        RunUntil(() => !View.IdClashes.IsEmpty, () => _test.ReceiveAdvert(100, addresses: [10, 77, 0, 102]));
        IdClashProblems.Update(problems, View, _ => default);
        Assert.StartsWith("the router 10.77.0.12 uses the id of VIP web", Assert.Single(problems.Current).Text);

        _test.Link.ByVrid[51]!.IdClash = (default, _test.Link.Now);
        RunUntil(() => View.IdClashes.IsEmpty);
        IdClashProblems.Update(problems, View, _ => default);
        Assert.Empty(problems.Current);
    }

    [Fact]
    public void Router_that_keeps_advertising_is_reported_as_a_conflicting_host()
    {
        _test.Vips.Open(Vip(), 200, _test.Link);
        RunUntil(() => _test.StateOf(51) == VipState.Master);

        RunUntil(() => !View.Rivals.IsEmpty, () => _test.ReceiveAdvert(100));

        Assert.Equal("10.77.0.12", View.Rivals["web"]);
    }

    [Fact]
    public void Single_advertisement_is_not_reported_as_a_conflict()
    {
        _test.Vips.Open(Vip(), 200, _test.Link);
        RunUntil(() => _test.StateOf(51) == VipState.Master);

        _test.ReceiveAdvert(100);
        SendHeartbeat(1);
        RunUntil(() => View.Peers is [{ IsSilent: true }]);

        Assert.Empty(View.Rivals);
    }

    [Fact]
    public void Router_with_another_password_is_reported_as_a_conflict_once_it_replies_to_a_probe()
    {
        _test.KeepFrames = true;
        _test.Vips.Open(CarpVip() with { AddressOwner = true, IsAddressOwner = true }, 200, _test.Link);
        RunUntil(() => _test.StateOf(51) == VipState.Master);
        _test.Frames.Clear();

        RunUntil(() => _test.Frames.Exists(IsProbe), () => _test.ReceiveCarpAdvert(1, 0, "other"));
        Assert.Empty(View.Rivals);
        var reply = new byte[ArpFrame.FrameSize];
        ArpFrame.WriteGratuitous(reply, ArpFrame.Reply, new MacAddress(0x0200_0000_00ee), 0x0a4d0065);
        BinaryPrimitives.WriteUInt32BigEndian(reply.AsSpan(38), 0);
        RunUntil(() => !View.Rivals.IsEmpty, () => _test.Link.EnqueueFrame(reply));

        Assert.Equal("02:00:00:00:00:ee", View.Rivals["web"]);

        static bool IsProbe(byte[] frame) => ArpFrame.TryRead(frame, out var arp) && arp is { SenderIp: 0, TargetIp: 0x0a4d0065 };
    }

    [Fact]
    public void Heartbeat_reception_status_changes_from_good_to_lossy_to_silent_as_heartbeats_are_lost()
    {
        _test.Vips.Open(Vip(), 200, _test.Link);
        RunUntil(() => View.Peers is [{ Reception: HeartbeatReception.Good }], () => SendHeartbeat(1));
        RunUntil(() => View.Peers is [{ Reception: HeartbeatReception.Lossy }], () => SendHeartbeat(2));
        RunUntil(() => View.Peers is [{ Reception: HeartbeatReception.Silent, Addresses: ["10.77.0.12"] }]);
    }

    [Fact]
    public void Outgoing_heartbeats_list_a_peer_as_silent_until_its_heartbeats_resume()
    {
        _test.Vips.Open(Vip(), 200, _test.Link);
        SendHeartbeat(1);

        RunUntil(IsListed);
        RunUntil(() => !IsListed(), () => SendHeartbeat(1));

        bool IsListed() => Heartbeat.TryRead(_test.LastHeartbeat, out var sent) && sent.ReportsSilent(7);
    }

    [Fact]
    public void Heartbeat_reception_is_reported_as_one_way_while_the_peer_receives_no_heartbeats_from_this_node()
    {
        _test.Vips.Open(Vip(), 200, _test.Link);
        RunUntil(() => _test.HeartbeatDestinations.Count > 0);
        Assert.True(Heartbeat.TryRead(_test.LastHeartbeat, out var sent));
        var self = sent.Incarnation;

        RunUntil(() => View.Peers is [{ Reception: HeartbeatReception.OneWay }], () => SendHeartbeat(1, silent: self));
        RunUntil(() => View.Peers is [{ Reception: HeartbeatReception.Good }], () => SendHeartbeat(1, silent: self + 1));
    }

    [Fact]
    public void Master_repeats_its_gratuitous_ARP_while_heartbeats_are_being_lost()
    {
        _test.Vips.Open(Vip(), 200, _test.Link);
        RunUntil(() => _test.Link.ByVrid[51]!.State is { State: VipState.Master, RoundsLeft: 0 });
        _test.KeepFrames = true;

        RunUntil(() => _test.Frames.Count(IsAnnouncement) >= 4, () => SendHeartbeat(2));
    }

    [Fact]
    public void Master_repeats_its_gratuitous_ARP_when_heartbeats_resume_after_an_outage()
    {
        _test.Vips.Open(Vip(), 200, _test.Link);
        RunUntil(() => _test.Link.ByVrid[51]!.State is { State: VipState.Master, RoundsLeft: 0 });
        RunUntil(() => !View.Peers.IsEmpty, () => SendHeartbeat(1));
        _test.KeepFrames = true;

        SendHeartbeat(100);

        RunUntil(() => _test.Frames.Exists(IsAnnouncement), () => SendHeartbeat(1));
    }

    private static bool IsAnnouncement(byte[] frame) =>
        ArpFrame.TryRead(frame, out var arp) && arp is { SenderIp: 0x0a4d0065, TargetIp: 0x0a4d0065 };

    private void RunUntil(Func<bool> condition, Action? meanwhile = null) => _test.RunUntil(() =>
    {
        meanwhile?.Invoke();
        _test.Stall(5);
        return condition();
    });

    private void SendHeartbeat(uint step, ulong? silent = null)
    {
        var frame = new byte[Heartbeat.MaxFrameLength];
        var length =
            Heartbeat.Write(frame, new MacAddress(0x0200_0000_0002), HeartbeatMonitor.HashClusterName("test"), 7, [LoopUnderTest.Peer]);
        Heartbeat.Update(frame, _sequence += step, 0, Heartbeat.Group);
        if (silent is { } incarnation)
            length = Heartbeat.AppendSilentPeer(frame, length, incarnation);
        _test.IncomingHeartbeats.Enqueue(frame[..length]);
    }
}
