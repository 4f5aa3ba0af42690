using System.Net;
using HaActors.Net.Model.Tls;
using HaActors.Tests.Shared;

namespace HaActors.Import.Tests;

public sealed class HaproxyBindTlsTests : IDisposable
{
    private readonly TestCa _ca = new();

    public void Dispose() => _ca.Dispose();

    [Theory]
    [InlineData("a.test", false)]
    [InlineData("b.test", true)]
    public void Second_default_certificate_gets_a_warning_only_for_another_name(string name, bool warns)
    {
        var import = Import($"default-crt {Bundle("a.test")} default-crt {Bundle(name)}");

        Assert.Equal(warns, import.Warnings.Any(warning => warning.Contains("is a default", StringComparison.Ordinal)));
    }

    [Fact]
    public void Tls_options_from_the_global_section_and_bind_lines_are_imported()
    {
        var import = Import($"crt {Bundle("a.test")} curves X25519:P-256 strict-sni ca-file ca.pem verify required crl-file ca.crl", """
                ssl-default-bind-ciphers ECDHE-RSA-AES256-GCM-SHA384:NO-SUCH-CIPHER:!aNULL
                ssl-default-bind-ciphersuites TLS_AES_256_GCM_SHA384
                ssl-default-bind-curves P-384
                ssl-default-bind-options prefer-client-ciphers no-tls-tickets
            """);

        var frontend = Assert.Single(import.AssertValid().Frontends);
        var tls = frontend.Tls!;
        Assert.Equal(new TlsAlgorithms("ECDHE-RSA-AES256-GCM-SHA384:!aNULL", "TLS_AES_256_GCM_SHA384", "X25519:P-256"), tls.Algorithms);
        Assert.Equal((true, true, false), (tls.StrictSni, tls.PrefersClientCiphers, tls.UsesTickets));
        Assert.Equal(new ClientAuthSettings(_ca.CaFile, true, _ca.Revoke()), tls.DefaultClientAuth);
        Assert.Equal(IPAddress.Any, Assert.Single(frontend.Binds).Address);
        Assert.Empty(import.Warnings);
    }

    [Fact]
    public void Cipher_list_without_a_supported_cipher_produces_a_warning()
    {
        var import = Import($"crt {Bundle("a.test")} ciphers NO-SUCH-CIPHER:!aNULL");
        Assert.Equal(TlsAlgorithms.Modern, Assert.Single(import.AssertValid().Frontends).Tls!.Algorithms);
        Assert.Contains("NO-SUCH-CIPHER: not imported", Assert.Single(import.Warnings));
    }

    [Fact]
    public void Binds_with_different_options_become_separate_frontends()
    {
        var frontends = Import($"crt {Bundle("a.test")}\n    bind *:8443 ssl crt {Bundle("a.test")} strict-sni").AssertValid().Frontends;
        Assert.Equal([(443, false), (8443, true)], frontends.Select(frontend => (frontend.Binds[0].Port, frontend.Tls!.StrictSni)).Order());
    }

    [Theory]
    [InlineData("", "A\nB [ca-file ca.pem verify required] other.test", "none; other.test required")]
    [InlineData("ca-file ca.pem", "A\nB [verify optional]", "none; b.test optional")]
    [InlineData("ca-file ca.pem verify required", "A\nB [verify none]", "required; b.test none")]
    [InlineData("ca-file ca.pem", "A [verify required]\nB", "required; b.test none")]
    [InlineData("ca-file ca.pem", "A\nB [verify required] *.test", "none; a.test none; *.test required")]
    public void Client_authentication_in_a_crt_list_entry_applies_to_the_sni_names_of_that_entry(
        string options, string list, string expected)
    {
        static string Verify(ClientAuthSettings auth) => auth.CaFile is null ? "none" : auth.IsRequired ? "required" : "optional";

        var import = Import($"crt-list {CertificateList(list)} {options}");
        var tls = Assert.Single(import.AssertValid().Frontends).Tls!;
        var entries = tls.ClientAuthByName.Select(entry => $"{string.Join(' ', entry.Names)} {Verify(entry.Auth)}");
        Assert.Equal(expected, string.Join("; ", entries.Prepend(Verify(tls.DefaultClientAuth))));
        Assert.Empty(import.Warnings);
    }

    [Fact]
    public void Frontend_is_restricted_to_loopback_if_client_authentication_in_its_crt_list_cannot_be_imported()
    {
        var import = Import($"crt-list {CertificateList("A\nB [ca-file ca.pem verify required] *.test !a.test")}");
        Assert.True(IPAddress.IsLoopback(Assert.Single(Assert.Single(import.AssertValid().Frontends).Binds).Address));
        Assert.Contains("client authentication is not imported", Assert.Single(import.Warnings));
    }

    [Theory]
    [InlineData("ca-verify-file other.pem", true)]
    [InlineData("alpn h2 ecdhe secp384r1", true)]
    [InlineData("ssl-min-ver TLSv1.3", true)]
    [InlineData("future-option", true)]
    [InlineData("verify", true)]
    [InlineData("alpn h2 no-ca-names ssl-min-ver TLSv1.2 ssl-max-ver TLSv1.3 ocsp-update on", false)]
    public void Untranslated_crt_list_option_closes_the_frontend_unless_it_refuses_no_client(string options, bool isClosed)
    {
        var import = Import($"crt-list {CertificateList($"A [{options}]")} ca-file ca.pem verify required");
        Assert.Equal(isClosed, IPAddress.IsLoopback(Assert.Single(Assert.Single(import.AssertValid().Frontends).Binds).Address));
        Assert.NotEmpty(import.Warnings);
    }

    [Fact]
    public void Default_signature_algorithms_close_the_frontend()
    {
        var import = Import($"crt {Bundle("a.test")}", "ssl-default-bind-client-sigalgs ECDSA+SHA256");
        Assert.True(IPAddress.IsLoopback(Assert.Single(Assert.Single(import.AssertValid().Frontends).Binds).Address));
    }

    [Fact]
    public void Tls_options_on_server_lines_are_imported()
    {
        var import = ImportRun.Of(haproxy: $"""
            global
                ssl-default-server-ciphersuites TLS_AES_256_GCM_SHA384
            backend app
                server s1 10.0.10.4:443 ssl sni str(a.test) ca-file {_ca.CaFile} crl-file {_ca.Revoke()} ciphers HIGH
            """);

        var tls = Assert.Single(import.AssertValid().Backends).Tls!;
        Assert.Equal((new TlsAlgorithms("HIGH", "TLS_AES_256_GCM_SHA384"), _ca.Revoke()), (tls.Algorithms, tls.CrlFile));
        Assert.Empty(import.Warnings);
    }

    private ImportRun Import(string bind, string global = "")
    {
        _ca.Revoke();
        return ImportRun.Of(haproxy: $"""
            global
                ca-base {_ca.Folder}
            {global}
            listen in
                mode http
                bind *:443 ssl {bind}
                server s1 10.0.10.4:80
            """);
    }

    private string CertificateList(string text)
    {
        var file = Path.Combine(_ca.Folder, "sites.list");
        File.WriteAllLines(file, text.Split('\n').Select(line => Bundle($"{char.ToLowerInvariant(line[0])}.test") + line[1..]));
        return file;
    }

    private string Bundle(string name)
    {
        var issued = _ca.Issue(name);
        File.AppendAllText(issued.Certificate, "\n" + File.ReadAllText(issued.Key));
        return issued.Certificate;
    }
}
