using System.Collections.Frozen;
using System.Collections.Immutable;
using System.Text;
using System.Text.Unicode;
using HaActors.Net.Wire.Http1;
using HaActors.Proxy.Log;

namespace HaActors.Proxy.Rules;

/// <summary>
/// The error responses that the proxy sends in place of a server's. Each closes the connection, and the built-in pages show only the
/// status.
/// </summary>
/// <param name="files">Complete responses that replace the built-in ones, by status.</param>
public sealed class ErrorResponses(ImmutableDictionary<int, ImmutableArray<byte>> files)
{
    private static readonly Dictionary<int, string> Reasons =
        new[] { 400, 401, 403, 404, 405, 408, 410, 411, 413, 414, 421, 429, 431, 500, 501, 502, 503, 504, 505, 507 }
            .ToDictionary(status => status, ReasonPhrases.Get);

    private static readonly FrozenDictionary<int, byte[]> BuiltIn =
        Reasons.ToFrozenDictionary(each => each.Key, each => CreateBuiltInPage(each.Key, each.Value));

    private static readonly FrozenDictionary<int, byte[]> BuiltInWithId =
        Reasons.ToFrozenDictionary(each => each.Key, each => CreateBuiltInPage(each.Key, each.Value, "<p>Request ID: %[unique-id]</p>"));

    /// <summary>Returns the complete response, including the head. Empty means that the connection closes without a response.</summary>
    public ReadOnlySpan<byte> Get(int status) => files.TryGetValue(status, out var file) ? file.AsSpan() : BuiltIn[status];

    /// <summary>True if an error file is configured for the status.</summary>
    public bool HasFile(int status) => files.ContainsKey(status);

    /// <summary>Returns the built-in response, ignoring error files.</summary>
    public static ReadOnlySpan<byte> GetBuiltIn(int status) => BuiltIn[status];

    /// <summary>Adds header lines to a response, and Retry-After unless it is 0 or the response has one.</summary>
    /// <param name="buffer">The output buffer. If it is too small, the response is returned unchanged.</param>
    public static ReadOnlySpan<byte> WithHeaders(
        ReadOnlySpan<byte> response, ReadOnlySpan<byte> lines, ReadOnlySpan<byte> dateLine, int retryAfter, Span<byte> buffer)
    {
        var writer = new HeadWriter(buffer);
        var fields = response.IndexOf((byte)'\n') + 1;
        writer.Add(response[..fields]);
        var emptyLine = response.IndexOf("\r\n\r\n"u8) + 2;
        if (retryAfter > 0 && !HasRetryAfter(response[..emptyLine]) && !HasRetryAfter(lines))
        {
            writer.Add("Retry-After: "u8);
            writer.Add(retryAfter);
            writer.Add("\r\n"u8);
        }

        writer.Add(lines);
        writer.Add(response[fields..emptyLine]);
        writer.Add(dateLine);
        writer.Add(response[emptyLine..]);
        return writer.Overflowed ? response : buffer[..writer.Length];
    }

    /// <summary>
    /// Adds the request ID to a response as a header. Also inserts the ID into the text of a built-in page, or in place of each
    /// <c>%[unique-id]</c> in an error file.
    /// </summary>
    /// <param name="buffer">The output buffer. If it is too small, the response is returned unchanged.</param>
    internal static ReadOnlySpan<byte> WithRequestId(
        ReadOnlySpan<byte> response, int status, ReadOnlySpan<byte> header, scoped ref RequestId id, Span<byte> buffer)
    {
        var placeholder = "%[unique-id]"u8;
        var lengthName = "Content-Length:"u8;
        var text = id.Format(stackalloc byte[RequestId.Length]);
        var page = response == GetBuiltIn(status) ? BuiltInWithId[status] : response;
        var headLength = page.IndexOf("\r\n\r\n"u8) + 2;
        var body = page[(headLength + 2)..];
        var writer = new HeadWriter(buffer);
        for (var head = page[..headLength]; !head.IsEmpty;)
        {
            var line = head[..(head.IndexOf((byte)'\n') + 1)];
            head = head[line.Length..];
            if (line.Length < lengthName.Length || !Ascii.EqualsIgnoreCase(line[..lengthName.Length], lengthName))
            {
                writer.Add(line);
                continue;
            }

            writer.Add("Content-Length: "u8);
            writer.Add(body.Length + (body.Count(placeholder) * (text.Length - placeholder.Length)));
            writer.Add("\r\n"u8);
        }

        writer.AddField(header, text);
        writer.Add("\r\n"u8);
        for (int at; (at = body.IndexOf(placeholder)) >= 0; body = body[(at + placeholder.Length)..])
        {
            writer.Add(body[..at]);
            writer.Add(text);
        }

        writer.Add(body);
        return writer.Overflowed ? response : buffer[..writer.Length];
    }

