using System.Buffers.Text;
using System.Collections.Immutable;
using System.Security.Cryptography;
using System.Security.Cryptography.X509Certificates;
using System.Text;
using System.Text.Json;
using HaActors.Net.Model;
using HaActors.Net.Traffic;

namespace HaActors.Proxy.Jwt;

/// <summary>Reads keys from a JSON Web Key Set (RFC 7517), PEM or a secret. Each method throws FormatException for bad input.</summary>
internal static class KeySetParser
{
    public const string UsableKeys = "RSA with 2048-8192 bits, or ECDSA with P-256, P-384 or P-521";

    // RFC 7518 sections 3.2 and 3.3. Longer RSA keys take too long to verify.
    private const int MinSecretLength = 32, MinRsaBits = 2048, MaxRsaBits = 8192;

    // A set must fit into one entry of a replicated table.
    private const int MaxTotalLength = 48_000;

    private static readonly JsonDocumentOptions Strict = new() { AllowDuplicateProperties = false };

    /// <summary>Returns the keys for signatures in a fixed order. Others are skipped, as RFC 7517 section 5 asks.</summary>
    /// <param name="allowsSecrets">False for a download, which anyone can read.</param>
    public static ImmutableArray<JwtKey> ParseSet(ReadOnlyMemory<byte> json, bool allowsSecrets)
    {
        using var document = ParseJson(json);
        if (!document.RootElement.TryGetProperty("keys", out var list) || list.ValueKind != JsonValueKind.Array)
            throw new FormatException("it has no array \"keys\", so it is not a JSON Web Key Set");
        if (list.GetArrayLength() > KeySet.MaxKeys)
            throw new FormatException($"it has more than {KeySet.MaxKeys} keys");
        ImmutableArray<JwtKey> keys =
        [
            .. list.EnumerateArray().Select(TryRead).OfType<JwtKey>().Where(key => allowsSecrets || key.Type != JwtKeyType.Secret)
                .OrderBy(key => $"{key.Id} {key.Algorithm} {key.Material}", StringComparer.Ordinal),
        ];
        return keys.Sum(key => key.Id.Length + key.Material.Length) <= MaxTotalLength
            ? keys
            : throw new FormatException($"its keys have more than {MaxTotalLength} bytes");
    }

    /// <summary>Returns the <c>jwks_uri</c> of an OpenID provider's discovery document.</summary>
    public static string ParseDiscovery(ReadOnlyMemory<byte> json, string issuer)
    {
        using var document = ParseJson(json);
        // OpenID Connect Discovery 1.0, section 4.3.
        if (GetText(document.RootElement, "issuer") is var named && named != issuer)
            throw new FormatException($"the discovery document names the issuer \"{named}\", and the two must be identical");
        return GetText(document.RootElement, "jwks_uri") is var url && JwtSyntax.IsHttpsUrl(url)
            ? url
            : throw new FormatException("the discovery document has no jwks_uri with HTTPS");
    }

    /// <summary>Reads a key set, or public keys and certificates in PEM. At least one key must be usable.</summary>
    public static ImmutableArray<JwtKey> ParseFile(byte[] content)
    {
        var text = Encoding.UTF8.GetString(content).TrimStart('\uFEFF');
        var keys = text.TrimStart().StartsWith('{') ? ParseSet(content, allowsSecrets: true) : ParsePem(text);
        return keys.IsEmpty ? throw new FormatException($"it has no usable key: {UsableKeys}, in PEM or a JSON Web Key Set") : keys;
    }

    /// <summary>The secret is the content without its last line break.</summary>
    public static JwtKey ParseSecret(ReadOnlySpan<byte> content)
    {
        if (content.EndsWith("\n"u8))
            content = content[..^(content.EndsWith("\r\n"u8) ? 2 : 1)];
        if (content.IndexOf("-----BEGIN "u8) >= 0 || content.IndexOf("\"kty\""u8) >= 0)
            throw new FormatException("it holds a key, not a secret; name it with keys");
        return content.Length >= MinSecretLength
            ? CreateSecret(content)
            : throw new FormatException($"the secret must have at least {MinSecretLength} bytes");
    }

    private static JwtKey CreateSecret(ReadOnlySpan<byte> secret) => new("", JwtKeyType.Secret, "", Base64Url.EncodeToString(secret));

    private static JsonDocument ParseJson(ReadOnlyMemory<byte> json)
    {
        try
        {
            var document = JsonDocument.Parse(json.Span.StartsWith("\uFEFF"u8) ? json[3..] : json, Strict);
            if (document.RootElement.ValueKind == JsonValueKind.Object)
                return document;
            document.Dispose();
            throw new FormatException("it is not a JSON object");
        }
        catch (Exception error) when (error is JsonException or InvalidOperationException)
        {
            throw new FormatException("it is not valid JSON", error);
        }
    }

    private static ImmutableArray<JwtKey> ParsePem(string text)
    {
        var keys = ImmutableArray.CreateBuilder<JwtKey>();
        for (; PemEncoding.TryFind(text, out var block); text = text[block.Location.End..])
        {
            var label = text[block.Label];
            if (label.Contains("PRIVATE", StringComparison.Ordinal))
                throw new FormatException("it holds a private key, which the nodes do not need; extract the public key");
            if (TryReadPem(label, Convert.FromBase64String(text[block.Base64Data])) is { } key)
                keys.Add(key);
        }

        return keys.Count <= KeySet.MaxKeys ? keys.ToImmutable() : throw new FormatException($"it has more than {KeySet.MaxKeys} keys");
    }

