using System.Collections.Immutable;

namespace HaActors.Net.Traffic;

/// <summary>What a script has decided for one of its examples.</summary>
/// <param name="Example">Empty if the script could not be loaded.</param>
public sealed record ExampleResult(string Script, string Example, ImmutableArray<string> Expected, ImmutableArray<string> Actual)
{
    public bool HasPassed => Example.Length > 0 && Expected.SequenceEqual(Actual);

    /// <summary>Returns the error of an example that has not passed.</summary>
    public string DescribeFailure() => Example.Length == 0
        ? string.Concat(Actual)
        : $"ha.scripts.{Script}.examples.{Example}: expected {Format(Expected)}, but the script decided {Format(Actual)}";

    private static string Format(ImmutableArray<string> lines) => $"[{string.Join(", ", lines.Select(line => $"\"{line}\""))}]";
}
