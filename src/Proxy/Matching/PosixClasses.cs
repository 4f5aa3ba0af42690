using System.Text.RegularExpressions;

namespace HaActors.Proxy.Matching;

/// <summary>
/// Expands classes such as <c>[[:digit:]]</c> in PCRE patterns. .NET accepts this syntax but interprets it as a different set of
/// characters.
/// </summary>
public static partial class PosixClasses
{
    private static readonly Dictionary<string, string> Ranges = new()
    {
        ["alnum"] = "0-9A-Za-z",
        ["alpha"] = "A-Za-z",
        ["ascii"] = @"\x00-\x7F",
        ["blank"] = @"\t\x20",
        ["cntrl"] = @"\x00-\x1F\x7F",
        ["digit"] = "0-9",
        ["graph"] = "!-~",
        ["lower"] = "a-z",
        ["print"] = @"\x20-~",
        ["punct"] = @"!-/:-@\x5B-`{-~",
        ["space"] = @"\t-\r\x20",
        ["upper"] = "A-Z",
        ["word"] = "0-9A-Za-z_",
        ["xdigit"] = "0-9A-Fa-f",
    };

    public static string Expand(string pattern) =>
        NamedClassPattern().Replace(pattern, match => Ranges.GetValueOrDefault(match.Groups[1].Value, match.Value));

    [GeneratedRegex(@"\[:([a-z]+):\]")]
    private static partial Regex NamedClassPattern();
}