    /// <summary>Copies a response of this class without the header that closes the connection, which is always its last.</summary>
    internal static void WriteWithoutClose(scoped ref HeadWriter writer, scoped ReadOnlySpan<byte> response)
    {
        var emptyLine = response.IndexOf("\r\n\r\n"u8) + 2;
        var fields = response[..emptyLine];
        var close = "Connection: close\r\n"u8;
        writer.Add(fields.EndsWith(close) ? fields[..^close.Length] : fields);
        writer.Add(response[emptyLine..]);
    }

    /// <summary>The statuses that can have an error file.</summary>
    public static IEnumerable<int> FileStatuses => BuiltIn.Keys.Order();

    /// <summary>The statuses whose page is a whole response. A 401 also needs the challenge of a login.</summary>
    public static IEnumerable<int> Statuses => FileStatuses.Where(status => status != 401);

    /// <summary>
    /// Builds a response from an error file. A file that starts with <c>HTTP/</c> is a complete response in HAProxy's errorfile format, and
    /// its lines may end in LF. An empty file, such as <c>/dev/null</c>, means that no response is sent. Any other file is an HTML page.
    /// </summary>
    /// <returns>Null if the file is not a valid response.</returns>
    public static byte[]? TryFromFile(int status, ReadOnlySpan<byte> file)
    {
        if (file.IsEmpty)
            return [];
        if (!file.StartsWith("HTTP/"u8))
            return BuildResponse(status, Reasons[status], file);
        var text = Encoding.Latin1.GetString(file).Replace("\r\n", "\n");
        var end = text.IndexOf("\n\n", StringComparison.Ordinal);
        if (end < 0)
            return null;
        // The body is kept unchanged. Its line endings may differ from those of the head.
        var body = file[FindBodyStart(file)..].ToArray();
        var head = Encoding.Latin1.GetBytes(text[..end].Replace("\n", "\r\n") + "\r\n\r\n");
        if (head.AsSpan().StartsWith("HTTP/1.0"u8))
            head[7] = (byte)'1';
        var parsed = new ResponseHead();
        if (parsed.Parse(head, isHeadResponse: false) != HeadError.None || parsed.Body == BodyKind.Chunked)
            return null;
        if (parsed.Body == BodyKind.Length && parsed.ContentLength != body.Length)
            return null;
        // The connection closes after every error, so the response must announce that.
        var fields = new StringBuilder(Encoding.Latin1.GetString(head, 0, parsed.FieldsStart));
        foreach (var field in parsed.Fields)
        {
            if (!field.Dropped)
                fields.Append(Encoding.Latin1.GetString(head, field.Start, field.End - field.Start));
        }

        if (parsed.Body == BodyKind.UntilClose)
            fields.Append($"Content-Length: {body.Length}\r\n");
        return [.. Encoding.Latin1.GetBytes(fields + "Connection: close\r\n\r\n"), .. body];
    }

    private static bool HasRetryAfter(ReadOnlySpan<byte> lines)
    {
        var name = "Retry-After:"u8;
        foreach (var line in lines.Split((byte)'\n'))
        {
            if (lines[line].Length >= name.Length && Ascii.EqualsIgnoreCase(lines[line][..name.Length], name))
                return true;
        }

        return false;
    }

    private static int FindBodyStart(ReadOnlySpan<byte> file)
    {
        var crlf = file.IndexOf("\r\n\r\n"u8);
        var lf = file.IndexOf("\n\n"u8);
        return crlf >= 0 && (lf < 0 || crlf < lf) ? crlf + 4 : lf + 2;
    }

    private static byte[] CreateBuiltInPage(int status, string reason, string details = "") =>
        BuildResponse(status, reason, Encoding.ASCII.GetBytes(
            $"<!doctype html><title>{status} {reason}</title><h1>{status} {reason}</h1>{details}\n"));

    private static byte[] BuildResponse(int status, string reason, ReadOnlySpan<byte> body) =>
    [
        .. Encoding.ASCII.GetBytes(
            $"HTTP/1.1 {status} {reason}\r\nContent-Length: {body.Length}\r\nContent-Type: {TypeOf(body)}\r\nCache-Control: no-cache\r\n"
            + "Connection: close\r\n\r\n"),
        .. body,
    ];

    // A page in another encoding has to name it in a meta element, which a charset in the header would override.
    private static string TypeOf(ReadOnlySpan<byte> page) =>
        Utf8.IsValid(page) && !Ascii.IsValid(page) ? "text/html; charset=utf-8" : "text/html";
}
