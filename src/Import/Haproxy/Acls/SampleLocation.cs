using System.Collections.Immutable;
using System.Globalization;
using System.Text;
using System.Text.RegularExpressions;
using HaActors.Proxy.Matching;

namespace HaActors.Import.Haproxy.Acls;

/// <summary>
/// The location of a sample within a request field: the whole field, one comma-separated value or the query. A test that has no
/// direct ACL criterion becomes a regular expression.
/// </summary>
/// <param name="Subject">The field as ACLs name it: <c>path</c>, <c>url</c>, <c>hdr(name)</c>, <c>fhdr(name)</c> or <c>method</c>.</param>
/// <param name="Begin">A regular expression for the start of the sample.</param>
/// <param name="CharacterClass">A regular expression for one character of the sample.</param>
/// <param name="End">A regular expression for the end of the sample.</param>
internal sealed record SampleLocation(string Subject, string Begin = "^", string CharacterClass = ".", string End = "$")
{
    private static readonly string[] ListHeaders =
    [
        "connection", "upgrade", "accept", "accept-encoding", "accept-language", "cache-control", "pragma", "via", "te", "x-forwarded-for",
        "x-forwarded-proto",
        "x-forwarded-host", "if-none-match", "if-match", "allow", "vary",
    ];

    /// <summary>
    /// True if the sample is percent-decoded (<c>url_dec</c>), so that the raw field may contain the percent-encoded form of a pattern.
    /// </summary>
    public bool IsEncoded { get; init; }

    public bool IsWhole => (Begin, CharacterClass, End, IsEncoded) == ("^", ".", "$", false);

    /// <summary>True if the header may have several comma-separated values.</summary>
    public static bool IsListHeader(string header) => ListHeaders.Contains(header.ToLowerInvariant());

    /// <summary>Locates a comma-separated value of a header.</summary>
    /// <param name="occurrence">1 for the first value, -1 for the last, empty for any.</param>
    public static SampleLocation ForHeader(string name, string occurrence) =>
        occurrence.Length == 0 || !IsListHeader(name) ? new SampleLocation($"hdr({name.ToLowerInvariant()})")
        : occurrence == "1" ? new SampleLocation($"fhdr({name.ToLowerInvariant()})", @"^\s*", "[^,]", @"\s*(?:,|$)")
        : new SampleLocation($"fhdr({name.ToLowerInvariant()})", @"(?:^|,)\s*", "[^,]", @"\s*$");

    /// <summary>Returns ACL lines that match any of the patterns; null if they cannot be expressed.</summary>
    /// <param name="match">A match method of <c>-m</c>.</param>
    public ImmutableArray<AclLine>? ToAclLines(string match, ImmutableArray<AclPattern> patterns)
    {
        if (match == "found")
        {
            return IsWhole
                ? [new AclLine(Subject, false, Subject.Contains('(') ? [] : ["-m", "found"])]
                : Validate(new AclLine(CriterionFor("-reg"), false, [Begin]));
        }

        if (patterns.IsEmpty)
            return null;
        var kind = match switch { "str" => "", "beg" or "end" or "sub" or "reg" => $"-{match}", _ => null };
        var lines = ImmutableArray.CreateBuilder<AclLine>();
        foreach (var group in patterns.GroupBy(pattern => pattern.IgnoresCase))
        {
            var values = group.Select(pattern => pattern.Text);
            if (IsWhole && kind is not null)
                lines.Add(new AclLine(CriterionFor(kind), group.Key, [.. values]));
            else if (values.Select(value => ToRegex(match, value)).ToArray() is var expressions && !expressions.Contains(null))
                lines.Add(new AclLine(CriterionFor("-reg"), group.Key, [.. expressions!]));
            else
                return null;
        }

        return Validate([.. lines]);
    }

    private static ImmutableArray<AclLine>? Validate(params ImmutableArray<AclLine> lines)
    {
        foreach (var line in lines.Where(line => line.MatchSuffix == "-reg"))
        {
            try
            {
                foreach (var value in line.Values)
                    Patterns.Validate(value, line.IgnoreCase);
            }
            catch (Exception error) when (error is ArgumentException or NotSupportedException)
            {
                return null;
            }
        }

        return lines;
    }

    public string CriterionFor(string kind) => Subject.IndexOf('(') is > 0 and var at ? Subject.Insert(at, kind) : Subject + kind;

    private string? ToRegex(string match, string value) => match switch
    {
        "str" => Begin + EscapeLiteral(value) + End,
        "beg" => Begin + EscapeLiteral(value),
        "end" => $"{Begin}{CharacterClass}*{EscapeLiteral(value)}{End}",
        "sub" => $"{Begin}{CharacterClass}*{EscapeLiteral(value)}",
        "reg" => EmbedRegex(value),
        // As in match_word in HAProxy's pattern.c, each end of the value must be at a delimiter or at an end of the sample.
        "dir" => DelimitedRegex(value, "/?"),
        "dom" => DelimitedRegex(value, "/?.:"),
        "len" => ToQuantifier(value) is { } length ? $"{Begin}{CharacterClass}{length}{End}" : null,
        _ => null,
    };

    private string DelimitedRegex(string value, string delimiters)
    {
        var set = Regex.Escape(delimiters);
        return $"{Begin}(?:{CharacterClass}*[{set}])?{EscapeLiteral(value.Trim(delimiters.ToCharArray()))}(?:[{set}]|{End})";
    }

    /// <summary>Adapts a regular expression for the sample so that it matches within the surrounding field.</summary>
    private string? EmbedRegex(string expression)
    {
        if (IsWhole)
            return expression;
        if (IsEncoded || expression.Contains('|'))
            return null;
        var begin = expression.StartsWith('^') ? "" : $"{CharacterClass}*";
        var isEndAnchored = expression.EndsWith('$') && !expression.EndsWith("\\$", StringComparison.Ordinal);
        return $"{Begin}{begin}(?:{expression.TrimStart('^')[..^(isEndAnchored ? 1 : 0)]}){(isEndAnchored ? End : "")}";
    }

    private string EscapeLiteral(string value)
    {
        if (!IsEncoded)
            return Regex.Escape(value);
        var text = new StringBuilder();
        foreach (var character in Encoding.UTF8.GetBytes(value))
        {
            text.Append(
                CultureInfo.InvariantCulture, $"(?:{Regex.Escape($"{(char)character}")}|%{Digit(character >> 4)}{Digit(character & 15)})");
        }

        return text.ToString();

        static string Digit(int value) => value < 10 ? $"{value}" : $"[{(char)('a' + value - 10)}{(char)('A' + value - 10)}]";
    }

    /// <summary>Converts a number or a range to a regex quantifier.</summary>
    private static string? ToQuantifier(string value)
    {
        var ends = value.Split(':');
        return ends.Length <= 2 && ends.All(end => end.All(char.IsAsciiDigit))
            ? ends is [var only] ? $"{{{only}}}" : $"{{{(ends[0].Length == 0 ? "0" : ends[0])},{ends[1]}}}"
            : null;
    }
}
