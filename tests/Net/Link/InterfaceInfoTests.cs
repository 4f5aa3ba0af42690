using HaActors.Net.Link;

namespace HaActors.Net.Tests.Link;

public sealed class InterfaceInfoTests
{
    [Fact]
    public void Loopback_is_found_with_its_address()
    {
        var info = InterfaceInfo.Find("lo");
        Assert.NotNull(info);
        Assert.Equal(1, info.Index);
        Assert.Contains(0x7f000001u, info.Addresses);
    }

    [Fact]
    public Task Own_address_list_excludes_host_scoped_vips_but_includes_addresses_with_a_lifetime() => TestNetworkNamespace.Run(() =>
    {
        TestNetworkNamespace.Ip("addr add 10.77.0.11/24 dev eth0 valid_lft 600 preferred_lft 600");
        TestNetworkNamespace.Ip("addr add 10.77.0.101/32 dev eth0 scope host");
        TestNetworkNamespace.Ip("addr add 172.16.0.11/24 dev eth0");
        var info = InterfaceInfo.Find("eth0")!;
        Assert.Equal(3, info.Addresses.Length);
        Assert.Equal([0x0a4d000bu, 0xac10000bu], info.OwnV4.Select(address => address.V4).Order());
    });

    [Theory]
    [InlineData("nosuch0")]
    [InlineData("")]
    [InlineData("a-name-that-no-interface-can-have")]
    public void Unknown_interface_name_returns_null(string name) => Assert.Null(InterfaceInfo.Find(name));
}
