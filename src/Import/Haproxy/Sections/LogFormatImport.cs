using System.Text.RegularExpressions;
using HaActors.Import.Haproxy.Syntax;
using HaActors.Proxy.Log;

namespace HaActors.Import.Haproxy.Sections;

/// <summary>Imports <c>log-format</c>, replacing unsupported variables by a dash.</summary>
internal static partial class LogFormatImport
{
    public static void Write(HoconBlock frontend, HaproxySection section, ImportWarnings warnings)
    {
        section.ConsumeOption("httplog");
        section.ConsumeOption("tcplog");
        section.Consume("log-format");

        // If several lines set the log format, the last one wins.
        if (section.Lines.LastOrDefault(line =>
            line.Keyword == "log-format" || line is { Words: ["option", "httplog" or "tcplog" or "httpslog", ..] })
                is not { Keyword: "log-format" } line)
        {
            return;
        }

        var unknown = new List<string>();
        var text = VariablePattern().Replace(line[1], variable =>
        {
            var name = variable.Groups[1].Value;
            var isKnown = name is "%" or "o" || LogFormat.Names.Contains(name);
            if (isKnown && !UnknownFlagPattern().IsMatch(variable.Value))
                return variable.Value;
            if (isKnown)
            {
                warnings.AddCosmetic(line, $"log-format {variable.Value}", "only the flags Q, E, M and X are imported.");
                return UnknownFlagPattern().Replace(variable.Value, "");
            }

            unknown.Add(variable.Value);
            return "-";
        });
        frontend.SetQuoted("log-format", text, line);
        if (unknown.Count > 0)
            warnings.AddCosmetic(line, $"log-format {string.Join(' ', unknown.Distinct())}", "not supported, logged as a dash.");
    }

    [GeneratedRegex(@"%(?:\{[^}]*\})?(%|[A-Za-z]+|\[[^\]]*\])")]
    private static partial Regex VariablePattern();

    [GeneratedRegex(@"(?<=[{,])(?![+-][QEMX][,}])[^,{}]+(?=[,}])")]
    private static partial Regex UnknownFlagPattern();
}
