using HaActors.Net.Link;
using HaActors.Net.Link.Netlink;
using HaActors.Net.Wire;
using static HaActors.Net.Tests.Link.TestNetworkNamespace;

namespace HaActors.Net.Tests.Link.Netlink;

/// <summary>Tests link notifications from the real kernel.</summary>
public sealed class LinkWatcherTests
{
    [Fact]
    public Task Mac_address_change_of_an_interface_is_detected() => Run(() =>
    {
        using var watcher = new LinkWatcher();
        Ip("link set eth0 address 02:00:00:00:00:07");
        Assert.True(watcher.TryReadNext(out var notice));
        Assert.Equal(new LinkNotice(InterfaceInfo.Find("eth0")!.Index, false, false) { Mac = new MacAddress(0x0200_0000_0007) }, notice);
    });
}
