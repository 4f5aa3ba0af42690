using System.Buffers.Text;
using System.Security.Cryptography;
using System.Text;
using HaActors.Tests.Shared;

namespace HaActors.Host.Tests.Proxy.Tokens;

/// <summary>The key and the action <c>jwt</c>, with keys in files.</summary>
public sealed class JwtTests : TokenSiteTest
{
    private const string Realm = "Bearer realm=\"Restricted\"";

    [Fact]
    public async Task Refusals_follow_RFC_6750()
    {
        Configure($"\"a.test\" {{ {Api}, paths.\"/orders\".jwt.scopes = [read, write] }}");
        var valid = Issuer.Bearer();

        Assert.Equal("A /", (await GetAsync("a.test/", valid.Replace("Bearer", "bearer "))).Summary);
        Assert.Equal($"401 {Realm}", await RefuseAsync("/"));
        Assert.Equal($"401 {Realm}", await RefuseAsync("/", Alice));
        Assert.StartsWith($"401 {Realm}, error=\"invalid_token\"", await RefuseAsync("/", valid[..^4]));
        Assert.StartsWith($"400 {Realm}, error=\"invalid_request\"", await RefuseAsync("/", valid, valid));
        Assert.StartsWith($"400 {Realm}, error=\"invalid_request\"", await RefuseAsync("/?access_token=x", valid));
        Assert.Matches("^403 .* error=\"insufficient_scope\".* scope=\"read write\"$", await RefuseAsync("/orders", valid));
        Assert.Single(A.Requests);
    }

    [Fact]
    public async Task Error_file_gets_the_challenge()
    {
        var page = Files.Write("401.http", "HTTP/1.1 401 Unauthorized\nContent-Length: 3\n\nown");
        Configure($"\"a.test\" {{ {Api}, backend.error-files.401 = \"{page}\" }}");

        var reply = await GetAsync("a.test/");

        Assert.Equal(("own", Realm), (reply.Body, reply["WWW-Authenticate"]));
    }

    [Theory]
    [InlineData("scopes = [a, b]", "'scope':'b c a'", 200)]
    [InlineData("scopes = [a, b]", "'scp':['a','b']", 200)]
    [InlineData("scopes = [a, b]", "'scope':'a bc'", 403)]
    [InlineData("claims.realm.roles = [x, admin]", "'realm':{'roles':['user','admin']}", 200)]
    [InlineData("claims.realm.roles = admin", "'realm':{'roles':['admin,user']}", 403)]
    [InlineData("claims { \"https://a.test/x.plan\" = 2, ok = true }", "'https://a.test/x':{'plan':2},'ok':true", 200)]
    [InlineData("claims { plan = 2, ok = true }", "'plan':2", 403)]
    public async Task Path_requires_scopes_and_claims_in_each_of_its_spellings(string keys, string claims, int status)
    {
        Configure($"\"a.test\" {{ {Api}, paths.\"/admin\".jwt {{ {keys} }} }}");

        Assert.Equal(200, await StatusAsync("a.test/", Issuer.Bearer(claims)));
        foreach (var path in new[] { "/admin", "/x/../admin/a", "/%61dmin", "/ADMIN", "//admin" })
            Assert.Equal(status, await StatusAsync($"a.test{path}", Issuer.Bearer(claims)));
    }

    [Theory]
    [InlineData("'customer':'acme'", "acme")]
    [InlineData("'customer':['a,b',7,{},'c']", "a%2Cb,7,c")]
    [InlineData("'customer':' a\\r\\nX-Admin: 1'", "%20a%0D%0AX-Admin: 1")]
    [InlineData("'customer':null", null)]
    public async Task Server_gets_only_the_verified_header(string claims, string? expected)
    {
        Configure($"\"a.test\" {{ {Api}, paths {{ \"/open\".jwt = off, \"*.css\" {{ to = @A, jwt = \"\" }} }} }}");

        foreach (var path in new[] { "/", "/open", "/a.css" })
            await GetAsync($"a.test{path}", "X-Customer: eve", "X_Customer: eve", path == "/" ? Issuer.Bearer(claims) : "");

        Assert.Equal([expected, null, null], A.Requests.Select(request => request.Headers.GetValueOrDefault("X-Customer")));
        Assert.DoesNotContain(A.Requests, request => request.Headers.ContainsKey("X_Customer"));
    }

    [Theory]
    [InlineData("'roles':['user','banned']", "403")]
    [InlineData("'scope':'read test'", "403")]
    [InlineData("'roles':['user'],'plan':'Gold'", "gold")]
    [InlineData("'roles':[]", "")]
    public async Task Rules_read_claims(string claims, string expected)
    {
        const string rules = "\"deny if { jwt(roles) banned } or { jwt(scope) test }\", \"set-header X-Plan %[jwt(plan),lower]\"";
        Configure($"\"a.test\" {{ {Api}, rules = [{rules}] }}");

        var status = await StatusAsync("a.test/", Issuer.Bearer(claims), "X_Plan: forged");

        Assert.Equal(expected, status == 200 ? A.Requests.Single().Headers["X-Plan"] : $"{status}");
    }

