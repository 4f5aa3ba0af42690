using System.Text;
using HaActors.Net.Health;
using HaActors.Net.Model.Checks;

namespace HaActors.Net.Tests.Health.Probes;

public sealed class TlsProbeTests : IDisposable
{
    private static readonly TimeSpan TwoWeeks = TimeSpan.FromDays(14);

    private readonly TestCertificate _certificate = new(TimeSpan.FromDays(100));

    [Fact]
    public async Task Handshake_with_a_trusted_certificate_passes_with_L6OK()
    {
        using var server = Serving(_certificate);

        var result = await server.ProbeAsync(Tls(caFile: _certificate.PemFile));

        Assert.Equal((ProbeCode.L6OK, "Tls13"), (result.Code, result.Detail));
        Assert.True(result.Ok);
    }

    [Fact]
    public async Task SNI_is_sent_and_must_match_the_certificate()
    {
        using var server = Serving(_certificate);

        Assert.Equal(ProbeCode.L6OK, (await server.ProbeAsync(Tls("mail.example.org", caFile: _certificate.PemFile))).Code);
        Assert.Equal("mail.example.org", _certificate.RequestedName);

        var other = await server.ProbeAsync(Tls("www.example.org", caFile: _certificate.PemFile));
        Assert.Equal((ProbeCode.L6RSP, "the certificate is not valid for www.example.org"), (other.Code, other.Detail));
    }

    [Fact]
    public async Task Untrusted_certificate_fails_unless_verification_is_off()
    {
        using var server = Serving(_certificate);

        var strict = await server.ProbeAsync(Tls());
        Assert.Equal(ProbeCode.L6RSP, strict.Code);
        Assert.StartsWith("the certificate is not trusted: ", strict.Detail);
        Assert.Equal(ProbeCode.L6OK, (await server.ProbeAsync(Tls(verify: false))).Code);
    }

    [Fact]
    public async Task Expired_certificate_fails_the_probe_and_is_named_as_the_cause()
    {
        using var expired = new TestCertificate(TimeSpan.FromDays(-1));
        using var server = Serving(expired);

        var result = await server.ProbeAsync(Tls(caFile: expired.PemFile));

        Assert.Equal((ProbeCode.L6RSP, "the certificate has expired"), (result.Code, result.Detail));
        Assert.True(result.Certificate is { IsExpiring: true, IsVerified: true });
    }

    [Fact]
    public async Task Certificate_that_expires_soon_gives_a_warning()
    {
        using var ending = new TestCertificate(TimeSpan.FromDays(5.5));
        using var server = Serving(ending);

        var result = await server.ProbeAsync(Tls(caFile: ending.PemFile));

        Assert.Equal((ProbeCode.L6OK, "warning: the certificate expires in 5 d; Tls13"), (result.Code, result.Detail));
        Assert.Equal("the certificate expires in 5 d", result.Warning);
        Assert.True(result.Certificate!.IsExpiring);
    }

    [Fact]
    public async Task Missing_CA_file_fails_the_probe_and_the_error_names_the_file()
    {
        using var server = Serving(_certificate);

        var result = await server.ProbeAsync(Tls(caFile: "/nonexistent.pem"));

        Assert.Equal(ProbeCode.L6RSP, result.Code);
        Assert.StartsWith("ca-file /nonexistent.pem", result.Detail);
    }

    [Fact]
    public async Task Https_probe_checks_the_status_code()
    {
        using var server = new ScriptedServer(async stream =>
        {
            await using var tls = await _certificate.ServeAsync(stream);
            await tls.ReadExactlyAsync(new byte["GET / HTTP/1.1".Length]);
            await tls.WriteAsync(Encoding.ASCII.GetBytes("HTTP/1.1 503 Away\r\n\r\n"));
        });

        var result =
            await server.ProbeAsync(new HttpProbeSettings("GET", "/", null, [new(200, 399)], Tls(caFile: _certificate.PemFile).Tls));

        Assert.Equal((ProbeCode.L7STS, "HTTP/1.1 503 Away"), (result.Code, result.Detail));
    }

    [Theory]
    [InlineData(6, 1.5, 14, "")]
    [InlineData(6, 0.5, 14, "the certificate expires in less than 1 d")]
    [InlineData(90, 13.5, 14, "the certificate expires in 13 d")]
    [InlineData(90, 29.5, 30, "the certificate expires in 29 d")]
    public async Task Default_warning_period_is_shortened_for_a_short_lived_certificate(
        int lifetimeDays, double daysLeft, int periodDays, string warning)
    {
        using var certificate = new TestCertificate(TimeSpan.FromDays(daysLeft), lifetimeDays);
        using var server = Serving(certificate);

        var result = await server.ProbeAsync(new TlsProbeSettings(new TlsSettings(null, false, null, TimeSpan.FromDays(periodDays))));

        Assert.Equal((ProbeCode.L6OK, warning), (result.Code, result.Warning));
    }

    [Fact]
    public async Task Unanswered_TLS_handshake_fails_the_probe_with_L6TOUT()
    {
        using var server = ScriptedServer.SendingAndStayingOpen("");

        var result = await server.ProbeAsync(Tls(), timeoutMilliseconds: 1000);

        Assert.Equal((ProbeCode.L6TOUT, "no end of the TLS handshake within 1000 ms"), (result.Code, result.Detail));
    }

    public void Dispose() => _certificate.Dispose();

    private static TlsProbeSettings Tls(string? sni = null, bool verify = true, string? caFile = null) =>
        new(new TlsSettings(sni, verify, caFile, TwoWeeks));

    private static ScriptedServer Serving(TestCertificate certificate) => new(async stream =>
    {
        await using var tls = await certificate.ServeAsync(stream);
        await ScriptedServer.UntilClosedAsync(tls);
    });
}
