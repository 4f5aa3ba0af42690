using System.Text.RegularExpressions;
using HaActors.Config.Routing;
using HaActors.Import.Haproxy.Acls;

namespace HaActors.Import.Haproxy.Rules;

/// <summary>
/// Imports <c>set-query</c>. A node escapes each value that is not from the query, and HAProxy does not. A value that may be meant to
/// supply several parameters is therefore not translated.
/// </summary>
internal static partial class QueryActionImport
{
    public static ImportedAction? Read(string query, FormatImport format)
    {
        if (query.Contains("?%[", StringComparison.Ordinal) || format.TranslateQuery(query) is not { } text || !IsValid(text))
            return null;
        var starts = PlaceholderPattern().Matches(text).Where(start => start.Value != "%%").Select(start => start.Index);
        var escaped = starts.Where(at => !UnescapedPattern().IsMatch(text, at)).ToList();
        if (text.Contains(",url_dec", StringComparison.Ordinal) || !escaped.TrueForAll(at => SingleValuePattern().IsMatch(text, at)))
            return null;
        return new ImportedAction(ActionKind.Change, $"set-query {RuleText.Quote(text)}");
    }

    private static bool IsValid(string text)
    {
        try
        {
            ActionSyntax.ForBackend.ValidateQuery(text);
            return true;
        }
        catch (FormatException)
        {
            return false;
        }
    }

    [GeneratedRegex(@"%[%\[]")]
    private static partial Regex PlaceholderPattern();

    [GeneratedRegex(@"\G%\[(?:query|url_param|(?:src|dst|src_port|dst_port|method|ssl_fc\w*|unique_id|uuid|fe_name)\])")]
    private static partial Regex UnescapedPattern();

    // Within a parameter's value, and without converters that could add a separator.
    [GeneratedRegex(@"\G(?<==[^&]*)%\[(?:path|host|f?hdr\([^)]*\))(?:,(?:lower|upper|(?:field|word|regsub)\([^&;+?()]*\)))*\]")]
    private static partial Regex SingleValuePattern();
}
