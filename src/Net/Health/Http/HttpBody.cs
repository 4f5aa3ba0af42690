using System.Text;
using HaActors.Net.Wire.Http1;

namespace HaActors.Net.Health.Http;

/// <summary>Collects the content of a response for a health check. Framing and chunks are decoded as the proxy decodes them.</summary>
internal sealed class HttpBody
{
    private readonly MemoryStream _content = new();
    private readonly BodyKind _kind;
    private readonly long _length;
    private ChunkFilter _chunks = new(decodes: true, new TrailerFields());

    /// <param name="head">The final head, from the status line to the empty line.</param>
    /// <param name="isEmpty">Whether request or status allow no body (HEAD, 204, 304).</param>
    /// <exception cref="ProbeFailure">The head does not determine where the body ends.</exception>
    public HttpBody(ReadOnlySpan<byte> head, bool isEmpty)
    {
        var framing = new ResponseHead();
        if (framing.Parse(KeepFramingFields(head), isEmpty) is not HeadError.None and var error)
            throw ProbeFailure.Malformed(error.DescribeResponse());
        (_kind, _length) = (framing.Body, framing.ContentLength);
    }

    public bool IsComplete => _kind switch
    {
        BodyKind.None => true,
        BodyKind.Length => _content.Length == _length,
        BodyKind.Chunked => _chunks.IsComplete,
        _ => false,
    };

    /// <summary>True if closing the connection ends the body.</summary>
    public bool EndsWithConnection => _kind == BodyKind.UntilClose;

    /// <summary>The body so far, with replacement characters for invalid UTF-8.</summary>
    public string Text => Encoding.UTF8.GetString(_content.GetBuffer(), 0, (int)_content.Length);

    /// <summary>Processes the next bytes.</summary>
    /// <exception cref="ProbeFailure">The chunked encoding is invalid.</exception>
    public void Add(ReadOnlySpan<byte> bytes) => _content.Write(_kind switch
    {
        BodyKind.None => [],
        BodyKind.Length => bytes[..(int)Math.Min(bytes.Length, _length - _content.Length)],
        BodyKind.Chunked => DecodeChunks(bytes),
        _ => bytes,
    });

    // Keeps only the fields that frame the body, because with accept-invalid-response the rest of the head may be malformed.
    private static byte[] KeepFramingFields(ReadOnlySpan<byte> head)
    {
        List<byte> kept = [.. "HTTP/1.1 200\r\n"u8];
        foreach (var range in head.Split((byte)'\n'))
        {
            var line = head[range];
            var colon = line.IndexOf((byte)':');
            if (colon > 0 && FieldNames.Identify(line[..colon]) is FieldName.ContentLength or FieldName.TransferEncoding)
                kept.AddRange([.. line, (byte)'\n']);
        }

        return [.. kept, .. "\r\n"u8];
    }

    private ReadOnlySpan<byte> DecodeChunks(ReadOnlySpan<byte> bytes)
    {
        // Decoding only removes bytes, so the buffer needs no headroom.
        var buffer = bytes.ToArray();
        _chunks.Process(buffer, 0, buffer.Length, out var start, out var length);
        return _chunks.IsMalformed ? throw ProbeFailure.Malformed("the chunked encoding is malformed") : buffer.AsSpan(start, length);
    }
}
