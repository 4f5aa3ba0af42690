using System.Diagnostics.CodeAnalysis;
using System.Runtime.CompilerServices;
using System.Text;
using HaActors.Net.Common;
using HaActors.Net.Files;

namespace HaActors.Proxy.Matching;

/// <summary>
/// A file with a key and its value on each line (HAProxy <c>map</c>, <c>map_beg</c>). Looking something up allocates nothing.
/// </summary>
internal sealed class TextMap
{
    // By the content of a snapshot, so that all loops and rules share a map. An entry ends with the snapshot.
    private static readonly ConditionalWeakTable<byte[], TextMap> ExactMaps = [], PrefixMaps = [];

    private readonly Dictionary<byte[], byte[]> _values = new(new ByteComparer());
    private readonly Dictionary<byte[], byte[]>.AlternateLookup<ReadOnlySpan<byte>> _lookup;
    private readonly int _maxKeyLength;
    private readonly bool _isPrefix;

    /// <param name="isPrefix">True for longest-prefix matching, false for exact matching.</param>
    /// <exception cref="FormatException">The file cannot be read.</exception>
    public TextMap(string file, bool isPrefix)
    {
        _isPrefix = isPrefix;
        _lookup = _values.GetAlternateLookup<ReadOnlySpan<byte>>();
        foreach (var line in ListFile.Read(file))
        {
            var pair = line.Text.Split([' ', '\t'], 2, StringSplitOptions.TrimEntries);
            var text = pair.Length < 2 ? "" : pair[1];
            // A value is sent in the encoding of its line. The first of duplicate keys wins.
            var value = (line.IsLegacy ? FileText.TryEncodeLegacy(text) : null) ?? Encoding.UTF8.GetBytes(text);
            foreach (var key in Patterns.Encode(pair[0]))
            {
                _values.TryAdd(key, value);
                if (key is [(byte)'/', ..] && !Ascii.IsValid(key))
                    _values.TryAdd(Patterns.PercentEncode(key), value);
            }
        }

        _maxKeyLength = _values.Keys.Select(key => key.Length).DefaultIfEmpty().Max();
    }

    /// <inheritdoc cref="TextMap(string, bool)"/>
    public static TextMap Load(string file, bool isPrefix) => FileSnapshot.FindIfRecorded(file) is { } content
        ? (isPrefix ? PrefixMaps : ExactMaps).GetValue(content, _ => new TextMap(file, isPrefix))
        : new TextMap(file, isPrefix);

    /// <summary>Returns the value for a text, or null.</summary>
    public byte[]? Find(ReadOnlySpan<byte> text)
    {
        for (var length = _isPrefix ? Math.Min(text.Length, _maxKeyLength) : text.Length; length >= 0; length--)
        {
            if (_lookup.TryGetValue(text[..length], out var value))
                return value;
            if (!_isPrefix)
                break;
        }

        return null;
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
