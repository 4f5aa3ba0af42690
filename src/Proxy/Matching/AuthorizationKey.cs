using System.Text;

namespace HaActors.Proxy.Matching;

/// <summary>
/// Gives the spellings of one <c>Authorization</c> value the same key. Its scheme is case-insensitive, and any number of spaces may follow
/// it (RFC 9110 section 11.4).
/// </summary>
internal static class AuthorizationKey
{
    public static bool IsHeader(ReadOnlySpan<byte> name) => Ascii.EqualsIgnoreCase(name, "authorization"u8);

    /// <summary>True for the schemes whose usual spelling is the normal one.</summary>
    public static bool HasCommonScheme(ReadOnlySpan<byte> value)
    {
        var scheme = value[..Math.Max(0, value.IndexOfAny(" \t"u8))];
        return Ascii.EqualsIgnoreCase(scheme, "bearer"u8) || Ascii.EqualsIgnoreCase(scheme, "basic"u8);
    }

    /// <summary>Rewrites a value in place to the form <c>Bearer TOKEN</c>. One without a scheme is not changed.</summary>
    public static Span<byte> Normalize(Span<byte> value)
    {
        var end = value.IndexOfAny(" \t"u8);
        if (end <= 0)
            return value;
        Ascii.ToUpperInPlace(value[..1], out _);
        Ascii.ToLowerInPlace(value[1..end], out _);
        var credentials = value[end..].TrimStart(" \t"u8);
        value[end] = (byte)' ';
        credentials.CopyTo(value[(end + 1)..]);
        return value[..(end + 1 + credentials.Length)];
    }
}
