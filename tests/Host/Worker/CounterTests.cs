using HaActors.Host.Worker;
using HaActors.Net.Traffic;
using HaActors.Net.Traffic.Stats;
using HaActors.Proxy.Protocol;

namespace HaActors.Host.Tests.Worker;

public sealed class CounterTests
{
    [Fact]
    public void Unchanged_servers_are_not_sent_again_and_keep_their_array()
    {
        CounterChanges worker = new(), node = new();
        var first = node.Restore(worker.Omit(Counters(total: 1)));

        var unchanged = worker.Omit(Counters(total: 1));

        Assert.Empty(unchanged.Servers);
        Assert.True(first.Backends[0].Servers == node.Restore(unchanged).Backends[0].Servers);
        Assert.Equal(2, node.Restore(worker.Omit(Counters(total: 2))).Servers.Single().Total);
    }

    [Fact]
    public void Ended_worker_adds_its_totals_but_not_its_sessions()
    {
        var sum = CounterSum.Add(Counters(total: 2), CounterSum.End(Counters(total: 5)));

        Assert.Equal((7, 1), (sum.Servers.Single().Total, sum.Servers.Single().Sessions));
        Assert.Equal((7, 1), (sum.Frontends.Single().Total, sum.Frontends.Single().Sessions));
        Assert.Equal([0, 7, 0, 0, 0, 0], sum.Frontends.Single().Answers.ToArray());
    }

    [Fact]
    public void Counters_that_would_make_an_actor_fail_are_rejected()
    {
        var valid = Counters(total: 1);
        var backend = valid.Backends[0];
        DataPlaneCounters[] invalid =
        [
            valid with { Frontends = valid.Frontends.AddRange(valid.Frontends) },
            valid with { Frontends = [valid.Frontends[0] with { Answers = [] }] },
            valid with { Frontends = [valid.Frontends[0] with { Sessions = long.MaxValue }] },
            valid with { Backends = [backend with { Servers = backend.Servers.AddRange(backend.Servers) }] },
            valid with { Backends = [backend with { Exchanges = new() { Latencies = [1] } }] },
        ];

        ReplyChecks.CheckCounters(valid);
        Assert.All(invalid, counters => Assert.Throws<InvalidDataException>(() => ReplyChecks.CheckCounters(counters)));
    }

    private static DataPlaneCounters Counters(long total) => new(
        [new FrontendCounters("www", Sessions: 1, total, 0, 0, 0) { Answers = [0, total, 0, 0, 0, 0] }],
        [new BackendCounters("app", 0) { Servers = [new ServerCounters("app", "s1", Sessions: 1, total, 0, 0, 0)] }]);
}
