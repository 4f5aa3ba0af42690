using System.Text.RegularExpressions;
using HaActors.Import.Haproxy.Syntax;

namespace HaActors.Import.Haproxy.Sections;

/// <summary>
/// Reports a log format that is dropped although it keeps data out of the log: it masks the client's address, or has the path without the
/// query. That is a loss if the format that replaces it logs those data.
/// </summary>
internal sealed partial class HiddenLogValues(IReadOnlyCollection<HaproxySection> sections, ImportWarnings warnings)
{
    // Stands for the default formats.
    private const string HttpDefault = "%ci %r", TcpDefault = "%ci";

    // The start of a log item, with its name and flags.
    private const string Item = @"%(?:\([^)]*\))?(?:\{[^}]*\})?";

    private readonly Statement[] _globalTargets =
        [.. sections.Where(section => section.Head.Keyword == "global").SelectMany(section => section.LinesOf("log"))];

    private readonly ILookup<string, Statement> _steps =
        sections.Where(IsProfile).SelectMany(section => section.LinesOf("on"), (section, line) => (section.Name, line))
            .ToLookup(each => each.Name, each => each.line);

    // The samples that read a variable with a masked address.
    private readonly string[] _maskedVariables =
    [
        .. from line in sections.SelectMany(section => section.Lines)
           where line.Words.Any(word => word.Contains("ipmask(", StringComparison.Ordinal))
           from word in line.Words
           where word.StartsWith("set-var", StringComparison.Ordinal) && word.Contains('(')
           select $"var{word[word.IndexOf('(')..]}",
    ];

    /// <param name="dropped">The frontend's <c>log-format</c> line if it is not imported; otherwise null.</param>
    /// <param name="imported">The node's format; null for the default.</param>
    public void Report(HaproxySection frontend, Statement? dropped, string? imported)
    {
        var targets = frontend.LinesOf("log").SelectMany(line => line[1] == "global" ? _globalTargets : [line]).ToList();
        if (targets.Count == 0)
            return;
        var replacement = imported ?? (frontend.IsHttp ? HttpDefault : TcpDefault);
        if (dropped is not null)
            Compare(dropped, dropped[1], replacement);
        if (frontend.FindLast("error-log-format") is { } errors)
            Compare(errors, errors[1], replacement);
        foreach (var step in targets.Select(line => FindValue(line, "profile")).OfType<string>().SelectMany(name => _steps[name]))
            Compare(step, FindValue(step, "format") ?? "", replacement);
    }

    private static bool IsProfile(HaproxySection section) => section.Head.Keyword == "log-profile";

    private static string? FindValue(Statement line, string option) => line.Words.SkipWhile(word => word != option).ElementAtOrDefault(1);

    private void Compare(Statement line, string format, string replacement)
    {
        var masks = MaskPattern().IsMatch(format) || _maskedVariables.Any(name => format.Contains(name, StringComparison.Ordinal));
        if (masks && !AddressPattern().IsMatch(format) && AddressPattern().IsMatch(replacement))
        {
            warnings.AddLoss(line, "this format is not imported, so the log has the whole addresses that it masks.");
            warnings.AddCorrection(line, "To mask them again, add to the node's file:", "ha.log.sessions.mask-addresses = on");
        }

        if (PathPattern().IsMatch(format) && !QueryPattern().IsMatch(format) && QueryPattern().IsMatch(replacement))
        {
            warnings.AddLoss(line, "this format is not imported, so the log has the queries that it leaves out.");
            warnings.AddCorrection(line, "To leave them out again, write a log-format with %HP in a copy of the file, and import that. "
                + "docs/reference/log-format.md lists the variables.");
        }
    }

    [GeneratedRegex(@"\[src,|ipmask\(")]
    private static partial Regex MaskPattern();

    [GeneratedRegex($@"{Item}(?:ci\b|\[src\])")]
    private static partial Regex AddressPattern();

    [GeneratedRegex($@"{Item}(?:HPO?\b|\[(?:path|base)\b|\[(?:url|pathq|capture\.req\.uri),|\[var\([^)]*path)")]
    private static partial Regex PathPattern();

    [GeneratedRegex($@"{Item}(?:(?:r|HU|HQ)\b|\[(?:url|pathq|query|capture\.req\.uri)\])")]
    private static partial Regex QueryPattern();
}
