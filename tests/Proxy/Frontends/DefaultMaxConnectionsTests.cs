using HaActors.Net.Model;
using HaActors.Proxy.Core;

namespace HaActors.Proxy.Tests.Frontends;

public sealed class DefaultMaxConnectionsTests
{
    [Theory]
    [InlineData(4096, 49_932)]
    [InlineData(65_536, 109_595)]
    public void Sites_get_half_of_the_memory_and_half_of_the_slots(long megabytes, int expected) =>
        Assert.Equal(expected, new ResourceBudget(descriptors: 524_288, loops: 1, megabytes << 20).SiteClients);

    // A small machine, because a test cannot raise its descriptor limit.
    [Theory]
    [InlineData(100, true, true, 390)]
    [InlineData(10_000, true, true, 10_000)]
    [InlineData(100, false, true, 100)]
    [InlineData(100, true, false, 100)]
    public void Only_the_default_of_sites_grows_with_the_machine(int max, bool isDefault, bool hasSites, int expected)
    {
        using var proxy = new ProxyFixture(loops: 1, maxConnections: max, descriptors: 4096, memory: 32 << 20);
        var http = new HttpSettings { Sites = hasSites ? [new(["a.test"], UsesTls: false, [new("", "app")])] : [] };
        proxy.Plane.OpenFrontend(proxy.Frontend with { Http = http, HasDefaultMaxConnections = isDefault });

        Assert.Equal(expected, proxy.Www.MaxConnections);
    }

    // 200 descriptors leave the node one slot.
    [Theory]
    [InlineData(1, true, 10_000, true)]
    [InlineData(1, false, 10_000, false)]
    [InlineData(100, false, 200, true)]
    public void Waiting_client_is_counted_unless_a_written_maxconn_is_the_cause(int max, bool isDefault, int descriptors, bool isCounted)
    {
        using var proxy = new ProxyFixture(loops: 1, maxConnections: max, descriptors: descriptors);
        proxy.Plane.OpenFrontend(proxy.Frontend with { HasDefaultMaxConnections = isDefault });
        proxy.UseServers(proxy.Listen());
        var clock = new LoopClock(proxy);
        using var served = proxy.Connect();
        clock.Advance(1000);
        Assert.Equal(0, proxy.Www.SlotWaits);

        using var waiting = proxy.Connect();
        clock.Advance(1000);
        Assert.Equal(isCounted, proxy.Www.SlotWaits > 1);
    }
}
