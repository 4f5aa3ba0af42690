using static HaActors.Net.Link.Netlink.BondFailover;

namespace HaActors.Net.Tests.Link;

public sealed class BondFailoverTests
{
    private const int Card = 2, Bond = 3, Vlan = 4, Bridge = 5, OtherCard = 6;

    [Theory]
    [InlineData(Bond, 300, 325)]
    [InlineData(Vlan, 100, 125)]
    [InlineData(Bridge, 100, 125)]
    [InlineData(OtherCard, 100, 0)]
    [InlineData(Bond, 0, 0)]
    [InlineData(Bond, 3000, 0)]
    public void Interface_waits_for_a_fast_bond_below_it(int index, long detection, long expected)
    {
        List<Layer> links =
            [new(Card, 0, Bond, 0), new(Bond, 0, 0, detection), new(Vlan, Bond, Bridge, 0), new(Bridge, 0, 0, 0), new(OtherCard, 0, 0, 0)];

        Assert.Equal(TimeSpan.FromMilliseconds(expected), FindTime(links, index));
    }

    [Fact]
    public Task Interface_without_a_bond_does_not_wait() => TestNetworkNamespace.Run(() =>
        Assert.Equal(TimeSpan.Zero, ReadTime(Net.Link.InterfaceInfo.Find("eth0")!.Index)));
}
