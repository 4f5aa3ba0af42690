using System.Collections.Immutable;

namespace HaActors.Net.Model;

/// <summary>What a request's JSON Web Token (RFC 7519) must satisfy, and which of its claims the servers get.</summary>
/// <param name="Audiences">The token must name one of them.</param>
public sealed record JwtSettings(string Issuer, ImmutableArray<string> Audiences)
{
    /// <summary>Null if all keys come from files.</summary>
    public KeySetSource? Source { get; init; }

    /// <summary>The keys from files.</summary>
    public ImmutableArray<JwtKey> Keys { get; init; } = [];

    /// <summary>The token must have all of them.</summary>
    public ImmutableArray<string> Scopes { get; init; } = [];

    /// <summary>Each of these claims must have one of its values.</summary>
    public ImmutableArray<ClaimValue> Claims { get; init; } = [];

    public ImmutableArray<ClaimHeader> Headers { get; init; } = [];

    public bool Equals(JwtSettings? other) => other is not null && (Issuer, Source) == (other.Issuer, other.Source)
        && Audiences.AsSpan().SequenceEqual(other.Audiences.AsSpan()) && Keys.AsSpan().SequenceEqual(other.Keys.AsSpan())
        && Scopes.AsSpan().SequenceEqual(other.Scopes.AsSpan()) && Claims.AsSpan().SequenceEqual(other.Claims.AsSpan())
        && Headers.AsSpan().SequenceEqual(other.Headers.AsSpan());

    public override int GetHashCode() => HashCode.Combine(Issuer, Source);
}

/// <summary>A value that a required claim may have.</summary>
public sealed record ClaimValue(string Claim, string Value);

/// <summary>A request header that carries a claim to the servers.</summary>
public sealed record ClaimHeader(string Name, string Claim);

/// <summary>Where the node downloads a JSON Web Key Set (RFC 7517).</summary>
/// <param name="IsIssuer">True if the URL is that of an OpenID provider, whose discovery document names the key set.</param>
public sealed record KeySetSource(string Url, bool IsIssuer)
{
    /// <summary>Lists the distinct sources of all rules and sites.</summary>
    public static HashSet<KeySetSource> List(NodeConfiguration settings)
    {
        var actions = settings.Frontends.SelectMany(frontend => frontend.Http?.Rules ?? []).Select(rule => rule.Action)
            .Concat(settings.Backends.SelectMany(backend => backend.Http.ListActions()));
        return [.. actions.Select(action => action.KeySource).OfType<KeySetSource>()];
    }

    /// <summary>Leaves out the query, which may hold a secret.</summary>
    public override string ToString() => Url.Split('?')[0];
}

/// <summary>A key that verifies tokens.</summary>
/// <param name="Id">Its <c>kid</c>; empty if it has none, so that it applies to every token.</param>
/// <param name="Algorithm">Its <c>alg</c>; empty for all algorithms of its type.</param>
/// <param name="Material">A SubjectPublicKeyInfo or the secret, in Base64url.</param>
public sealed record JwtKey(string Id, JwtKeyType Type, string Algorithm, string Material)
{
    public override string ToString() => $"{Type} {Id}";
}

/// <summary>The type of a <see cref="JwtKey"/>. The numbers are stored.</summary>
public enum JwtKeyType
{
    Secret = 0,
    Rsa = 1,
    P256 = 2,
    P384 = 3,
    P521 = 4,
}
