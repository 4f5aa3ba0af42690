using System.Collections.Immutable;

namespace HaActors.Host.Import;

/// <summary>One line of an imported configuration, split into words.</summary>
/// <param name="File">The path as given on the command line.</param>
/// <param name="Line">The 1-based line number.</param>
/// <param name="Words">At least one word.</param>
internal sealed record Statement(string File, int Line, ImmutableArray<string> Words)
{
    /// <summary>True if part of the line could not be parsed, so that its meaning is uncertain.</summary>
    public bool HasParseError { get; init; }

    public string Keyword => Words[0];

    /// <summary>The words after the keyword.</summary>
    public ImmutableArray<string> Arguments => Words.RemoveAt(0);

    /// <summary>The word at an index; empty if the line is shorter.</summary>
    public string this[int index] => index < Words.Length ? Words[index] : "";

    /// <summary>Returns the words from an index onwards; empty if the line is shorter.</summary>
    public ImmutableArray<string> From(int index) => index < Words.Length ? Words[index..] : [];

    /// <summary>Returns the line's words, for use in warnings.</summary>
    public override string ToString() => string.Join(' ', Words);
}
