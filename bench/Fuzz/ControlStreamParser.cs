using HaActors.Net.Native.Quic;
using HaActors.Proxy.Scheduling;

namespace HaActors.Bench.Fuzz;

/// <summary>The fuzz target for the control stream of an HTTP/3 client, with its PRIORITY_UPDATE frames.</summary>
internal static class ControlStreamParser
{
    private static readonly byte[] UpdateType = [0x80, 0x0f, 0x07, 0x00];

    public static FuzzTarget Target => new(
        "http3-control",
        [[0, 4, 2, 1, 0, .. UpdateType, 7, 4, .. "u=1, i"u8, 7, 1, 0], [0, .. UpdateType, 0x40, 113, .. new byte[113], 0x21, 0], [2, 0x20]],
        [UpdateType, [.. UpdateType, 1, 0], [0xc0, 0, 0, 0, 0, 0x0f, 0x07, 0], [0xc0, 0, 0, 0, 0, 0, 0, 112], [0xff]],
        Fuzz)
    { MaxLength = 512 };

    /// <summary>nghttp3 and the scheduler must get the same bytes and updates however the stream is fragmented.</summary>
    private static long Fuzz(Span<byte> stream)
    {
        var whole = Read(stream, stream.Length);
        var fragmented = Read(stream, 3);
        Invariant.Require(whole.Bytes.SequenceEqual(fragmented.Bytes));
        Invariant.Require(whole.Updates.SequenceEqual(fragmented.Updates));
        Invariant.Require(whole.Bytes.Count <= stream.Length);
        return (whole.Updates.Count * 1000) + stream.Length - whole.Bytes.Count;
    }

    private static (List<byte> Bytes, List<(long, Priority?)> Updates) Read(ReadOnlySpan<byte> stream, int fragmentSize)
    {
        var reader = new ControlStreamReader();
        List<byte> bytes = [];
        List<(long, Priority?)> updates = [];
        for (var at = 0; at < stream.Length; at += fragmentSize)
        {
            var fragment = stream.Slice(at, Math.Min(fragmentSize, stream.Length - at));
            while (!fragment.IsEmpty)
            {
                var part = reader.Read(ref fragment);
                bytes.AddRange(part.Bytes);
                if (part.UpdatedStream is { } updated)
                    updates.Add((updated, PriorityField.Parse(part.Priority)));
            }
        }

        return (bytes, updates);
    }
}
