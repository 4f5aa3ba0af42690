using System.Net;
using System.Net.Security;
using System.Net.Sockets;
using HaActors.Net.Model;
using HaActors.Net.Model.Tls;
using HaActors.Net.Traffic.Stats;
using HaActors.Tests.Shared;
using static HaActors.Proxy.Tests.Tls.TlsTestSite;

namespace HaActors.Proxy.Tests.Tls;

/// <summary>admin.test and everything below it need a client certificate; www.test does not.</summary>
public sealed class ClientAuthTests : IDisposable
{
    private const string Misdirected = "HTTP/1.1 421";

    private readonly TestCa _authority = new();
    private readonly TlsBindSettings _settings;
    private readonly IssuedCertificate _alice;

    public ClientAuthTests()
    {
        _alice = _authority.Issue("alice");
        _settings = Settings(_authority.ForBind("www.test", "admin.test")) with
        {
            ClientAuthByName = [new(["admin.test", "*.admin.test"], new(_authority.CaFile, IsRequired: true))],
        };
    }

    private string Session => Path.Combine(_authority.Folder, "session");

    public void Dispose() => _authority.Dispose();

    [Theory]
    [InlineData("-tls1_2")]
    [InlineData("-tls1_3")]
    public void Client_certificate_is_required_only_for_the_configured_SNI_names(string version)
    {
        using var site = new TlsTestSite(_settings);
        using var otherCa = new TestCa();
        Assert.Contains(Ok, site.Get($"{version} -servername www.test", "www.test"));
        Assert.Contains(Ok, site.Get($"{version} -servername admin.test {With(_alice)}", "admin.test"));
        Assert.Contains(Ok, site.Get($"{version} -servername admin.test {With(_alice)}", "www.test"));
        AssertHandshakeFails(site.Get($"{version} -servername ADMIN.test.", "admin.test"));
        AssertHandshakeFails(site.Get($"{version} -servername a.b.admin.test {With(otherCa.Issue("mallory"))}", "admin.test"));
    }

    [Theory]
    [InlineData("-servername www.test", "admin.test", "/")]
    [InlineData("-servername www.test", "ADMIN.test.:443", "/")]
    [InlineData("-servername www.test", "www.test,admin.test", "/")]
    [InlineData("-servername www.test", "www.test", "https://admin.test/")]
    [InlineData("-noservername", "x.admin.test", "/")]
    public void Host_that_requires_a_client_certificate_gets_421_under_another_SNI_name(string name, string host, string target)
    {
        using var site = new TlsTestSite(_settings);
        Assert.Contains(Misdirected, site.Get(name, host, target));
    }

    [Fact]
    public async Task Http2_authority_that_requires_a_client_certificate_is_refused_under_another_SNI_name()
    {
        using var site = new TlsTestSite(_settings);
        using var certificate = _authority.ForClient();

        async Task<HttpStatusCode> GetAsync(string serverName)
        {
            using var handler = new SocketsHttpHandler
            {
                ConnectCallback = (_, _) => new(site.Plane.ConnectTls(_authority, serverName, options =>
                {
                    options.ApplicationProtocols = [SslApplicationProtocol.Http2];
                    options.ClientCertificates = [certificate];
                })),
            };
            using var client = new HttpClient(handler)
            {
                DefaultRequestVersion = HttpVersion.Version20,
                DefaultVersionPolicy = HttpVersionPolicy.RequestVersionExact,
            };
            using var response = await client.GetAsync("https://admin.test/");
            return response.StatusCode;
        }

        Assert.Equal(HttpStatusCode.OK, await GetAsync("admin.test"));
        Assert.Equal(HttpStatusCode.MisdirectedRequest, await GetAsync("www.test"));
    }

    [Fact]
    public void Client_certificate_from_one_CA_gives_no_access_to_hosts_that_require_another_CA()
    {
        using var otherCa = new TestCa();
        using var site = new TlsTestSite(_settings with { ClientCaFile = otherCa.CaFile, RequiresClientCertificate = true });
        var bob = With(otherCa.Issue("bob"));
        Assert.Contains(Ok, site.Get($"-servername www.test {bob}", "www.test"));
        Assert.Contains(Misdirected, site.Get($"-servername www.test {bob}", "admin.test"));
        Assert.Contains(Misdirected, site.Get($"-servername admin.test {With(_alice)}", "www.test"));
    }

    [Theory]
    [InlineData("-tls1_2")]
    [InlineData("-tls1_3")]
    public void Session_of_a_public_host_cannot_be_resumed_for_a_host_that_requires_a_client_certificate(string version)
    {
        using var site = new TlsTestSite(_settings);
        Assert.Contains(Ok, site.Get($"{version} -servername www.test -sess_out {Session}", "www.test"));
        AssertHandshakeFails(site.Get($"{version} -servername admin.test -sess_in {Session}", "admin.test"));
        var resumed = site.Get($"{version} -servername www.test -sess_in {Session}", "admin.test");
        Assert.Contains("Reused, ", resumed);
        Assert.Contains(Misdirected, resumed);
    }

