using HaActors.Actors.Model;
using HaActors.Actors.Traffic.Cache;
using HaActors.Net.Traffic;

namespace HaActors.Actors.Tests.Traffic.Cache;

public sealed class PurgeLogTests
{
    private static readonly CachePurge Everything = new();

    private readonly PurgeLog _first = new();
    private readonly PurgeLog _second = new();

    [Fact]
    public void Returning_node_applies_only_the_purges_that_it_missed_and_only_once()
    {
        _second.Merge(Issue(_first, "/seen"));
        Issue(_first, "/missed");

        Assert.Equal(["/missed"], Copy(_first, _second).Select(purge => purge.Target));
        Assert.Empty(Copy(_first, _second));
        Assert.Empty(Copy(_second, _first));
    }

    [Fact]
    public void Repeated_purge_of_a_url_is_applied_again_also_if_its_node_has_restarted()
    {
        var restarted = new PurgeLog();

        Assert.All([_first, _first, restarted], origin => Assert.NotNull(_second.Merge(Issue(origin, "/news"))));
    }

    [Fact]
    public void Node_that_missed_no_purge_keeps_its_cache_when_the_log_overflows()
    {
        for (var i = 0; i < 3 * PurgeLog.MaxPurges; i++)
            Assert.Equal($"/{i}", _second.Merge(Issue(_first, $"/{i}"))?.Target);

        Assert.Empty(Copy(_first, _second));
        Assert.Equal(PurgeLog.MaxPurges + 1, _second.ReadAll().Count);
    }

    [Theory]
    [InlineData(PurgeLog.MaxPurges, false)]
    [InlineData(PurgeLog.MaxPurges + 1, true)]
    public void Node_that_missed_a_purge_that_is_no_longer_kept_empties_its_cache(int missed, bool isEmptied)
    {
        for (var i = 0; i < missed; i++)
            Issue(_first, $"/{i}");

        Assert.Equal(isEmptied, Copy(_first, _second).Contains(Everything));
    }

    [Fact]
    public void Log_is_bounded_if_every_purge_comes_from_a_new_process()
    {
        for (var i = 0; i < PurgeLog.MaxOrigins + PurgeLog.MaxPurges + 10; i++)
            _first.Merge(new PurgeEntry($"{i}", 1, Everything));

        Assert.Equal(PurgeLog.MaxOrigins + PurgeLog.MaxPurges, _first.ReadAll().Count);
    }

    [Theory]
    [InlineData(1)]
    [InlineData(2)]
    [InlineData(3)]
    public void Every_purge_takes_effect_after_it_was_issued_despite_loss_and_reordering(int seed)
    {
        var random = new Random(seed);
        var nodes = Enumerable.Range(0, 3).Select(_ => (Log: new PurgeLog(), Stale: new HashSet<string>())).ToArray();
        var inFlight = new List<PurgeEntry>();
        for (var i = 0; i < 2500; i++)
        {
            foreach (var node in nodes)
                node.Stale.Add($"/{i}");
            var origin = random.Next(nodes.Length);
            inFlight.Add(nodes[origin].Log.CreateEntry(new CachePurge { Target = $"/{i}" }));
            Deliver(inFlight[^1], origin);
            for (var copies = 0; copies < 4; copies++)
                Deliver(inFlight[Math.Max(0, i - random.Next(5))], random.Next(nodes.Length));
        }

        foreach (var source in nodes)
        {
            for (var target = 0; target < nodes.Length; target++)
            {
                foreach (var entry in source.Log.ReadAll().OrderBy(_ => random.Next()))
                    Deliver(entry, target);
            }
        }

        Assert.All(nodes, node => Assert.Empty(node.Stale));

        void Deliver(PurgeEntry entry, int to)
        {
            var purge = nodes[to].Log.Merge(entry);
            if (purge == Everything)
                nodes[to].Stale.Clear();
            else if (purge is not null)
                nodes[to].Stale.Remove(purge.Target);
        }
    }

    private static PurgeEntry Issue(PurgeLog log, string target)
    {
        var entry = log.CreateEntry(new CachePurge { Target = target });
        Assert.Equal(entry.Purge, log.Merge(entry));
        return entry;
    }

    private static List<CachePurge> Copy(PurgeLog from, PurgeLog to) => [.. from.ReadAll().Select(to.Merge).OfType<CachePurge>()];
}
