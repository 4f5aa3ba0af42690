using System.Buffers;
using System.Runtime.InteropServices;
using System.Security.Cryptography;
using System.Text;
using HaActors.Net.Htaccess;
using HaActors.Net.Native;

namespace HaActors.Net.Folders;

/// <summary>A visible file or folder. For a link, it has the values of the target.</summary>
/// <param name="Modified">In seconds since 1970.</param>
/// <param name="Length">Negative for a folder.</param>
internal readonly record struct FolderEntry(string Name, long Modified, long Length)
{
    public bool IsFolder => Length < 0;

    /// <summary>Null if no .htaccess restricts it. Entries with equal verdicts share one object.</summary>
    public Verdict? Verdict { get; init; }
}

/// <summary>
/// The entries of a listing, and the format in which the broker sends them. Later releases must keep that format for old workers. Holds no
/// object for an entry, so that a large folder does not lengthen the node's garbage collections.
/// </summary>
internal sealed class FolderEntries
{
    private readonly ArrayBufferWriter<byte> _names = new();
    private readonly List<Row> _rows = [];

    // Null outside an application, and for old workers. Their format has no verdicts.
    private OrderedDictionary<ulong, Verdict>? _verdicts;

    public int Count => _rows.Count;

    public IEnumerable<string> Names => _rows.Select(row => Encoding.UTF8.GetString(NameOf(row)));

    /// <summary>Reads the result of <see cref="WriteTo"/>.</summary>
    public static IEnumerable<FolderEntry> Read(Stream stream, bool hasVerdicts = false)
    {
        stream.Position = 0;
        using var reader = new BinaryReader(stream, Encoding.UTF8, leaveOpen: true);
        List<Verdict?> verdicts = [null];
        for (var count = hasVerdicts ? reader.ReadInt32() : 0; count > 0; count--)
            verdicts.Add(Verdict.Read(reader));
        for (var count = reader.ReadInt32(); count > 0; count--)
        {
            var entry = new FolderEntry(reader.ReadString(), reader.ReadInt64(), reader.ReadInt64());
            yield return hasVerdicts ? entry with { Verdict = verdicts[reader.Read7BitEncodedInt()] } : entry;
        }
    }

    /// <param name="find">Receives the name of each entry, and whether it is a folder.</param>
    public void AddVerdicts(Func<string, bool, Verdict?> find)
    {
        _verdicts = [];
        foreach (ref var row in CollectionsMarshal.AsSpan(_rows))
        {
            if (find(Encoding.UTF8.GetString(NameOf(row)), row.IsFolder) is not { } verdict)
                continue;
            _verdicts.TryAdd(verdict.ComputeId(), verdict, out var index);
            row = row with { Verdict = index + 1 };
        }
    }

    public void Add(ReadOnlySpan<byte> name, in FileStatus status)
    {
        var modified = (long)Int128.Clamp(status.Modified / 1_000_000_000, 0, DateTimeOffset.MaxValue.ToUnixTimeSeconds());
        _rows.Add(new Row(_names.WrittenCount, name.Length, modified, status.IsFolder ? -1 : status.Length));
        _names.Write(name);
    }

    /// <summary>Writes the folders and then the files, each ordered by the bytes of their names.</summary>
    /// <returns>A hash of what was written.</returns>
    public byte[] WriteTo(Stream stream)
    {
        CollectionsMarshal.AsSpan(_rows).Sort(Compare);
        using var writer = new BinaryWriter(stream, Encoding.UTF8, leaveOpen: true);
        if (_verdicts is not null)
        {
            writer.Write(_verdicts.Count);
            foreach (var verdict in _verdicts.Values)
                verdict.WriteTo(writer);
        }

        writer.Write(_rows.Count);
        foreach (var row in _rows)
        {
            writer.Write7BitEncodedInt(row.NameLength);
            writer.Write(NameOf(row));
            writer.Write(row.Modified);
            writer.Write(row.Length);
            if (_verdicts is not null)
                writer.Write7BitEncodedInt(row.Verdict);
        }

        stream.Position = 0;
        return SHA256.HashData(stream);
    }

    private ReadOnlySpan<byte> NameOf(Row row) => _names.WrittenSpan.Slice(row.NameStart, row.NameLength);

    private int Compare(Row one, Row other)
    {
        var byKind = other.IsFolder.CompareTo(one.IsFolder);
        return byKind != 0 ? byKind : NameOf(one).SequenceCompareTo(NameOf(other));
    }

    /// <param name="Verdict">Counted from 1; 0 for none.</param>
    private readonly record struct Row(int NameStart, int NameLength, long Modified, long Length, int Verdict = 0)
    {
        public bool IsFolder => Length < 0;
    }
}
