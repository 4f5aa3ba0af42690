using System.Net;
using HaActors.Net.Model;
using HaActors.Net.Wire;
using static HaActors.Net.Tests.Redundancy.Runtime.LoopUnderTest;

namespace HaActors.Net.Tests.Redundancy.Runtime.Adverts;

public sealed class AdvertisedAddressTests
{
    [Theory]
    [InlineData("10.77.1.", 37, 255)]
    [InlineData("2001:db8::", 57, 90)]
    public void Master_holds_all_addresses_and_advertises_those_within_the_limit(string stem, int countOffset, byte fitting)
    {
        using var test = new LoopUnderTest();
        test.SetLinkLocal(WireAddress.From(IPAddress.Parse("fe80::1")));
        var vip = Vip() with { Addresses = [.. Enumerable.Range(1, 255).Select(host => new IpPrefix(IPAddress.Parse(stem + host), 16))] };

        test.Vips.Open(vip, 100, test.Link);
        test.RunUntil(() => test.Held.Count == 255);
        Assert.Equal(fitting, test.LastAdvert[countOffset]);

        test.Vips.Open(vip with { AdvertisedAddresses = 2 }, 100, test.Link);
        Assert.Equal((2, 255), (test.LastAdvert[countOffset], test.Held.Count));
    }
}
