namespace HaActors.Bench.Fuzz;

/// <summary>A parser to fuzz.</summary>
/// <param name="Name">A one-word name for the command line.</param>
/// <param name="Samples">Valid inputs, which seed the mutations.</param>
/// <param name="Tokens">Tokens of the input language, inserted at random positions.</param>
/// <param name="Parse">
/// Parses the input, which it may modify, and throws on a bug. The result identifies the code path that the input took.
/// </param>
internal sealed record FuzzTarget(string Name, byte[][] Samples, byte[][] Tokens, FuzzTarget.Parser Parse)
{
    /// <summary>
    /// Fixes the checksums and lengths of a mutated input, so that it passes the parser's first validation. Null if the format has no
    /// checksums or lengths.
    /// </summary>
    public Repairer? Repair { get; init; }

    /// <summary>The maximum input length in bytes.</summary>
    public int MaxLength { get; init; } = 4096;

    public delegate long Parser(Span<byte> input);

    /// <returns>The new length of the input, which must fit in the buffer.</returns>
    public delegate int Repairer(Span<byte> buffer, int length);

    public override string ToString() => Name;
}
