namespace HaActors.Bench.Proxy;

/// <summary>
/// Compares the first seconds of a node that has served nothing, like a standby after a takeover, with its steady state. The CPU time
/// includes the JIT compiler. The measurement begins once the idle node has compiled its own startup code.
/// </summary>
internal static class FirstSeconds
{
    private const int Seconds = 10;
    private const double Target = 1.1;

    // The runtime has no event for the end of its compilation, so the compiler's CPU time is sampled.
    private static readonly TimeSpan SampleInterval = TimeSpan.FromSeconds(2);

    public static IReadOnlyList<Scenario> Scenarios { get; } =
        [new("first seconds, plain", Service.Http), new("first seconds, encrypted", Service.Https)];

    /// <summary>Returns the result as one line of the report.</summary>
    public static string Measure(Workspace workspace, LoadGenerator load, Scenario scenario)
    {
        using var node = Contender.StartHaActors(workspace);
        ProxyBench.AwaitIdleCompiler(node, () => Thread.Sleep(SampleInterval));
        var first = load.Saturate(scenario, node, Seconds).Cost;
        ProxyBench.WarmUp(load, scenario, node);
        var steady = load.Saturate(scenario, node, Seconds).Cost;
        var outcome = first / steady <= Target ? "met" : "missed";
        return $"{scenario.Name}: {first:0.0} µs CPU per request in the first {Seconds} s, {steady:0.0} later; "
            + $"ratio {first / steady:0.00}, {outcome} (at most {Target})";
    }
}
