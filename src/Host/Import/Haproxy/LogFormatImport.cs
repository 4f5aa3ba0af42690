using System.Text.RegularExpressions;
using HaActors.Net.Proxy;

namespace HaActors.Host.Import.Haproxy;

/// <summary><c>log-format</c>: the same text, with a dash in place of what the log does not know here.</summary>
internal static partial class LogFormatImport
{
    public static void Write(HoconBlock frontend, HaproxySection section, Remarks remarks)
    {
        // The last line of these decides.
        if (section.Lines.LastOrDefault(line => line.Keyword == "log-format" || line is { Words: ["option", "httplog" or "tcplog" or "httpslog", ..] }) is not { Keyword: "log-format" } line)
            return;
        var unknown = new List<string>();
        var text = Variable().Replace(line[1], variable =>
        {
            var name = variable.Groups[1].Value;
            var isKnown = name is "%" or "o" || LogFormat.Names.Contains(name);
            if (isKnown && !UnknownFlag().IsMatch(variable.Value))
                return variable.Value;
            if (isKnown)
            {
                remarks.Add(line, $"log-format: {variable.Value}: only the flags Q, E, M and X are imported");
                return UnknownFlag().Replace(variable.Value, "");
            }

            unknown.Add(variable.Value);
            return "-";
        });
        frontend.Text("log-format", text, line);
        if (unknown.Count > 0)
            remarks.Add(line, $"log-format: {string.Join(' ', unknown.Distinct())}: not known here; the line has a dash there");
    }

    [GeneratedRegex(@"%(?:\{[^}]*\})?(%|[A-Za-z]+|\[[^\]]*\])")]
    private static partial Regex Variable();

    [GeneratedRegex(@"(?<=[{,])(?![+-][QEMX][,}])[^,{}]+(?=[,}])")]
    private static partial Regex UnknownFlag();
}
