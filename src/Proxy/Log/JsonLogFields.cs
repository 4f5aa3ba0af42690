using System.Collections.Immutable;
using HaActors.Net.Model;
using HaActors.Net.Traffic.Stats;

namespace HaActors.Proxy.Log;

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

    /// <summary>The fields that are logged in both mode tcp and mode http.</summary>
    public static ImmutableArray<LogField> Connection { get; } =
    [
        new("time", "When the connection or request began, in UTC.", "2026-02-06T11:14:14.655Z",
            WithQuotes((ref line, in record, _, clock) => clock.AppendIso(ref line, record.Began))),
        CreateStringField("client_ip", "%ci"),
        CreateRawField("client_port", "%cp"),
        CreateStringField("frontend", "%f"),
        new("tls", "Whether the proxy terminated TLS.", "true", (ref line, in record, _, _) => line.Add(record.IsTls ? "true" : "false")),
        CreateStringField("backend", "%b"),
        new("server", "The server.", "s1", WithQuotes((ref line, in record, _, _) => line.Add(record.Server))),
        new("server_address", "The server's host and port.", "10.0.0.11:8080",
            WithQuotes((ref line, in record, _, _) => LogVariables.TryWriteHostAndPort(ref line, record))),
        CreateRawField("queue_ms", "%Tw"),
        CreateRawField("connect_ms", "%Tc"),
        CreateRawField("total_ms", "%Ta"),
        CreateRawField("bytes_out", "%B"),
        new("retries", "The number of retries.", "0", (ref line, in record, _, _) => line.Add(record.Retries)),
        new("failed_server", "The server that server-failover avoided or waited for.", "s2",
            WithQuotes((ref line, in record, _, _) => line.Add(record.FailedServer ?? ""))),
        new("server_fault", "How that server failed: unreachable, unresponsive, errors or slow.", "errors",
            WithQuotes((ref line, in record, _, _) => line.Add(record.Fault.GetName()))),
        CreateStringField("termination", "%ts"),
    ];

    /// <summary>Also logged by a frontend in mode tcp that reads a login.</summary>
    public static LogField User { get; } = CreateRawField("user", "%user") with { Write = WithQuotes(WriteUser) };

    /// <summary>The additional fields of mode http.</summary>
    public static ImmutableArray<LogField> Request { get; } =
    [
        CreateStringField("request_id", "%ID"),
        new("site", "The site.", "shop.example.com", WithQuotes((ref line, in record, _, _) => line.Add(record.Site ?? ""))),
        CreateRawField("status", "%ST"),
        CreateRawField("request_ms", "%TR"),
        CreateRawField("response_ms", "%Tr"),
        new("cache", "How the cache handled the request.", "hit",
            WithQuotes((ref line, in record, _, _) => line.Add(record.Http.Cache.Result.GetName()))),
        new("uncached", "Why the cache did not store the response.", "set-cookie",
            WithQuotes((ref line, in record, _, _) => line.Add(record.Http.Cache.NotStored.GetName()))),
        User,
        CreateRawField("method", "%HM") with { Write = RequestLinePartWriter(0) },
        new("host", "The request's host.", "example.com", CreateDetailWriter(RequestDetail.Host)),
        new("uri", "The path and query.", "/a?b=1", WithQuotes(WriteUri)),
        CreateRawField("protocol", "%HV") with { Write = RequestLinePartWriter(2) },
        CreateRawField("traceparent", "%traceparent") with { Write = CreateDetailWriter(RequestDetail.TraceParent) },
        new("user_agent", "The User-Agent header.", "curl/8.5.0", CreateDetailWriter(RequestDetail.UserAgent)),
        new("referer", "The Referer header.", "https://example.com/", CreateDetailWriter(RequestDetail.Referer)),
        new("request_headers", "The captured request headers.", """{"Accept":"*/*"}""",
            (ref line, in record, text, _) =>
                WriteHeaders(ref line, record.HttpSettings?.RequestCaptures ?? [], record.Http.RequestHeaders(text))),
        new("response_headers", "The captured response headers.", """{"Location":"/b"}""",
            (ref line, in record, text, _) =>
                WriteHeaders(ref line, record.HttpSettings?.ResponseCaptures ?? [], record.Http.ResponseHeaders(text))),
    ];

    /// <summary>Returns a writer for a JSON object with these fields. The first field must always have a value.</summary>
    public static LogValueWriter CreateObjectWriter(ImmutableArray<LogField> fields) => (ref line, in record, text, clock) =>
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
            // Before the client's texts, which could fill the line.
            if (record.Http.FieldsLength > 0 && ReferenceEquals(fields[i], User))
                SiteFields.AppendJson(ref line, record.Http.Fields(text), TextLimit);
        }

        line.Add((byte)'}');
    };

    private static LogField CreateRawField(string name, string variable)
    {
        var (_, description, example, write, _) = LogVariables.All.Single(each => each.Name == variable);
        return new LogField(name, description, example, write);
    }

    private static LogField CreateStringField(string name, string variable)
    {
        var field = CreateRawField(name, variable);
        return field with { Write = WithQuotes(field.Write) };
    }

    private static LogValueWriter WithQuotes(LogValueWriter write) => (ref line, in record, text, clock) =>
    {
        line.Add((byte)'"');
        write(ref line, record, text, clock);
        line.Add((byte)'"');
    };

    private static LogValueWriter CreateDetailWriter(RequestDetail detail) =>
        WithQuotes((ref line, in record, text, _) => WriteEscaped(ref line, RequestDetails.Get(record, text, detail)));

    private static LogValueWriter RequestLinePartWriter(int index) =>
        WithQuotes((ref line, in record, text, _) => WriteEscaped(ref line, LogVariables.RequestLinePart(record, text, index)));

    private static void WriteUri(ref LogLineWriter line, in SessionRecord record, ReadOnlySpan<byte> text, LogClock clock) =>
        WriteEscaped(ref line, LogVariables.PathAndQuery(record, text));

    private static void WriteUser(ref LogLineWriter line, in SessionRecord record, ReadOnlySpan<byte> text, LogClock clock) =>
        WriteEscaped(ref line, RequestDetails.GetUser(record, text));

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

    private static void WriteEscaped(ref LogLineWriter line, ReadOnlySpan<byte> text) => line.AddJson(text, TextLimit);
}
