using HaActors.Net.Wire;

namespace HaActors.Net.Tests.Wire;

public sealed class VlanTagTests
{
    private const string Addresses = "01005e000012" + "020000000099";

    [Theory]
    [InlineData("0800" + "45c0", "0800" + "45c0")]
    [InlineData("8100" + "0000" + "0800" + "45c0", "0800" + "45c0")]
    [InlineData("8100" + "e000" + "0800" + "45c0", "0800" + "45c0")]     // the highest priority
    [InlineData("88a8" + "0000" + "0800" + "45c0", "0800" + "45c0")]
    [InlineData("8100" + "00", "8100" + "00")]                           // truncated: left for the next parser to reject
    [InlineData("8100" + "000a" + "0806" + "0001", null)]
    [InlineData("8100" + "e001" + "0800" + "45c0", null)]
    [InlineData("88a8" + "0fff" + "0800" + "45c0", null)]
    public void Vlan_0_tag_is_stripped_and_other_vlans_are_ignored(string tagged, string? expected)
    {
        ReadOnlySpan<byte> frame = Convert.FromHexString(Addresses + tagged);
        var isOurs = VlanTag.TryRemove(ref frame, new byte[64]);
        Assert.Equal(expected is not null, isOurs);
        if (isOurs)
            Assert.Equal(Addresses + expected, Convert.ToHexStringLower(frame));
    }
}
