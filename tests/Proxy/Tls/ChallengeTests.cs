using HaActors.Net.Certificates;
using HaActors.Net.Model.Tls;
using HaActors.Tests.Shared;

namespace HaActors.Proxy.Tests.Tls;

/// <summary>The proxy's part in ACME: responses to challenges, and certificates that change while it runs.</summary>
public sealed class ChallengeTests : IDisposable
{
    private const string Temporary = "HaActors temporary certificate";

    private readonly TestCa _ca = new();

    public void Dispose() => _ca.Dispose();

    [Theory]
    [InlineData("any.test", "known", true)]
    [InlineData("www.test", "unknown", false)]
    [InlineData("Standing.test:80", "unknown", true)]
    [InlineData("standing.test", "no/token", false)]
    public void Proxy_serves_pending_ACME_http_01_tokens_itself_and_applies_the_rules_to_other_requests(
        string host, string token, bool isChallenge)
    {
        using var site = Start(TlsTestSite.Settings(_ca.ForBind("www.test")));
        var output = site.Get("", host, $"/.well-known/acme-challenge/{token}");

        Assert.Contains(TlsTestSite.Ok, output);
        Assert.Equal(isChallenge, output.Contains($"\r\n\r\n{token}.thumbprint"));
    }

    [Theory]
    [InlineData("-servername www.test -alpn acme-tls/1", true)]
    [InlineData("-servername www.test -alpn http/1.1", false)]
    [InlineData("-servername other.test -alpn acme-tls/1", false)]
    public void ACME_challenge_certificate_is_served_only_to_tls_alpn_01_validation_handshakes(string options, bool isChallenge)
    {
        using var site = Start(TlsTestSite.Settings(TlsTestSite.Rsa(_ca, "www.test")));
        Assert.Equal(isChallenge, site.Get(options).Contains(Temporary));
    }

    [Fact]
    public void ACME_tls_alpn_01_handshake_does_not_bypass_client_certificate_authentication()
    {
        using var site = Start(
            TlsTestSite.Settings(_ca.ForBind("www.test")) with { ClientCaFile = _ca.CaFile, RequiresClientCertificate = true });
        var output = site.Get("-servername www.test -alpn acme-tls/1", "www.test");

        Assert.Contains(Temporary, output);
        Assert.DoesNotContain(TlsTestSite.Ok, output);
    }

    [Fact]
    public void Renewed_certificate_is_used_for_new_connections_without_interrupting_open_connections()
    {
        var (first, second) = (_ca.ForBind("first", "localhost"), _ca.ForBind("second", "localhost"));
        using var site = Start(TlsTestSite.Settings(first));
        using var open = site.Plane.ConnectTls(_ca);
        var renewed = CertificateFactory.Parse(new PemPair(File.ReadAllText(second.ChainFile), File.ReadAllText(second.KeyFile)));

        site.Plane.Plane.Certificates.SetRenewedFiles([new((first.ChainFile, first.Fingerprint), renewed)]);

        using var later = site.Plane.ConnectTls(_ca);
        Assert.Equal("second", later.ServerName());
        open.SendText("GET / HTTP/1.1\r\nHost: localhost\r\n\r\n");
        open.Expect(TlsTestSite.Ok);
    }

    private static TlsTestSite Start(TlsBindSettings settings)
    {
        var site = new TlsTestSite(settings);
        site.Plane.Plane.Certificates.Challenges = new ChallengeResponses(
        [
            new(AcmeSettings.Http01, "www.test", "known", "thumbprint"),
            new(AcmeSettings.Http01, "standing.test", "", "thumbprint"),
            new(AcmeSettings.TlsAlpn01, "www.test", "other", "thumbprint"),
        ]);
        return site;
    }
}
