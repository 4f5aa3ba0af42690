using System.Buffers.Text;
using System.Security.Cryptography;
using System.Text;
using System.Text.Json.Nodes;
using HaActors.Net.Model;

namespace HaActors.Host.Acme;

/// <summary>Signs ACME requests as JWS (RFC 7515) with an account's P-256 key.</summary>
internal sealed class AccountKey(string pem)
{
    /// <summary>The JWK thumbprint of the public key (RFC 7638).</summary>
    public string Thumbprint => Base64Url.EncodeToString(SHA256.HashData(Encoding.UTF8.GetBytes(ExportPublicJwk().ToJsonString())));

    /// <param name="accountUrl">Null for the request that registers the key.</param>
    /// <param name="payload">Null for POST-as-GET.</param>
    public JsonObject Sign(string url, string nonce, string? accountUrl, JsonObject? payload)
    {
        var header = new JsonObject { ["alg"] = "ES256", ["nonce"] = nonce, ["url"] = url };
        if (accountUrl is null)
            header["jwk"] = ExportPublicJwk();
        else
            header["kid"] = accountUrl;
        using var key = ImportKey();
        return CreateJws(header, payload, input => key.SignData(input, HashAlgorithmName.SHA256));
    }

    /// <summary>Binds the key to an account that the CA created beforehand (RFC 8555 section 7.3.4).</summary>
    public JsonObject SignAccountBinding(string url, string keyId, Password secret) => CreateJws(
        new JsonObject { ["alg"] = "HS256", ["kid"] = keyId, ["url"] = url },
        ExportPublicJwk(),
        input => HMACSHA256.HashData(Base64Url.DecodeFromChars(secret.Text), input));

    private static JsonObject CreateJws(JsonObject header, JsonObject? payload, Func<byte[], byte[]> sign)
    {
        var (head, body) = (Encode(header), Encode(payload));
        var signature = Base64Url.EncodeToString(sign(Encoding.ASCII.GetBytes($"{head}.{body}")));
        return new JsonObject { ["protected"] = head, ["payload"] = body, ["signature"] = signature };

        static string Encode(JsonObject? json) => Base64Url.EncodeToString(Encoding.UTF8.GetBytes(json?.ToJsonString() ?? ""));
    }

    // Keep the JSON members in this order: the key's thumbprint (RFC 7638) depends on it.
    private JsonObject ExportPublicJwk()
    {
        using var key = ImportKey();
        var point = key.ExportParameters(includePrivateParameters: false).Q;
        var (x, y) = (Base64Url.EncodeToString(point.X), Base64Url.EncodeToString(point.Y));
        return new() { ["crv"] = "P-256", ["kty"] = "EC", ["x"] = x, ["y"] = y };
    }

    private ECDsa ImportKey()
    {
        var key = ECDsa.Create();
        key.ImportFromPem(pem);
        return key;
    }
}
