namespace HaActors.Host.Tests.Proxy;

public sealed class WorkerBarrierTests : WorkerTest
{
    [Fact]
    public async Task Counts_after_the_barrier_include_every_earlier_connection()
    {
        Configure();

        // The worker's periodic report can hide a stale count in one round, but not in all.
        for (var connections = 1; connections <= 10; connections++)
        {
            await GetAsync();
            await Proxy.SettleAsync();

            Assert.Equal(connections, Assert.Single(Proxy.Counters.Frontends).Total);
        }
    }
}
