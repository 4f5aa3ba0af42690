namespace HaActors.Embedded.HoconText;

/// <summary>A forward-only cursor over HOCON text that tracks its line and column.</summary>
internal sealed class TextCursor(string text, string? source)
{
    private int _index;
    private int _line = 1;
    private int _lineStart;

    /// <summary>A 1-based line and column in <see cref="Source"/>.</summary>
    public readonly record struct Place(int Line, int Column);

    /// <summary>The include this text came from; null for the text given to Parse.</summary>
    public string? Source { get; } = source;

    public bool AtEnd => _index >= text.Length;

    /// <summary>The next character; a NUL at the end.</summary>
    public char Current => AtEnd ? '\0' : text[_index];

    public Place Mark() => new(_line, _index - _lineStart + 1);

    public char Next()
    {
        var c = text[_index++];
        if (c == '\n')
        {
            _line++;
            _lineStart = _index;
        }

        return c;
    }

    public bool IsAt(string expected) => string.CompareOrdinal(text, _index, expected, 0, expected.Length) == 0;

    public bool TrySkip(string expected)
    {
        if (!IsAt(expected))
            return false;
        for (var i = 0; i < expected.Length; i++)
            Next();
        return true;
    }

    public bool TrySkip(char expected)
    {
        if (AtEnd || Current != expected)
            return false;
        Next();
        return true;
    }

    /// <summary>Skips spaces and a trailing comment on the current line. Returns the spaces.</summary>
    public string SkipSpaces()
    {
        var start = _index;
        while (!AtEnd && Current != '\n' && (char.IsWhiteSpace(Current) || Current == '\uFEFF'))
            Next();
        var spaces = text[start.._index];
        if (AtComment)
        {
            while (!AtEnd && Current != '\n')
                Next();
        }
        return spaces;
    }

    /// <summary>Skips spaces, comments and line breaks. Returns true if it passed a line break.</summary>
    public bool SkipLines()
    {
        var line = _line;
        do
        {
            SkipSpaces();
        }
        while (TrySkip('\n'));
        return _line != line;
    }

    public bool AtComment => Current == '#' || IsAt("//");

    public HoconTextException Error(string message) => Error(message, Mark());

    public HoconTextException Error(string message, Place position) => new(message, position.Line, position.Column, Source);

    /// <summary>Describes the current character for an error message.</summary>
    public string Describe() => AtEnd ? "the end of the text" : Current == '\n' ? "the end of the line" : $"'{Current}'";
}
