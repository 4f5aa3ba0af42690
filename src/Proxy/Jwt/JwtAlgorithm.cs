using System.Security.Cryptography;
using System.Text;
using HaActors.Net.Model;

namespace HaActors.Proxy.Jwt;

/// <summary>A signature algorithm of RFC 7518 section 3.1.</summary>
/// <param name="Padding">Null unless the key is an RSA key.</param>
internal sealed record JwtAlgorithm(string Name, JwtKeyType KeyType, HashAlgorithmName Hash, RSASignaturePadding? Padding = null)
{
    private static readonly JwtAlgorithm[] All =
    [
        new("RS256", JwtKeyType.Rsa, HashAlgorithmName.SHA256, RSASignaturePadding.Pkcs1),
        new("RS384", JwtKeyType.Rsa, HashAlgorithmName.SHA384, RSASignaturePadding.Pkcs1),
        new("RS512", JwtKeyType.Rsa, HashAlgorithmName.SHA512, RSASignaturePadding.Pkcs1),
        new("PS256", JwtKeyType.Rsa, HashAlgorithmName.SHA256, RSASignaturePadding.Pss),
        new("PS384", JwtKeyType.Rsa, HashAlgorithmName.SHA384, RSASignaturePadding.Pss),
        new("PS512", JwtKeyType.Rsa, HashAlgorithmName.SHA512, RSASignaturePadding.Pss),
        new("ES256", JwtKeyType.P256, HashAlgorithmName.SHA256),
        new("ES384", JwtKeyType.P384, HashAlgorithmName.SHA384),
        new("ES512", JwtKeyType.P521, HashAlgorithmName.SHA512),
        new("HS256", JwtKeyType.Secret, HashAlgorithmName.SHA256),
        new("HS384", JwtKeyType.Secret, HashAlgorithmName.SHA384),
        new("HS512", JwtKeyType.Secret, HashAlgorithmName.SHA512),
    ];

    /// <summary>Returns null for any other name, such as <c>none</c>.</summary>
    public static JwtAlgorithm? Find(ReadOnlySpan<byte> name)
    {
        foreach (var algorithm in All)
        {
            if (Ascii.Equals(name, algorithm.Name))
                return algorithm;
        }

        return null;
    }

    /// <summary>The key decides, so that a token cannot turn a public key into a secret (RFC 8725 section 3.1).</summary>
    public bool Fits(JwtKey key) => key.Type == KeyType && (key.Algorithm.Length == 0 || key.Algorithm == Name);
}
