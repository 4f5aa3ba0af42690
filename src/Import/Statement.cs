using System.Collections.Immutable;

namespace HaActors.Import;

/// <summary>
/// One line of an imported configuration, split into words. The importer consumes the words that it translates, which marks them as
/// handled, and <see cref="KeywordAudit"/> reports the others.
/// </summary>
/// <param name="File">The path as given on the command line.</param>
/// <param name="Line">The 1-based line number.</param>
/// <param name="Words">At least one word.</param>
internal sealed record Statement(string File, int Line, ImmutableArray<string> Words)
{
    private readonly bool[] _consumed = new bool[Words.Length];

    public ImmutableArray<string> Words { get; } = ImportFile.CheckEncoding(File, Line, Words);

    /// <summary>The words as they are in the file. They differ from <see cref="Words"/> after <see cref="Rewrite"/>.</summary>
    public ImmutableArray<string> SourceWords { get; private init; } = Words;

    /// <summary>The position among the statements of all files.</summary>
    public int Sequence { get; init; }

    /// <summary>True if part of the line could not be parsed, so that its meaning is uncertain.</summary>
    public bool HasParseError { get; init; }

    public string Keyword => Words[0];

    /// <summary>The words after the keyword.</summary>
    public ImmutableArray<string> Arguments => Words.RemoveAt(0);

    /// <summary>The word at an index; empty if the line is shorter.</summary>
    public string this[int index] => index < Words.Length ? Words[index] : "";

    /// <summary>Returns the words from an index onwards; empty if the line is shorter.</summary>
    public ImmutableArray<string> WordsFrom(int index) => index < Words.Length ? Words[index..] : [];

    public bool IsOnLineOf(Statement? other) => other?.File == File && other.Line == Line;

    public bool IsConsumed(int index) => _consumed[index];

    /// <summary>Marks the first words as translated; by default, all of them.</summary>
    public Statement Consume(int count = int.MaxValue) => Consume(0, count);

    public Statement Consume(int start, int count)
    {
        if (start < _consumed.Length)
            _consumed.AsSpan(start, Math.Min(count, _consumed.Length - start)).Fill(true);
        return this;
    }

    /// <summary>Consumes an option and its value, and returns the value; null if the line does not have the option.</summary>
    public string? ConsumeOption(string name, int from = 1)
    {
        var at = from < Words.Length ? Words.IndexOf(name, from) : -1;
        return at < 0 || at + 1 == Words.Length ? null : Consume(at, 2)[at + 1];
    }

    /// <summary>Consumes an option without a value; false if the line does not have it.</summary>
    public bool ConsumeFlag(string name)
    {
        var at = Words.Length > 1 ? Words.IndexOf(name, 1) : -1;
        if (at >= 0)
            Consume(at, 1);
        return at >= 0;
    }

    /// <summary>Returns a copy of this statement with different words. Warnings about the copy still quote the original line.</summary>
    public Statement Rewrite(params ImmutableArray<string> words) =>
        new(File, Line, words) { SourceWords = SourceWords, Sequence = Sequence, HasParseError = HasParseError };

    /// <summary>Returns the line without its secrets, for use in warnings.</summary>
    public override string ToString() => ImportSecrets.Hide(SourceWords, ..);
}
