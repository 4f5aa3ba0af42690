using HaActors.Net.Wire;

namespace HaActors.Net.Tests.Wire;

public sealed class HeartbeatEntryTests
{
    [Theory]
    [InlineData(new ulong[] { 1, 2 }, new ulong[] { 3, 4 }, true)]
    [InlineData(new ulong[] { 1, 2 }, new ulong[] { 2, 3 }, false)]
    [InlineData(new ulong[] { 1, 2 }, new ulong[0], false)]
    [InlineData(new ulong[0], new ulong[] { 3 }, false)]
    [InlineData(null, new ulong[] { 3 }, false)]
    public void Sender_is_a_stranger_only_if_both_have_traits_and_none_in_common(ulong[]? sent, ulong[] own, bool isStranger)
    {
        var frame = new byte[Heartbeat.MaxFrameLength];
        var length = Heartbeat.AppendSilentPeer(frame, Heartbeat.Write(frame, default, 1, 7, [0x0a4d000c]), 0x4841_5400_0000_0009);
        if (sent is not null)
            Heartbeat.AppendTraits(frame, length, sent);

        Assert.True(Heartbeat.TryRead(frame, out var heartbeat));
        Assert.Equal(isStranger, heartbeat.HasOnlyOtherTraits(own));
    }

    [Fact]
    public void Offers_name_only_their_own_ids_and_families_and_are_no_traits() => Assert.All(Enumerable.Range(0, 512), router =>
    {
        var frame = new byte[Heartbeat.MaxFrameLength];
        var length = Heartbeat.AppendTraits(frame, Heartbeat.Write(frame, default, 1, 7, [0x0a4d000c]), []);
        Heartbeat.AppendOffers(frame, length, default(RouterIdSet).Add((byte)(router % 256), isV6: router >= 256));

        Assert.True(Heartbeat.TryRead(frame, out var heartbeat));
        var offers = heartbeat.ReadOffers();
        Assert.Equal([router], Enumerable.Range(0, 512).Where(each => offers.Contains((byte)(each % 256), isV6: each >= 256)));
        Assert.False(heartbeat.HasOnlyOtherTraits([5]));
    });

    [Fact]
    public void Heard_peers_are_read_without_the_receiver_and_the_silent_peers()
    {
        var frame = new byte[Heartbeat.MaxFrameLength];
        var length = Heartbeat.AppendSilentPeer(frame, Heartbeat.Write(frame, default, 1, 7, [0x0a4d000c]), 0x4848_0000_0000_0009);
        length = Heartbeat.AppendTraits(frame, length, [5]);
        Heartbeat.AppendHeardPeer(frame, Heartbeat.AppendHeardPeer(frame, length, new MacAddress(1)), new MacAddress(2));
        var peers = new MacAddress[Heartbeat.MaxEntries];

        Assert.True(Heartbeat.TryRead(frame, out var heartbeat));
        Assert.Equal([new MacAddress(2)], peers[..heartbeat.ReadHeardPeers(peers, except: new MacAddress(1))]);
    }
}
