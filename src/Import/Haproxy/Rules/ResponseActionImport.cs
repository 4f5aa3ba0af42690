using System.Collections.Immutable;
using System.Globalization;
using System.Text.RegularExpressions;
using HaActors.Config.Routing;
using HaActors.Config.Values;
using HaActors.Import.Haproxy.Acls;
using HaActors.Net.Files;

namespace HaActors.Import.Haproxy.Rules;

/// <summary>Imports <c>deny</c>, <c>tarpit</c>, <c>auth</c> and <c>return</c>, with a status, a body and headers in any order.</summary>
internal static partial class ResponseActionImport
{
    // HAProxy's defaults (http-request deny, tarpit, auth, return).
    private static readonly Dictionary<string, string> DefaultStatuses = new() { ["tarpit"] = "500", ["auth"] = "401", ["return"] = "200" };

    /// <param name="name">The action's name.</param>
    /// <param name="words">The words after the name.</param>
    /// <param name="isResponse">True for <c>http-response</c>.</param>
    public static ImportedAction Read(string name, ReadOnlySpan<string> words, FormatImport format, bool isResponse = false)
    {
        var status = DefaultStatuses.GetValueOrDefault(name, "403");
        var (type, body) = ("text/plain", (string[]?)null);

        // A refused client stays refused, whatever the page says.
        var isLossHarmless = true;
        var loss = name switch
        {
            "reject" or "silent-drop" => "the client receives status 403 instead of a closed connection.",
            "tarpit" => "the response is sent at once. Only a rule in limits can delay a response.",
            _ => null,
        };
        var headers = new List<string>();
        if (name == "auth")
        {
            headers.AddRange(
                ["hdr", "WWW-Authenticate", $"Basic realm=\"{(words is ["realm", var realm] ? realm : format.SectionName)}\""]);
        }

        for (var i = 0; i < words.Length && name != "auth"; i += 2)
        {
            var value = i + 1 < words.Length ? words[i + 1] : "";
            switch (words[i])
            {
                case "status" or "deny_status":
                    status = value;
                    break;
                case "content-type":
                    type = value;
                    break;
                case "string":
                    body = [value];
                    break;
                case "lf-string" or "lf-file"
                    when (words[i] == "lf-file" ? TryReadBody(value) : value) is { } given && format.TranslateBody(given) is { } text:
                    body = HasVariables(text) ? ["lf-string", text] : [text.Replace("%%", "%")];
                    break;
                case "file" when TryReadBody(value) is { } content:
                    body = [content];
                    break;
                case "file" when isResponse && File.Exists(value) && new FileInfo(value).Length <= 1 << 20:
                    body = ["file", value];
                    break;
                case "errorfile" when isResponse && TryReadBody(value) is { } page && PagePattern().Match(page) is { Success: true } parts:
                    status = parts.Groups["status"].Value;
                    body = [parts.Groups["body"].Value];
                    type = ReadFields(parts, headers) ?? "text/html";
                    break;
                case "hdr" when i + 2 < words.Length && HttpNames.IsToken(value) && format.TranslateFormat(words[i + 2]) is { } text:
                    headers.AddRange(HasVariables(text) ? ["lf-hdr", value, text] : ["hdr", value, text.Replace("%%", "%")]);
                    i++;
                    break;
                case "hdr":
                    loss = $"the response is sent without the {value} header.";
                    isLossHarmless = false;
                    i++;
                    break;
                case "default-errorfiles":
                    i--;
                    break;
                default:
                    loss = $"{words[i]} is not imported. Put the response body in error-files or in the rule.";
                    isLossHarmless &= name != "return";
                    break;
            }
        }

        var isError = name != "return"
            || (int.TryParse(status, NumberStyles.None, CultureInfo.InvariantCulture, out var number) && number >= 400);
        var usesErrorPage = name != "return" || words.Contains("default-errorfiles") || words.Contains("errorfiles");
        var isPage = body is null && headers.Count == 0 && usesErrorPage && ErrorPages.Statuses.Any(known => $"{known}" == status);
        ImmutableArray<string> rule = isPage ? status == "403" ? ["deny"] : ["deny", status]
            : [.. new[] { "return", status }, .. body?.Prepend(type) ?? [], .. headers];
        return new ImportedAction(
            isError ? ActionKind.Guard : ActionKind.Answer, string.Join(' ', rule.Select(RuleText.Quote)))
        { LossWarning = loss, IsLossHarmless = isLossHarmless };
    }

    /// <summary>Adds the headers of a complete response to a rule's words, and returns its content type.</summary>
    private static string? ReadFields(Match page, List<string> headers)
    {
        string? type = null;
        foreach (var (name, value) in page.Groups["name"].Captures.Zip(page.Groups["value"].Captures))
        {
            if (name.Value.Equals("Content-Type", StringComparison.OrdinalIgnoreCase))
                type = value.Value;
            else if (!HttpNames.IsFramingHeader(name.Value))
                headers.AddRange(["hdr", name.Value, value.Value]);
        }

        return type;
    }

    [GeneratedRegex(@"\AHTTP/1\.[01] (?<status>\d{3})[^\n]*\n(?:(?<name>[\w-]+): *(?<value>[ -~]*)\r?\n)*\r?\n(?<body>(?s:.*))")]
    private static partial Regex PagePattern();

    private static bool HasVariables(string format) => format.Replace("%%", "").Contains('%');

    private static string? TryReadBody(string file)
    {
        try
        {
            return ImportFile.Read(file) is { Length: <= 8000 } text && !text.Contains(FileText.Unreadable) ? text : null;
        }
        catch (Exception error) when (error is IOException or UnauthorizedAccessException or ArgumentException)
        {
            return null;
        }
    }
}
