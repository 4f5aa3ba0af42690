using System.Collections.Immutable;
using System.Text.Encodings.Web;
using HaActors.Net.Model;

namespace HaActors.Net.Proxy.Log;

/// <summary>
/// The fields of <c>log-format = json</c>. A field without a value is omitted. Text from clients comes last and is truncated so that a
/// line always stays valid and fits in a syslog message.
/// </summary>
internal static class JsonLogFields
{
    /// <summary>In bytes. With its syslog header, a line stays below rsyslog's default limit of 8096.</summary>
    public const int MaxLineLength = 7900;

    // The line length at which text values are truncated. The last 400 bytes are reserved for the remaining keys and punctuation.
    private const int TextLimit = MaxLineLength - 400;

    /// <summary>The fields of both modes.</summary>
    public static ImmutableArray<LogField> Connection { get; } =
    [
        new("time", "When the connection or request began, in UTC.", "2026-02-06T11:14:14.655Z",
            Quoted((ref line, in record, _, clock) => clock.AppendIso(ref line, record.Began))),
        Text("client_ip", "%ci"),
        Same("client_port", "%cp"),
        Text("frontend", "%f"),
        new("tls", "Whether the proxy terminated TLS.", "true", (ref line, in record, _, _) => line.Add(record.IsTls ? "true" : "false")),
        Text("backend", "%b"),
        new("server", "The server.", "s1", Quoted((ref line, in record, _, _) => line.Add(record.Server))),
        Same("queue_ms", "%Tw"),
        Same("connect_ms", "%Tc"),
        Same("total_ms", "%Ta"),
        Same("bytes_out", "%B"),
        new("retries", "The number of retries.", "0", (ref line, in record, _, _) => line.Add(record.Retries)),
        Text("termination", "%ts"),
    ];

    /// <summary>The additional fields of mode http.</summary>
    public static ImmutableArray<LogField> Request { get; } =
    [
        Text("request_id", "%ID"),
        Same("status", "%ST"),
        Same("request_ms", "%TR"),
        Same("response_ms", "%Tr"),
        Same("user", "%user") with { Write = Detail(RequestDetail.User) },
        Same("method", "%HM") with { Write = RequestLinePart(0) },
        new("host", "The request's host.", "example.com", Detail(RequestDetail.Host)),
        new("uri", "The path and query.", "/a?b=1", Quoted(WriteUri)),
        Same("protocol", "%HV") with { Write = RequestLinePart(2) },
        Same("traceparent", "%traceparent") with { Write = Detail(RequestDetail.TraceParent) },
        new("user_agent", "The User-Agent header.", "curl/8.5.0", Detail(RequestDetail.UserAgent)),
        new("referer", "The Referer header.", "https://example.com/", Detail(RequestDetail.Referer)),
        new("request_headers", "The captured request headers.", """{"Accept":"*/*"}""",
            (ref line, in record, text, _) =>
                WriteHeaders(ref line, record.HttpSettings?.RequestCaptures ?? [], record.Http.RequestHeaders(text))),
        new("response_headers", "The captured response headers.", """{"Location":"/b"}""",
            (ref line, in record, text, _) =>
                WriteHeaders(ref line, record.HttpSettings?.ResponseCaptures ?? [], record.Http.ResponseHeaders(text))),
    ];

    /// <summary>Returns a writer for an object with these fields, of which the first must always have a value.</summary>
    public static LogVariable ObjectOf(ImmutableArray<LogField> fields) => (ref line, in record, text, clock) =>
    {
        for (var i = 0; i < fields.Length; i++)
        {
            var start = line.Written.Length;
            line.Add(i == 0 ? "{\""u8 : ",\""u8);
            line.Add(fields[i].Name, "\":");
            var value = line.Written.Length;
            fields[i].Write(ref line, record, text, clock);
            // Omit a field that is empty or negative. A time of -1 means that the step was not reached.
            if (line.Written[value..] is [] or [(byte)'"', (byte)'"'] or [(byte)'-', ..])
                line.Truncate(start);
        }

        line.Add((byte)'}');
    };

    private static LogField Same(string name, string variable)
    {
        var (_, description, example, write, _) = LogVariables.All.Single(each => each.Name == variable);
        return new LogField(name, description, example, write);
    }

    private static LogField Text(string name, string variable)
    {
        var field = Same(name, variable);
        return field with { Write = Quoted(field.Write) };
    }

    private static LogVariable Quoted(LogVariable write) => (ref line, in record, text, clock) =>
    {
        line.Add((byte)'"');
        write(ref line, record, text, clock);
        line.Add((byte)'"');
    };

    private static LogVariable Detail(RequestDetail detail) =>
        Quoted((ref line, in record, text, _) => WriteEscaped(ref line, RequestDetails.Get(record, text, detail)));

    private static LogVariable RequestLinePart(int index) =>
        Quoted((ref line, in record, text, _) => WriteEscaped(ref line, LogVariables.RequestLinePart(record, text, index)));

    private static void WriteUri(ref LogLineWriter line, in SessionRecord record, ReadOnlySpan<byte> text, LogClock clock)
    {
        var target = LogVariables.RequestLinePart(record, text, 1);
        // HTTP/2 requests have an absolute target.
        if (target is [not (byte)'/', ..] && target.IndexOf("://"u8) is >= 0 and var scheme)
            target = target[(scheme + 3)..].IndexOfAny("/?"u8) is >= 0 and var path ? target[(scheme + 3 + path)..] : "/"u8;
        WriteEscaped(ref line, target);
    }

    private static void WriteHeaders(ref LogLineWriter line, ImmutableArray<HeaderCapture> captures, ReadOnlySpan<byte> values)
    {
        var start = line.Written.Length;
        for (var i = 0; i < captures.Length && line.Written.Length < TextLimit; i++)
        {
            if (RequestDetails.ValueAt(values, i) is not { IsEmpty: false } value)
                continue;
            line.Add(line.Written.Length == start ? "{\""u8 : ",\""u8);
            line.Add(captures[i].Name, "\":\"");
            WriteEscaped(ref line, value);
            line.Add((byte)'"');
        }

        if (line.Written.Length > start)
            line.Add((byte)'}');
    }

    /// <summary>Escapes any bytes for a JSON string. Invalid UTF-8 becomes U+FFFD, and text beyond the limit is dropped.</summary>
    private static void WriteEscaped(ref LogLineWriter line, ReadOnlySpan<byte> text)
    {
        // "Unsafe" refers to embedding in HTML. The default encoder would escape the & and + of every query.
        JavaScriptEncoder.UnsafeRelaxedJsonEscaping.EncodeUtf8(text, line.FreeUpTo(TextLimit), out _, out var written);
        line.Advance(written);
    }
}
