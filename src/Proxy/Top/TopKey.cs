using System.Diagnostics.CodeAnalysis;
using System.Runtime.CompilerServices;

namespace HaActors.Proxy.Top;

/// <summary>A host name with a path or a client's address, truncated to a fixed size.</summary>
internal struct TopKey
{
    public const int MaxLength = 126;

    private const int MaxHostLength = 80;

    private InlineBuffer _bytes;
    private byte _hostLength;
    private byte _length;

    /// <summary>The host and then the subject.</summary>
    [UnscopedRef]
    public readonly ReadOnlySpan<byte> Bytes => _bytes[.._length];

    [UnscopedRef]
    public readonly ReadOnlySpan<byte> Host => _bytes[.._hostLength];

    [UnscopedRef]
    public readonly ReadOnlySpan<byte> Subject => _bytes[_hostLength.._length];

    public void Set(scoped ReadOnlySpan<byte> host, scoped ReadOnlySpan<byte> subject)
    {
        _hostLength = (byte)Math.Min(host.Length, MaxHostLength);
        _length = (byte)Math.Min(_hostLength + subject.Length, MaxLength);
        host[.._hostLength].CopyTo(_bytes);
        subject[..(_length - _hostLength)].CopyTo(_bytes[_hostLength..]);
    }

    /// <summary>Omits the query, path parameters and a fragment, because they can hold credentials.</summary>
    public void SetPath(scoped ReadOnlySpan<byte> host, scoped ReadOnlySpan<byte> path) =>
        Set(host, path.IndexOfAny("?;#"u8) is >= 0 and var end ? path[..end] : path);

    public readonly bool Matches(in TopKey other) => _hostLength == other._hostLength && Bytes.SequenceEqual(other.Bytes);

    [InlineArray(MaxLength)]
    private struct InlineBuffer
    {
        private byte _first;
    }
}
