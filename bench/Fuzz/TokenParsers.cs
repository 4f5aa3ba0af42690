using System.Buffers.Text;
using System.Text;
using System.Text.Json;
using HaActors.Net.Model;
using HaActors.Net.Wire.Http1;
using HaActors.Proxy.Jwt;

namespace HaActors.Bench.Fuzz;

/// <summary>Fuzz targets for JSON Web Tokens and their key sets.</summary>
internal static class TokenParsers
{
    private const string JsonTokens = "{|}|[|]|:|,|\"|\\|\\u0061|\\ud800|null|true|-0|1e999|0.5|\"\"|\"a\":|.";

    private const string Header = """{"alg":"ES256","kid":"k1"}""";

    private const string Claims = """{"iss":"i","aud":["a","b"],"exp":2000,"nbf":1,"sub":"s\u00e4","r":{"s":[1,"x,y",{}]},"scope":"a b"}""";

    // The point is the generator of P-256.
    private const string KeySet = """
        {"keys":[{"kty":"EC","crv":"P-256","kid":"k1","use":"sig","key_ops":["verify"],"alg":"ES256",
        "x":"axfR8uEsQkf4vOblY6RA8ncDfYEt6zOg9KE5RdiYwpY","y":"T-NC4v4af5uO5-tKfA-eFivOM1drMV7Oy7ZAaDe_UfU"}]}
        """;

    private const string SecretSet =
        """{"keys":[{"kty":"oct","k":"AAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAA"},{"kty":"RSA","n":"3w"}]}""";

    private static readonly JsonDocumentOptions Strict = new() { AllowDuplicateProperties = false };

    private static readonly TokenPolicy Policy = new(new JwtSettings("i", ["a"]) { Scopes = ["b"], Claims = [new("r.s", "1")] });

    public static IEnumerable<FuzzTarget> All =>
    [
        CreateTarget("jwt", FuzzToken, ".|=|-|_|e30|bnVsbA", $"{Encode(Header)}.{Encode(Claims)}.AAAA", $"{Encode(Header)}.e30.AA"),
        CreateTarget("jwt-claims", FuzzClaims, $"{JsonTokens}|\"exp\":|\"aud\":|\"iat\":", Claims, "{}"),
        CreateTarget("jwks", FuzzKeySet, $"{JsonTokens}|\"RSA\"|\"e\":\"AQAB\",|\"P-384\"", KeySet, SecretSet),
    ];

    private static FuzzTarget CreateTarget(string name, FuzzTarget.Parser parse, string tokens, params string[] samples) =>
        new(name, [.. samples.Select(Encoding.UTF8.GetBytes)], [.. tokens.Split('|').Select(Encoding.UTF8.GetBytes)], parse)
        {
            MaxLength = 1024,
        };

    private static string Encode(string json) => Base64Url.EncodeToString(Encoding.UTF8.GetBytes(json));

    private static long FuzzToken(Span<byte> text)
    {
        if (SignedToken.Parse(text) is not { } token)
            return -1;
        // A signature has one spelling.
        Invariant.Require(text.EndsWith(Base64Url.EncodeToUtf8(token.ReadSignature())));
        return (token.Claims.EndOf(0) * 100) + ((int)Policy.Validate(token, now: 1000) * 2) + (Policy.Authorizes(token.Claims) ? 1 : 0);
    }

    /// <summary>What the parser accepts must mean the same to the platform's parser, as it may to a server.</summary>
    private static long FuzzClaims(Span<byte> json)
    {
        if (ClaimSet.Parse(json) is not { } claims)
            return -1;
        foreach (var member in JsonElement.Parse(json, Strict).EnumerateObject())
        {
            var claim = claims.Find(Encoding.UTF8.GetBytes(member.Name));
            Invariant.Require(claim.Exists && claim.IsString == (member.Value.ValueKind == JsonValueKind.String));
            Invariant.Require(!claim.IsString || member.Value.ValueEquals(claim.Text));
            var writer = new HeadWriter(new byte[3 * json.Length]);
            Invariant.Require(claim.TryWrite(ref writer) == writer.Length > 0 && !writer.Overflowed);
        }

        return FuzzToken(Encoding.ASCII.GetBytes($"{Encode(Header)}.{Base64Url.EncodeToString(json)}.AA"));
    }

    private static long FuzzKeySet(Span<byte> json)
    {
        try
        {
            return KeySetParser.ParseSet(json.ToArray(), allowsSecrets: true).Sum(key => 1000 + (100 * (int)key.Type) + key.Id.Length);
        }
        catch (FormatException error)
        {
            return -error.Message.Length;
        }
    }
}
