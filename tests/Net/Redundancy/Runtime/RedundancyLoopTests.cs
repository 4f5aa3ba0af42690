using HaActors.Net.Link;
using HaActors.Net.Link.Netlink;
using HaActors.Net.Redundancy;
using HaActors.Net.Wire;
using HaActors.Tests.Shared;
using static HaActors.Net.Tests.Redundancy.Runtime.LoopUnderTest;

namespace HaActors.Net.Tests.Redundancy.Runtime;

public sealed class RedundancyLoopTests : IDisposable
{
    private static readonly InterfaceAddress First = new(7, 0x0a4d0065, 24);
    private static readonly InterfaceAddress Second = new(7, 0x0a4d0066, 24);

    private readonly LoopUnderTest _test = new();

    public void Dispose() => _test.Dispose();

    [Fact]
    public void Vip_transitions_are_reported_in_order()
    {
        _test.Held.Add(First);
        _test.Vips.Open(Vip(), 100, _test.Link);
        Assert.Empty(_test.Held);
        _test.RunUntil(() => _test.StateOf(51) == VipState.Master);
        Assert.Equal([First], _test.Held);
        _test.ReceiveAdvert(200);
        Assert.Empty(_test.Held);
        _test.ReceiveAdvert(0);
        _test.RunUntil(() => _test.StateOf(51) == VipState.Master);
        _test.Vips.Close("web", "reload");
        Assert.Equal([First], _test.Held);
        _test.RunUntil(() => _test.Held.Count == 0);
        Assert.Null(_test.Link.ByVrid[51]);
        Assert.Equal(
            [
                "web Initialize-Backup startup",
                "web Backup-Master masterNoResponse",
                "web Master-Backup higher priority heard",
                "web Backup-Master priority",
                "web Master-Initialize closed: reload",
            ],
            _test.FlushReports());
    }

    [Fact]
    public void Address_lifetimes_are_renewed_only_while_the_vip_is_held()
    {
        BecomeMaster();
        _test.RunUntil(() => _test.Renewals == 2);
        _test.Vips.Close("web", "");
        _test.RunUntil(() => _test.Held.Count == 0);
        _test.RunFor(300);
        Assert.Equal(2, _test.Renewals);
    }

    [Fact]
    public void Master_steps_down_when_the_kernel_rejects_the_address()
    {
        _test.AddressErrno = 22;
        _test.Vips.Open(Vip(), 100, _test.Link);
        _test.RunUntil(() => _test.Link.ByVrid[51]!.State.Failures == 1);
        Assert.Equal(
            ["web Initialize-Backup startup", "web Backup-Master masterNoResponse", "web Master-Initialize address refused by the system"],
            _test.FlushReports());
        Assert.Contains("errno 22", Assert.Single(_test.Notices), StringComparison.Ordinal);
    }

    [Fact]
    public void Address_owner_becomes_master_and_uses_its_existing_addresses_without_adding_them()
    {
        _test.Vips.Open(Vip() with { AddressOwner = true, IsAddressOwner = true }, 100, _test.Link);
        Assert.Equal(VipState.Master, _test.StateOf(51));
        Assert.Equal([First], _test.Settled);
        Assert.Empty(_test.Held);
    }

    [Fact]
    public void Master_steps_down_when_the_kernel_rejects_an_address_renewal()
    {
        BecomeMaster();
        _test.AddressErrno = 19;
        _test.RunUntil(() => _test.StateOf(51) == VipState.Initialize);
        Assert.Empty(_test.Held);
    }

    [Fact]
    public void Reopening_a_vip_with_unchanged_settings_only_updates_its_priority()
    {
        BecomeMaster();
        _test.Vips.Open(Vip(), 77, _test.Link);
        Assert.Equal((VipState.Master, (byte)77), (_test.StateOf(51), _test.Link.ByVrid[51]!.State.Priority));
        Assert.Equal(["web Master-Master masterNoResponse"], _test.FlushReports().Skip(2));
    }

    [Fact]
    public void New_addresses_are_applied_without_leaving_master()
    {
        BecomeMaster();
        _test.Vips.Open(Vip(addresses: ["10.77.0.102"]), 100, _test.Link);
        Assert.Equal([Second], _test.Held);
        Assert.Equal(VipState.Master, _test.StateOf(51));
    }

    [Fact]
    public void Changing_the_vrid_restarts_the_state_machine()
    {
        BecomeMaster();
        _test.Vips.Open(Vip(id: 52), 100, _test.Link);
        Assert.Empty(_test.Held);
        Assert.Equal((VipState.Initialize, VipState.Backup), (_test.StateOf(51), _test.StateOf(52)));
        Assert.Null(_test.Link.ByVrid[51]);
    }

