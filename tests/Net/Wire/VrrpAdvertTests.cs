using System.Diagnostics;
using HaActors.Net.Wire;
using HaActors.Tests.Shared;
using static HaActors.Net.Tests.Wire.VrrpFrames;

namespace HaActors.Net.Tests.Wire;

public sealed class VrrpAdvertTests
{
    public static TheoryData<DropReason, byte[]> Rejected() => new()
    {
        { DropReason.ShortFrame, Good()[..13] },
        { DropReason.ShortFrame, Good()[..33] },
        { DropReason.ShortFrame, Good()[..^1] },
        { DropReason.NotIp, Set(Good(), 13, 0x06) },
        { DropReason.NotIp, Set(Good(), 14, 0x65) },
        { DropReason.BadIpHeader, Set(Good(), 14, 0x44) },
        { DropReason.BadIpHeader, Set(Good(), 17, 19) },
        { DropReason.BadIpChecksum, Set(Good(), 25, 0) },
        { DropReason.WrongProtocol, WithIpByte(Good(), 9, 17) },
        { DropReason.Fragment, WithIpByte(Good(), 6, 0x20) },
        { DropReason.Fragment, WithIpByte(Good(), 7, 1) },
        { DropReason.WrongDestination, WithIpByte(Good(), 19, 0x13) },
        { DropReason.WrongTtl, WithIpByte(Good(), 8, 254) },
        { DropReason.BadVersion, WithVrrpByte(Good(), 0, 0x21) },
        { DropReason.BadType, WithVrrpByte(Good(), 0, 0x32) },
        { DropReason.BadVrid, WithVrrpByte(Good(), 1, 0) },
        { DropReason.NoAddresses, WithVrrpByte(Good(), 3, 0) },
        { DropReason.BadLength, WithVrrpByte(Good(), 3, 2) },
        { DropReason.BadLength, WithIpByte(Good(), 3, 27) },
        { DropReason.BadChecksum, Set(Good(), ^1, 101) },
        { DropReason.BadInterval, WithVrrpByte(WithVrrpByte(Good(), 4, 0xf0), 5, 0) },
    };

    [Theory]
    [InlineData(VrrpChecksum.PseudoHeader, "3133640100640572c0000264")]
    [InlineData(VrrpChecksum.MessageOnly, "313364010064a802c0000264")]
    public void Written_message_matches_the_bytes_derived_from_the_RFC(VrrpChecksum checksum, string message) =>
        Assert.Equal(message, Convert.ToHexStringLower(Good(checksum).AsSpan(34)));

    [Fact]
    public void Ethernet_and_IP_headers_follow_the_VRRP_RFC()
    {
        var frame = Good();
        Assert.Equal("01005e0000120200000000010800", Convert.ToHexStringLower(frame.AsSpan(0, 14)));
        Assert.Equal(0xc0, frame[15]);
        Assert.Equal(255, frame[22]);
        Assert.Equal(DropReason.None, Ipv4Header.TryRead(frame.AsSpan(14), out var ip));
        Assert.Equal((Source, AdvertPath.GroupV4, (byte)112, 32), (ip.Source, ip.Destination, ip.Protocol, ip.TotalLength));
    }

    [Fact]
    public void Keepalived_advert_is_parsed()
    {
        Assert.Equal(DropReason.None, VrrpAdvert.TryRead(Keepalived(), out var advert));
        Assert.Equal((51, 100, 5, Source), (advert.Vrid, advert.Priority, advert.IntervalCentiseconds, advert.Source.V4));
        Assert.Equal([192, 0, 2, 100], advert.Addresses.ToArray());
    }

    [Fact]
    public void Written_message_matches_keepalived()
    {
        Assert.Equal(Keepalived()[34..], Good(interval: 5)[34..]);
    }

    [Theory]
    [InlineData(VrrpChecksum.PseudoHeader)]
    [InlineData(VrrpChecksum.MessageOnly)]
    public void Advert_round_trips(VrrpChecksum checksum)
    {
        var addresses = Enumerable.Range(0, 4 * 255).Select(i => (byte)i).ToArray();
        var frame = Good(checksum, vrid: 255, priority: 254, interval: VrrpAdvert.MaxIntervalCentiseconds, addresses);
        Assert.Equal(DropReason.None, VrrpAdvert.TryRead(frame, out var advert));
        Assert.Equal((255, 254, 4095), (advert.Vrid, advert.Priority, advert.IntervalCentiseconds));
        Assert.Equal(addresses, advert.Addresses.ToArray());
    }

    [Fact]
    public void Ethernet_padding_is_accepted() =>
        Assert.Equal(DropReason.None, VrrpAdvert.TryRead([.. Good(), .. new byte[14]], out _));

    [Theory]
    [MemberData(nameof(Rejected))]
    public void Each_kind_of_invalid_frame_is_rejected_with_its_own_drop_reason(DropReason reason, byte[] frame) =>
        Assert.Equal(reason, VrrpAdvert.TryRead(frame, out _));

    [Fact]
    public void Every_parser_drop_reason_has_a_test_case()
    {
        DropReason[] ofReceiver =
        [
            DropReason.None, DropReason.OwnFrame, DropReason.UnknownVrid, DropReason.OtherProtocol, DropReason.BadAuthentication,
            DropReason.OtherInterval, DropReason.OtherAddresses, DropReason.QueueFull, DropReason.UnknownPeer,
        ];
        Assert.Equal(Enum.GetValues<DropReason>().Except(ofReceiver), Rejected().Select(row => row.Data.Item1).Distinct().Order());
    }

    [Fact]
    public void Frame_truncated_at_any_length_is_rejected_as_too_short() =>
        CodecAssert.RejectsTruncation(Good(), frame => VrrpAdvert.TryRead(frame, out _));

    [Fact]
    [Trait("Tier", "Full")]
    public void Random_bytes_never_crash_the_parser_and_are_accepted_only_if_the_checksum_happens_to_match() =>
        CodecAssert.SurvivesRandomBytes(Good(), frame => VrrpAdvert.TryRead(frame, out _));

    [Fact]
    public void Any_flipped_bit_of_the_message_is_rejected() =>
        CodecAssert.RejectsBitFlips(Good(), 34, frame => VrrpAdvert.TryRead(frame, out _));

    [Fact]
    public void Writing_and_reading_allocate_nothing()
    {
        var frame = Good();
        byte[] addresses = [192, 0, 2, 100];
        Allocations.AssertNone(() => RoundTrip(frame, addresses));
    }

    private static void RoundTrip(byte[] frame, byte[] addresses)
    {
        VrrpAdvert.Write(frame, AdvertPath.ToGroup(default, Source), 51, 100, 5, addresses, VrrpChecksum.PseudoHeader);
        if (VrrpAdvert.TryRead(frame, out _) != DropReason.None)
            throw new UnreachableException();
    }

    private static byte[] Set(byte[] frame, Index index, byte value)
    {
        frame[index] = value;
        return frame;
    }
}