    private static JwtKey? TryReadPem(string label, byte[] der)
    {
        try
        {
            if (label == "RSA PUBLIC KEY")
            {
                using var rsa = RSA.Create();
                rsa.ImportRSAPublicKey(der, out _);
                return Export(rsa);
            }

            using var certificate = label == "CERTIFICATE" ? X509CertificateLoader.LoadCertificate(der) : null;
            var key = certificate?.PublicKey ?? PublicKey.CreateFromSubjectPublicKeyInfo(der, out _);
            using var imported = (AsymmetricAlgorithm?)key.GetRSAPublicKey() ?? key.GetECDsaPublicKey();
            return Export(imported);
        }
        catch (Exception error) when (error is CryptographicException or NotSupportedException)
        {
            return null;
        }
    }

    private static JwtKey? TryRead(JsonElement jwk)
    {
        try
        {
            if (!IsForVerification(jwk) || ReadMaterial(jwk) is not { } key)
                return null;
            key = key with { Id = GetText(jwk, "kid"), Algorithm = GetText(jwk, "alg") };
            return key.Algorithm.Length == 0 || JwtAlgorithm.Find(Encoding.UTF8.GetBytes(key.Algorithm))?.Fits(key) == true ? key : null;
        }
        catch (Exception error) when (error is CryptographicException or FormatException or InvalidOperationException or ArgumentException)
        {
            return null;
        }
    }

    private static bool IsForVerification(JsonElement jwk) => GetText(jwk, "use") is "" or "sig"
        && (!jwk.TryGetProperty("key_ops", out var operations) || operations.EnumerateArray().Any(each => each.ValueEquals("verify")));

    private static JwtKey? ReadMaterial(JsonElement jwk)
    {
        var type = GetText(jwk, "kty");
        if (type == "oct")
            return GetBytes(jwk, "k") is { Length: >= MinSecretLength } secret ? CreateSecret(secret) : null;
        using AsymmetricAlgorithm? key = (type, GetText(jwk, "crv")) switch
        {
            ("RSA", _) => RSA.Create(new RSAParameters { Modulus = GetNumber(jwk, "n"), Exponent = GetNumber(jwk, "e") }),
            ("EC", "P-256") => ImportPoint(jwk, ECCurve.NamedCurves.nistP256),
            ("EC", "P-384") => ImportPoint(jwk, ECCurve.NamedCurves.nistP384),
            ("EC", "P-521") => ImportPoint(jwk, ECCurve.NamedCurves.nistP521),
            _ => null,
        };
        return Export(key);
    }

    // Some providers omit leading zeros.
    private static ECDsa ImportPoint(JsonElement jwk, ECCurve curve)
    {
        var (x, y) = (GetBytes(jwk, "x"), GetBytes(jwk, "y"));
        var length = Math.Max(x.Length, y.Length);
        var point = new ECPoint { X = [.. new byte[length - x.Length], .. x], Y = [.. new byte[length - y.Length], .. y] };
        return ECDsa.Create(new ECParameters { Curve = curve, Q = point });
    }

    private static JwtKey? Export(AsymmetricAlgorithm? key)
    {
        var type = key switch
        {
            // With the exponent 1, anyone could sign. A long one takes as long to verify as a private key takes to sign.
            RSA { KeySize: >= MinRsaBits and <= MaxRsaBits } rsa
                when rsa.ExportParameters(false).Exponent is { Length: <= 4 } and not [1] => JwtKeyType.Rsa,
            ECDsa curve => FindCurve(curve.ExportParameters(false).Curve.Oid?.Value),
            _ => null,
        };
        return type is null ? null : new JwtKey("", type.Value, "", Base64Url.EncodeToString(key!.ExportSubjectPublicKeyInfo()));
    }

    // RFC 5480 section 2.1.1.1.
    private static JwtKeyType? FindCurve(string? oid) => oid switch
    {
        "1.2.840.10045.3.1.7" => JwtKeyType.P256,
        "1.3.132.0.34" => JwtKeyType.P384,
        "1.3.132.0.35" => JwtKeyType.P521,
        _ => null,
    };

    private static string GetText(JsonElement parent, string name)
    {
        try
        {
            return parent.TryGetProperty(name, out var value) ? value.GetString() ?? "" : "";
        }
        catch (InvalidOperationException error)
        {
            throw new FormatException($"{name} is not a text", error);
        }
    }

    private static byte[] GetBytes(JsonElement jwk, string name) =>
        Base64Url.DecodeFromChars(GetText(jwk, name)) is [_, ..] bytes ? bytes : throw new FormatException($"{name} is missing");

    private static byte[] GetNumber(JsonElement jwk, string name) =>
        GetBytes(jwk, name).AsSpan().TrimStart((byte)0) is [_, ..] digits ? digits.ToArray() : throw new FormatException($"{name} is 0");
}
