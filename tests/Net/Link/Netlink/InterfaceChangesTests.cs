using System.Net;
using HaActors.Net.Link;
using HaActors.Net.Link.Netlink;
using HaActors.Net.Wire;
using static HaActors.Net.Tests.Link.TestNetworkNamespace;

namespace HaActors.Net.Tests.Link.Netlink;

public sealed class InterfaceChangesTests
{
    [Fact]
    public Task Own_addresses_and_rp_filter_are_changes_but_a_renewed_vip_is_not() => Run(() =>
    {
        using var table = new NetlinkAddressTable { FixedLifetime = 600 };
        InterfaceAddress[] vip = [new(InterfaceInfo.Find("eth0")!.Index, WireAddress.From(IPAddress.Parse("10.77.0.101")), 24)];
        Assert.Equal(0, table.Add(vip));
        using var changes = new InterfaceChanges();
        changes.ConsumeChanges();

        Assert.Equal(0, table.Renew(vip));
        Assert.False(changes.ConsumeChanges());

        foreach (var own in new[] { "10.77.0.11/24 metric 112", "10.77.1.11/32", "10.77.2.11/32 metric 100" })
        {
            Ip($"addr add {own} dev eth0");
            Assert.True(changes.ConsumeChanges(), own);
        }

        const string RpFilter = "/proc/sys/net/ipv4/conf/eth0/rp_filter";
        File.WriteAllText(RpFilter, File.ReadAllText(RpFilter).Trim() == "1" ? "2" : "1");
        Assert.True(changes.ConsumeChanges());
    });

    [Fact]
    public async Task Poll_after_dispose_returns_false_without_blocking()
    {
        var changes = new InterfaceChanges();
        Assert.True(changes.ConsumeChanges());
        changes.Dispose();
        Assert.False(await Task.Run(changes.ConsumeChanges).WaitAsync(TimeSpan.FromSeconds(30)));
    }
}