    [Theory]
    [InlineData("-tls1_2")]
    [InlineData("-tls1_3")]
    public void Revoked_client_certificate_is_refused_even_with_a_session_ticket(string version)
    {
        var auth = new ClientAuthSettings(_authority.CaFile, IsRequired: true, _authority.Revoke());
        var settings = _settings with { ClientAuthByName = [new(["admin.test"], auth)] };
        using var site = new TlsTestSite(settings);
        var options = $"{version} -servername admin.test";
        Assert.Contains(Ok, site.Get($"{options} {With(_alice)} -sess_out {Session}", "admin.test"));
        Assert.Contains(Ok, site.Get($"{options} -sess_in {Session}", "admin.test"));

        _authority.Revoke(_alice);
        site.Reload(settings);
        Assert.Contains("certificate revoked", site.Get($"{options} {With(_alice)} -sess_in {Session}", "admin.test"));
        Assert.Contains(Ok, site.Get($"{options} {With(_authority.Issue("bob"))}", "admin.test"));
    }

    [Fact]
    public void Session_ticket_cannot_be_used_after_the_client_certificate_expires()
    {
        using var site = new TlsTestSite(_settings);
        // On a busy machine the certificate may expire before the first handshake; then try a longer one.
        Assert.Contains([2, 10, 25], seconds =>
        {
            var certificate = With(_authority.Issue("brief", validFor: TimeSpan.FromSeconds(seconds)));
            return site.Get($"-servername admin.test {certificate} -sess_out {Session}", "admin.test").Contains(Ok);
        });
        ProxyFixture.WaitUntil(
            () => Task.Delay(250).Wait(ProxyFixture.TestTimeout)
                && site.Get($"-servername admin.test -sess_in {Session}").Contains("certificate required"),
            "a full handshake");
    }

    [Fact]
    public void Open_connection_gets_421_after_a_reload_requires_a_client_certificate_for_its_host()
    {
        using var site = new TlsTestSite(_settings with { ClientAuthByName = [] });
        using var client = site.Plane.ConnectTls(_authority, "admin.test");
        site.Reload(_settings);
        client.SendText("GET / HTTP/1.1\r\nHost: admin.test\r\n\r\n");
        client.Expect(Misdirected);
    }

    /// <summary>A ClientHello that arrives after inspect-timeout leads to the default backend, whatever name it has.</summary>
    [Fact]
    public void ClientHello_for_a_public_host_sent_after_the_inspect_delay_cannot_reach_a_default_backend_that_requires_mTLS()
    {
        var tls = _settings with
        {
            ClientCaFile = _authority.CaFile,
            RequiresClientCertificate = true,
            ClientAuthByName = [new(["www.test"], new(null, IsRequired: false))],
        };
        using var plane = new ProxyFixture(loops: 1, tls: tls);
        var listener = plane.Listen();
        plane.UseServers(listener);
        plane.Plane.OpenFrontend(
            plane.Frontend with { ServerNames = [new("www.test", "public")], InspectTimeout = TimeSpan.FromMilliseconds(10) });
        using var client = new SslStream(new NetworkStream(plane.Connect(), ownsSocket: true), false, (_, _, _, _) => true);
        ProxyFixture.WaitUntil(() => plane.Plane.ListSessions(new(), 1) is [{ Age.TotalMilliseconds: > 200 }], "the end of the inspection");

        _ = Record.Exception(() => client.AuthenticateAsClient("www.test"));
        ProxyFixture.WaitUntil(() => plane.OutcomeCount(SessionOutcome.HandshakeFailed) == 1, "the refusal");
        Assert.False(listener.Poll(0, SelectMode.SelectRead));
    }

    [Fact]
    public void Server_with_a_revoked_certificate_is_not_used()
    {
        var issued = _authority.Issue("localhost");
        using var server = new TlsTestSite(Settings(new TlsCertificate(issued.Certificate, issued.Key, ["localhost"], "")));
        using var plane = new ProxyFixture(loops: 1, http: new HttpSettings());

        void AssertResponse(string crlFile, string fingerprint, string expected)
        {
            plane.Plane.ReplacePool(new ServerPool("app", BalanceAlgorithm.RoundRobin, [new PoolServer("s1", server.Plane.Endpoint, 100)])
            {
                Http = new HttpPoolSettings { ServerClose = true },
                Tls = new TlsServerSettings("localhost", true, _authority.CaFile) { CrlFile = crlFile, CaFingerprint = fingerprint },
            });
            plane.Plane.RunOnEveryLoop((_, _) => { });
            using var client = plane.Connect();
            client.SendText("GET / HTTP/1.1\r\nHost: a\r\n\r\n");
            client.Expect(expected);
        }

        AssertResponse(_authority.Revoke(), "empty", Ok);
        AssertResponse(_authority.Revoke(issued), "revoked", "HTTP/1.1 503");
        Assert.Contains("certificate revoked", plane.Server("s1").HandshakeFault);
    }

    private static string With(IssuedCertificate certificate) => $"-cert {certificate.Certificate} -key {certificate.Key}";

    private static void AssertHandshakeFails(string output)
    {
        Assert.Contains("SSL alert number", output);
        Assert.DoesNotContain("HTTP/1.1 ", output);
    }
}
