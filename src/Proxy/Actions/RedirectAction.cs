using HaActors.Net.Model;
using HaActors.Net.Wire.Http1;
using HaActors.Proxy.Pipeline;
using HaActors.Proxy.Rules;

namespace HaActors.Proxy.Actions;

/// <summary>Responds with a redirect.</summary>
/// <param name="Code">301, 302, 303, 307 or 308.</param>
public sealed record RedirectAction(int Code, string Location) : RuleAction
{
    private const string Query = "%[query]";

    public static ActionKeyword Keyword { get; } = new(
        "redirect location|prefix|scheme TEXT [code STATUS] [keep-query]",
        "Redirects to TEXT, to TEXT followed by the path and query, or to the same URL with another scheme.",
        "redirect scheme https code 301 unless { ssl-fc }",
        Requests,
        Parse);

    /// <summary>True if the request's parameters follow those of the location.</summary>
    public bool KeepsQuery { get; init; }

    public override ActionTraits Traits => ActionTraits.Responds;

    public override TextFormat ParseText() => TextFormat.Parse(Location);

    /// <param name="origin">Precedes the location.</param>
    /// <param name="parameters">Are added to its query.</param>
    internal static StageResult Send(
        RequestContext request, scoped in MessageView view, int code, TextFormat location, scoped ReadOnlySpan<byte> origin = default,
        scoped ReadOnlySpan<byte> parameters = default)
    {
        var writer = new HeadWriter(request.Memory.HeadBuffer);
        writer.Add(GetHead(code));
        var start = writer.Length;
        writer.Add(origin);
        location.Write(ref writer, view);
        if (!parameters.IsEmpty)
            AddParameters(ref writer, start, parameters);
        writer.Add("\r\n\r\n"u8);
        return writer.Overflowed ? request.Fail(500, CompiledResponse.RewriteFailed) : request.Respond(writer.Written);
    }

    private protected override CompiledAction Compile(HttpRule rule, RuleEnvironment environment)
    {
        var location = ParseText();
        // A variable before a final %[query], such as a map's value, may have a query of its own.
        var endsWithQuery = Location.EndsWith($"]{Query}", StringComparison.Ordinal) && !location.Literal.AsSpan().ContainsAny('?', '#');
        if (!KeepsQuery && !endsWithQuery)
            return new CompiledResponse((request, scoped in view) => Send(request, view, Code, location));
        var target = endsWithQuery ? TextFormat.Parse(Location[..^Query.Length]) : location;
        return new CompiledResponse((request, scoped in view) =>
            Send(request, view, Code, target, parameters: view.Query.IsEmpty ? default : view.Query[1..]));
    }

    private static RedirectAction? Parse(IActionSyntax call)
    {
        if (call.Arguments is not [var kind, var text, .. var options])
            return null;
        var code = Array.FindAll(options, option => option != "keep-query") switch
        {
            [] => "302",
            ["code", ("301" or "302" or "303" or "307" or "308") and var known] => known,
            ["code", var other] => throw new FormatException($"{other}: the code must be 301, 302, 303, 307 or 308"),
            [var word and not "code", ..] => throw call.UnexpectedWord(word, "code", "keep-query", "if", "unless"),
            _ => null,
        };
        // The other kinds always keep it.
        var keepsQuery = kind == "location" && options.Contains("keep-query");
        return code is null ? null : new RedirectAction(int.Parse(code), BuildLocation(call, kind, text)) { KeepsQuery = keepsQuery };
    }

    /// <summary>Inserts them before the fragment of the URL that the writer has from an offset on.</summary>
    private static void AddParameters(scoped ref HeadWriter writer, int start, scoped ReadOnlySpan<byte> parameters)
    {
        var url = writer.WrittenFrom(start);
        var end = url.IndexOf((byte)'#') is >= 0 and var mark ? mark : url.Length;
        if (!url[..end].Contains((byte)'?'))
            writer.Add((byte)'?');
        else if (url[end - 1] is not ((byte)'?' or (byte)'&'))
            writer.Add((byte)'&');
        writer.Add(parameters);
        if (end == url.Length || writer.Overflowed)
            return;
        // Three reversals swap the fragment with what follows it.
        var tail = writer.WrittenFrom(start + end);
        tail[..(url.Length - end)].Reverse();
        tail[(url.Length - end)..].Reverse();
        tail.Reverse();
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
