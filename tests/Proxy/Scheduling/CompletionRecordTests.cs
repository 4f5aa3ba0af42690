using HaActors.Tests.Shared;

namespace HaActors.Proxy.Tests.Scheduling;

/// <summary>Records the order in which a client receives the responses of each <see cref="RequestMix"/>.</summary>
[Trait("Tier", "Full")]
public sealed class CompletionRecordTests
{
    [Fact]
    public void Order_of_completion_equals_the_record() => RuleRecord.Check("response-order", Enumerable.Range(0, 40).SelectMany(Run)
        .Prepend("# For each kind of request: the places in which its responses complete, in the order of the requests."));

    private static IEnumerable<string> Run(int seed)
    {
        var mix = new RequestMix(seed);
        var speed = mix.Speed(0.5, 10);
        List<ModelRequest> requests = [.. mix.Photos(), .. mix.DeferredScripts(), .. mix.Parts(), .. mix.Others()];
        if (seed % 2 == 0)
            requests.AddRange(mix.BlockingScripts(start: seed % 10));

        var responses = ModelLink.Run(requests, speed, followsPriorities: true);

        var completed = responses.OrderBy(response => response.Request.Start + response.Duration).ToList();
        return responses.GroupBy(response => response.Request.Kind, response => completed.IndexOf(response) + 1)
            .Select(places => $"  {places.Key} {string.Join(' ', places)}")
            .Prepend($"seed {seed}, {speed / 1000} kB/s");
    }
}
