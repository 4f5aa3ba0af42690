using System.Text;

namespace HaActors.Net.Wire.Http1;

/// <summary>The head of a response, RFC 9112 section 4. See <see cref="MessageHead"/>.</summary>
internal sealed class ResponseHead() : MessageHead(isResponse: true)
{
    private int _lineLength;

    public int Status { get; private set; }

    /// <summary>True for a response that precedes the final one (1xx except 101).</summary>
    public bool IsInterim => Status is >= 100 and < 200 and not 101;

    /// <summary>With <see cref="BodyKind.Chunked"/>: the content has another transfer coding inside the chunks.</summary>
    public bool HasOtherTransferCoding { get; private set; }

    /// <summary>True if the server sent both Content-Length and Transfer-Encoding. The former has been dropped.</summary>
    public bool HadAmbiguousLength { get; private set; }

    /// <summary>The status line without its CRLF.</summary>
    public ReadOnlySpan<byte> StatusLine(ReadOnlySpan<byte> bytes) => bytes[.._lineLength];

    /// <summary>Parses the head at the start of the buffer.</summary>
    /// <param name="isHeadResponse">True if the request was HEAD, whose response has no body regardless of its headers.</param>
    public HeadError Parse(Span<byte> bytes, bool isHeadResponse)
    {
        var length = bytes.IndexOf((byte)'\n');
        if (length < 0)
            return ValidatePartialLine(bytes);
        NeedsReformatting = length == 0 || bytes[length - 1] != '\r';
        _lineLength = NeedsReformatting ? length : length - 1;
        var error = ParseStatusLine(bytes[.._lineLength]);
        if (error == HeadError.None)
            error = ParseFields(bytes, length + 1);
        if (error == HeadError.None)
            error = ReadFraming(bytes);
        HadAmbiguousLength = error == HeadError.AmbiguousLength;
        if (HadAmbiguousLength)
        {
            // Transfer-Encoding overrides Content-Length (RFC 9112 section 6.3, rule 3), as in HAProxy. The connection is not reused, so
            // leftover bytes cannot be mistaken for another response.
            DropFields(FieldName.ContentLength);
            (ContentLength, KeepsAlive) = (0, false);
        }
        else if (error != HeadError.None)
        {
            return error;
        }

        if (isHeadResponse || Status is < 200 or 204 or 304)
            Body = BodyKind.None;
        else if (HasTransferEncoding)
            Body = BodyKind.Chunked;
        else if (HasContentLength)
            Body = ContentLength > 0 ? BodyKind.Length : BodyKind.None;
        else
            Body = BodyKind.UntilClose;
        if (Status is < 200 or 204)
        {
            // RFC 9110 section 8.6, RFC 9112 section 6.1: these responses must have neither Content-Length nor Transfer-Encoding.
            DropFields(FieldName.ContentLength);
            DropFields(FieldName.TransferEncoding);
        }

        return HeadError.None;
    }

    protected override HeadError ReadTransferEncoding(ReadOnlySpan<byte> value)
    {
        // Other codings may come first and are left to the client. Chunked must appear once and last, or the length is undetermined.
        var chunked = false;
        HasOtherTransferCoding = value.Contains((byte)',');
        while (HeadSyntax.TryReadElement(ref value, out var coding))
        {
            if (chunked || coding.IsEmpty)
                return HeadError.BadTransferEncoding;
            chunked = Ascii.EqualsIgnoreCase(coding, "chunked"u8);
        }

        return chunked ? HeadError.None : HeadError.BadTransferEncoding;
    }

    // "HTTP/1.1 200 OK". The reason phrase and the space before it may be missing.
    private HeadError ParseStatusLine(ReadOnlySpan<byte> line)
    {
        if (line.Length < 12 || !line.StartsWith("HTTP/1."u8) || line[7] is not ((byte)'0' or (byte)'1') || line[8] != ' ')
            return HeadError.BadStartLine;
        if (!HeadSyntax.TryParseDigits(line[9..12], out var status) || status < 100)
            return HeadError.BadStartLine;
        if (line.Length > 12 && (line[12] != ' ' || line[13..].ContainsAny(HeadSyntax.Controls)))
            return HeadError.BadStartLine;
        IsHttp10 = line[7] == '0';
        Status = (int)status;
        return HeadError.None;
    }

    private static HeadError ValidatePartialLine(ReadOnlySpan<byte> line)
    {
        var start = "HTTP/1."u8;
        var known = Math.Min(line.Length, start.Length);
        return line[..known].SequenceEqual(start[..known]) ? HeadError.Incomplete : HeadError.BadStartLine;
    }
}
