using HaActors.Net.Wire;

namespace HaActors.Net.Tests.Wire;

public sealed class InternetChecksumTests
{
    [Fact]
    public void Checksum_matches_the_example_in_RFC_1071() =>
        Assert.Equal(0x220d, InternetChecksum.Finish(InternetChecksum.Add([0x00, 0x01, 0xf2, 0x03, 0xf4, 0xf5, 0xf6, 0xf7])));

    [Fact]
    public void Odd_length_input_is_padded_with_a_zero_byte() =>
        Assert.Equal(InternetChecksum.Add([0x12, 0x34, 0x56, 0x00]), InternetChecksum.Add([0x12, 0x34, 0x56]));

    [Fact]
    public void Pseudo_header_sum_equals_the_sum_of_its_12_bytes() =>
        Assert.Equal(
            InternetChecksum.Add([192, 0, 2, 1, 224, 0, 0, 18, 0, 112, 0, 12]),
            InternetChecksum.AddPseudoHeader(0xc0000201, 0xe0000012, 112, 12));

    [Fact]
    public void Data_with_a_valid_checksum_verifies_to_zero() =>
        Assert.Equal(0, InternetChecksum.Finish(InternetChecksum.Add([0x12, 0x34, 0xed, 0xcb])));
}
