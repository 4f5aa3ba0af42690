using System.Collections.Immutable;
using HaActors.Host.Worker.Replies;
using HaActors.Net.Traffic;
using HaActors.Net.Traffic.Stats;
using HaActors.Proxy.Protocol;

namespace HaActors.Host.Tests.Worker;

public sealed class CounterTests
{
    private static readonly Type[] Numbers = [typeof(int), typeof(long), typeof(ImmutableArray<long>)];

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
    public void Ended_worker_adds_its_cpu_time_but_not_its_memory()
    {
        var worker = Counters(total: 1) with { Process = new() { CpuMilliseconds = 5, OwnBytes = 3 } };

        Assert.Equal(new() { CpuMilliseconds = 10, OwnBytes = 3 }, CounterSum.Add(worker, CounterSum.End(worker)).Process);
        Assert.Equal(worker.Process, CounterSum.Add(worker, Counters(total: 1)).Process);
    }

    [Fact]
    public void Ended_worker_adds_its_totals_but_not_its_sessions()
    {
        var sum = CounterSum.Add(Counters(total: 2), CounterSum.End(Counters(total: 5)));

        Assert.Equal((7, 1), (sum.Servers.Single().Total, sum.Servers.Single().Sessions));
        Assert.Equal((7, 1), (sum.Frontends.Single().Total, sum.Frontends.Single().Sessions));
        Assert.Equal([0, 7, 0, 0, 0, 0], sum.Frontends.Single().Answers.ToArray());
    }

    [Theory]
    [InlineData(typeof(DataPlaneCounters))]
    [InlineData(typeof(FrontendCounters))]
    [InlineData(typeof(BackendCounters))]
    [InlineData(typeof(ServerCounters))]
    [InlineData(typeof(ExchangeCounters))]
    [InlineData(typeof(CacheCounters))]
    [InlineData(typeof(ResourceUsage))]
    [InlineData(typeof(ProcessUsage))]
    public void Every_number_declares_how_workers_are_combined(Type record) => Assert.All(
        record.GetProperties().Where(property => Numbers.Contains(property.PropertyType)),
        property => Assert.True(property.IsDefined(typeof(CounterAttribute), inherit: false)));

    [Fact]
    public void Each_kind_of_counter_is_combined_by_its_rule_and_the_operands_do_not_change()
    {
        var newer = Worker(2);
        var older = Worker(5);

        Assert.Equal([7, 7, 5, 2, 2], Read(CounterSum.Add(newer, older)));
        Assert.Equal([5, 0, 5, 0, 5], Read(CounterSum.End(older)));
        Assert.Equal([5, 0, 0, 0, 5], Read(CounterSum.ResetPeaks(CounterSum.End(older))));
        Assert.Equal([2, 2, 2, 2, 2], Read(newer));
        Assert.Equal([5, 5, 5, 5, 5], Read(older));

        static DataPlaneCounters Worker(int value)
        {
            var server = new ServerCounters("app", "s1", 1, 1, 0, 0, 0) { PeakRate = value, ErrorsInARow = value };
            var backend = new BackendCounters("app", 0) { Servers = [server], Exchanges = new() { Requests = value } };
            return new([], [backend]) { Resources = new() { Sockets = value, MemoryBudget = value } };
        }

        static long[] Read(DataPlaneCounters sum) =>
        [
            sum.Backends[0].Exchanges.Requests, sum.Resources.Sockets, sum.Servers[0].PeakRate, sum.Servers[0].ErrorsInARow,
            sum.Resources.MemoryBudget,
        ];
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
