using System.IO.Compression;
using HaActors.Proxy.Messages;

namespace HaActors.Proxy.Compressors;

/// <summary>
/// The one deflate and the one brotli compressor that all responses of an event loop share, so that memory does not grow with the number of
/// responses. Each call produces whole, byte-aligned blocks that refer to no other response. HAProxy's default, libslz, works the same way.
/// </summary>
internal sealed class SharedCompressors : IDisposable
{
    // The runtime's zlib-ng matches zlib's level 1, HAProxy's default, at level 2. Its own level 1 is a fifth larger.
    private const int DeflateLevel = 2;

    // Must stay below 2. At qualities 0 and 1, brotli compresses each input on its own, without history, dictionary or context.
    private const int BrotliQuality = 1;
    private const int BrotliWindowBits = 18;

    /// <summary>ISLAST and ISLASTEMPTY, RFC 7932 section 9.2.</summary>
    private const byte BrotliLastBlock = 0b11;

    // The growth of incompressible input, beyond one bit per byte.
    private const int MaxOverhead = 1024;

    private readonly EncodingBuffer _output = new(0);
    private DeflateEncoder? _deflate;
    private BrotliEncoder _brotli;
    private byte[]? _brotliHeader;

    /// <summary>The response whose bytes are in the deflate window.</summary>
    private object? _windowOwner;

    /// <summary>Returns room for the compressed form of an input. It is overwritten by the next response that is compressed.</summary>
    public Span<byte> GetOutputBuffer(int inputLength) => _output.GetSpan(inputLength + (inputLength / 8) + MaxOverhead);

    /// <summary>Writes raw deflate blocks. They use the history of the same response if no other response came in between.</summary>
    /// <param name="isFirst">
    /// True for the first part of a response. The flag is needed because the same owner object may have been used for an earlier response.
    /// </param>
    public int Deflate(object owner, ReadOnlySpan<byte> bytes, Span<byte> into, bool isFirst, bool isLast)
    {
        _deflate ??= new DeflateEncoder(DeflateLevel);
        if (isFirst || _windowOwner != owner)
            _deflate.Reset();
        _windowOwner = owner;
        _deflate.Compress(bytes, into, out _, out var compressed, isLast);
        _deflate.Flush(into[compressed..], out var flushed);
        return compressed + flushed;
    }

    /// <summary>Writes brotli meta-blocks, with the stream header before the first part and the end marker after the last.</summary>
    public int CompressBrotli(ReadOnlySpan<byte> bytes, Span<byte> into, bool isFirst, bool isLast)
    {
        if (_brotliHeader is null)
        {
            // Flushing a new encoder yields the stream header, padded to a whole byte.
            _brotli = new BrotliEncoder(BrotliQuality, BrotliWindowBits);
            _brotli.Flush(into, out var headerLength);
            _brotliHeader = into[..headerLength].ToArray();
        }

        var length = 0;
        if (isFirst)
        {
            _brotliHeader.CopyTo(into);
            length = _brotliHeader.Length;
        }

        _brotli.Compress(bytes, into[length..], out _, out var compressed, isFinalBlock: false);
        _brotli.Flush(into[(length + compressed)..], out var flushed);
        length += compressed + flushed;
        if (isLast)
            into[length++] = BrotliLastBlock;
        return length;
    }

    public void Dispose()
    {
        _deflate?.Dispose();
        _brotli.Dispose();
    }
}
