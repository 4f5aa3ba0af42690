using HaActors.Bench.Fuzz;

namespace HaActors.Host.Tests;

/// <summary>Runs the parsers on a sample of the millions of inputs that <c>./ha bench fuzz</c> generates.</summary>
[Trait("Tier", "Full")]
public sealed class ParserFuzzTests
{
    private const int Inputs = 10_000;

    private static readonly FuzzTarget[] All = [.. TextParsers.All];

    public static TheoryData<string> Names => [.. All.Select(target => target.Name)];

    [Theory]
    [MemberData(nameof(Names))]
    public void Parser_does_not_crash_hang_or_allocate_excessively(string name)
    {
        var fuzzer = new Fuzzer(All.Single(target => target.Name == name), seed: 1);
        var finding = fuzzer.Run(Inputs, isAlone: false);
        Assert.True(finding is null, $"{finding}\nInput: {Convert.ToBase64String(fuzzer.Input)}");
        Assert.True(fuzzer.PathCount > 5, "the inputs do not get beyond the first check");
    }
}
