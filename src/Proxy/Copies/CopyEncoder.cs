using System.IO.Compression;
using HaActors.Net.Model;
using HaActors.Proxy.Content;

namespace HaActors.Proxy.Copies;

/// <summary>Compresses a whole body, more thoroughly than a response can afford while it passes.</summary>
internal static class CopyEncoder
{
    public const int SliceLength = 64 * 1024;

    // Quality 11 saves about another tenth of the bytes, in thirty to forty times the time.
    private const int BrotliQuality = 6;
    private const int GzipLevel = 8;

    /// <summary>Brotli's hash table, window and commands, in bytes.</summary>
    public static int EstimateMemory(int length) => (4 << 20) + (3 * length);

    /// <summary>Returns false if the budget has no room, or the caller has given up.</summary>
    /// <param name="mayContinue">Called between slices.</param>
    public static bool TryEncode(StoredBody source, ContentCoding coding, StoredBody target, Func<bool> mayContinue)
    {
        var output = new MemoryStream();
        using (var encoder = Create(coding, output))
        {
            for (var at = 0; at < source.Length; at += SliceLength)
            {
                if (at > 0 && !(TryMove(output, target) && mayContinue()))
                    return false;
                encoder.Write(ReadSlice(source, at));
            }
        }

        if (!TryMove(output, target))
            return false;
        target.Complete();
        return true;
    }

    /// <param name="start">A multiple of <see cref="SliceLength"/>, so that the slice lies within one segment.</param>
    public static ReadOnlySpan<byte> ReadSlice(StoredBody body, int start) =>
        body.Read(start, Math.Min(start + SliceLength, body.Length)).Span;

    private static Stream Create(ContentCoding coding, Stream output) => coding == ContentCoding.Brotli
        ? new BrotliStream(output, new BrotliCompressionOptions { Quality = BrotliQuality }, leaveOpen: true)
        : new GZipStream(output, new ZLibCompressionOptions { CompressionLevel = GzipLevel }, leaveOpen: true);

    private static bool TryMove(MemoryStream output, StoredBody target)
    {
        var hasRoom = target.TryAppend(output.GetBuffer().AsSpan(0, (int)output.Length));
        output.SetLength(0);
        return hasRoom;
    }
}
