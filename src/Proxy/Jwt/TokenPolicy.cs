using System.Text;
using HaActors.Net.Model;

namespace HaActors.Proxy.Jwt;

/// <summary>Compares the claims of tokens with <see cref="JwtSettings"/>. Allocates nothing.</summary>
internal sealed class TokenPolicy(JwtSettings settings)
{
    /// <summary>By how much the issuer's clock may differ.</summary>
    public const int SkewSeconds = 60;

    private readonly byte[] _issuer = Encoding.UTF8.GetBytes(settings.Issuer);
    private readonly byte[][] _audiences = [.. settings.Audiences.Select(Encoding.UTF8.GetBytes)];
    private readonly byte[][] _scopes = [.. settings.Scopes.Select(Encoding.UTF8.GetBytes)];

    private readonly (byte[] Name, byte[][] Values)[] _claims =
    [
        .. from required in settings.Claims
           group Encoding.UTF8.GetBytes(required.Value) by required.Claim into values
           select (Encoding.UTF8.GetBytes(values.Key), values.ToArray()),
    ];

    public JwtSettings Settings => settings;

    /// <summary>True for the claims that list scopes, as words of a text or as an array.</summary>
    public static bool IsScopeClaim(ReadOnlySpan<byte> name) => name.SequenceEqual("scope"u8) || name.SequenceEqual("scp"u8);

    /// <summary>Checks the issuer, the audience and the times.</summary>
    /// <param name="now">In Unix seconds.</param>
    public TokenFault Validate(SignedToken token, long now)
    {
        if (!token.Claims.Find("iss"u8).Text.SequenceEqual(_issuer))
            return TokenFault.WrongIssuer;
        if (!ContainsAny(token.Claims.Find("aud"u8), _audiences, splitsWords: false))
            return TokenFault.WrongAudience;
        if (token.Expires is not { } expires)
            return TokenFault.NoExpiry;
        if (Math.Floor(expires) <= now - SkewSeconds)
            return TokenFault.Expired;
        return token.NotBefore > now + SkewSeconds ? TokenFault.NotYetValid : TokenFault.None;
    }

    /// <summary>True if a token has the required scopes and claims.</summary>
    public bool Authorizes(ClaimSet claims)
    {
        foreach (var scope in _scopes)
        {
            if (!claims.Find("scope"u8).Contains(scope, splitsWords: true) && !claims.Find("scp"u8).Contains(scope, splitsWords: true))
                return false;
        }

        foreach (var (name, values) in _claims)
        {
            if (!ContainsAny(claims.Find(name), values, IsScopeClaim(name)))
                return false;
        }

        return true;
    }

    private static bool ContainsAny(Claim claim, byte[][] values, bool splitsWords)
    {
        foreach (var value in values)
        {
            if (claim.Contains(value, splitsWords))
                return true;
        }

        return false;
    }
}
