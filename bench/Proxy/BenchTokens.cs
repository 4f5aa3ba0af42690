using System.Buffers.Text;
using System.Security.Cryptography;
using System.Text;
using System.Text.Json;
using HaActors.Proxy.Actions;

namespace HaActors.Bench.Proxy;

/// <summary>Signs RS256 tokens like those of an OpenID provider, and writes the scripts with which wrk sends them in turn.</summary>
internal sealed class BenchTokens : IDisposable
{
    public const string Issuer = "https://login.bench.test";

    /// <summary>A node forgets each of this many tokens before it returns, because one takes more than 1,200 bytes of its cache.</summary>
    public const int MoreThanRemembered = TokenChecks.MaxCacheBytes / 1000;

    private const string Script = """
        local requests, number = {}, FIRST
        function init()
          for token in io.lines(FILE) do
            requests[#requests + 1] = wrk.format(nil, nil, { Authorization = "Bearer " .. token })
          end
        end
        function request()
          number = number % #requests + 1
          return requests[number]
        end
        """;

    private readonly RSA _key = RSA.Create(2048);
    private readonly Dictionary<(int Count, string Proxy), long> _positions = [];
    private readonly string _folder;

    public BenchTokens(string folder)
    {
        _folder = folder;
        File.WriteAllText(KeyFile, _key.ExportSubjectPublicKeyInfoPem());
    }

    public string KeyFile => Path.Combine(_folder, "jwt.pem");

    /// <summary>Each run continues where the proxy's last one has ended, so that it does not begin with remembered tokens.</summary>
    public string FormatScript(int count, string proxy)
    {
        var file = Path.Combine(_folder, $"tokens-{count}");
        if (!File.Exists(file))
            File.WriteAllLines(file, Enumerable.Range(0, count).Select(Sign));
        return $"FILE = \"{file}\"\nFIRST = {_positions.GetValueOrDefault((count, proxy))}\n{Script}";
    }

    public void Skip(int count, string proxy, long sent) =>
        _positions[(count, proxy)] = _positions.GetValueOrDefault((count, proxy)) + sent;

    public void Dispose() => _key.Dispose();

    private static string Encode(object value) => Base64Url.EncodeToString(JsonSerializer.SerializeToUtf8Bytes(value));

    private string Sign(int number)
    {
        var now = DateTimeOffset.UtcNow.ToUnixTimeSeconds();
        var claims = new
        {
            jti = Guid.NewGuid(),
            sub = Guid.NewGuid(),
            iat = now,
            exp = now + 86_400,
            scope = "openid orders",
            customer = $"customer-{number}",
            iss = Issuer,
            aud = "shop",
        };
        var signed = $"{Encode(new { alg = "RS256", typ = "JWT", kid = "bench" })}.{Encode(claims)}";
        var signature = _key.SignData(Encoding.ASCII.GetBytes(signed), HashAlgorithmName.SHA256, RSASignaturePadding.Pkcs1);
        return $"{signed}.{Base64Url.EncodeToString(signature)}";
    }
}
