using System.Globalization;
using System.Text;
using HaActors.Net.Wire.Http1;
using HaActors.Proxy.Content;

namespace HaActors.Proxy.Cache;

/// <summary>
/// Writes the head that is stored for a response: the status line and the end-to-end header lines, without Age, Content-Length and the
/// empty line (RFC 9111 section 3.1).
/// </summary>
internal static class StoredHead
{
    public static ReadOnlySpan<byte> LinesOf(ReadOnlySpan<byte> head) => head[(head.IndexOf((byte)'\n') + 1)..];

    /// <param name="isWholeRange">True to store a partial response as a complete one; see <see cref="IsWholeRange"/>.</param>
    public static void Write(scoped ref HeadWriter writer, ResponseHead head, ReadOnlySpan<byte> bytes, bool isWholeRange)
    {
        writer.Add("HTTP/1.1"u8);
        writer.Add(isWholeRange ? " 200 OK"u8 : head.StatusLine(bytes)[8..]);
        writer.Add("\r\n"u8);
        WriteFields(ref writer, head, bytes, omitsRange: isWholeRange);
    }

    /// <summary>True for status 206 with all bytes of the content (RFC 9111 section 3.3).</summary>
    public static bool IsWholeRange(ResponseHead head, ReadOnlySpan<byte> bytes)
    {
        if (head is not { Status: 206, Body: BodyKind.Length })
            return false;
        foreach (ref readonly var field in head.Fields)
        {
            if (MessageHead.IsNamed(bytes, field, "content-range"u8))
                return Ascii.EqualsIgnoreCase(head.GetValue(bytes, field), $"bytes 0-{head.ContentLength - 1}/{head.ContentLength}");
        }

        return false;
    }

    /// <summary>Updates a stored head with the fields of a 304 response (RFC 9111 section 3.2).</summary>
    public static void WriteUpdated(scoped ref HeadWriter writer, ReadOnlySpan<byte> stored, ResponseHead head, ReadOnlySpan<byte> bytes)
    {
        // These describe the stored body, which has not changed.
        foreach (ref var field in head.Fields)
            field.Dropped |= MessageHead.IsNamed(bytes, field, "content-encoding"u8) || MessageHead.IsNamed(bytes, field, "etag"u8);
        var lines = LinesOf(stored);
        writer.Add(stored[..^lines.Length]);
        foreach (var line in new HeaderLines(lines))
        {
            if (!line.Is("date"u8) && !Contains(head, bytes, line.Name))
                writer.Add(line.Text);
        }

        WriteFields(ref writer, head, bytes, omitsRange: false);
    }

    /// <summary>Returns the first value of Age in milliseconds, or 0 if there is no valid one (RFC 9111 section 5.1).</summary>
    public static long ReadAge(ResponseHead head, ReadOnlySpan<byte> bytes)
    {
        foreach (ref readonly var field in head.Fields)
        {
            if (!MessageHead.IsNamed(bytes, field, "age"u8))
                continue;
            var list = head.GetValue(bytes, field);
            HeadSyntax.TryReadElement(ref list, out var first);
            return CacheDirectives.ParseSeconds(first) ?? 0;
        }

        return 0;
    }

    /// <summary>Returns the names in Vary, in lower case and separated by commas. Null if no later request can match them.</summary>
    /// <param name="requestIdHeader">The header in which the proxy sends the request ID, or empty.</param>
    public static byte[]? ReadVary(ReadOnlySpan<byte> lines, string requestIdHeader)
    {
        var names = new SortedSet<string>(StringComparer.Ordinal);
        foreach (var line in new HeaderLines(lines))
        {
            var list = line.Is("vary"u8) ? line.Value : default;
            while (HeadSyntax.TryReadElement(ref list, out var name))
            {
                if (name.ContainsAnyExcept(HeadSyntax.Token))
                    return null;
                if (!name.IsEmpty)
                    names.Add(Encoding.ASCII.GetString(name).ToLowerInvariant());
            }
        }

        // The proxy adds these headers after the lookup.
        return names.Overlaps(["*", "x-forwarded-for", "forwarded", requestIdHeader.ToLowerInvariant()])
            ? null
            : Encoding.ASCII.GetBytes(string.Join(',', names));
    }

    private static void WriteFields(scoped ref HeadWriter writer, ResponseHead head, ReadOnlySpan<byte> bytes, bool omitsRange)
    {
        foreach (ref readonly var field in head.Fields)
        {
            if (IsStored(bytes, field) && !(omitsRange && MessageHead.IsNamed(bytes, field, "content-range"u8)))
                writer.AddField(bytes.Slice(field.Start, field.NameLength), head.GetValue(bytes, field));
        }

        if (head.HasDate)
            return;
        Span<byte> date = stackalloc byte[32];
        DateTime.UtcNow.TryFormat(date, out var length, "r", CultureInfo.InvariantCulture);
        writer.AddField("Date"u8, date[..length]);
    }

    private static bool Contains(ResponseHead head, ReadOnlySpan<byte> bytes, ReadOnlySpan<byte> name)
    {
        foreach (ref readonly var field in head.Fields)
        {
            if (MessageHead.IsNamed(bytes, field, name) && IsStored(bytes, field))
                return true;
        }

        return false;
    }

    private static bool IsStored(ReadOnlySpan<byte> bytes, in HeadField field) =>
        !field.Dropped
        && field.Name is not (FieldName.ContentLength or FieldName.TransferEncoding or FieldName.Trailer or FieldName.Upgrade)
        && !MessageHead.IsNamed(bytes, field, "age"u8)
        && !new HeaderLine(bytes[field.Start..field.End]).StartsWith("proxy-auth"u8);
}
