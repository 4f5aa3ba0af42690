using HaActors.Config.Routing;
using HaActors.Proxy.Log;
using HaActors.Proxy.Rules;

namespace HaActors.Config.Traffic;

/// <summary>Reads a frontend's <c>log-format</c>.</summary>
internal static class LogFormatReader
{
    private const string NoVariables = "has no variables, so every line of the access log is this text. "
        + "Write combined, vhost_combined, json, or a text such as \"%ci [%t] %ST %{+Q}r\"";

    public static string Read(Section section, bool isHttp)
    {
        if (section.GetScalar("log-format") is not { Text: not ("" or LogFormat.Json) } format)
            return section.GetText("log-format");

        if (format.Text is LogFormat.Combined or LogFormat.CombinedWithHost)
        {
            // A default is meant for the frontends in mode http.
            if (!isHttp && !format.Path.StartsWith("ha.frontend-defaults.", StringComparison.Ordinal))
                Warn("needs mode = http, so this frontend logs its connections in HAProxy's tcplog format");
        }
        else if (RuleErrors.ParseOrReport(section.Reading, format, () => LogFormat.Parse(format.Text)) is { } parsed)
        {
            if (!parsed.HasVariables)
                Warn(NoVariables);
            foreach (var value in parsed.Values.Select(text => AclReader.WithoutSkippedFiles(section.Reading, format with { Text = text })))
                AclReader.Parse(section.Reading, value, _ => TextFormat.Parse(value.Text));
        }

        return format.Text;

        void Warn(string rule) => section.Reading.Warnings.Add($"{new ConfigError(format.Path, format.Text, rule, format.Source)}");
    }
}
