using HaActors.Proxy.Core;
using HaActors.Tests.Shared;

namespace HaActors.Proxy.Tests.Scheduling;

/// <summary>What priorities promise, on generated mixes of requests. HA_PRIORITY_SEEDS=N runs N seeds.</summary>
public sealed class StarvationTests
{
    private static readonly int[] Seeds = [.. TestSeeds.List("HA_PRIORITY_SEEDS", 40)];

    [Fact]
    public void Responses_take_about_twice_as_long_at_most_beside_endless_urgent_requests()
    {
        var ratios = Seeds.SelectMany(seed => Compare(seed, hasScripts: false))
            .Select(each => each.With.Duration / ((2 * each.Without.Duration) + 10)).ToList();

        // The share of a response is an estimate, so a rare one takes longer.
        Assert.InRange(ratios.Count(ratio => ratio > 1), 0, ratios.Count / 200);
        Assert.InRange(ratios.Max(), 0, 2);
    }

    [Fact]
    public void Servers_write_at_about_their_pace_without_priorities() => Assert.All(Seeds, seed =>
    {
        foreach (var (with, without) in Compare(seed, hasScripts: true))
        {
            Assert.InRange(with.ServerStall, 0, (1.5 * without.ServerStall) + 5);
            Assert.InRange(with.ServerDuration, 0, (1.5 * without.ServerDuration) + 5);
        }
    });

    [Theory]
    [InlineData(0)]
    [InlineData(20)]
    public void Blocking_scripts_have_a_slow_link_almost_to_themselves(int start) => Assert.All(Seeds, seed =>
    {
        var mix = new RequestMix(seed);
        var speed = mix.Speed(0.5, 2);
        var scripts = mix.BlockingScripts(start);

        var responses = ModelLink.Run([.. scripts, .. mix.Photos(), .. mix.DeferredScripts()], speed, followsPriorities: true);

        var alone = (double)scripts.Sum(script => script.Length) / speed;
        Assert.InRange(responses[..scripts.Count].Max(script => script.Duration), 0, (1.2 * alone) + 0.6);
    });

    [Theory]
    [InlineData(125_000, 30)]
    [InlineData(250_000, 6)]
    public void Urgent_calls_stay_quick_until_the_end_of_a_long_page_load(int speed, int interval)
    {
        var photos = Enumerable.Repeat(new ModelRequest("photo", 400_000, new(3, true), ResponseUse.Image), 40);
        var calls = Enumerable.Range(1, 10).Select(i => new ModelRequest("call", 200_000, new(1, true), ResponseUse.Other, i * interval));

        var responses = ModelLink.Run([.. calls, .. photos], speed, followsPriorities: true);

        Assert.All(responses[..10], call => Assert.InRange(call.Duration, 0, 1.5 * call.Request.Length / speed));
    }

    private static IEnumerable<(ModelResponse With, ModelResponse Without)> Compare(int seed, bool hasScripts)
    {
        var mix = new RequestMix(seed);
        var speed = mix.Speed(0.5, 10);
        List<ModelRequest> requests = [.. mix.Photos(), .. mix.DeferredScripts(), .. mix.Parts(), .. mix.Others()];
        if (hasScripts)
            requests.AddRange(mix.BlockingScripts(start: seed % 30));
        return ModelLink.Run(requests, speed, followsPriorities: true).Zip(ModelLink.Run(requests, speed, followsPriorities: false));
    }
}
