using System.Buffers;
using System.Buffers.Text;
using System.Globalization;
using System.Text;
using System.Text.Json;
using HaActors.Net.Model;

namespace HaActors.Proxy.Jwt;

/// <summary>A JWT in the compact form of a JWS (RFC 7515 section 7.1). Keys and URLs in its header are ignored.</summary>
internal sealed class SignedToken
{
    /// <summary>In bytes.</summary>
    public const int MaxLength = 16 * 1024;

    private static readonly SearchValues<byte> Alphabet =
        SearchValues.Create("ABCDEFGHIJKLMNOPQRSTUVWXYZabcdefghijklmnopqrstuvwxyz0123456789-_."u8);

    public required byte[] Text { get; init; }

    public required JwtAlgorithm Algorithm { get; init; }

    /// <summary>Null if the token names no key.</summary>
    public required string? KeyId { get; init; }

    public required ClaimSet Claims { get; init; }

    /// <summary>In Unix seconds; null if the claim is missing.</summary>
    public double? Expires { get; private init; }

    /// <summary>The later of <c>nbf</c> and <c>iat</c>, in Unix seconds.</summary>
    public double NotBefore { get; private init; }

    /// <summary>The key that has verified the signature, or null.</summary>
    public JwtKey? Signer { get; set; }

    public ReadOnlySpan<byte> SignedPart => Text.AsSpan(0, Text.AsSpan().LastIndexOf((byte)'.'));

    /// <summary>Returns null if the text is malformed, or needs an algorithm or extension that is not supported.</summary>
    public static SignedToken? Parse(ReadOnlySpan<byte> text)
    {
        // The decoder would skip white space and padding.
        if (text.Length > MaxLength || text.ContainsAnyExcept(Alphabet) || text.Count((byte)'.') != 2)
            return null;
        var (first, last) = (text.IndexOf((byte)'.'), text.LastIndexOf((byte)'.'));
        Span<byte> buffer = stackalloc byte[Base64Url.GetMaxDecodedLength(text.Length)];
        if (Decode(text[(last + 1)..], buffer).IsEmpty
            || ClaimSet.Parse(Decode(text[..first], buffer)) is not { } header || !IsSupported(header)
            || JwtAlgorithm.Find(header.Find("alg"u8).Text) is not { } algorithm
            || ClaimSet.Parse(Decode(text[(first + 1)..last], buffer)) is not { } claims || !HasValidTypes(claims)
            || !TryReadTime(claims.Find("exp"u8), out var expires) || !TryReadTime(claims.Find("nbf"u8), out var notBefore)
            || !TryReadTime(claims.Find("iat"u8), out var issued))
        {
            return null;
        }

        return new SignedToken
        {
            Text = text.ToArray(),
            Algorithm = algorithm,
            KeyId = header.Find("kid"u8) is { Exists: true } id ? Encoding.UTF8.GetString(id.Text) : null,
            Claims = claims,
            Expires = expires,
            NotBefore = Math.Max(notBefore ?? 0, issued ?? 0),
        };
    }

    public byte[] ReadSignature() => Base64Url.DecodeFromUtf8(Text.AsSpan(SignedPart.Length + 1));

    /// <summary>Returns nothing for an invalid text.</summary>
    private static Span<byte> Decode(ReadOnlySpan<byte> text, Span<byte> buffer) =>
        Base64Url.DecodeFromUtf8(text, buffer, out _, out var length) == OperationStatus.Done ? buffer[..length] : default;

    // No extension is known, so none may be critical. The other two change what the payload means.
    private static bool IsSupported(ClaimSet header) => IsStringOrMissing(header.Find("kid"u8))
        && !header.Find("crit"u8).Exists && !header.Find("b64"u8).Exists && !header.Find("zip"u8).Exists;

    // RFC 7519 section 4.1.
    private static bool HasValidTypes(ClaimSet claims)
    {
        foreach (var audience in claims.Find("aud"u8))
        {
            if (!audience.IsString)
                return false;
        }

        return IsStringOrMissing(claims.Find("iss"u8)) && IsStringOrMissing(claims.Find("sub"u8))
            && IsStringOrMissing(claims.Find("jti"u8));
    }

    private static bool IsStringOrMissing(Claim claim) => claim.IsString || !claim.Exists;

    private static bool TryReadTime(Claim claim, out double? seconds)
    {
        seconds = claim.Type == JsonTokenType.Number ? double.Parse(claim.Text, NumberStyles.Float, CultureInfo.InvariantCulture) : null;
        return seconds is { } number ? double.IsFinite(number) : !claim.Exists;
    }
}