    [Fact]
    public void Renamed_vip_may_be_opened_before_the_old_name_is_closed()
    {
        BecomeMaster();
        _test.Vips.Open(Vip("www"), 100, _test.Link);
        _test.Vips.Close("web", "reload");
        Assert.Equal("www", _test.Link.ByVrid[51]!.Vip.Name);
        Assert.Equal(VipState.Backup, _test.StateOf(51));
    }

    [Fact]
    public void Vip_reopened_during_its_handover_stays_master()
    {
        BecomeMaster();
        _test.Vips.Close("web", "reload");
        _test.Vips.SetPriority("web", 77, "late");
        Assert.True(_test.Link.ByVrid[51]!.State.Leaving);
        _test.Vips.Open(Vip(), 100, _test.Link);
        _test.RunFor(50);
        Assert.Equal((VipState.Master, (byte)100), (_test.StateOf(51), _test.Link.ByVrid[51]!.State.Priority));
    }

    [Fact]
    public void Handover_completes_when_the_new_master_advertises()
    {
        BecomeMaster();
        _test.Vips.Close("web", "stop");
        _test.ReceiveAdvert(50);
        Assert.Null(_test.Link.ByVrid[51]);
        Assert.Empty(_test.Held);
        Assert.Equal("web Master-Initialize closed: stop", _test.FlushReports()[^1]);
    }

    [Fact]
    public void Vip_addresses_are_removed_while_packet_capture_on_the_interface_is_stopped()
    {
        BecomeMaster();
        _test.Loop.Links.OnCaptureStopped(_test.Link);
        Assert.Empty(_test.Held);
        Assert.Equal(VipState.Initialize, _test.StateOf(51));
        _test.Restore(new InterfaceInfo("eth0", 8, true, default, []));
        _test.RunUntil(() => _test.StateOf(51) == VipState.Master);
        Assert.Equal([First with { InterfaceIndex = 8 }], _test.Held);
    }

    [Fact]
    public void Priority_0_advert_is_sent_when_packet_capture_fails_but_not_on_carrier_loss()
    {
        BecomeMaster();
        _test.Loop.Links.OnCaptureStopped(_test.Link);
        Assert.Equal(0, PriorityOfLastAdvert());
        _test.Restore(_test.Interface);
        _test.RunUntil(() => _test.StateOf(51) == VipState.Master);
        _test.Loop.Links.OnLinkNotice(new LinkNotice(7, false, false));
        Assert.Equal(VipState.Initialize, _test.StateOf(51));
        Assert.Equal(100, PriorityOfLastAdvert());
    }

    [Theory]
    [InlineData(7)]
    [InlineData(8)]     // recreated interface: its earlier notifications matched no link
    public void Carrier_loss_while_the_port_is_reopened_is_not_missed(int index)
    {
        BecomeMaster();
        _test.Loop.Links.OnCaptureStopped(_test.Link);
        var before = new InterfaceInfo("eth0", index, true, _test.Link.Mac, []);
        _test.Loop.Links.OnLinkNotice(new LinkNotice(index, false, false));
        _test.Interface = before with { HasCarrier = false };
        _test.Loop.Links.Restore(_test.Link, before, _test);
        Assert.Equal(VipState.Initialize, _test.StateOf(51));
        Assert.Empty(_test.NeighbourRefreshRequests);
        _test.Loop.Links.OnLinkNotice(new LinkNotice(index, true, false));
        Assert.Equal(VipState.Backup, _test.StateOf(51));
        Assert.Equal([_test.Link], _test.NeighbourRefreshRequests);
    }

    [Fact]
    public void Failed_interface_lookup_is_retried()
    {
        BecomeMaster();
        _test.Interface = _test.Interface with { HasCarrier = false };
        _test.InterfaceLookupFailures = 2;
        _test.Loop.Links.OnLinkNotice(default);
        Assert.Equal(VipState.Master, _test.StateOf(51));
        _test.RunUntil(() => _test.StateOf(51) == VipState.Initialize);
    }

    [Fact]
    public void Failed_address_renewal_of_a_closing_vip_does_not_affect_other_vips()
    {
        var slow = TimeSpan.FromSeconds(1);
        _test.Vips.Open(Vip() with { AdvertInterval = slow }, 100, _test.Link);
        _test.RunUntil(() => _test.StateOf(51) == VipState.Master);
        _test.Vips.Open(Vip("other", 52, "10.77.0.102") with { AdvertInterval = slow }, 100, _test.Link);
        _test.Vips.Close("web", "stop");
        _test.AddressErrno = 13;
        _test.RunUntil(() => _test.Link.ByVrid[51] is null);
        Assert.Equal(VipState.Backup, _test.StateOf(52));
    }

