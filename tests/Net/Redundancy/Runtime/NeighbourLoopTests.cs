using System.Numerics;
using HaActors.Net.Link.Netlink;
using HaActors.Net.Redundancy;
using HaActors.Net.Redundancy.Runtime;
using HaActors.Net.Redundancy.Runtime.Addresses;
using HaActors.Net.Tests.Wire;
using HaActors.Net.Wire;
using static HaActors.Net.Tests.Redundancy.Runtime.LoopUnderTest;

namespace HaActors.Net.Tests.Redundancy.Runtime;

/// <summary>Tests the probes that verify that neighbours have learned of a takeover.</summary>
public sealed class NeighbourLoopTests : IDisposable
{
    private const string HeldV6 = "2001:db8:77::101";
    private static readonly WireAddress Held = 0x0a4d0065;
    private static readonly WireAddress V6 = Ipv6Frames.Address(HeldV6);
    private static readonly NeighbourEntry Gateway = new(0x0a4d0001, new MacAddress(0x0200_0000_00aa), IsGateway: true);
    private static readonly NeighbourEntry GatewayV6 =
        new(Ipv6Frames.Address("fe80::aa"), new MacAddress(0x0200_0000_00aa), IsGateway: true);
    private static readonly NeighbourEntry Client = new(0x0a4d0002, new MacAddress(0x0200_0000_00bb), IsGateway: false);

    private readonly LoopUnderTest _test = new();

    public void Dispose() => _test.Dispose();

    [Fact]
    public void Only_neighbours_that_have_not_replied_are_probed_again_up_to_the_configured_count()
    {
        StartProbing(3, Gateway, Client);
        _test.KeepFrames = true;
        Assert.Equal(2, BitOperations.PopCount(Machine.Unanswered));
        ReceiveReply(Client, Held);
        Assert.Equal(1, BitOperations.PopCount(Machine.Unanswered));
        Assert.Equal(Gateway, Machine.Probes[BitOperations.TrailingZeroCount(Machine.Unanswered)].Neighbour);
        _test.RunUntil(() => Machine.Unanswered == 0);

        // Two more rounds, each with an announcement and a probe, sent only to the gateway.
        Assert.Equal(
            [
                "Reply 10.77.0.101 10.77.0.101", "Request 10.77.0.101 10.77.0.1", "Reply 10.77.0.101 10.77.0.101",
                "Request 10.77.0.101 10.77.0.1",
            ],
            _test.Frames.Where(frame => MacAddress.Read(frame) == Gateway.Mac).Select(Text));
        Assert.DoesNotContain(_test.Frames, frame => MacAddress.Read(frame) == Client.Mac);
        _test.FlushReports();
        Assert.Equal(
            "gateway 10.77.0.1 at 02:00:00:00:00:aa does not answer 10.77.0.101; it may still send to the former owner",
            Assert.Single(_test.Transitions, transition => transition.Remark is not null).Remark);
    }

    [Fact]
    public void Replying_gateways_of_both_families_cause_no_warning()
    {
        StartProbing(2, Gateway, GatewayV6);
        ReceiveReply(Gateway, Held);
        ReceiveReply(GatewayV6, V6);
        Assert.Equal(0ul, Machine.Unanswered);
        _test.FlushReports();
        Assert.DoesNotContain(_test.Transitions, transition => transition.Remark is not null);
    }

    [Fact]
    public void Unrelated_replies_do_not_satisfy_a_neighbour_probe()
    {
        StartProbing(2, Gateway);
        ReceiveReply(Gateway, 0x0a4d0066);
        ReceiveReply(Client, Held);
        Assert.NotEqual(0ul, Machine.Unanswered);
    }

    [Fact]
    public void Neighbour_probe_list_is_limited_in_size_starts_with_gateways_and_pairs_addresses_of_the_same_family()
    {
        NeighbourEntry[] many = [Gateway, GatewayV6, .. Enumerable.Range(2, 99).Select(i => Client with { Address = (uint)i })];
        var probes = NeighbourProbe.Create([Held, V6], many, vipCount: 1);
        Assert.Equal(NeighbourProbe.MaxPerVip, probes.Length);
        Assert.Equal([new NeighbourProbe(Gateway, Held), new NeighbourProbe(GatewayV6, V6)], probes[..2]);
        Assert.Equal(probes[..2], NeighbourProbe.Create([Held, V6], many, vipCount: 250));
        Assert.Equal(probes[..10], NeighbourProbe.Create([Held, V6], many, vipCount: 51));
    }

    private VipMachine Machine => _test.Link.ByVrid[51]!;

    private void StartProbing(int verify, params NeighbourEntry[] neighbours)
    {
        var vip = Vip(addresses: ["10.77.0.101", HeldV6]);
        _test.Vips.Open(vip with { Garp = vip.Garp with { Verify = verify } }, 100, _test.Link);
        _test.RunUntil(() => !_test.NeighbourRequests.IsEmpty);
        Assert.Equal(VipState.Master, _test.StateOf(51));
        _test.Loop.Announcer.StartProbes(Machine, NeighbourProbe.Create([Held, V6], neighbours, vipCount: 1));
    }

    private void ReceiveReply(NeighbourEntry neighbour, WireAddress to)
    {
        var frame = new byte[NeighbourAdvert.FrameSize];
        int length;
        if (to.IsV6)
        {
            length = NeighbourAdvert.WriteUnsolicited(frame, neighbour.Mac, neighbour.Address, router: true, _test.Link.Mac);
            Ipv6Frames.Solicit(frame, to);
        }
        else
        {
            length = ArpFrame.WriteRequest(frame, neighbour.Mac, neighbour.Address.V4, _test.Link.Mac, to.V4);
            frame[EthernetHeader.Size + 7] = (byte)ArpFrame.Reply;
        }

        _test.Link.EnqueueFrame(frame.AsSpan(0, length));
        _test.Loop.ProcessPending();
    }

    private static string Text(byte[] frame) => ArpFrame.TryRead(frame, out var arp)
        ? $"{(arp.Operation == ArpFrame.Reply ? "Reply" : "Request")} {(WireAddress)arp.SenderIp} {(WireAddress)arp.TargetIp}"
        : "?";
}
