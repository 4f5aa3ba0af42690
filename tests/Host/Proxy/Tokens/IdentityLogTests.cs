using System.Text.Json;
using HaActors.Proxy.Log;
using HaActors.Proxy.Matching;
using HaActors.Tests.Shared;
using Microsoft.AspNetCore.Http;

namespace HaActors.Host.Tests.Proxy.Tokens;

public sealed class IdentityLogTests : TokenSiteTest
{
    private const string Acme = "'sub':'ann','customer':'acme'", Forged = "X-Customer: forged";
    private const string Fields = "log-fields { customer = \"%[jwt(customer)]\" }";

    private readonly SessionLog _log;
    private readonly string _file;

    public IdentityLogTests()
        : this(new SessionLog(sink: null))
    {
    }

    private IdentityLogTests(SessionLog log)
        : base(log)
    {
        _log = log;
        _file = Files.Write("access.log", "");
        var sink = new FileSink(File.OpenHandle(_file, FileMode.Append, FileAccess.Write, FileShare.ReadWrite));
        log.Configure(sink, sample: 1, new AddressMask(8, 48));
    }

    protected override void CleanUp()
    {
        _log.Dispose();
        base.CleanUp();
    }

    [Fact]
    public async Task Admitted_and_refused_requests_have_their_site_and_only_the_verified_identity()
    {
        const string paths = "paths { \"/admin\".jwt.scopes = a, \"/open\".jwt = off, \"/closed\".rate-limit = \"0/1h\" }";
        const string format = "%ST %site %{+M}user %[hdr(X-Customer)] %[hdr(X-Customer),upper] %[hdr(A)] %hr %hs";
        const string captures = "capture-request-headers = [X-Customer, A], capture-response-headers = [B]";
        Configure(
            $"\"a.test\" {{ {Api}, {Fields}, rate-limit = \"1/1h by %[jwt(customer)]\", {paths} }}",
            $"ha.frontend-defaults {{ log-format = \"{format}\", {captures} }}");

        foreach (var path in new[] { "/?h=B:b", "/", "/admin", "/open", "/closed" })
            await GetAsync($"a.test{path}", Forged, "A: a", Issuer.Bearer(Acme));
        await GetAsync("a.test/", Forged, "A: a");

        string[] expected =
        [
            "200 a.test - - - a {|a} {} customer=\"\"",
            "200 a.test ann acme ACME a {acme|a} {b} customer=\"acme\"",
            "401 a.test - - - a {|a} {} customer=\"\"",
            "403 a.test ann acme ACME a {acme|a} {} customer=\"acme\"",
            "429 a.test - - - a {|a} {} customer=\"\"",
            "429 a.test ann acme ACME a {acme|a} {} customer=\"acme\"",
        ];
        Assert.Equal(expected, ReadLines().Order(StringComparer.Ordinal));
    }

    [Theory]
    [InlineData(200, "200 a.test ann ann")]
    [InlineData(401, "401 a.test - -")]
    public async Task Login_service_names_the_user(int status, string expected)
    {
        await using var service = new TestServer(context =>
        {
            context.Response.StatusCode = status;
            context.Response.Headers.Append("Remote-User", "ann");
            return Task.CompletedTask;
        });
        Configure(
            $"\"a.test\" {{ to = @A, forward-auth = \"http://{service.Endpoint}/\" }}",
            "ha.frontend-defaults.log-format = \"%ST %site %{+M}user %[hdr(Remote-User)]\"");

        await GetAsync("a.test/", "Remote-User: forged");

        Assert.Equal([expected], ReadLines());
    }

    [Fact]
    public async Task Redirect_to_HTTPS_has_no_forged_header()
    {
        using var ca = new TestCa();
        Configure(
            $"\"a.test\" {{ {Api}, https = on, certificate = \"{ca.Issue("a.test").Certificate}\" }}",
            $"ha.frontend-defaults.log-format = \"%ST %[hdr(X-Customer)]\", ha.frontends.sites-https.bind = \"{TlsEndpoint}\"");

        await GetAsync("a.test/", Forged);

        Assert.Equal(["308 -"], ReadLines());
    }

    [Theory]
    [InlineData("json")]
    [InlineData("{\\\"status\\\":%ST}")]
    public async Task JSON_has_the_fields_as_members_whatever_the_client_sends(string format)
    {
        Configure(
            $"\"a.test\" {{ {Api}, {Fields}, paths.\"*.x\".log-fields {{ ip = \"%[src]\", none = \"%[jwt(none)]\" }} }}",
            $"ha.frontend-defaults.log-format = \"{format}\"");

        await GetAsync($"a.test/a.x?{new string('"', 2000)}", Issuer.Bearer("'sub':'a\\nb','customer':'\\\"ü\\n'"));

        var line = JsonElement.Parse(Assert.Single(ReadLines()));
        Assert.Equal(("\"ü%0A", "127.0.0.0"), (line.GetProperty("customer").GetString(), line.GetProperty("ip").GetString()));
        Assert.False(line.TryGetProperty("none", out _));
    }

    [Theory]
    [InlineData("")]
    [InlineData("combined")]
    public async Task Text_formats_end_with_the_fields(string format)
    {
        Configure($"\"a.test\" {{ {Api}, {Fields} }}", $"ha.frontend-defaults.log-format = \"{format}\"");

        await GetAsync("a.test/", Issuer.Bearer("'customer':'a\\\" b'"));

        Assert.EndsWith("\" customer=\"a#22 b\"", Assert.Single(ReadLines()));
    }

    [Theory]
    [InlineData("user = \"%[src]\"", "has already")]
    [InlineData("\"a b\" = x", "must be a name")]
    [InlineData("a = \"%[jwt]\"", "expected jwt(CLAIM)")]
    [InlineData("a = [x]", "must be a text")]
    public void Invalid_field_is_refused(string field, string reason) =>
        Assert.Contains(reason, TestConfig.ReadSingleError(TextOf($"\"a.test\" {{ to = @A, log-fields {{ {field} }} }}")).Rule);

    private string[] ReadLines()
    {
        Plane.RunOnEveryLoop((_, _) => { });
        _log.Dispose();
        return File.ReadAllLines(_file);
    }
}
