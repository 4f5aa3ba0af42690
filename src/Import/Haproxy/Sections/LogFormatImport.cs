using System.Text.RegularExpressions;
using HaActors.Import.Haproxy.Syntax;
using HaActors.Proxy.Log;
using HaActors.Proxy.Matching;

namespace HaActors.Import.Haproxy.Sections;

/// <summary>Imports <c>log-format</c>, replacing unsupported variables by a dash.</summary>
internal static partial class LogFormatImport
{
    // The headers that one log format may have.
    private const int MaxHeaders = 10;

    public static void Write(HoconBlock frontend, HaproxySection section, HaproxyFile file)
    {
        section.ConsumeOption("httplog");
        section.ConsumeOption("tcplog");
        section.Consume("log-format");

        // If several lines set the log format, the last one wins.
        if (section.Lines.LastOrDefault(line =>
            line.Keyword == "log-format" || line is { Words: ["option", "httplog" or "tcplog" or "httpslog", ..] })
                is not { Keyword: "log-format" } line)
        {
            file.HiddenLogValues.Report(section, dropped: null, imported: null);
            return;
        }

        var text = Translate(line, section, file.Warnings);
        frontend.SetQuoted("log-format", text, line);
        // ImportSanitizer removes an invalid format, and says why.
        if (IsValid(text))
            file.HiddenLogValues.Report(section, dropped: null, text);
        else
            file.HiddenLogValues.Report(section, line, imported: null);
    }

    private static string Translate(Statement line, HaproxySection section, ImportWarnings warnings)
    {
        var unknown = new List<string>();
        var headers = FindCapturedHeaders(section);
        var text = JsonLogImport.Translate(line, item => VariablePattern().Replace(item, TranslateVariable), warnings);
        if (unknown.Count > 0)
            warnings.AddCosmetic(line, $"log-format {string.Join(' ', unknown.Distinct())}", "not supported, logged as a dash.");
        return text;

        string TranslateVariable(Match variable)
        {
            var name = variable.Groups[1].Value;
            var isKnown = name is "%" or "o" || LogFormat.Names.Contains(name) || (name is ['[', ..] && IsAddress(name));
            if (isKnown && !UnknownFlagPattern().IsMatch(variable.Value))
                return variable.Value;
            if (isKnown)
            {
                warnings.AddCosmetic(line, $"log-format {variable.Value}", "only the flags Q, E, M and X are imported.");
                return UnknownFlagPattern().Replace(variable.Value, "");
            }

            if (MaskedCapturePattern().Match(name) is { Success: true } masked && IsAddress($"[src{masked.Groups[2]}]")
                && headers.TryGetValue($"{masked.Groups[1]}]", out var forwarding))
            {
                return UnknownFlagPattern().Replace(variable.Value.Replace(name, $"[fhdr({forwarding}){masked.Groups[2]}]"), "");
            }

            // HAProxy logs only the first bytes of a captured credential.
            if (headers.TryGetValue(name, out var header) && !CredentialPattern().IsMatch(header))
            {
                warnings.AddCosmetic(line, $"log-format {variable.Value}", "the header is truncated to 256 bytes, not to len.");
                return UnknownFlagPattern().Replace(variable.Value.Replace(name, $"[fhdr({header})]"), "");
            }

            unknown.Add(variable.Value);
            return "-";
        }
    }

    private static bool IsValid(string format)
    {
        try
        {
            LogFormat.Parse(format);
            return true;
        }
        catch (FormatException)
        {
            return false;
        }
    }

    /// <summary>True for the client's address, whole or masked.</summary>
    private static bool IsAddress(string sample) => AddressPattern().Match(sample) is { Success: true } match
        && (match.Groups["masks"].Success ? AddressMask.TryParse(match.Groups["masks"].Value.Split(',')) is not null : sample == "[src]");

    /// <summary>Returns the names of headers by their sample. Other kinds of captures shift the numbers of the later ones.</summary>
    private static Dictionary<string, string> FindCapturedHeaders(HaproxySection section) => section.Lines
        .Where(line => section.IsHttp && line.Words.Take(3).Contains("capture") && line[1] is not ("response" or "cookie"))
        .TakeWhile(line => line.Words is ["capture", "request", "header", _, ..]).Take(MaxHeaders)
        .Index().ToDictionary(each => $"[capture.req.hdr({each.Index})]", each => each.Item[3]);

    [GeneratedRegex(@"^\[src(?:,ipmask\((?<masks>[^()]*)\))?\]\z")]
    private static partial Regex AddressPattern();

    [GeneratedRegex(@"^(\[capture\.req\.hdr\(\d+\))(,ipmask\([^()]*\))\]\z")]
    private static partial Regex MaskedCapturePattern();

    [GeneratedRegex("auth|cookie|token|key|secret|pass|session|jwt", RegexOptions.IgnoreCase)]
    private static partial Regex CredentialPattern();

    [GeneratedRegex(@"%(?:\{[^}]*\})?(%|[A-Za-z]+|\[[^\]]*\])")]
    private static partial Regex VariablePattern();

    [GeneratedRegex(@"(?<=^%\{(?:[^}]*,)?)(?![+-][QEMX][,}])[^,{}]+(?=[,}])")]
    private static partial Regex UnknownFlagPattern();
}
