using HaActors.Actors.Messages;
using HaActors.Actors.Traffic.Stats;
using HaActors.Net.Traffic;
using HaActors.Net.Traffic.Stats;

namespace HaActors.Actors.Tests.Traffic.Stats;

public sealed class TrafficEntriesTests
{
    [Fact]
    public void Traffic_entries_are_reused_while_the_backend_is_idle_and_rebuilt_when_it_has_traffic()
    {
        var entries = new TrafficEntries();
        var traffic = new TrafficMessages.BackendTraffic("app", [new TrafficMessages.ServerTraffic("s1", 0, 0)]);
        var unused = Read(new ServerCounters("app", "s1", 0, 0, 0, 0, 0));

        var first = Next(unused);
        Assert.Same(first, Next(unused));

        Assert.Equal(7, Next(Read(new ServerCounters("app", "s1", 0, 7, 0, 0, 0), rate: 7)).Last().Rate);
        Assert.Equal(first, Next(unused));

        IReadOnlyCollection<ClusterMessages.ServerSessions> Next(DataPlaneCounters counters) =>
            entries.Of([traffic], counters).Single(each => each.Backend == "app").Entries;
    }

    private static DataPlaneCounters Read(ServerCounters server, long rate = 0) =>
        new([], [new BackendCounters("app", 0) { Rate = rate, Servers = [server] }]);
}