    [Fact]
    public async Task Cache_does_not_share_a_response_even_if_the_token_is_removed()
    {
        Configure($"\"a.test\" {{ {Api}, cache.default-max-age = 1m, request-headers.Authorization = \"\" }}");

        await GetAsync("a.test/", Issuer.Bearer("'customer':'a'"));
        await GetAsync("a.test/", Issuer.Bearer("'customer':'b'"));

        Assert.Equal(["a", "b"], A.Requests.Select(request => request.Headers["X-Customer"]));
    }

    [Fact]
    public async Task Action_of_a_frontend_accepts_PEM_and_a_secret()
    {
        var secret = new string('s', 32);
        var keys = $"keys {Files.Write("key.pem", Issuer.Pem)} secret-file {Files.Write("secret", $"{secret}\n")}";
        var rule = $"jwt issuer {TestIssuer.Url} audience x audience shop {keys} claim sub ann header X-User sub unless {{ path /open }}";
        Configure("\"a.test\".to = @A", $"ha.frontends.sites-http.rules = [\"{rule}\"]");
        var signed = $"{TestIssuer.Encode("{'alg':'HS256'}")}.{TestIssuer.Encode(TestIssuer.Claims())}";
        var mac = Base64Url.EncodeToString(HMACSHA256.HashData(Encoding.ASCII.GetBytes(secret), Encoding.ASCII.GetBytes(signed)));

        Assert.Equal(200, await StatusAsync("a.test/", Issuer.Bearer()));
        Assert.Equal(200, await StatusAsync("a.test/", $"Authorization: Bearer {signed}.{mac}"));
        Assert.Equal(200, await StatusAsync("a.test/open", "X-User: eve"));
        Assert.Equal(403, await StatusAsync("a.test/", Issuer.Bearer("'sub':'bob'")));
        Assert.Equal(401, await StatusAsync("a.test/", $"Authorization: Bearer {signed}.{mac[..20]}"));
        Assert.Equal(["ann", "ann", null], A.Requests.Select(request => request.Headers.GetValueOrDefault("X-User")));
    }

    [Fact]
    public async Task Guard_of_an_index_applies_to_its_folder()
    {
        var root = Path.GetDirectoryName(Files.Write("www/index.html", "secret"))!;
        File.SetUnixFileMode(Files.Folder, File.GetUnixFileMode(root));
        var guard = Api.Replace("to = @A", "rate-limit = \"1/1h by %[jwt(sub)]\"");
        Configure($"\"a.test\" {{ root = \"{root}\", paths.\"/index.html\" {{ {guard} }} }}");

        Assert.Equal(401, await StatusAsync("a.test/"));
        Assert.Equal("secret", (await GetAsync("a.test/", Issuer.Bearer())).Summary);
        Assert.Equal(429, await StatusAsync("a.test/", Issuer.Bearer()));
    }

    [Fact]
    public async Task Site_completes_the_defaults_or_turns_them_off()
    {
        var defaults = $"ha.site-defaults.jwt {{ issuer = \"{TestIssuer.Url}\", keys = \"{KeyFile}\" }}";
        Configure("\"a.test\" { to = @A, jwt.audience = shop }, \"b.test\" { to = @A, jwt = off }", defaults);

        Assert.Equal(401, await StatusAsync("a.test/"));
        Assert.Equal(200, await StatusAsync("a.test/", Issuer.Bearer()));
        Assert.Equal(200, await StatusAsync("b.test/"));
    }

    [Theory]
    [InlineData("jwt { }", "must be given")]
    [InlineData("jwt = on", "must be off, or a block")]
    [InlineData("jwt = \"\"", "would admit everyone")]
    [InlineData("jwt.issuer = \"https://i.test\"", "must be given")]
    [InlineData("jwt { issuer = \"http://i.test\", audience = a }", "must be an HTTPS URL")]
    [InlineData("@API, jwt.keys = \"http://i.test/keys\"", "must be an HTTPS URL")]
    [InlineData("@API, jwt.keys = \"@USERS\"", "has no usable key")]
    [InlineData("@API, jwt.secret-file = \"/dev/null\"", "at least 32 bytes")]
    [InlineData("@API, jwt.secret-file = \"@KEYS\"", "holds a key, not a secret")]
    [InlineData("@API, jwt.scope = a", "unknown key")]
    [InlineData("@API, jwt.scopes = [\"a b\"]", "one word")]
    [InlineData("@API, jwt.scopes = [a, ${?HA_UNSET}]", "could admit more clients")]
    [InlineData("@API, jwt.claims.role = ${?HA_UNSET}", "could admit more clients")]
    [InlineData("@API, jwt.claims.role = []", "must be a value")]
    [InlineData("@API, jwt.headers.Authorization = sub", "cannot carry a claim")]
    [InlineData("@API, password-file = \"@USERS\"", "one Authorization header")]
    [InlineData("paths.\"/a\".jwt = off", "guards nothing")]
    [InlineData("rules = [\"jwt issuer https://i.test\"]", "jwt issuer TEXT audience TEXT")]
    public void Invalid_setting_is_refused(string keys, string reason)
    {
        var text = TextOf($"\"a.test\" {{ to = @A, {keys.Replace("@API", Api).Replace("@KEYS", KeyFile)} }}");

        Assert.Contains(reason, TestConfig.ReadSingleError(text).Rule);
    }

    private async Task<string> RefuseAsync(string target, params string[] headers)
    {
        var reply = await GetAsync($"a.test{target}", headers);
        return $"{reply.Status} {reply["WWW-Authenticate"]}";
    }
}
