using System.Buffers.Text;
using System.Collections.Immutable;
using System.Security.Cryptography;
using System.Text;
using HaActors.Net.Model;
using HaActors.Proxy.Jwt;

namespace HaActors.Host.Tests.Proxy.Tokens;

/// <summary>Signs tokens with one ES256 key. In its arguments, single quotes stand for double quotes.</summary>
internal sealed class TestIssuer(string keyId = "k1") : IDisposable
{
    public const string Url = "https://login.test";

    private readonly ECDsa _key = ECDsa.Create(ECCurve.NamedCurves.nistP256);

    public static KeySetSource Source => new(Url, IsIssuer: true);

    public static long Now => DateTimeOffset.UtcNow.ToUnixTimeSeconds();

    public string Pem => _key.ExportSubjectPublicKeyInfoPem();

    private string Jwk
    {
        get
        {
            var point = _key.ExportParameters(includePrivateParameters: false).Q;
            var (x, y) = (Base64Url.EncodeToString(point.X), Base64Url.EncodeToString(point.Y));
            return $$"""{"kty":"EC","crv":"P-256","kid":"{{keyId}}","x":"{{x}}","y":"{{y}}"}""";
        }
    }

    public static string KeySetOf(params TestIssuer[] issuers) => $$"""{"keys":[{{string.Join(',', issuers.Select(each => each.Jwk))}}]}""";

    public static ImmutableArray<JwtKey> KeysOf(params TestIssuer[] issuers) =>
        KeySetParser.ParseSet(Encoding.UTF8.GetBytes(KeySetOf(issuers)), allowsSecrets: false);

    public static string Encode(string json) => Base64Url.EncodeToString(Encoding.UTF8.GetBytes(json.Replace('\'', '"')));

    /// <summary>Returns the payload of a valid token for the audience "shop".</summary>
    public static string Claims(string more = "'sub':'ann'") => $"{{'iss':'{Url}','aud':'shop','exp':{Now + 3600},{more}}}";

    public string Sign(string payload, string? header = null)
    {
        var signed = $"{Encode(header ?? $"{{'alg':'ES256','kid':'{keyId}'}}")}.{Encode(payload)}";
        return $"{signed}.{Base64Url.EncodeToString(_key.SignData(Encoding.ASCII.GetBytes(signed), HashAlgorithmName.SHA256))}";
    }

    /// <summary>Returns the header line with a valid token.</summary>
    public string Bearer(string claims = "'sub':'ann'") => $"Authorization: Bearer {Sign(Claims(claims))}";

    public void Dispose() => _key.Dispose();
}
