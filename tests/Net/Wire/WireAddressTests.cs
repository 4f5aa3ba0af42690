using System.Net;
using HaActors.Net.Wire;

namespace HaActors.Net.Tests.Wire;

public sealed class WireAddressTests
{
    [Theory]
    [InlineData("192.0.2.1", true, false, 4)]
    [InlineData("0.0.0.1", true, false, 4)]
    [InlineData("2001:db8::1", false, false, 16)]
    [InlineData("::1", false, false, 16)]
    [InlineData("fe80::1", false, true, 16)]
    [InlineData("febf::1", false, true, 16)]
    [InlineData("fec0::1", false, false, 16)]
    public void Parsed_address_reports_its_family_scope_and_size_and_round_trips(string text, bool v4, bool linkLocal, int size)
    {
        var address = WireAddress.From(IPAddress.Parse(text));
        Assert.Equal((v4, !v4, linkLocal, size, false), (address.IsV4, address.IsV6, address.IsLinkLocal, address.Size, address.IsNone));
        Assert.Equal(text, address.ToString());
        var bytes = new byte[size];
        Assert.Equal(size, address.Write(bytes));
        Assert.Equal(IPAddress.Parse(text).GetAddressBytes(), bytes);
        Assert.Equal(address, WireAddress.Read(bytes));
    }

    [Fact]
    public void Default_value_is_neither_IPv4_nor_IPv6()
    {
        WireAddress none = default;
        Assert.Equal((true, false, false), (none.IsNone, none.IsV4, none.IsV6));
    }

    [Fact]
    public void Addresses_sort_in_network_byte_order()
    {
        string[] ascending =
            ["10.0.0.1", "10.0.0.2", "192.0.2.1", "255.255.255.255", "2001:db8::1", "2001:db8:0:1::", "fe80::1", "fe80::ff:fe00:0"];
        Assert.Equal(
            ascending, ascending.Reverse().Select(text => WireAddress.From(IPAddress.Parse(text))).Order().Select(address => $"{address}"));
    }
}
