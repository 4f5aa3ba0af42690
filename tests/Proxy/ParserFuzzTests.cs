using HaActors.Bench.Fuzz;

namespace HaActors.Proxy.Tests;

/// <summary>Runs the parsers on a sample of the inputs that <c>./ha bench fuzz</c> generates by the million.</summary>
[Trait("Tier", "Full")]
public sealed class ParserFuzzTests
{
    private const int Inputs = 50_000;

    private static readonly FuzzTarget[] All = [.. NetworkParsers.All];

    public static TheoryData<string> Names => [.. All.Select(target => target.Name)];

    [Theory]
    [MemberData(nameof(Names))]
    public void Fuzzed_input_causes_no_crash_hang_or_excessive_memory_use_in_any_parser(string name)
    {
        var fuzzer = new Fuzzer(All.Single(target => target.Name == name), seed: 1);
        var finding = fuzzer.Run(Inputs, isAlone: false);
        Assert.True(finding is null, $"{finding}\nInput: {Convert.ToBase64String(fuzzer.Input)}");
        Assert.True(fuzzer.PathCount > 5, "the inputs do not get beyond the first check");
    }
}
