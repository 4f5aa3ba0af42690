using System.Diagnostics;
using System.Net;
using HaActors.Lab.Network;
using HaActors.Net.Redundancy;
using HaActors.Net.Wire;
using static HaActors.Lab.Tests.Redundancy.EngineUnderTest;

namespace HaActors.Lab.Tests.Redundancy;

/// <summary>Tests address conflicts: another host on the segment also uses a VIP's address.</summary>
[Collection(LabCollection.Name)]
public sealed class ClaimTests(ITestOutputHelper output)
{
    private static readonly MacAddress ConflictingMac = new(0x0200_0000_00ee);

    [Theory]
    [InlineData(Vip)]
    [InlineData(VipV6)]
    public void Conflicting_ARP_announcement_is_reported_with_both_macs_and_the_vip_is_kept(string address)
    {
        using var hosts = LabFixture.Hosts(("a", "10.77.0.11/24"), ("client", "10.77.0.1/24"));
        using var a = On("a").Open(200, DualStackSettings());
        a.AwaitState(VipState.Master);
        AwaitSettled(a);
        var since = Stopwatch.GetTimestamp();
        Announce(WireAddress.From(IPAddress.Parse(address)));
        var conflict = AwaitConflict(a);
        output.WriteLine($"{Stopwatch.GetElapsedTime(since, conflict.Timestamp).TotalMilliseconds:f1} ms: {conflict.Remark}");
        Assert.Equal($"{address} is also claimed by {ConflictingMac}, this node has {MacOf("a")}", conflict.Remark);
        Assert.Equal("a", Holders("a"));
    }

    [Fact]
    public void Arp_request_from_a_conflicting_host_is_reported_and_clients_relearn_the_owner()
    {
        using var hosts = LabFixture.Hosts(("a", "10.77.0.11/24"), ("client", "10.77.0.1/24"), ("rival", "10.77.0.66/24"));
        using var a = On("a").Open(200);
        a.AwaitState(VipState.Master);
        AwaitSettled(a);
        TriggerNeighbourLookup("client", Vip);
        Await(() => NeighbourEntry().Contains(MacOf("a"), StringComparison.Ordinal), () => $"the client knows a: {NeighbourEntry()}");
        Shell.Run("ip", "-n", LabNetwork.NamespaceOf("rival"), "addr", "add", $"{Vip}/32", "dev", "eth0");
        TriggerNeighbourLookup("rival", "10.77.0.1", from: Vip);
        var conflict = AwaitConflict(a);
        Assert.Equal($"{Vip} is also claimed by {MacOf("rival")}, this node has {MacOf("a")}", conflict.Remark);
        Await(() => NeighbourEntry().Contains(MacOf("a"), StringComparison.Ordinal), () => $"the client knows a: {NeighbourEntry()}");
    }

    [Fact]
    public void Planned_moves_report_no_address_conflict()
    {
        using var hosts = LabFixture.Hosts(("a", "10.77.0.11/24"), ("b", "10.77.0.12/24"));
        using var a = On("a").Open(200, DualStackSettings());
        a.AwaitState(VipState.Master);
        using var b = On("b").Open(100, DualStackSettings());
        Await(() => b.Engine.Counters.AdvertsReceived > 3, () => "adverts");
        for (var i = 0; i < 5; i++)
        {
            AwaitSettled(a);
            a.Engine.SetPriority("web", 50, "plan");
            b.AwaitState(VipState.Master);
            a.AwaitState(VipState.Backup);
            AwaitSettled(b);
            a.Engine.SetPriority("web", 200, "plan");
            a.AwaitState(VipState.Master);
            b.AwaitState(VipState.Backup);
        }

        Assert.DoesNotContain(a.Transitions.Concat(b.Transitions), transition => transition.Remark is not null);
    }

    /// <summary>Waits until conflict detection is active again after a takeover.</summary>
    private static void AwaitSettled(EngineUnderTest owner)
    {
        var since = owner.Transitions.Last().Timestamp;
        Await(() => Stopwatch.GetElapsedTime(since) > TimeSpan.FromMilliseconds(150), () => "the time after a takeover");
    }

    private static VipTransition AwaitConflict(EngineUnderTest owner)
    {
        Await(() => owner.Transitions.Any(transition => transition.Remark is not null), () => "the claim");
        return owner.Transitions.First(transition => transition.Remark is not null);
    }

    private static void Announce(WireAddress address) => NamespaceThread.Start("client", () =>
    {
        using var socket = LabNative.OpenArpSocket("eth0");
        var frame = new byte[NeighbourAdvert.FrameSize];
        var length = address.IsV6 ? NeighbourAdvert.WriteUnsolicited(frame, ConflictingMac, address, router: false)
            : ArpFrame.WriteGratuitous(frame, ArpFrame.Request, ConflictingMac, address.V4);
        socket.Send(frame.AsSpan(0, length));
    }).Join();

    private static string NeighbourEntry() => Shell.Run("ip", "-n", LabNetwork.NamespaceOf("client"), "neigh", "show", Vip, "dev", "eth0");
}
