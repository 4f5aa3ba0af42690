namespace HaActors.Net.Wire.Http1;

/// <summary>
/// Collects and validates the trailer fields of a chunked body (RFC 9112 section 7.1.2). Most bodies have no trailers, so the buffer is
/// allocated only when it is first needed, once per instance.
/// </summary>
internal sealed class TrailerFields
{
    private readonly TrailerHead _head = new();
    private byte[] _bytes = [];
    private int _count;
    private int _forwardedLength;

    /// <summary>The lines to forward, including the final empty line. Valid until the next body.</summary>
    public ReadOnlySpan<byte> Forwarded => _forwardedLength == 0 ? "\r\n"u8 : _bytes.AsSpan(0, _forwardedLength);

    public void Clear() => _count = _forwardedLength = 0;

    /// <summary>Adds the next byte after the last chunk.</summary>
    /// <returns><see cref="HeadError.None"/> if the byte completes the trailer section.</returns>
    public HeadError Add(byte next)
    {
        // The usual case, an empty section, needs no buffer.
        if (_count == 0 && next == '\r')
        {
            _count = -1;
            return HeadError.Incomplete;
        }

        if (_count == -1)
            return next == '\n' ? HeadError.None : HeadError.BadFieldName;
        if (_bytes.Length == 0)
            _bytes = new byte[ChunkFilter.MaxTrailerBytes];
        if (_count == _bytes.Length)
            return HeadError.TooLarge;
        _bytes[_count++] = next;
        return next == '\n' ? ParseAndFilter() : HeadError.Incomplete;
    }

    private HeadError ParseAndFilter()
    {
        var error = _head.Parse(_bytes.AsSpan(0, _count));
        if (error != HeadError.None)
            return error;
        foreach (ref readonly var field in _head.Fields)
        {
            // RFC 9110 section 6.5.1: a trailer may not change how the message is read, routed or trusted.
            if (field.Name != FieldName.Other)
                continue;
            ReadOnlySpan<byte> line = _bytes.AsSpan(field.Start..field.End);
            line.CopyTo(_bytes.AsSpan(_forwardedLength));
            _forwardedLength += line.Length;
        }

        "\r\n"u8.CopyTo(_bytes.AsSpan(_forwardedLength));
        _forwardedLength += 2;
        return HeadError.None;
    }

    private sealed class TrailerHead() : MessageHead(isResponse: false)
    {
        public HeadError Parse(Span<byte> bytes) => ParseFields(bytes, 0);

        protected override HeadError ReadTransferEncoding(ReadOnlySpan<byte> value) => HeadError.BadTransferEncoding;
    }
}
