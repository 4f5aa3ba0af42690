using System.Runtime.CompilerServices;
using HaActors.Net.Redundancy.Runtime;
using HaActors.Net.Redundancy.Runtime.Timing;
using HaActors.Net.Wire;
using static HaActors.Net.Tests.Redundancy.Runtime.LoopUnderTest;

namespace HaActors.Net.Tests.Redundancy.Runtime;

public sealed class VipTableTests : IDisposable
{
    private const int Many = 250;

    private readonly LoopUnderTest _test = new();
    private readonly VipTable _table = new(TimeProvider.System);

    public VipTableTests() => _table.Links.Add(_test.Link);

    public void Dispose() => _test.Dispose();

    [Fact]
    public void Adding_a_vip_allocates_only_for_that_vip_and_the_address_list()
    {
        var costs = Enumerable.Range(1, Many).Select(CostOfAdding).ToList();

        // Take the minimum of several, because a list occasionally grows.
        Assert.InRange(costs[^10..].Min() - costs[..10].Min(), 0, 2 * Many * Unsafe.SizeOf<WireAddress>());
    }

    [Fact]
    public void Address_list_and_minimum_interval_are_updated_when_vips_are_added_or_removed()
    {
        var slow = _table.Add(Vip("slow", 1, "10.77.1.1") with { AdvertInterval = TimeSpan.FromSeconds(1) }, 100, _test.Link);
        var fast = _table.Add(Vip("fast", 2, "10.77.1.2", "10.77.1.3"), 100, _test.Link);
        Assert.Equal(["10.77.1.1", "10.77.1.2", "10.77.1.3"], _test.Link.Watched.Select(address => $"{address}"));
        Assert.InRange(_table.RenewalBuffer.Length, 3, int.MaxValue);
        Assert.Equal(Ticks.PerSecond / 100, _table.MinInterval);

        _table.Remove(fast);
        Assert.Equal([slow.Addresses[0].Address], _test.Link.Watched);
        Assert.Equal(Ticks.PerSecond, _table.MinInterval);
    }

    private long CostOfAdding(int number)
    {
        var vip = Vip($"v{number}", (byte)number, $"10.77.1.{number}");
        var before = GC.GetAllocatedBytesForCurrentThread();
        _table.Add(vip, 100, _test.Link);
        return GC.GetAllocatedBytesForCurrentThread() - before;
    }
}
