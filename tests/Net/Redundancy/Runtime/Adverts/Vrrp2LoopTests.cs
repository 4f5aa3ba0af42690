using HaActors.Net.Model;
using HaActors.Net.Model.Vips;
using HaActors.Net.Redundancy;
using HaActors.Net.Wire;

namespace HaActors.Net.Tests.Redundancy.Runtime.Adverts;

/// <summary>Tests VRRP version 2 through the loop. A release advert keeps the tests fast.</summary>
public sealed class Vrrp2LoopTests : IDisposable
{
    private static readonly VipSettings Vip = LoopUnderTest.Vip() with
    {
        Protocol = RedundancyProtocol.Vrrp2,
        AdvertInterval = TimeSpan.FromSeconds(2),
        Password = new Password("love"),
    };

    private readonly LoopUnderTest _test = new();

    public Vrrp2LoopTests()
    {
        _test.Vips.Open(Vip, 254, _test.Link);
        ReceiveAdvert(0);
        _test.RunUntil(() => _test.StateOf(51) == VipState.Master);
    }

    public void Dispose() => _test.Dispose();

    [Fact]
    public void Advert_carries_the_configured_values()
    {
        Assert.Equal(DropReason.None, AdvertPacket.TryRead(_test.LastAdvert, out var packet));
        Assert.Equal(DropReason.None, Vrrp2Advert.TryRead(packet, out var advert));
        Assert.Equal((51, 254, 2), (advert.Vrid, advert.Priority, advert.IntervalSeconds));
        Assert.True(advert.IsAuthenticatedBy("love"u8));
    }

    [Fact]
    public void Password_is_encoded_as_utf8()
    {
        _test.Vips.Open(Vip with { Name = "other", Id = 52, Password = new Password("£6nj7^5") }, 254, _test.Link);
        Assert.Equal("£6nj7^5"u8, _test.Link.ByVrid[52]!.Password);
    }

    [Fact]
    public void Higher_priority_advert_is_accepted_only_with_matching_password_address_and_interval()
    {
        ReceiveAdvert(255, password: "live");
        ReceiveAdvert(255, seconds: 1);
        ReceiveAdvert(255, address: 102);
        Assert.Equal(VipState.Master, _test.StateOf(51));
        ReceiveAdvert(255);
        Assert.Equal(VipState.Backup, _test.StateOf(51));
        Assert.Equal(
            ["BadAuthentication=1", "OtherAddresses=1", "OtherInterval=1"],
            _test.Drops.Read().Select(entry => $"{entry.Key}={entry.Value}"));
    }

    [Fact]
    public void Vrrp3_advert_with_the_same_vrid_is_counted_and_ignored()
    {
        _test.ReceiveAdvert(255);
        Assert.Equal(VipState.Master, _test.StateOf(51));
        Assert.Equal(["OtherProtocol"], _test.Drops.Read().Keys);
    }

    private void ReceiveAdvert(byte priority, byte seconds = 2, string password = "love", byte address = 101)
    {
        Span<byte> frame = stackalloc byte[Vrrp2Advert.FrameSize(1)];
        Vrrp2Advert.Write(
            frame,
            AdvertPath.ToGroup(default, 0x0a4d000c),
            51,
            priority,
            seconds,
            [10, 77, 0, address],
            System.Text.Encoding.ASCII.GetBytes(password));
        _test.Link.EnqueueFrame(frame);
        _test.Loop.ProcessPending();
    }
}
