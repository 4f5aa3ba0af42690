using System.Buffers.Binary;

namespace HaActors.Net.Traffic.Limits;

/// <summary>
/// A batch of one limit's per-client counts, in the form that nodes send to each other. Times are sent as ages, so the nodes' clocks need
/// not agree.
/// </summary>
/// <param name="Rule">
/// What the limit counts, by which key and over which period. A node merges the counts only if its own limit has the same value.
/// </param>
/// <param name="Origin">Identifies the table that has counted. A new worker has new ones, so the earlier counts stay valid.</param>
/// <param name="Window">Identifies an interval among those of its origin and source; 0 for open connections.</param>
/// <param name="Version">For open connections, it identifies the newer of two counts. Of two rates, the larger is the newer.</param>
/// <param name="Counts">
/// Little-endian records of 32 bytes: the source (16), the amount (8), and twice the age in milliseconds (4).
/// Release 0.13 takes the second age for that of the last count.
/// </param>
public sealed record LimitCountBatch(
    string Frontend, string Limit, string Rule, long Origin, long Window, long Version, ReadOnlyMemory<byte> Counts)
{
    /// <summary>The <see cref="Frontend"/> of a table that rules track. Its counts never leave their node.</summary>
    public const string Tracked = "";

    /// <summary>The <see cref="Frontend"/> of a script's counter. No frontend can have this name.</summary>
    public const string Scripted = "(scripts)";

    /// <summary>Max records in a batch: 16 kB.</summary>
    internal const int MaxRecords = 500;

    internal const int MaxBytes = MaxRecords * RecordBytes;

    private const int RecordBytes = 32;

    // The maximum age of a count in milliseconds: two counting windows of the longest allowed period, which is one day.
    private const long MaxAge = 2 * TimeSpan.MillisecondsPerDay;

    internal bool IsTracked => Frontend == Tracked;

    internal static byte[] Pack(List<(UInt128 Source, IntervalCount Span)> counts, long now)
    {
        var bytes = new byte[counts.Count * RecordBytes];
        var rest = bytes.AsSpan();
        foreach (var (source, span) in counts)
        {
            BinaryPrimitives.WriteUInt128LittleEndian(rest, source);
            BinaryPrimitives.WriteInt64LittleEndian(rest[16..], span.Amount);
            BinaryPrimitives.WriteInt32LittleEndian(rest[24..], (int)Math.Clamp(now - span.Start, 0, MaxAge));
            rest[24..28].CopyTo(rest[28..]);
            rest = rest[RecordBytes..];
        }

        return bytes;
    }

    /// <summary>Reads the records. Values out of range are clamped.</summary>
    internal IEnumerable<(UInt128 Source, IntervalCount Span)> Unpack(long now)
    {
        for (var rest = Counts; rest.Length >= RecordBytes; rest = rest[RecordBytes..])
            yield return Read(rest.Span, now);
    }

    private static (UInt128 Source, IntervalCount Span) Read(ReadOnlySpan<byte> record, long now) => (
        BinaryPrimitives.ReadUInt128LittleEndian(record),
        new IntervalCount(
            Math.Clamp(BinaryPrimitives.ReadInt64LittleEndian(record[16..]), 0, IntervalCount.MaxAmount),
            now - Math.Clamp(BinaryPrimitives.ReadInt32LittleEndian(record[24..]), 0, MaxAge)));
}
