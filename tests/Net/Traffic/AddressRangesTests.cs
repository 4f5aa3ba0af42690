using System.Net;
using HaActors.Net.Traffic.Limits;

namespace HaActors.Net.Tests.Traffic;

public sealed class AddressRangesTests
{
    private static readonly AddressRanges Ranges =
        new(new[] { "10.0.0.0/8", "10.1.0.0/16", "192.0.2.7/32", "192.0.2.8/31", "2001:db8::/32", "::1/128" }.Select(IPNetwork.Parse));

    [Theory]
    [InlineData("9.255.255.255", false)]
    [InlineData("10.0.0.0", true)]
    [InlineData("10.2.0.1", true)]
    [InlineData("10.255.255.255", true)]
    [InlineData("11.0.0.0", false)]
    [InlineData("192.0.2.6", false)]
    [InlineData("192.0.2.7", true)]
    [InlineData("192.0.2.9", true)]
    [InlineData("192.0.2.10", false)]
    [InlineData("2001:db8:ffff::1", true)]
    [InlineData("2001:db9::", false)]
    [InlineData("::1", true)]
    [InlineData("::2", false)]
    public void Contains_is_true_only_for_an_address_in_one_of_the_networks(string address, bool isIn) =>
        Assert.Equal(isIn, Ranges.Contains(IPAddress.Parse(address).GetAddressBytes()));

    [Theory]
    [InlineData("0.0.0.0/0", "255.255.255.255", true)]
    [InlineData("0.0.0.0/0", "::1", false)]
    [InlineData("::/0", "ffff::", true)]
    public void Zero_prefix_matches_every_address_of_its_family(string network, string address, bool isIn) =>
        Assert.Equal(isIn, new AddressRanges([IPNetwork.Parse(network)]).Contains(IPAddress.Parse(address).GetAddressBytes()));

    [Fact]
    [Trait("Tier", "Full")]
    public void Long_list_matches_the_same_addresses_as_a_linear_search()
    {
        var random = new Random(1);
        IPNetwork[] networks =
        [
            IPNetwork.Parse("10.0.0.0/8"), IPNetwork.Parse("::/96"), IPNetwork.Parse("255.255.255.0/24"),
            .. Enumerable.Range(0, 5000).Select(_ => new IPNetwork(new IPAddress((uint)random.Next() & 0x00FFFFFF), 24)),
        ];
        var ranges = new AddressRanges(networks);

        for (var i = 0; i < 5000; i++)
        {
            var address = i % 2 == 0 ? new IPAddress((uint)random.Next()) : networks[random.Next(networks.Length)].BaseAddress;
            Assert.Equal(networks.Any(network => network.Contains(address)), ranges.Contains(address.GetAddressBytes()));
        }

        Assert.True(ranges.Contains([255, 255, 255, 255]) && ranges.Contains([10, 255, 255, 255]) && !ranges.Contains([11, 255, 255, 255]));
    }

    [Fact]
    public void Empty_list_matches_nothing() => Assert.False(new AddressRanges([]).Contains([10, 0, 0, 1]));
}
