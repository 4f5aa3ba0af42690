using System.Collections.Immutable;
using HaActors.Config;
using HaActors.Host.Lifecycle;
using HaActors.Tests.Fakes;
using HaActors.Tests.Shared;

namespace HaActors.Host.Tests.Lifecycle;

public sealed class SeedQueriesTests : IDisposable
{
    private static readonly HostPort Seed = new("192.0.2.12", 4053);
    private static readonly ImmutableArray<string> Members = [$"{Seed}"];

    private readonly ManualClock _clock = new(DelayMode.Shortened);
    private readonly List<string> _log = [];
    private readonly List<TaskCompletionSource<ImmutableArray<string>?>> _sent = [];
    private readonly SeedQueries _queries;

    public SeedQueriesTests() => _queries = new SeedQueries(
        (_, _) =>
        {
            _sent.Add(new());
            return _sent[^1].Task;
        },
        (_, _) => Task.FromResult<ImmutableArray<string>?>(Members),
        _clock,
        new TestLogger(_log.Add));

    [Fact]
    public async Task Late_reply_is_used_by_the_next_round()
    {
        Assert.Null(await _queries.QueryAsync(Seed));
        _sent[0].SetResult(Members);

        Assert.NotNull(await _queries.QueryAsync(Seed));
        Assert.Empty(_log);
    }

    [Fact]
    public async Task Reply_of_a_seed_that_has_since_stopped_is_discarded()
    {
        await _queries.QueryAsync(Seed);
        _sent[0].SetResult(Members);
        _queries.Retain([]);

        Assert.Null(await _queries.QueryAsync(Seed));
    }

    [Fact]
    public async Task Seed_that_stays_silent_is_queried_separately_at_intervals_although_it_never_was_a_member()
    {
        await _queries.QueryAsync(Seed);
        Assert.Null(await _queries.QuerySeparatelyAsync(Seed, wasMember: false));
        _clock.AdvanceSeconds(15);
        await _queries.QueryAsync(Seed);

        Assert.Contains("has not replied for 15 s", Assert.Single(_log));
        Assert.NotNull(await _queries.QuerySeparatelyAsync(Seed, wasMember: false));
        _clock.AdvanceSeconds(29);
        Assert.Null(await _queries.QuerySeparatelyAsync(Seed, wasMember: false));
        _clock.AdvanceSeconds(1);
        Assert.NotNull(await _queries.QuerySeparatelyAsync(Seed, wasMember: false));
    }

    public void Dispose() => _queries.Dispose();
}
