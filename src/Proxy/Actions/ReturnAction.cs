using System.Collections.Immutable;
using System.Text;
using HaActors.Net.Model;
using HaActors.Net.Wire.Http1;
using HaActors.Proxy.Pipeline;
using HaActors.Proxy.Rules;

namespace HaActors.Proxy.Actions;

/// <summary>Responds with a text or with the content of a file.</summary>
public sealed record ReturnAction(int Status, string ContentType, string Body) : RuleAction
{
    // The body must fit in one buffer together with the response headers.
    private const int MaxTextLength = 8000;

    public static ActionKeyword Keyword { get; } = new(
        "return STATUS [TYPE TEXT|TYPE lf-string TEXT|TYPE file FILE] [hdr|lf-hdr NAME TEXT]...",
        "Responds with a text, or with a file of up to 1 MB that each reload reads again.",
        "return 200 text/plain file /etc/haactors/robots.txt if { path /robots.txt }",
        Messages,
        Parse);

    /// <summary>Additional header lines, including their line endings.</summary>
    public string Fields { get; init; } = "";

    /// <summary>If the response has placeholders: its header lines, an empty line and its body, with one character per byte.</summary>
    public string? Template { get; init; }

    /// <summary>The content of a file, in place of the body.</summary>
    public ImmutableArray<byte> Content { get; init; } = [];

    public override ActionTraits Traits => Status >= 400 ? ActionTraits.Responds | ActionTraits.Blocks : ActionTraits.Responds;

    private string StatusLine => $"HTTP/1.1 {Status} {ReasonPhrases.Get(Status)}\r\n";

    public override TextFormat ParseText() => TextFormat.Parse(Template ?? "");

    /// <summary>Returns the response without <see cref="Content"/>.</summary>
    internal byte[] Serialize()
    {
        var body = Encoding.UTF8.GetBytes(Body);
        var type = body.Length + Content.Length == 0 ? "" : $"Content-Type: {ContentType}\r\n";
        // RFC 9110 section 8.6: a 204 response has no Content-Length.
        var length = Status == 204 ? "" : $"Content-Length: {body.Length + Content.Length}\r\n";
        return [.. Encoding.Latin1.GetBytes($"{StatusLine}{length}{type}{Fields}\r\n"), .. body];
    }

    private protected override CompiledAction Compile(HttpRule rule, RuleEnvironment environment)
    {
        var text = ParseText();
        var start = Template is null ? Serialize() : Encoding.Latin1.GetBytes(StatusLine);
        return Template is null
            ? new CompiledResponse((request, scoped in _) => request.Respond(start, Content.AsMemory()))
            : new CompiledResponse((request, scoped in view) => Expand(request, view, start, text));
    }

    private static ReturnAction? Parse(IActionSyntax call)
    {
        if (call.Arguments is not [var status, .. var rest])
            return null;
        var bodyWords = rest switch
        {
            [] or [_] or ["hdr" or "lf-hdr", ..] => 0,
            [_, "file" or "lf-string", not ("hdr" or "lf-hdr"), ..] => 3,
            _ => 2,
        };
        var reply = new ReturnAction(
            call.ParseNumber(status, 200, 599), bodyWords > 0 ? call.ValidatePrintable(rest[0]) : "text/plain", "");
        if (reply.Status == 304 || (reply.Status == 204 && bodyWords > 0))
            throw new FormatException($"{status}: return does not support 304, or 204 with a body");
        var fields = rest.Skip(bodyWords).Chunk(3).ToArray();
        foreach (var field in fields)
        {
            if (field is not ["hdr" or "lf-hdr", var name, var text])
                return null;
            reply = reply with
            {
                Fields = $"{reply.Fields}{call.ValidateHeader(name)}: {call.ValidatePrintable(text)}\r\n"
            };
        }

        if (rest[..bodyWords] is [_, "lf-string", _] || fields.Any(field => field[0] == "lf-hdr"))
            return reply with { Template = BuildTemplate(call, rest[..bodyWords], fields) };

        switch (bodyWords)
        {
            case 3:
                return reply with { Content = call.ReadFile(rest[2], maxMegabytes: 1) };
            case 2 when rest[0] == "file":
                throw new FormatException($"file: the content type is missing, as in: return {status} text/html file {rest[1]}");
            case 2 when rest[1].Length > MaxTextLength:
                throw new FormatException($"the text is longer than {MaxTextLength} characters; return a file instead");
            default:
                return bodyWords == 0 ? reply : reply with { Body = rest[1] };
        }
    }

    private static string BuildTemplate(IActionSyntax call, string[] body, string[][] fields)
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

    private StageResult Expand(RequestContext request, scoped in MessageView view, byte[] statusLine, TextFormat text)
    {
        // The status line and Content-Length are written last, in front of the rest.
        const int reserved = 128;
        var buffer = request.Memory.HeadBuffer[..request.Memory.BufferSize];
        var rest = new HeadWriter(buffer[reserved..]);
        text.Write(ref rest, view);
        if (rest.Overflowed)
            return request.Fail(500, CompiledResponse.RewriteFailed);

        // As in HAProxy, a header with an empty value is left out.
        var at = 0;
        while (rest.Written[at..].IndexOf("\r\n"u8) is > 0 and var length)
        {
            if (rest.Written[at..].IndexOf(": "u8) == length - 2)
                rest.KeepRange(at, length + 2, rest.Length - at - length - 2);
            else
                at += length + 2;
        }

        var start = new HeadWriter(buffer[..reserved]);
        start.Add(statusLine);
        if (Status != 204)
        {
            start.Add("Content-Length: "u8);
            start.Add(rest.Length - at - 2);
            start.Add("\r\n"u8);
        }

        var response = buffer[(reserved - start.Length)..(reserved + rest.Length)];
        start.Written.CopyTo(response);
        return request.Respond(response);
    }
}
