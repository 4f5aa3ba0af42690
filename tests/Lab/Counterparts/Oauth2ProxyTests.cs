using System.Buffers.Text;
using System.Security.Cryptography;
using System.Text;
using System.Text.Json;
using HaActors.Lab.Tests.Manual;
using HaActors.Tests.Shared;
using static HaActors.Lab.Tests.Counterparts.CounterpartSite;

namespace HaActors.Lab.Tests.Counterparts;

[Collection(LabCollection.Name)]
[Trait("Tier", "Release")]
public sealed class Oauth2ProxyTests
{
    private const string Issuer = "http://127.0.0.1:8080", Site = "https://app.example.com";

    // The provider, which logs everyone in, and the application, which echoes the path and the user.
    private const string StandIn = """
        import http.server, json, sys, urllib.parse as url
        class Handler(http.server.BaseHTTPRequestHandler):
            def do_GET(self):
                self.rfile.read(int(self.headers.get("Content-Length", 0)))
                query = dict(url.parse_qsl(url.urlparse(self.path).query))
                document = json.loads(sys.argv[1]).get(self.path)
                self.send_response(302 if "state" in query else 200)
                if "state" in query:
                    self.send_header("Location", query["redirect_uri"] + "?" + url.urlencode({"code": "c", "state": query["state"]}))
                self.send_header("Content-Type", "application/json")
                self.end_headers()
                self.wfile.write((json.dumps(document) if document else f"{self.path} {self.headers['X-Auth-Request-Email']}").encode())
            do_POST = do_GET
        http.server.ThreadingHTTPServer(("127.0.0.1", 8080), Handler).serve_forever()
        """;

    [Fact]
    public void Guide_covers_the_login_the_refresh_of_a_split_cookie_and_the_logout()
    {
        using var site = new CounterpartSite();
        using var ca = new TestCa();
        using var provider = Start("provider", "python3", "-c", StandIn, CreateProviderDocuments());
        Await("RSA", () => Browse($"{Issuer}/keys"));
        var guide = HowToPage.All.Single(page => page.Name == "logins").Section("OpenID Connect");
        var settings = Write("oauth2.toml", guide.Blocks("toml").Single().Replace("https://login.example.com", Issuer));
        using var login = Start("oauth2", Installed("oauth2-proxy"), "--config", settings, "--cookie-refresh=2s", "--trusted-ip=127.0.0.9");
        var issued = ca.Issue("app.example.com");
        var tls = $$"""ha.site-defaults { certificate = "{{issued.Certificate}}", key = "{{issued.Key}}" }""";
        Programs.Start(guide.Configuration.Replace("10.0.0.21", "127.0.0.1") + tls, site.Node);
        Await("^up up up$", () => Column(site.Node, "lb", "state"));

        Await($"{Issuer}/authorize", () => Browse($"{Site}/private", "-H", "X-Real-IP: 127.0.0.9"));
        Assert.Equal("/office None", Browse($"{Site}/office", "--interface", "127.0.0.9", "-H", "X-Auth-Request-Email: eve@example.com"));
        Assert.Equal("/group%2Fname?a=1&b=2 ann@example.com", Browse($"{Site}/group%2Fname?a=1&b=2", "-L"));
        Await("(?is)^HTTP/2 200.*set-cookie: _oauth2_proxy_1=.*/later ann@example.com", () => Browse($"{Site}/later", "-i"));
        Browse($"{Site}/oauth2/sign_out");
        Assert.Contains($"{Issuer}/authorize", Browse($"{Site}/private"));

        Assert.Single(LogOf("oauth2").Split('\n'), line => line.Contains("[AuthSuccess]", StringComparison.Ordinal));
        Assert.DoesNotContain("/private HTTP", LogOf("provider"));
    }

    private static string Browse(string url, params string[] options) => Run(
    [
        "curl", "-ksS", "--noproxy", "*", "--resolve", "app.example.com:443:127.0.0.1", "-b", PathOf("cookies"), "-c", PathOf("cookies"),
        .. options, url,
    ]);

    private static string CreateProviderDocuments()
    {
        using var key = RSA.Create(2048);
        var claims = new { iss = Issuer, aud = "app", sub = "ann", email = "ann@example.com", exp = uint.MaxValue };
        var signed = $"{Encode(new { alg = "RS256" })}.{Encode(claims)}";
        var signature = key.SignData(Encoding.ASCII.GetBytes(signed), HashAlgorithmName.SHA256, RSASignaturePadding.Pkcs1);
        var modulus = Base64Url.EncodeToString(key.ExportParameters(includePrivateParameters: false).Modulus);
        // The long access token makes oauth2-proxy split its cookie.
        return $$"""
            {
              "/.well-known/openid-configuration": {
                "issuer": "{{Issuer}}", "authorization_endpoint": "{{Issuer}}/authorize", "token_endpoint": "{{Issuer}}/token",
                "jwks_uri": "{{Issuer}}/keys"
              },
              "/keys": { "keys": [{ "kty": "RSA", "e": "AQAB", "n": "{{modulus}}" }] },
              "/token": {
                "access_token": "{{Base64Url.EncodeToString(RandomNumberGenerator.GetBytes(2400))}}", "token_type": "Bearer",
                "refresh_token": "r", "expires_in": 3600, "id_token": "{{signed}}.{{Base64Url.EncodeToString(signature)}}"
              }
            }
            """;

        static string Encode(object value) => Base64Url.EncodeToString(JsonSerializer.SerializeToUtf8Bytes(value));
    }
}
