using System.Buffers.Binary;
using HaActors.Net.Model;
using HaActors.Net.Native;
using HaActors.Proxy.Messages;

namespace HaActors.Proxy.Compressors;

/// <summary>
/// Compresses a response body as it passes. Every part is flushed, so the client can read it
/// immediately. The compression state is in <see cref="SharedCompressors"/>. Reused for one response after another, on the loop's thread.
/// </summary>
internal sealed class BodyEncoder(SharedCompressors compressors, Action<BodyEncoder> onReleased) : IBodyFilter
{
    private ContentCoding _coding;
    private bool _isFirst;
    private uint _crc;
    private uint _size;

    /// <summary>RFC 1952 section 2.3: deflate, no flags, no time, fastest algorithm, Unix.</summary>
    private static ReadOnlySpan<byte> GzipHeader => [0x1f, 0x8b, 8, 0, 0, 0, 0, 0, 4, 3];

    public bool ChangesLength => true;

    public void Begin(ContentCoding coding)
    {
        _coding = coding;
        _isFirst = true;
        _crc = _size = 0;
    }

    public ReadOnlySpan<byte> Transform(ReadOnlySpan<byte> data, bool isEnd)
    {
        var output = compressors.GetOutputBuffer(data.Length);
        var length = _coding == ContentCoding.Gzip
            ? WriteGzip(data, output, isEnd)
            : compressors.CompressBrotli(data, output, _isFirst, isEnd);
        _isFirst = false;
        return output[..length];
    }

    public void Release() => onReleased(this);

    private int WriteGzip(ReadOnlySpan<byte> bytes, Span<byte> into, bool isEnd)
    {
        var header = _isFirst ? GzipHeader : default;
        header.CopyTo(into);
        var length = header.Length + compressors.Deflate(this, bytes, into[header.Length..], _isFirst, isEnd);
        _crc = Zlib.Crc32(_crc, bytes);
        _size += (uint)bytes.Length;
        if (!isEnd)
            return length;
        BinaryPrimitives.WriteUInt32LittleEndian(into[length..], _crc);
        BinaryPrimitives.WriteUInt32LittleEndian(into[(length + sizeof(uint))..], _size);
        return length + (2 * sizeof(uint));
    }
}
