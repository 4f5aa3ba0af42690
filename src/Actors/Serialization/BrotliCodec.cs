using System.Buffers;
using System.IO.Compression;

namespace HaActors.Actors.Serialization;

/// <summary>Brotli compression (RFC 7932) for messages that would not otherwise fit in a frame.</summary>
internal static class BrotliCodec
{
    // The Brotli quality level, in the range 0-11. At this level a 300 kB plan shrinks to 20 kB in a millisecond. Higher levels are much
    // slower for little gain.
    private const int Quality = 4;

    // The base-2 logarithm of the window size: 1 MB.
    private const int Window = 20;

    public static byte[] Compress(ReadOnlySpan<byte> plain)
    {
        var packed = new byte[BrotliEncoder.GetMaxCompressedLength(plain.Length)];
        return BrotliEncoder.TryCompress(plain, packed, out var written, Quality, Window)
            ? packed[..written]
            : throw new InvalidOperationException($"compressing {plain.Length} bytes exceeded the maximum compressed size");
    }

    /// <summary>
    /// Returns the decompressed bytes, or null if the input is damaged or expands beyond <paramref name="maxLength"/>. The limit is needed
    /// because even a few input bytes can expand to a huge size.
    /// </summary>
    public static byte[]? Decompress(ReadOnlySpan<byte> packed, int maxLength)
    {
        var plain = ArrayPool<byte>.Shared.Rent(maxLength);
        try
        {
            return BrotliDecoder.TryDecompress(packed, plain.AsSpan(0, maxLength), out var written) ? plain[..written] : null;
        }
        finally
        {
            ArrayPool<byte>.Shared.Return(plain);
        }
    }
}
