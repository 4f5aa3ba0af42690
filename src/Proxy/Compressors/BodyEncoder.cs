using System.Buffers.Binary;
using System.IO.Compression;
using System.IO.Hashing;
using HaActors.Net.Model;
using HaActors.Proxy.Messages;

namespace HaActors.Proxy.Compressors;

/// <summary>
/// Compresses a response body as it passes. Every part is flushed, so the client can read it immediately. Reused for one response after
/// another, on the loop's thread.
/// </summary>
internal sealed class BodyEncoder(SharedCompressors compressors, ZstandardPool pool, Action<BodyEncoder> onReleased) : IBodyFilter
{
    private readonly Crc32 _crc = new();
    private ZstandardEncoder? _zstandard;
    private ContentCoding _coding;
    private bool _isFirst;
    private uint _size;

    /// <summary>RFC 1952 section 2.3: deflate, no flags, no time, fastest algorithm, Unix.</summary>
    private static ReadOnlySpan<byte> GzipHeader => [0x1f, 0x8b, 8, 0, 0, 0, 0, 0, 4, 3];

    public bool ChangesLength => true;

    /// <param name="zstandard">The rented encoder for that coding, which this object returns. Null for the others.</param>
    public void Begin(ContentCoding coding, ZstandardEncoder? zstandard)
    {
        _coding = coding;
        _zstandard = zstandard;
        _isFirst = true;
        _crc.Reset();
        _size = 0;
    }

    public ReadOnlySpan<byte> Transform(ReadOnlySpan<byte> data, bool isEnd)
    {
        var output = compressors.GetOutputBuffer(data.Length);
        var length = _coding switch
        {
            ContentCoding.Gzip => WriteGzip(data, output, isEnd),
            ContentCoding.Brotli => compressors.CompressBrotli(data, output, _isFirst, isEnd),
            _ => WriteZstandard(data, output, isEnd),
        };
        _isFirst = false;
        return output[..length];
    }

    public void Release()
    {
        ReturnZstandard();
        onReleased(this);
    }

    private int WriteZstandard(ReadOnlySpan<byte> bytes, Span<byte> into, bool isEnd)
    {
        _zstandard!.Compress(bytes, into, out _, out var compressed, isEnd);
        var flushed = 0;
        if (isEnd)
            ReturnZstandard();
        else
            _zstandard.Flush(into[compressed..], out flushed);
        return compressed + flushed;
    }

    private void ReturnZstandard()
    {
        if (_zstandard is not null)
            pool.Return(_zstandard);
        _zstandard = null;
    }

    private int WriteGzip(ReadOnlySpan<byte> bytes, Span<byte> into, bool isEnd)
    {
        var header = _isFirst ? GzipHeader : default;
        header.CopyTo(into);
        var length = header.Length + compressors.Deflate(this, bytes, into[header.Length..], _isFirst, isEnd);
        _crc.Append(bytes);
        _size += (uint)bytes.Length;
        if (!isEnd)
            return length;
        BinaryPrimitives.WriteUInt32LittleEndian(into[length..], _crc.GetCurrentHashAsUInt32());
        BinaryPrimitives.WriteUInt32LittleEndian(into[(length + sizeof(uint))..], _size);
        return length + (2 * sizeof(uint));
    }
}
