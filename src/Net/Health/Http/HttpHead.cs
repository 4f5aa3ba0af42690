using System.Text;
using HaActors.Net.Common;
using HaActors.Net.Wire.Http1;

namespace HaActors.Net.Health.Http;

/// <summary>How much of a response head has been seen.</summary>
internal enum HttpHeadState
{
    /// <summary>More bytes are needed.</summary>
    Partial,

    /// <summary>All headers of the final (non-1xx) response have been received.</summary>
    Complete,

    /// <summary>The data is not an HTTP/1.x response.</summary>
    Bad,
}

/// <summary>The parts of an HTTP/1.x response head that a health check needs.</summary>
/// <param name="Status">100-599; 0 unless the head is complete.</param>
/// <param name="StatusLine">The first line, possibly partial, with unprintable bytes as '?'.</param>
/// <param name="Start">The offset of the final head.</param>
/// <param name="End">The offset of the body; 0 unless the head is complete.</param>
internal readonly record struct HttpHead(HttpHeadState State, int Status, string StatusLine, int Start = 0, int End = 0)
{
    // RFC 9110 section 15.
    private const int MaxStatus = 599;

    /// <summary>The reason why the proxy would reject this complete head, if there is one.</summary>
    public HeadError Error { get; private init; }

    /// <summary>The target of a redirect, or null.</summary>
    public string? Location { get; private init; }

    /// <summary>True if a redirect has a Set-Cookie header.</summary>
    public bool SetsCookie { get; private init; }

    /// <summary>
    /// Finds the final head and parses it with the proxy's parser. Interim heads are skipped. A head with malformed fields still counts as
    /// complete, because a check can be configured to accept it.
    /// </summary>
    public static HttpHead Parse(Span<byte> bytes)
    {
        var parser = new ResponseHead();
        var start = 0;
        while (true)
        {
            var lineEnd = bytes.IndexOf((byte)'\n');
            var line = ProbeText.ToPrintable(lineEnd < 0 ? bytes : TrimCarriageReturn(bytes[..lineEnd]));
            var error = parser.Parse(bytes, isHeadResponse: false);
            if (error == HeadError.BadStartLine || parser.Status > MaxStatus)
                return new HttpHead(HttpHeadState.Bad, 0, line);
            var end = lineEnd < 0 ? -1 : FindEndOfHead(bytes, lineEnd + 1);
            if (end < 0)
                return new HttpHead(HttpHeadState.Partial, 0, line);
            if (!parser.IsInterim)
            {
                var isRedirect = error == HeadError.None && parser.Status is >= 300 and < 400;
                return new HttpHead(HttpHeadState.Complete, parser.Status, line, start, start + end)
                {
                    Error = error,
                    Location = isRedirect ? ReadField(parser, bytes, "location"u8) : null,
                    SetsCookie = isRedirect && ReadField(parser, bytes, "set-cookie"u8) is not null,
                };
            }

            bytes = bytes[end..];
            start += end;
        }
    }

    private static string? ReadField(ResponseHead head, ReadOnlySpan<byte> bytes, ReadOnlySpan<byte> name)
    {
        foreach (ref var field in head.Fields)
        {
            if (MessageHead.IsNamed(bytes, field, name))
                return Encoding.UTF8.GetString(head.GetValue(bytes, field));
        }

        return null;
    }

    /// <summary>The offset after the empty line; -1 if there is none yet.</summary>
    private static int FindEndOfHead(ReadOnlySpan<byte> bytes, int lineStart)
    {
        while (true)
        {
            var length = bytes[lineStart..].IndexOf((byte)'\n');
            if (length < 0)
                return -1;
            var isEmpty = TrimCarriageReturn(bytes.Slice(lineStart, length)).IsEmpty;
            lineStart += length + 1;
            if (isEmpty)
                return lineStart;
        }
    }

    private static ReadOnlySpan<byte> TrimCarriageReturn(ReadOnlySpan<byte> line) =>
        line.EndsWith((byte)'\r') ? line[..^1] : line;
}
