using System.Text;
using System.Text.RegularExpressions;

namespace HaActors.Host.Commands;

/// <summary>
/// Hides from viewers who made a change, and from where. Events and findings have that in their text, as in "by alice from 192.0.2.7" or
/// "by pbm (alice)". Nodes of release 0.12 also send the rule of a limit in their events.
/// </summary>
internal static partial class ViewerText
{
    /// <param name="text">Plain text, JSON or HTML.</param>
    public static string Hide(string text) => LimitRulePattern().Replace(IssuerPattern().Replace(text, "$1 an operator"), "$1");

    public static byte[] Hide(byte[] json) => Encoding.UTF8.GetBytes(Hide(Encoding.UTF8.GetString(json)));

    [GeneratedRegex("""
        \b(by|which)\x20(?:pbm\x20\([^)"<\n]+\)
        | (?:(?!\bby\x20)[^"<\n]){1,100}?\x20from\x20(?:\d+(?:\.\d+){3}|[0-9a-f]*:[0-9a-f:]*:[0-9a-f]+(?:%\w+)?))
        """, RegexOptions.IgnorePatternWhitespace)]
    private static partial Regex IssuerPattern();

    [GeneratedRegex("""(over the limit [^\s,]+), (?:[^"<\\\n]|\\.)*""")]
    private static partial Regex LimitRulePattern();
}
