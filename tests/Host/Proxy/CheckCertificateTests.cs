using System.Net;
using System.Net.Security;
using System.Net.Sockets;
using System.Security.Cryptography.X509Certificates;
using HaActors.Host.Certificates;
using HaActors.Net.Certificates;
using HaActors.Net.Health.Factory;
using HaActors.Tests.Shared;
using Microsoft.Extensions.Logging.Abstractions;

namespace HaActors.Host.Tests.Proxy;

public sealed class CheckCertificateTests
{
    [Theory]
    [InlineData("check.type = tls")]
    [InlineData("servers.s1.check.type = tls")]
    [InlineData("check.type = tls, tls.enabled = off")]
    public async Task Check_presents_the_latest_client_certificate_of_its_backend(string check)
    {
        using var ca = new TestCa();
        var own = ca.Issue("client.test");
        using var listener = new TcpListener(IPAddress.Loopback, 0);
        listener.Start();
        var settings = TestConfig.ReadValid($$"""
            {{TestConfig.Node}}
            ha.backends.app {
              servers.s1.address = "{{listener.LocalEndpoint}}"
              tls { enabled = on, verify = none, certificate = "{{own.Certificate}}", key = "{{own.Key}}" }
              {{check}}
            }
            ha.check-defaults.timeout = 1m
            """).Services;
        var backend = settings.Backends[0];
        var live = new LiveCertificates();
        var watcher = new CertificateWatcher(live, new(TimeProvider.System), TimeProvider.System, NullLogger.Instance);
        var probe = new ProbeFactory(certificates: live).Create("app", backend.CheckOf(backend.Servers[0])!, backend.Servers[0]);
        using var certificate = TestCa.SelfSigned("server.test", TimeSpan.FromDays(100));

        await AssertPresentsFileAsync();
        ca.Issue("client.test");
        watcher.Poll(settings);
        watcher.Poll(settings);
        await AssertPresentsFileAsync();

        async Task AssertPresentsFileAsync()
        {
            var probing = probe.RunAsync(default);
            using var accepted = await listener.AcceptTcpClientAsync();
            await using var tls = new SslStream(accepted.GetStream(), leaveInnerStreamOpen: false, (_, _, _, _) => true);
            await tls.AuthenticateAsServerAsync(certificate, clientCertificateRequired: true, checkCertificateRevocation: false);

            Assert.Equal(File.ReadAllText(own.Certificate).Trim(), ((X509Certificate2?)tls.RemoteCertificate)?.ExportCertificatePem());
            Assert.True((await probing).Ok);
        }
    }

    [Theory]
    [InlineData("type = imap", "no connection presents it")]
    [InlineData("type = imap, user = a, password = b", "logs in without TLS")]
    public void Certificate_or_mail_login_without_tls_is_reported(string check, string warning)
    {
        using var ca = new TestCa();
        var own = ca.Issue("client.test");
        var text = $$"""
            {{TestConfig.Node}}
            ha.backends.app { servers = ["10.0.0.1:143"], check { {{check}} } }
            ha.backends.app.tls { certificate = "{{own.Certificate}}", key = "{{own.Key}}" }
            """;

        Assert.Contains(warning, string.Concat(TestConfig.Text(text).Warnings));
        Assert.Empty(TestConfig.Text($"{text}\nha.backends.app.check.tls = starttls").Warnings);
    }
}
