using System.Runtime.CompilerServices;

namespace HaActors.Bench.Fuzz;

/// <summary>Turns a parser's wrong result into a finding.</summary>
internal static class Invariant
{
    public static void Require(bool holds, [CallerArgumentExpression(nameof(holds))] string condition = "")
    {
        if (!holds)
            throw new InvalidOperationException($"violated: {condition}");
    }
}
