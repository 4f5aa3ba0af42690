using System.Collections.Immutable;
using System.Text.RegularExpressions;

namespace HaActors.Import.Haproxy.Syntax;

/// <summary>
/// Translates HAProxy 1.x lines to current syntax (manuals of 1.4 to 2.0), so that the rest of the importer handles only one syntax.
/// </summary>
internal static partial class LegacySyntax
{
    public static Statement Modernize(Statement line)
    {
        var words = TryTranslate(line.Words);
        return words is null ? line : line.Rewrite(words.Value);
    }

    /// <summary>
    /// Returns the position of a rule's kind in the order of evaluation. HAProxy 1.x applied the kinds of rules in a fixed order,
    /// regardless of their position in the section.
    /// </summary>
    public static int EvaluationOrderOf(Statement line) => line.SourceWords[0] switch
    {
        "block" => -1,
        "reqadd" or "rspadd" => 2,
        ['r', 'e', 'q', ..] or ['r', 's', 'p', ..] => 1,
        _ => 0,
    };

    /// <summary>Returns null if the line needs no translation.</summary>
    private static ImmutableArray<string>? TryTranslate(ImmutableArray<string> line) => line switch
    {
        ["clitimeout", .. var rest] => ["timeout", "client", .. rest],
        ["contimeout", .. var rest] => ["timeout", "connect", .. rest],
        ["srvtimeout", .. var rest] => ["timeout", "server", .. rest],
        ["timeout", "clitimeout", .. var rest] => ["timeout", "client", .. rest],
        ["timeout", "contimeout", .. var rest] => ["timeout", "connect", .. rest],
        ["timeout", "srvtimeout", .. var rest] => ["timeout", "server", .. rest],
        ["redispatch"] => ["option", "redispatch"],
        ["option", "forceclose"] => ["option", "httpclose"],
        ["block", .. var when] => ["http-request", "deny", .. when],
        ["dispatch", var address] => ["server", "dispatch", address],
        ["reqadd", var header, .. var when] when ParseHeader(header) is { } field =>
            ["http-request", "add-header", field.Name, field.Value, .. when],
        ["rspadd", var header, .. var when] when ParseHeader(header) is { } field =>
            ["http-response", "add-header", field.Name, field.Value, .. when],
        ["reqdel" or "reqidel" or "rspdel" or "rspidel", var regex, .. var when]
            when WholeHeaderPattern().Match(regex) is { Success: true } name =>
            [RuleKeyword(line), "del-header", name.Groups[1].Value, "-m", name.Groups[2].Success ? "str" : "beg", .. when],
        ["reqrep" or "reqirep", var regex, var text, .. var when] when TranslatePathRewrite(regex, text) is { } action =>
            ["http-request", .. action, .. when],
        ["reqrep" or "reqirep" or "rsprep" or "rspirep", var regex, var text, .. var when] =>
            [RuleKeyword(line), .. TranslateHeaderRewrite(regex, text) ?? [line[0]], .. when],
        ["reqdel" or "reqidel", _, .. var when] => ["http-request", line[0], .. when],
        ["rspdeny" or "rspideny", _, .. var when] => ["http-response", "deny", .. when],

        // These regular expressions match raw header lines, which ACLs cannot test.
        ["reqdeny" or "reqideny" or "reqtarpit" or "reqitarpit", var regex, ..] =>
            ["http-request", "deny", "if", "{", "req.head", "-m", "reg", regex, "}"],
        _ => null,
    };

    /// <summary>Splits a header line into its name and its value, escaped for the current log format.</summary>
    private static (string Name, string Value)? ParseHeader(string line) =>
        line.IndexOf(':') is > 0 and var colon ? (line[..colon], line[(colon + 1)..].Trim().Replace("%", "%%")) : null;

    private static string RuleKeyword(ImmutableArray<string> line) => line[0][1] == 'e' ? "http-request" : "http-response";

    /// <summary>Translates a rewrite that changes the value of a header and keeps its name.</summary>
    private static ImmutableArray<string>? TranslateHeaderRewrite(string regex, string text) =>
        HeaderStartPattern().Match(regex) is { Success: true } start && ParseHeader(text) is { } field
        && field.Name.Equals(start.Groups[1].Value, StringComparison.OrdinalIgnoreCase)
            ? ["replace-header", field.Name, "^" + regex[start.Length..], field.Value]
            : null;

    /// <summary>Translates a rewrite of the path in the request line (<c>METHOD URI VERSION</c>).</summary>
    private static ImmutableArray<string>? TranslatePathRewrite(string regex, string text)
    {
        if (RequestLinePattern().Match(regex) is not { Success: true } start || !text.StartsWith("\\1 ", StringComparison.Ordinal)
            || regex[start.Length..].Contains(' '))
        {
            return null;
        }

        // The method's capture group is removed, so the other groups are renumbered.
        var path = GroupNumberPattern().Replace(text[3..], group => $"\\{int.Parse(group.Groups[1].Value) - 1}");
        return ["replace-pathq", "^" + regex[start.Length..], path.Replace("%", "%%")];
    }

    [GeneratedRegex(@"^\^?([A-Za-z0-9-]+)(: ?)?(?:\.\*|\(\.\*\))?\$?$")]
    private static partial Regex WholeHeaderPattern();

    [GeneratedRegex(@"^\^?([A-Za-z0-9-]+):(?:(?: |\\s)[*+?]?)?")]
    private static partial Regex HeaderStartPattern();

    [GeneratedRegex(@"^\^?\(\[\^[^\]]*\][*+]\)(?: |\\s)")]
    private static partial Regex RequestLinePattern();

    [GeneratedRegex(@"\\([2-9])")]
    private static partial Regex GroupNumberPattern();
}
