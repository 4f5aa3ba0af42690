using HaActors.Embedded.HoconText;

namespace Hocon;

/// <summary>Thrown when text is not valid HOCON.</summary>
public sealed class HoconParserException : Exception
{
    public HoconParserException(string message) : base(message)
    {
    }

    internal HoconParserException(HoconTextException cause) : base(cause.Message, cause)
    {
        LineNumber = cause.Line;
        LinePosition = cause.Column;
    }

    /// <summary>The 1-based line; 0 if the error concerns the whole text.</summary>
    public int LineNumber { get; }

    /// <summary>The 1-based column; 0 if the error concerns the whole text.</summary>
    public int LinePosition { get; }
}
