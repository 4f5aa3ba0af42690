namespace HaActors.Embedded.HoconText;

/// <summary>Thrown when HOCON text cannot be parsed. Line and column are 1-based and point at the offending character.</summary>
internal sealed class HoconTextException(string message, int line, int column, string? source = null)
    : Exception($"{message} (line {line}, column {column}{(source == null ? "" : " of " + source)})")
{
    public int Line { get; } = line;
    public int Column { get; } = column;
}
