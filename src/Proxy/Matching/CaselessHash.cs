namespace HaActors.Proxy.Matching;

/// <summary>
/// A hash that ignores the case of ASCII letters. It runs from the last byte to the first, so one pass yields the hash of every suffix.
/// Different texts may collide, so the caller must still compare the texts when hashes match. Use it only for tables with keys from the
/// configuration.
/// </summary>
internal static class CaselessHash
{
    /// <summary>The hash of the empty text.</summary>
    public const ulong Empty = 0xcbf29ce484222325;      // the offset basis and prime of 64-bit FNV-1a

    private const ulong Prime = 0x100000001b3;

    public static ulong Compute(ReadOnlySpan<byte> text)
    {
        var hash = Empty;
        for (var i = text.Length - 1; i >= 0; i--)
            hash = Prepend(text[i], hash);
        return hash;
    }

    /// <summary>Returns the hash of a character followed by the text that has the given hash.</summary>
    public static ulong Prepend(byte character, ulong hash) => (hash ^ (byte)(character | 0x20)) * Prime;
}
