using System.Numerics;

namespace HaActors.Net.Wire.Http1;

/// <summary>
/// The normalized path and query of a request. It is computed when the first rule reads the path, so a frontend
/// without such rules does no extra work and forwards every path unchanged.
/// </summary>
internal sealed class NormalizedTarget
{
    private byte[] _buffer = [];        // grows to the longest target that needed it, and is then reused
    private int _pathLength;
    private int _length;
    private bool _isLoaded;

    /// <summary>False if the target needed no normalization. <see cref="Path"/> and <see cref="Url"/> are only valid if true.</summary>
    public bool Differs { get; private set; }

    /// <summary>
    /// True if the path had dot segments. The server then receives the normalized <see cref="Path"/>. Servers disagree about dot segments,
    /// and one that does not resolve them would serve <c>/admin/../public</c> from below <c>/admin</c> after the rules have allowed
    /// <c>/public</c>.
    /// </summary>
    public bool HasDotSegments { get; private set; }

    /// <summary>
    /// True if servers disagree about the object that the path names, so that <see cref="Path"/> may name another one. That is a path with
    /// dot segments and with characters that only some servers take for separators, such as <c>/files/a%2F..%2Fb</c>.
    /// </summary>
    public bool IsAmbiguous { get; private set; }

    public ReadOnlySpan<byte> Path => _buffer.AsSpan(0, _pathLength);

    /// <summary>The path with the query.</summary>
    public ReadOnlySpan<byte> Url => _buffer.AsSpan(0, _length);

    /// <summary>Prepares for another target.</summary>
    public void Reset() => _isLoaded = Differs = HasDotSegments = IsAmbiguous = false;

    /// <summary>Lets the server receive the path as it was sent, although it has been read.</summary>
    public void KeepDotSegments() => HasDotSegments = IsAmbiguous = false;

    /// <summary>Normalizes the target, unless that has been done since the last <see cref="Reset"/>.</summary>
    public void Load(ReadOnlySpan<byte> path, ReadOnlySpan<byte> query)
    {
        if (_isLoaded)
            return;
        _isLoaded = true;
        Differs = UriNormalizer.MayNeedNormalizing(path, query);
        if (!Differs)
            return;
        if (_buffer.Length < path.Length + query.Length)
            _buffer = new byte[BitOperations.RoundUpToPowerOf2((uint)(path.Length + query.Length))];
        _pathLength = UriNormalizer.NormalizePath(path, _buffer, out var hasDotSegments);
        _length = _pathLength + UriNormalizer.NormalizeQuery(query, _buffer.AsSpan(_pathLength));
        HasDotSegments = hasDotSegments;
        IsAmbiguous = hasDotSegments && HasDisputedSeparator(path);
    }

    private static bool HasDisputedSeparator(ReadOnlySpan<byte> path)
    {
        for (var i = 0; i < path.Length; i++)
        {
            if (path[i..] is [(byte)'\\' or (byte)';', ..] or [(byte)'/', (byte)'/', ..])
                return true;
            if (path[i..] is [(byte)'%', var high, var low, ..]
                && ((char)high, (char)(low | 0x20)) is ('2', 'f') or ('3', 'b') or ('5', 'c'))
            {
                return true;
            }
        }

        return false;
    }
}
