using HaActors.Net.Model.Checks;
using HaActors.Net.Model.Tls;
using HaActors.Tests.Shared;

namespace HaActors.Import.Tests;

/// <summary>Import of servers that HAProxy connects to with TLS.</summary>
public sealed class HaproxyServerTlsTests : IDisposable
{
    private readonly TestCa _ca = new();

    public void Dispose() => _ca.Dispose();

    [Fact]
    public void Ssl_options_become_the_tls_block_of_the_backend()
    {
        var issued = _ca.Issue("proxy.test");
        var bundle = Path.Combine(_ca.Folder, "bundle");
        File.WriteAllText(bundle, File.ReadAllText(issued.Certificate) + "\n" + File.ReadAllText(issued.Key));
        var import = ImportRun.Of(haproxy: $"""
            backend app
                default-server ssl verify required ca-file {_ca.CaFile} sni str(www.example.org)
                server s1 10.0.10.4:443 alpn http/1.1,h2 crt {bundle} ssl-min-ver TLSv1.3 ciphers ALL
                server s2 10.0.10.5:443 alpn http/1.1,h2 crt {bundle} ssl-min-ver TLSv1.3 ciphers ALL
            """);

        var tls = Assert.Single(import.AssertValid().Backends).Tls!;
        Assert.Equal(("www.example.org", true, _ca.CaFile, TlsVersion.Tls13), (tls.Sni, tls.Verify, tls.CaFile, tls.Minimum));
        Assert.Equal(("http/1.1", bundle), (Assert.Single(tls.Protocols), tls.Certificate!.ChainFile));
        Assert.Empty(import.Warnings);
    }

    [Fact]
    public void Check_presents_the_certificate_of_a_server_whose_traffic_has_no_tls()
    {
        var issued = _ca.Issue("proxy.test");
        File.AppendAllText(issued.Certificate, "\n" + File.ReadAllText(issued.Key));

        var import = ImportRun.Of(haproxy: $"backend app\nserver s1 10.0.10.4:443 check check-ssl verify none crt {issued.Certificate}");

        var backend = Assert.Single(import.AssertValid().Backends);
        Assert.Null(backend.Tls);
        Assert.NotNull(backend.Check!.ClientCertificate);
        Assert.Empty(import.Warnings);
    }

    [Theory]
    [InlineData("", "ssl verify none check", typeof(TlsProbeSettings))]
    [InlineData("option httpchk GET /", "ssl verify none check", typeof(HttpProbeSettings))]
    [InlineData("option httpchk POST /grpc.health.v1.Health/Check", "ssl verify none check", typeof(GrpcProbeSettings))]
    [InlineData("option redis-check", "ssl verify none check", typeof(RedisProbeSettings))]
    [InlineData("", "ssl verify none check port 80", typeof(TcpProbeSettings))]
    [InlineData("", "ssl verify none check no-check-ssl", typeof(TcpProbeSettings))]
    [InlineData("", "check check-ssl verify none", typeof(TlsProbeSettings))]
    public void Health_check_inherits_the_server_tls_setting_unless_overridden(string option, string options, Type probe)
    {
        var import = ImportRun.Of(haproxy: $"""
            backend app
                {option}
                server s1 10.0.10.4:443 {options}
            """);

        var backend = Assert.Single(import.AssertValid().Backends);
        Assert.Empty(import.Warnings);
        Assert.Equal(options.StartsWith("ssl", StringComparison.Ordinal), backend.Tls is { Verify: false });
        var found = backend.Check!.Probe;
        Assert.IsType(probe, found);
        if (found is TlsProbeSettings tls)
            Assert.False(tls.Tls.Verify);
        if (found is HttpProbeSettings http)
            Assert.NotNull(http.Tls);
        if (found is GrpcProbeSettings grpc)
            Assert.NotNull(grpc.Tls);
        if (found is RedisProbeSettings redis)
            Assert.NotNull(redis.Tls);
    }

    [Fact]
    public void Check_sni_option_is_imported_separately_from_sni()
    {
        var import = ImportRun.Of(haproxy: """
            backend app
                server s1 10.0.10.4:443 ssl verify none sni str(www.example.org) check check-sni check.example.org
            """);

        var backend = Assert.Single(import.AssertValid().Backends);
        Assert.Equal(
            ("www.example.org", "check.example.org"), (backend.Tls!.Sni, Assert.IsType<TlsProbeSettings>(backend.Check!.Probe).Tls.Sni));
    }

    [Theory]
    [InlineData("ssl verify none sni req.hdr(host)", "server s1 … sni req.hdr(host): not imported: set a fixed name in tls.sni.")]
    [InlineData("ssl verify required", "server s1 … ssl: the certificate must now match the server's address or tls.sni.")]
    [InlineData(
        "ssl verify required sni str(a.test) verifyhost b.test",
        "server s1 … sni a.test: the server's certificate must match this SNI name, not b.test.")]
    [InlineData("ssl verify none alpn h2\n    server s2 10.0.10.5:443",
        "server s2: this server now gets HTTP/2. Move it to a separate backend.")]
    [InlineData(
        "ssl verify none\n    server s2 10.0.10.5:443 ssl verify required verifyhost s2.test",
        "server s1: this server now uses the TLS settings of s2. Move it to a separate backend.")]
    public void Difference_from_haproxy_produces_a_warning(string options, string warning)
    {
        var import = ImportRun.Of(haproxy: $"""
            backend app
                server s1 10.0.10.4:443 {options}
            """);

        import.AssertValid();
        Assert.EndsWith("] " + warning, Assert.Single(import.Warnings));
    }

    [Fact]
    public void Tls_options_without_ssl_are_ignored()
    {
        var import = ImportRun.Of(haproxy: "backend app\n    server s1 10.0.10.4:80 verify none ca-file /nowhere.pem alpn h2\n");

        Assert.Null(Assert.Single(import.AssertValid().Backends).Tls);
        Assert.Empty(import.Warnings);
    }

    [Fact]
    public void Server_without_ssl_stays_plain_beside_a_tls_server()
    {
        var import = ImportRun.Of(haproxy: "backend app\nserver a 10.0.10.4:80 check\nserver b 10.0.10.5:443 check ssl verify none\n");

        Assert.Equal([true, false], Assert.Single(import.AssertValid().Backends).Servers.Select(server => server.SkipsTls));
        Assert.Empty(import.Warnings);
    }
}
