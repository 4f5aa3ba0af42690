using HaActors.Net.Model;
using HaActors.Net.Wire.Http1;
using HaActors.Proxy.Pipeline;
using HaActors.Proxy.Rules;

namespace HaActors.Proxy.Actions;

/// <summary>Responds with a redirect.</summary>
/// <param name="Code">301, 302, 303, 307 or 308.</param>
public sealed record RedirectAction(int Code, string Location) : RuleAction
{
    public static ActionKeyword Keyword { get; } = new(
        "redirect location|prefix|scheme TEXT [code STATUS]",
        "Redirects to TEXT, to TEXT followed by the path and query, or to the same URL with another scheme.",
        "redirect scheme https code 301 unless { ssl-fc }",
        Requests,
        call => call.Arguments switch
        {
            [var kind, var text] => new RedirectAction(302, BuildLocation(call, kind, text)),
            [var kind, var text, "code", ("301" or "302" or "303" or "307" or "308") and var code] =>
                new RedirectAction(int.Parse(code), BuildLocation(call, kind, text)),
            [_, _, "code", var code] => throw new FormatException($"{code}: the code must be 301, 302, 303, 307 or 308"),
            [_, _, var word and not "code", ..] => throw call.UnexpectedWord(word, "code", "if", "unless"),
            _ => null,
        });

    public override ActionTraits Traits => ActionTraits.Responds;

    public override TextFormat ParseText() => TextFormat.Parse(Location);

    /// <param name="origin">Precedes the location.</param>
    internal static StageResult Send(
        RequestContext request, scoped in MessageView view, int code, TextFormat location, scoped ReadOnlySpan<byte> origin = default)
    {
        var writer = new HeadWriter(request.Memory.HeadBuffer);
        writer.Add(GetHead(code));
        writer.Add(origin);
        location.Write(ref writer, view);
        writer.Add("\r\n\r\n"u8);
        return writer.Overflowed ? request.Fail(500, CompiledResponse.RewriteFailed) : request.Respond(writer.Written);
    }

    private protected override CompiledAction Compile(HttpRule rule, RuleEnvironment environment)
    {
        var location = ParseText();
        return new CompiledResponse((request, scoped in view) => Send(request, view, Code, location));
    }

    private static ReadOnlySpan<byte> GetHead(int code) => code switch
    {
        301 => "HTTP/1.1 301 Moved Permanently\r\nContent-Length: 0\r\nLocation: "u8,
        303 => "HTTP/1.1 303 See Other\r\nContent-Length: 0\r\nLocation: "u8,
        307 => "HTTP/1.1 307 Temporary Redirect\r\nContent-Length: 0\r\nLocation: "u8,
        308 => "HTTP/1.1 308 Permanent Redirect\r\nContent-Length: 0\r\nLocation: "u8,
        _ => "HTTP/1.1 302 Found\r\nContent-Length: 0\r\nLocation: "u8,
    };

    private static string BuildLocation(IActionSyntax call, string kind, string text) => kind switch
    {
        "location" => call.ValidateTemplate(text),
        "prefix" => call.ValidateTemplate(text) + "%[uri]",
        "scheme" => text is "http" or "https" ? $"{text}://%[host]%[uri]" : throw call.UnexpectedWord(text, "http", "https"),
        _ => throw call.UnexpectedWord(kind, "location", "prefix", "scheme"),
    };
}
