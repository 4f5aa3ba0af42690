using System.Net;
using HaActors.Net.Wire;

namespace HaActors.Net.Tests.Wire;

public sealed class HeartbeatTests
{
    private static readonly MacAddress Mac = new(0x0200_0000_0001);
    private static readonly WireAddress V4 = 0x0a4d000b;
    private static readonly WireAddress V6 = WireAddress.From(IPAddress.Parse("fe80::b"));

    [Fact]
    public void Heartbeat_round_trips()
    {
        var frame = Written([V6, default, V4]);
        Heartbeat.Update(frame, 7, 3, Heartbeat.Group);
        Assert.True(Heartbeat.TryRead(frame, out var heartbeat));
        Assert.Equal(
            (1ul, 2ul, 7u, 3, 2),
            (heartbeat.Cluster, heartbeat.Incarnation, heartbeat.Sequence, heartbeat.AdvertRequestId, heartbeat.Count));
        Assert.Equal((V4, V6), (heartbeat[0], heartbeat[1]));
    }

    [Fact]
    public void Heartbeat_uses_its_own_ether_type_and_multicast_group() =>
        Assert.Equal("034841424541" + "020000000001" + "88b5" + "4841" + "01" + "00", Convert.ToHexStringLower(Written([V4])[..18]));

    [Fact]
    public void Truncated_heartbeat_is_rejected_at_any_length()
    {
        var frame = Written([V4, V6]);
        Assert.All(Enumerable.Range(0, frame.Length), length => Assert.False(Heartbeat.TryRead(frame.AsSpan(0, length), out _)));
    }

    [Theory]
    [InlineData(12, 0x08)]      // another EtherType
    [InlineData(14, 0x00)]      // another protocol with the same EtherType
    [InlineData(16, 0x02)]      // a later version
    [InlineData(38, 0xff)]      // more addresses than fit
    public void Frame_of_another_kind_is_rejected(int offset, byte value)
    {
        var frame = Written([V4]);
        frame[offset] = value;
        Assert.False(Heartbeat.TryRead(frame, out _));
    }

    [Fact]
    public void List_of_unreachable_peers_is_appended_to_the_heartbeat_and_truncated_to_fit_the_frame()
    {
        var (released, frame) = (Written([V4]), new byte[2 * Heartbeat.MaxFrameLength]);
        var length = Heartbeat.Write(frame, Mac, 1, 2, [V4]);
        for (var peer = 1ul; peer <= 100; peer++)
            length = Heartbeat.AppendSilentPeer(frame, length, peer);

        Assert.Equal(released, frame[..released.Length]);
        Assert.True(Heartbeat.TryRead(frame.AsSpan(0, length), out var heartbeat));
        Assert.Equal((true, true, false), (heartbeat.ReportsSilent(1), heartbeat.ReportsSilent(31), heartbeat.ReportsSilent(32)));
    }

    [Fact]
    public void Address_list_is_truncated_to_the_maximum()
    {
        Assert.True(Heartbeat.TryRead(Written([.. Enumerable.Range(1, 40).Select(i => (WireAddress)(uint)i)]), out var heartbeat));
        Assert.Equal((Heartbeat.MaxAddresses, (WireAddress)16u), (heartbeat.Count, heartbeat[15]));
    }

    private static byte[] Written(WireAddress[] addresses)
    {
        var frame = new byte[Heartbeat.MaxFrameLength];
        return frame[..Heartbeat.Write(frame, Mac, 1, 2, addresses)];
    }
}
