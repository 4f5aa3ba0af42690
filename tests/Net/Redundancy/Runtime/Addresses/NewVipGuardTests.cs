using System.Buffers.Binary;
using System.Net;
using HaActors.Net.Model.Vips;
using HaActors.Net.Redundancy;
using HaActors.Net.Redundancy.Runtime.Addresses;
using HaActors.Net.Status;
using HaActors.Net.Wire;
using static HaActors.Net.Tests.Redundancy.Runtime.LoopUnderTest;

namespace HaActors.Net.Tests.Redundancy.Runtime.Addresses;

public sealed class NewVipGuardTests : IDisposable
{
    private const uint Address = 0x0a4d0065;
    private const uint Own = 0x0a4d000b;

    private static readonly MacAddress Host = new(0x0200_0000_00ee);
    private static readonly VipSettings Chosen = Vip() with { ListensFirst = true };
    private static readonly VipSettings Derived = Chosen with { HasDerivedId = true };

    private readonly ServedVips _served = new();
    private readonly LoopUnderTest _test;

    public NewVipGuardTests() => _test = new LoopUnderTest(_served) { KeepFrames = true };

    public void Dispose() => _test.Dispose();

    [Fact]
    public void Derived_id_is_advertised_after_listening_and_at_once_from_then_on()
    {
        Open(Derived);
        _test.RunFor(3400);
        Assert.Equal(0, _test.Loop.Sender.Sent);
        _test.RunFor(200);
        Assert.Equal(VipState.Master, _test.StateOf(51));

        _test.Vips.CloseAll("test");
        _test.RunFor(100);
        Open(Derived);
        _test.RunFor(100);
        Assert.Equal(VipState.Master, _test.StateOf(51));
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public void Derived_id_of_another_router_stays_unadvertised_through_its_silence_until_an_id_is_set(bool isCarp)
    {
        Open(Derived);
        _test.RunFor(3000);
        if (isCarp)
            _test.ReceiveCarpAdvert(1, 0);
        else
            _test.ReceiveAdvert(100, addresses: [10, 77, 0, 1]);
        _test.RunFor(14_000);

        Assert.Equal(0, _test.Loop.Sender.Sent);
        Assert.EndsWith("so the VIP is not advertised. Set a free ha.vips.web.id.", ReadProblem().Text);
        Open(Chosen);
        _test.RunFor(400);
        Assert.Equal(VipState.Master, _test.StateOf(51));
    }

    [Fact]
    public void Router_with_the_same_id_and_address_is_a_partner_that_is_replaced_without_listening()
    {
        Open(Derived);
        Reply(Address, to: 0);
        _test.ReceiveAdvert(250);
        _test.RunFor(700);
        Assert.Equal(VipState.Master, _test.StateOf(51));
    }

    [Fact]
    public void Address_of_another_host_is_taken_only_after_that_host_has_stopped_answering()
    {
        Open(Chosen);
        Answer(seconds: 10, probe => probe.TargetIp == Address);

        Assert.Equal(0, _test.Loop.Sender.Sent);
        Assert.StartsWith("the host 02:00:00:00:00:ee has 10.77.0.101, so VIP web is not advertised.", ReadProblem().Text);
        Assert.EndsWith("If the network filters multicast, set ha.vip-defaults.unicast-peers.", ReadProblem(owner: "h2").Text);
        _test.RunFor(3500);
        Assert.Equal(VipState.Master, _test.StateOf(51));
    }

    [Fact]
    public void Address_that_replaces_all_others_is_new()
    {
        Open(Vip("web", 51, "10.77.0.99") with { ListensFirst = true });
        _test.RunFor(100);
        Open(Chosen);
        Answer(seconds: 5, probe => probe.TargetIp == Address);
        Assert.Empty(_test.Held);
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public void Proxy_ARP_neither_blocks_an_address_nor_counts_as_a_conflict(bool answersWithoutSender)
    {
        Open(Chosen);
        Answer(seconds: 8, probe => probe.SenderIp != 0 || answersWithoutSender);
        Assert.Equal(VipState.Master, _test.StateOf(51));
        Assert.Empty(_test.Wire.Current.Rivals);
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public void Reply_that_arrives_after_the_takeover_is_a_conflict_unless_a_proxy_sent_it(bool isProxy)
    {
        Open(Chosen);
        _test.RunFor(700);
        Answer(seconds: 5, probe => isProxy ? probe.SenderIp != 0 : probe.TargetIp == Address);
        Assert.Equal(isProxy, _test.Wire.Current.Rivals.IsEmpty);
    }

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public void Vip_that_was_served_or_does_not_listen_takes_its_address_and_names_the_other_host(bool wasServed)
    {
        if (wasServed)
            _served.Add(ServedVips.AddressesOf(Derived));
        Open(Derived with { ListensFirst = wasServed });
        _test.ReceiveAdvert(100, addresses: [10, 77, 0, 1]);
        Answer(seconds: 10, probe => probe.TargetIp == Address);

        Assert.Equal(VipState.Master, _test.StateOf(51));
        Assert.Equal("02:00:00:00:00:ee", _test.Wire.Current.Rivals["web"]);
    }

    [Fact]
    public void Survey_finds_ids_routers_and_holders_but_no_proxy()
    {
        var survey = new SegmentSurvey(_test.Interface with { OwnV4 = [Own] }, [IPAddress.Parse("10.77.0.101")]);
        survey.OnFrame(BuildAdvert(7, [10, 77, 0, 1]));
        survey.OnFrame(BuildReply(Address, to: Own));
        Assert.Null(survey.Router);
        Assert.Empty(survey.Holders);

        survey.OnFrame(BuildAdvert(9, [10, 77, 0, 2, 10, 77, 0, 101]));
        survey.OnFrame(BuildReply(Address, to: 0));
        Assert.Equal<byte>([7, 9], survey.Ids.Order());
        Assert.Equal(9, survey.Router!.Id);
        Assert.Equal(Host, Assert.Single(survey.Holders).Mac);

        survey.OnFrame(BuildReply(Own, to: 0));
        Assert.Empty(survey.Holders);
    }

    private static byte[] BuildAdvert(byte id, byte[] addresses)
    {
        var frame = new byte[VrrpAdvert.FrameSize(Peer, addresses.Length / WireAddress.V4Size)];
        VrrpAdvert.Write(frame, AdvertPath.ToGroup(Host, Peer), id, 100, 100, addresses, VrrpChecksum.PseudoHeader);
        return frame;
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public void Reply_to_an_announcement_is_a_conflict_unless_a_proxy_sent_it(bool isProxy)
    {
        Open(Chosen);
        Answer(seconds: 8, _ => false);
        var reply = BuildReply(Address, to: Address);
        reply[0] = 0x02;

        _test.Link.EnqueueFrame(reply);
        Answer(seconds: 2, probe => isProxy ? probe.SenderIp != 0 : probe.TargetIp == Address);

        Assert.Equal(isProxy, _test.Wire.Current.Rivals.IsEmpty);
    }

    [Theory]
    [InlineData(false, true)]
    [InlineData(true, true)]
    [InlineData(true, false)]
    public void Added_address_is_a_conflict_if_another_host_has_it(bool isTaken, bool isOwnerAlready)
    {
        _served.Add(ServedVips.AddressesOf(Chosen));
        Open(Chosen);
        if (isOwnerAlready)
            Answer(seconds: 8, _ => false);

        Open(Chosen with { Addresses = Chosen.Addresses.Add(new(System.Net.IPAddress.Parse("10.77.0.102"), 24)) });
        Answer(seconds: 8, probe => isTaken && probe.TargetIp == Address + 1);

        Assert.Equal(isTaken ? [$"{Host}"] : [], _test.Wire.Current.Rivals.Values);
        Assert.Equal(VipState.Master, _test.StateOf(51));
    }

    [Fact]
    public void Renamed_vip_stays_with_its_owner()
    {
        Open(Chosen);
        _test.RunFor(8000);

        _test.Vips.Rename(Chosen.Name, "other");
        _test.Vips.Close(Chosen.Name, "removed");
        Open(Chosen with { Name = "other" });

        Assert.Equal(["other"], _test.Vips.RenewOwned().Keys);
    }

    private static byte[] BuildReply(uint address, uint to)
    {
        var frame = new byte[ArpFrame.FrameSize];
        ArpFrame.WriteGratuitous(frame, ArpFrame.Reply, Host, address);
        BinaryPrimitives.WriteUInt32BigEndian(frame.AsSpan(ArpFrame.FrameSize - WireAddress.V4Size), to);
        return frame;
    }

    private void Open(VipSettings vip) => _test.Vips.Open(vip, 200, _test.Link);

    private void Reply(uint address, uint to) => _test.Link.EnqueueFrame(BuildReply(address, to));

    private void Answer(int seconds, Func<ArpFrame, bool> answers)
    {
        var end = _test.Clock.Elapsed + TimeSpan.FromSeconds(seconds);
        _test.RunUntil(() =>
        {
            foreach (var frame in _test.Frames)
            {
                if (ArpFrame.TryRead(frame, out var probe) && !probe.IsGratuitous && answers(probe))
                    Reply(probe.TargetIp, probe.SenderIp);
            }

            _test.Frames.Clear();
            return _test.Clock.Elapsed > end;
        });
    }

    private Problem ReadProblem(string? owner = null)
    {
        var problems = new NodeProblems(TimeProvider.System);
        IdClashProblems.Update(problems, _test.Wire.Current, _ => (owner, false));
        return Assert.Single(problems.Current, problem => problem.Severity == ProblemSeverity.Bad);
    }
}
