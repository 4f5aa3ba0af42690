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
        var bodyWords = rest switch { [not "hdr", "file", not "hdr", ..] => 3, [not "hdr", _, ..] => 2, _ => 0 };
        var reply = new HttpAction.Return(
            RuleTokenizer.ParseNumber(status, 200, 599), bodyWords > 0 ? ActionSyntax.ValidatePrintable(rest[0]) : "text/plain", "");
        if (reply.Status == 304 || (reply.Status == 204 && bodyWords > 0))
            throw new FormatException($"{status}: return does not support 304, or 204 with a body");
        foreach (var field in rest.Skip(bodyWords).Chunk(3))
        {
            if (field is not ["hdr", var name, var text])
                return null;
            reply = reply with
            {
                Fields = $"{reply.Fields}{ActionSyntax.ValidateHeader(name)}: {ActionSyntax.ValidatePrintable(text)}\r\n"
            };
        }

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

    private static string BuildLocation(ActionSyntax call, string kind, string text) => kind switch
    {
        "location" => call.ValidateTemplate(text),
        "prefix" => call.ValidateTemplate(text) + "%[uri]",
        "scheme" => text is "http" or "https" ? $"{text}://%[host]%[uri]" : throw RuleErrors.UnexpectedWord(text, "http", "https"),
        _ => throw RuleErrors.UnexpectedWord(kind, "location", "prefix", "scheme"),
    };
}
