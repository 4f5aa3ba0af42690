using System.Collections.Immutable;

namespace HaActors.Config.Syntax;

/// <summary>A configuration as one text, every include expanded in place, with the origin of each of its lines.</summary>
internal sealed class ConfigText(string text, ImmutableArray<string> lines, ImmutableArray<ConfigError> errors)
{
    private HoconScanner? _scanned;

    public string Text => text;

    /// <summary>File and line number of each line of <see cref="Text"/>.</summary>
    public ImmutableArray<string> Lines => lines;

    /// <summary>Includes that could not be expanded. If there are any, the text must not be used.</summary>
    public ImmutableArray<ConfigError> Errors => errors;

    /// <inheritdoc cref="HoconScanner.NestsTooDeep"/>
    public bool NestsTooDeep => Scanned.NestsTooDeep;

    /// <inheritdoc cref="HoconScanner.FirstReserved"/>
    public int? FirstReserved => Scanned.FirstReserved;

    private HoconScanner Scanned => _scanned ??= HoconScanner.Scan(text);

    /// <summary>The keys of the text in their order, each with the index of its line.</summary>
    public IEnumerable<(HoconStatement Key, int Line)> Statements()
    {
        var line = 0;
        var at = 0;
        foreach (var key in Scanned.Statements)
        {
            line += text.AsSpan(at, key.Start - at).Count('\n');
            at = key.Start;
            yield return (key, Math.Min(line, lines.Length - 1));
        }
    }
}