    [Fact]
    public void Mac_address_change_keeps_the_vip_and_announces_the_new_mac()
    {
        BecomeMaster();
        _test.KeepFrames = true;
        _test.Loop.Links.OnLinkNotice(new LinkNotice(7, true, false) { Mac = _test.Link.Mac });
        _test.Loop.Links.OnLinkNotice(new LinkNotice(7, true, false));
        Assert.Empty(_test.Frames);

        var fresh = new MacAddress(0x0200_0000_0002);
        _test.Loop.Links.OnLinkNotice(new LinkNotice(7, true, false) { Mac = fresh });
        Assert.Empty(_test.RepairRequests);
        Assert.Single(_test.Held);
        Assert.Equal(VipState.Master, _test.StateOf(51));
        Assert.Equal(fresh, MacAddress.Read(_test.LastAnnouncement[6..]));
        _test.RunUntil(() => MacAddress.Read(_test.LastAdvert[6..]) == fresh && MacAddress.Read(_test.LastHeartbeat.AsSpan(6)) == fresh);
    }

    [Fact]
    public void Advert_from_the_own_mac_is_ignored_only_if_it_also_has_the_own_ip_address()
    {
        BecomeMaster();
        _test.Link.EnqueueFrame(_test.LastAdvert);
        Assert.Equal(0, _test.Link.Frames.Count);

        _test.ReceiveAdvert(254, mac: _test.Link.Mac);
        Assert.Equal(VipState.Backup, _test.StateOf(51));
    }

    [Fact]
    public void Frame_flood_does_not_starve_the_timers()
    {
        BecomeMaster();
        using var end = new CancellationTokenSource();
        var flood = new Thread(() =>
        {
            while (!end.IsCancellationRequested)
                _test.Link.Frames.TryWrite([1, 2, 3]);
        });
        flood.Start();
        Poll.Until(() => _test.Link.Frames.TryRead(out _), TimeSpan.FromSeconds(30), "the flood never began");
        var sent = _test.Loop.Sender.Sent;
        _test.RunUntil(() => _test.Loop.Sender.Sent >= sent + 5);
        end.Cancel();
        flood.Join();
        Assert.Equal(VipState.Master, _test.StateOf(51));
    }

    [Fact]
    public void Adverts_with_an_unknown_vrid_or_own_source_address_are_ignored()
    {
        BecomeMaster();
        _test.ReceiveAdvert(200, id: 52);
        _test.ReceiveAdvert(200, source: _test.Link.SelectSource(v6: false));
        Assert.Equal(VipState.Master, _test.StateOf(51));
        Assert.Equal(0, _test.Loop.Receiver.Received);
        Assert.Equal(2, _test.FlushReports().Count);
        Assert.Contains("OwnFrame", Assert.Single(_test.Notices), StringComparison.Ordinal);
    }

    [Fact]
    public void Failed_advert_sends_are_counted_and_reported_once()
    {
        BecomeMaster();
        var sent = _test.Loop.Sender.Sent;
        _test.FailsToSend = true;
        _test.RunUntil(() => _test.Loop.Sender.Unsent == 3);
        Assert.Equal(sent, _test.Loop.Sender.Sent);
        _test.FlushReports();
        Assert.Contains("cannot send an advert to 224.0.0.18 on eth0", Assert.Single(_test.Notices), StringComparison.Ordinal);
    }

    [Fact]
    public void Sending_adverts_receiving_frames_and_firing_timers_allocate_no_memory()
    {
        BecomeMaster();
        const int Adverts = 30;
        var sent = _test.Loop.Sender.Sent;
        Allocations.AssertNone(() => RunAdverts(Adverts));
        Assert.True(_test.Loop.Sender.Sent >= sent + (2 * Adverts));
    }

    private void RunAdverts(int count)
    {
        // Covers replies to a lower-priority Master's adverts, and Adver_Timer.
        var end = _test.Loop.Sender.Sent + count;
        for (var i = 0; _test.Loop.Sender.Sent < end; i++)
        {
            if (i % 25 == 0)
                _test.ReceiveAdvert(50);
            _test.Step();
        }
    }

    private int PriorityOfLastAdvert()
    {
        Assert.Equal(DropReason.None, VrrpAdvert.TryRead(_test.LastAdvert, out var advert));
        return advert.Priority;
    }

    private void BecomeMaster()
    {
        _test.Vips.Open(Vip(), 100, _test.Link);
        _test.RunUntil(() => _test.StateOf(51) == VipState.Master);
    }
}
