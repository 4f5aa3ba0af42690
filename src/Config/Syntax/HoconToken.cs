namespace HaActors.Config.Syntax;

internal enum TokenKind
{
    EndOfText,
    NewLine,
    Space,
    Comment,

    /// <summary>A string in plain or triple quotes.</summary>
    Quoted,
    Unquoted,

    /// <summary>A whole <c>${path}</c> or <c>${?path}</c>.</summary>
    Substitution,
    Dot,
    Comma,

    /// <summary><c>=</c> or <c>:</c>.</summary>
    Assign,

    /// <summary><c>+=</c>.</summary>
    Append,
    OpenBrace,
    CloseBrace,
    OpenBracket,
    CloseBracket,
}

/// <summary>A part of a HOCON text.</summary>
/// <param name="End">The index after its last character.</param>
internal readonly record struct HoconToken(TokenKind Kind, int Start, int End);
