using System.Text.RegularExpressions;

namespace HaActors.Host.Admin.Commands;

/// <summary>
/// Hides who made a change, and from where, in the tables of read-only users. Events and findings have that in their text, as in
/// "by alice from 192.0.2.7", and arrive in that form from nodes of earlier releases.
/// </summary>
internal static partial class OperatorAddresses
{
    /// <param name="text">Plain text, JSON or HTML.</param>
    public static string Hide(string text) =>
        text.Contains(" from ", StringComparison.Ordinal) ? IssuerPattern().Replace(text, "$1 an operator") : text;

    [GeneratedRegex("""\b(by|which) (?:(?!\bby )[^"<\n]){1,100}? from (?:\d+(?:\.\d+){3}|[0-9a-f]*:[0-9a-f:]*:[0-9a-f]+(?:%\w+)?)""")]
    private static partial Regex IssuerPattern();
}
