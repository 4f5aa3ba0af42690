using System.Text;
using HaActors.Net.Model;
using HaActors.Proxy.Rules;

namespace HaActors.Config.Routing;

/// <summary>
/// Parses the actions that respond in place of a server. Each method returns null if the arguments do not match the action's syntax.
/// </summary>
internal static class ResponseActions
{
    // The body must fit in one buffer together with the response headers.
    private const int MaxTextLength = 8000;

    public static HttpAction? ParseDeny(ActionSyntax call) => call.Arguments switch
    {
        [] => new HttpAction.Deny(403),
        ["429", "as-error"] => new HttpAction.Deny(429, IsAlwaysError: true),
        [_, "as-error"] => throw new FormatException("as-error: applies only to deny 429; the other statuses of 400-499 always count"),
        [_] or ["deny_status" or "status", _] => new HttpAction.Deny(ParseErrorStatus(call.Arguments[^1])),
        _ => null,
    };

    public static HttpAction? ParseRedirect(ActionSyntax call) => call.Arguments switch
    {
        [var kind, var text] => new HttpAction.Redirect(302, BuildLocation(call, kind, text)),
        [var kind, var text, "code", ("301" or "302" or "303" or "307" or "308") and var code] =>
            new HttpAction.Redirect(int.Parse(code), BuildLocation(call, kind, text)),
        [_, _, "code", var code] => throw new FormatException($"{code}: the code must be 301, 302, 303, 307 or 308"),
        [_, _, var word and not "code", ..] => throw RuleErrors.UnexpectedWord(word, "code", "if", "unless"),
        _ => null,
    };

    public static HttpAction? ParseReturn(ActionSyntax call)
    {
        if (call.Arguments is not [var status, .. var rest])
            return null;
        var bodyWords = rest switch
        {
            [] or [_] or ["hdr" or "lf-hdr", ..] => 0,
            [_, "file" or "lf-string", not ("hdr" or "lf-hdr"), ..] => 3,
            _ => 2,
        };
        var reply = new HttpAction.Return(
            RuleTokenizer.ParseNumber(status, 200, 599), bodyWords > 0 ? ActionSyntax.ValidatePrintable(rest[0]) : "text/plain", "");
        if (reply.Status == 304 || (reply.Status == 204 && bodyWords > 0))
            throw new FormatException($"{status}: return does not support 304, or 204 with a body");
        var fields = rest.Skip(bodyWords).Chunk(3).ToArray();
        foreach (var field in fields)
        {
            if (field is not ["hdr" or "lf-hdr", var name, var text])
                return null;
            reply = reply with
            {
                Fields = $"{reply.Fields}{ActionSyntax.ValidateHeader(name)}: {ActionSyntax.ValidatePrintable(text)}\r\n"
            };
        }

        if (rest[..bodyWords] is [_, "lf-string", _] || fields.Any(field => field[0] == "lf-hdr"))
            return reply with { Template = BuildTemplate(call, rest[..bodyWords], fields) };

        switch (bodyWords)
        {
            case 3:
                var content = ActionSyntax.ReadFile(rest[2], maxMegabytes: 1);
                call.OnFile(rest[2]);
                return new HttpAction.ReturnFile(reply, content);
            case 2 when rest[0] == "file":
                throw new FormatException($"file: the content type is missing, as in: return {status} text/html file {rest[1]}");
            case 2 when rest[1].Length > MaxTextLength:
                throw new FormatException($"the text is longer than {MaxTextLength} characters; return a file instead");
            default:
                return bodyWords == 0 ? reply : reply with { Body = rest[1] };
        }
    }

    /// <exception cref="FormatException">There is no error page for the status.</exception>
    public static int ParseErrorStatus(string text) =>
        int.TryParse(text, out var status) && ErrorResponses.Statuses.Contains(status)
            ? status
            : throw new FormatException($"{text}: must be one of {string.Join(", ", ErrorResponses.Statuses)}");

    private static string BuildTemplate(ActionSyntax call, string[] body, string[][] fields)
    {
        var text = body switch
        {
            [] => "",
            [_, "lf-string", var format] => format,
            [not "file", var literal] => Escape(literal),
            _ => throw new FormatException("lf-hdr: not available with a file; use hdr, or a response rule with always"),
        };
        var type = body is [] ? "" : $"Content-Type: {Escape(body[0])}\r\n";
        var lines = fields.Select(field => $"{Escape(field[1])}: {(field[0] == "hdr" ? Escape(field[2]) : field[2])}")
            .Select(line => $"{call.ValidateTemplate(line)}\r\n");
        var bytes = Encoding.Latin1.GetString(Encoding.UTF8.GetBytes(text));
        if (bytes.Length > MaxTextLength)
            throw new FormatException($"the text is longer than {MaxTextLength} bytes; return a file instead");
        return $"{type}{string.Concat(lines)}\r\n{call.ValidateVariables(bytes)}";

        static string Escape(string literal) => literal.Replace("%", "%%");
    }

    private static string BuildLocation(ActionSyntax call, string kind, string text) => kind switch
    {
        "location" => call.ValidateTemplate(text),
        "prefix" => call.ValidateTemplate(text) + "%[uri]",
        "scheme" => text is "http" or "https" ? $"{text}://%[host]%[uri]" : throw RuleErrors.UnexpectedWord(text, "http", "https"),
        _ => throw RuleErrors.UnexpectedWord(kind, "location", "prefix", "scheme"),
    };
}
