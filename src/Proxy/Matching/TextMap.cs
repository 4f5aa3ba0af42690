using System.Collections.Concurrent;
using System.Diagnostics.CodeAnalysis;
using System.Runtime.CompilerServices;
using System.Text;
using HaActors.Net.Common;
using HaActors.Net.Files;
using HaActors.Net.Model;
using HaActors.Net.Traffic;

namespace HaActors.Proxy.Matching;

/// <summary>
/// A file with a key and its value on each line (HAProxy <c>map</c> and its variants). A lookup allocates nothing.
/// </summary>
internal sealed class TextMap
{
    // By the content of a snapshot, so that all loops and rules share a map. An entry ends with the snapshot.
    private static readonly ConditionalWeakTable<byte[], ConcurrentDictionary<HttpMatch, TextMap>> Shared = [];

    private readonly Dictionary<byte[], byte[]>.AlternateLookup<ReadOnlySpan<byte>> _exact;
    private readonly AffixTable? _affixes;
    private readonly MapKeys? _keys;
    private readonly byte[][] _values = [];

    /// <param name="match">Exact, Begin, End, Regex or Address.</param>
    /// <exception cref="FormatException">A key is invalid.</exception>
    public TextMap(IEnumerable<MapEntry> lines, HttpMatch match)
        : this(lines.Select(line => (Validate(line, match, origin: null), false)), match)
    {
    }

    private TextMap(string file, HttpMatch match)
        : this(
            ListFile.Read(file).Select(line => (Validate(MapEntry.Parse(line.Text), match, (file, line.Number)), line.IsConverted)), match)
    {
    }

    private TextMap(IEnumerable<(MapEntry Entry, bool IsConverted)> lines, HttpMatch match)
    {
        Match = match;
        if (match is HttpMatch.Regex or HttpMatch.Address)
        {
            var valid = lines.ToArray();
            _keys = MapKeys.Create(match, valid.Select(line => line.Entry.Key));
            _values = Array.ConvertAll(valid, line => EncodeValue(line.Entry, line.IsConverted));
            return;
        }

        var entries = lines.SelectMany(line => Encode(line.Entry, line.IsConverted));
        if (match == HttpMatch.Exact)
        {
            _exact = new Dictionary<byte[], byte[]>(new ByteComparer()).GetAlternateLookup<ReadOnlySpan<byte>>();
            foreach (var (key, value) in entries)
                _exact.Dictionary.TryAdd(key, value);
            return;
        }

        var all = entries.ToArray();
        _affixes = new AffixTable(Array.ConvertAll(all, entry => entry.Key), ignoreCase: false, isSuffix: match == HttpMatch.End);
        _values = Array.ConvertAll(all, entry => entry.Value);
    }

    public HttpMatch Match { get; }

    /// <exception cref="FormatException">The file cannot be read, or a key is invalid.</exception>
    public static TextMap Load(string file, HttpMatch match) => FileSnapshot.FindIfRecorded(file) is { } content
        ? Shared.GetOrCreateValue(content).GetOrAdd(match, _ => new TextMap(file, match))
        : ListScope.Once((file, match), () => new TextMap(file, match));

    /// <summary>
    /// Returns the value for a text, or null. As in HAProxy, the longest prefix or network wins, but the first suffix or expression.
    /// </summary>
    /// <param name="keyLength">The length of the key that has matched.</param>
    public byte[]? Find(ReadOnlySpan<byte> text, out int keyLength)
    {
        if (_keys is not null)
            return _keys.Find(text, out keyLength) is >= 0 and var position ? _values[position] : null;
        keyLength = text.Length;
        if (_affixes is null)
            return _exact.TryGetValue(text, out var value) ? value : null;
        var found = _affixes.FindLongest(text);
        for (var key = found; Match == HttpMatch.End && key != AffixTable.None; key = _affixes.FindShorter(key))
            found = Math.Min(found, key);
        if (found == AffixTable.None)
            return null;
        keyLength = _affixes.LengthOf(found);
        return _values[found];
    }

    private static MapEntry Validate(MapEntry entry, HttpMatch match, (string File, int Line)? origin) =>
        MapKeys.FindError(match, entry.Key) is { } error
            ? throw new FormatException($"{(origin is var (file, line) ? $"{file}:{line}: " : "")}{entry.Key}: {error}")
            : entry;

    // A value is sent with the bytes of its file.
    private static byte[] EncodeValue(MapEntry line, bool isConverted) =>
        (isConverted ? Patterns.TryEncodeLatin1(line.Value) : null) ?? Encoding.UTF8.GetBytes(line.Value);

    // The first of duplicate keys wins.
    private static IEnumerable<(byte[] Key, byte[] Value)> Encode(MapEntry line, bool isConverted)
    {
        var value = EncodeValue(line, isConverted);
        foreach (var key in Patterns.Encode(line.Key))
        {
            yield return (key, value);
            if (key is [(byte)'/', ..] && !Ascii.IsValid(key))
                yield return (Patterns.PercentEncode(key), value);
        }
    }

    private sealed class ByteComparer : IEqualityComparer<byte[]>, IAlternateEqualityComparer<ReadOnlySpan<byte>, byte[]>
    {
        private readonly ulong _seed = (ulong)Random.Shared.NextInt64();

        public bool Equals(byte[]? one, byte[]? other) => one.AsSpan().SequenceEqual(other);

        public int GetHashCode([DisallowNull] byte[] text) => GetHashCode((ReadOnlySpan<byte>)text);

        public bool Equals(ReadOnlySpan<byte> one, byte[] other) => one.SequenceEqual(other);

        public int GetHashCode(ReadOnlySpan<byte> text) => (int)StableHash.Compute(text, _seed);

        public byte[] Create(ReadOnlySpan<byte> text) => text.ToArray();
    }
}
