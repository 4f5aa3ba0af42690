using System.Buffers;
using System.Text;
using HaActors.Net.Model.Tls;

namespace HaActors.Net.Certificates;

/// <summary>One ACME challenge. Its response is the key authorization (RFC 8555 section 8.1).</summary>
/// <param name="Token">For HTTP-01, an empty token matches any token that is requested for the name.</param>
/// <param name="Thumbprint">Identifies the account's key (RFC 7638).</param>
public sealed record Challenge(string Type, string Name, string Token, string Thumbprint)
{
    public string KeyAuthorization() => $"{Token}.{Thumbprint}";
}

/// <summary>The responses to open HTTP-01 and TLS-ALPN-01 challenges. Immutable; lookups do not allocate.</summary>
public sealed class ChallengeResponses(IReadOnlyCollection<Challenge> challenges)
{
    private const int MaxTokenLength = 128;

    private static readonly SearchValues<byte> Base64Url =
        SearchValues.Create("ABCDEFGHIJKLMNOPQRSTUVWXYZabcdefghijklmnopqrstuvwxyz0123456789-_"u8);

    private readonly (Challenge Challenge, byte[] Thumbprint)[] _http =
        [.. challenges.Where(each => each.Type == AcmeSettings.Http01).Select(each => (each, Encoding.ASCII.GetBytes(each.Thumbprint)))];

    private readonly (string Name, (byte[] Certificate, byte[] Key) Response)[] _tls =
    [
        .. challenges.Where(each => each.Type == AcmeSettings.TlsAlpn01)
            .Select(each => (each.Name, CertificateFactory.ForChallenge(each.Name, each.KeyAuthorization()))),
    ];

    public IReadOnlyCollection<Challenge> Challenges { get; } = challenges;

    /// <summary>The complete ALPN list that a CA sends during TLS-ALPN-01 validation, with its length prefix.</summary>
    internal static ReadOnlySpan<byte> Protocols => "\u000aacme-tls/1"u8;

    private static ReadOnlySpan<byte> PathPrefix => "/.well-known/acme-challenge/"u8;

    public static bool IsToken(ReadOnlySpan<byte> text) => text.Length is > 0 and <= MaxTokenLength && !text.ContainsAnyExcept(Base64Url);

    /// <summary>
    /// Finds the HTTP-01 challenge for a request. Returns false for all other requests, so that a server behind the proxy can run its own
    /// ACME client.
    /// </summary>
    internal bool TryFindHttpChallenge(
        ReadOnlySpan<byte> host, ReadOnlySpan<byte> path, out ReadOnlySpan<byte> token, out byte[] thumbprint)
    {
        token = path.StartsWith(PathPrefix) ? path[PathPrefix.Length..] : default;
        thumbprint = [];
        if (!IsToken(token))
            return false;
        var name = host.IndexOf((byte)':') is >= 0 and var colon ? host[..colon] : host;
        foreach (var (challenge, own) in _http)
        {
            thumbprint = own;
            if (challenge.Token.Length > 0 ? Ascii.Equals(token, challenge.Token) : Ascii.EqualsIgnoreCase(name, challenge.Name))
                return true;
        }

        return false;
    }

    internal (byte[] Certificate, byte[] Key)? FindTls(ReadOnlySpan<byte> serverName)
    {
        foreach (var (name, response) in _tls)
        {
            if (Ascii.EqualsIgnoreCase(serverName, name))
                return response;
        }

        return null;
    }
}
