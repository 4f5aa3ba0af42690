using System.Buffers;
using System.Buffers.Binary;
using System.Buffers.Text;
using HaActors.Net.Model;
using HaActors.Net.Native;
using HaActors.Net.Proxy.Core;
using HaActors.Net.Proxy.Http;

namespace HaActors.Net.Proxy.Compressors;

/// <summary>
/// Compresses a response body as it passes and frames it as chunks (RFC 9112 section 7.1). Every part is flushed, so the client can read it
/// immediately. The compression state is in <see cref="SharedCompressors"/>. Reused for one response after another, on the loop's thread.
/// </summary>
internal sealed class BodyEncoder(EventLoop loop)
{
    // The chunk framing in bytes: four size digits and CRLF before the data; CRLF and the terminating chunk after it.
    private const int ChunkHead = 6;
    private const int ChunkTail = 2 + 5;

    /// <summary>
    /// The maximum number of bytes that encoding can add to one part of a body: the gzip or brotli framing plus the chunk framing.
    /// </summary>
    public const int MaxOverhead = 128;

    private ContentCoding _coding;
    private int _headLength;
    private bool _isFirst;
    private uint _crc;
    private uint _size;

    /// <summary>RFC 1952 section 2.3: deflate, no flags, no time, fastest algorithm, Unix.</summary>
    private static ReadOnlySpan<byte> GzipHeader => [0x1f, 0x8b, 8, 0, 0, 0, 0, 0, 4, 3];

    /// <summary>Begins a body.</summary>
    /// <param name="headLength">
    /// The length of the response head, which is at the start of <see cref="LoopMemory.HeadBuffer"/> and is sent with the first part.
    /// </param>
    public void Begin(ContentCoding coding, int headLength) =>
        (_coding, _headLength, _isFirst, _crc, _size) = (coding, headLength, true, 0, 0);

    /// <summary>Encodes a part of the body.</summary>
    /// <param name="bytes">On entry, the part. On return, the encoded bytes, valid until the loop writes another head.</param>
    /// <param name="isEnd">True for the last part.</param>
    /// <param name="trailers">With <paramref name="isEnd"/>: the trailer fields and the empty line after them.</param>
    public void Encode(ref ReadOnlySpan<byte> bytes, bool isEnd, scoped ReadOnlySpan<byte> trailers)
    {
        var room = loop.Memory.HeadBuffer;
        var end = _headLength;
        _headLength = 0;
        if (!bytes.IsEmpty || isEnd)
        {
            var content = room[(end + ChunkHead)..^ChunkTail];
            var length = _coding == ContentCoding.Gzip
                ? WriteGzip(bytes, content, isEnd)
                : loop.Messages.Compressors.CompressBrotli(bytes, content, _isFirst, isEnd);
            _isFirst = false;
            if (length > 0)
            {
                Utf8Formatter.TryFormat(length, room[end..], out _, new StandardFormat('x', ChunkHead - 2));
                "\r\n"u8.CopyTo(room[(end + ChunkHead - 2)..]);
                end += ChunkHead + length;
                "\r\n"u8.CopyTo(room[end..]);
                end += 2;
            }
        }

        if (isEnd)
        {
            "0\r\n"u8.CopyTo(room[end..]);
            trailers.CopyTo(room[(end + 3)..]);
            end += 3 + trailers.Length;
        }

        bytes = room[..end];
    }

    /// <summary>Returns the encoder to its pool after a complete or aborted response.</summary>
    public void End() => loop.Messages.Return(this);

    private int WriteGzip(ReadOnlySpan<byte> bytes, Span<byte> into, bool isEnd)
    {
        var header = _isFirst ? GzipHeader : default;
        header.CopyTo(into);
        var length = header.Length + loop.Messages.Compressors.Deflate(this, bytes, into[header.Length..], _isFirst, isEnd);
        _crc = Zlib.Crc32(_crc, bytes);
        _size += (uint)bytes.Length;
        if (!isEnd)
            return length;
        BinaryPrimitives.WriteUInt32LittleEndian(into[length..], _crc);
        BinaryPrimitives.WriteUInt32LittleEndian(into[(length + sizeof(uint))..], _size);
        return length + (2 * sizeof(uint));
    }
}
