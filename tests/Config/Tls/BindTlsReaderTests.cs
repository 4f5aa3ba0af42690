using HaActors.Net.Model;
using HaActors.Net.Model.Tls;
using HaActors.Tests.Shared;

namespace HaActors.Config.Tests.Tls;

/// <summary>The tls block of a frontend.</summary>
public sealed class BindTlsReaderTests : IDisposable
{
    private readonly TestCa _ca = new();
    private readonly IssuedCertificate _issued;
    private readonly string _bundle;

    public BindTlsReaderTests()
    {
        _issued = _ca.Issue("WWW.test", extraNames: ["*.api.test"]);
        _bundle = Bundle("www.bundle", _issued.Certificate, _issued.Key);
    }

    public void Dispose() => _ca.Dispose();

    [Fact]
    public void Frontend_without_certificates_has_no_tls() => Assert.Null(Good("").Tls);

    [Fact]
    public void Combined_certificate_and_key_file_is_loaded_with_its_host_names()
    {
        var tls = Good($$"""tls { certificates = ["{{_bundle}}"], alpn = ["http/1.1"], min-version = "1.3" }""").Tls!;
        var certificate = Assert.Single(tls.Certificates);
        Assert.Equal((_bundle, _bundle), (certificate.ChainFile, certificate.KeyFile));
        Assert.Equal("www.test *.api.test", string.Join(' ', certificate.Names));
        Assert.Equal("http/1.1", Assert.Single(tls.Protocols));
        Assert.Equal((TlsVersion.Tls13, null, true), (tls.Minimum, tls.ClientCaFile, tls.RequiresClientCertificate));
    }

    [Theory]
    [InlineData("mode = http", "h2 http/1.1")]
    [InlineData("mode = tcp", "")]
    [InlineData("mode = tcp, tls.alpn = [h2]", "h2")]
    [InlineData("mode = http, tls.alpn = []", "")]
    public void Http_frontend_offers_h2_by_default(string frontend, string protocols) =>
        Assert.Equal(protocols, string.Join(' ', Good($$"""{{frontend}}, tls.certificates = ["{{_bundle}}"]""").Tls!.Protocols));

    [Fact]
    public void Expired_certificate_loads_and_reports_its_expiry_date()
    {
        var expired = _ca.Issue("old.test", validFor: TimeSpan.FromDays(-3));
        var certificate = Good($$"""tls.certificates = ["{{Bundle("old", expired.Certificate, expired.Key)}}"]""").Tls!.Certificates[0];
        Assert.Equal(-3, Math.Round((certificate.NotAfter - DateTime.UtcNow).TotalDays));
        Assert.Equal(DateTimeKind.Utc, certificate.NotAfter.Kind);
    }

    [Fact]
    public void Key_is_found_in_a_file_next_to_the_certificate()
    {
        File.Copy(_issued.Key, _issued.Certificate + ".key");
        Assert.Equal(
            _issued.Certificate + ".key", Good($$"""tls.certificates = ["{{_issued.Certificate}}"]""").Tls!.Certificates[0].KeyFile);
    }

    [Fact]
    public void Folder_expands_to_its_pem_files_in_name_order()
    {
        var folder = Directory.CreateDirectory(Path.Combine(_ca.Folder, "site")).FullName;
        File.Copy(_bundle, Path.Combine(folder, "b.pem"));
        File.Copy(_bundle, Path.Combine(folder, "a.pem"));
        File.Copy(_bundle, Path.Combine(folder, "c.txt"));
        Assert.Equal(
            ["a.pem", "b.pem"],
            Good($$"""tls.certificates = ["{{folder}}"]""").Tls!.Certificates.Select(each => Path.GetFileName(each.ChainFile)));
    }

    [Fact]
    public void Client_ca_enables_client_certificates()
    {
        var tls = Good($$"""tls { certificates = ["{{_bundle}}"], client-ca = "{{_ca.CaFile}}", client-verify = optional }""").Tls!;
        Assert.Equal((_ca.CaFile, false), (tls.ClientCaFile, tls.RequiresClientCertificate));
    }

    [Fact]
    public void Renewed_certificate_file_counts_as_a_configuration_change()
    {
        var text = Text($$"""tls.certificates = ["{{_bundle}}"]""");
        var before = TestConfig.Text(text).Written;
        Assert.True(ConfigChanges.Between(before, TestConfig.Text(text).Written).IsEmpty);
        var renewed = _ca.Issue("www.test");
        Bundle("www.bundle", renewed.Certificate, renewed.Key);
        Assert.Equal(
            "ha.frontends.www.tls.certificates", Assert.Single(ConfigChanges.Between(before, TestConfig.Text(text).Written).Paths));
    }

    [Fact]
    public void Renewed_client_ca_is_a_configuration_change()
    {
        var text = Text($$"""tls { certificates = ["{{_bundle}}"], client-ca = "{{_ca.CaFile}}" }""");
        var before = TestConfig.Text(text).Written;
        Assert.True(ConfigChanges.Between(before, TestConfig.Text(text).Written).IsEmpty);
        using var other = new TestCa();
        File.Copy(other.CaFile, _ca.CaFile, overwrite: true);
        Assert.Equal("ha.frontends.www.tls.client-ca", Assert.Single(ConfigChanges.Between(before, TestConfig.Text(text).Written).Paths));
    }

    [Theory]
    [InlineData("""tls.certificates = ["/nowhere.pem"]""", "ha.frontends.www.tls.certificates[0]", "must be a readable file")]
    [InlineData(
        """tls.certificates = ["/proc/self/status"]""", "ha.frontends.www.tls.certificates[0]", "must contain a certificate in PEM format")]
    [InlineData("""tls.certificates = ["/proc/self/fd"]""", "ha.frontends.www.tls.certificates[0]", "must contain at least one *.pem file")]
    [InlineData("""tls.min-version = "1.1" """, "ha.frontends.www.tls.min-version", "must be one of: 1.2, 1.3")]
    [InlineData("""tls.alpn = [""]""", "ha.frontends.www.tls.alpn[0]", "must be 1-255 ASCII characters")]
    [InlineData("tls.client-verify = perhaps", "ha.frontends.www.tls.client-verify", "must be one of: required, optional")]
    [InlineData(
        "tls.ciphers = \"AES128-SHA:ECDHE-TYPO\"", "ha.frontends.www.tls.ciphers", "ECDHE-TYPO: this machine's OpenSSL does not recognize")]
    [InlineData("tls.ciphers = \"AES128-SHA:!AES\"", "ha.frontends.www.tls.ciphers", "OpenSSL rejects this list")]
    [InlineData("tls.ciphers = [TLS_AES_128_GCM_SHA256]", "ha.frontends.www.tls.ciphers[0]", "TLS_AES_128_GCM_SHA256: this machine's")]
    [InlineData("tls.ciphersuites = [TLS_AES_128_GCM_SHA256, TYPO]", "ha.frontends.www.tls.ciphersuites[1]", "TYPO: this machine's")]
    [InlineData("tls.groups = [X25519, P-255]", "ha.frontends.www.tls.groups[1]", "P-255: this machine's")]
    [InlineData("tls.crt = x", "ha.frontends.www.tls.crt", "unknown key")]
    public void Invalid_value_is_rejected_with_its_key_path_and_the_reason(string frontend, string path, string rule)
    {
        var error = TestConfig.ReadSingleError(Text(frontend));
        Assert.Equal(path, error.Path);
        Assert.StartsWith(rule, error.Rule);
    }

    [Fact]
    public void Modern_ciphers_are_the_default_and_can_be_overridden_with_a_list_or_a_string()
    {
        var certificates = $"tls.certificates = [\"{_bundle}\"]";
        Assert.Equal(TlsAlgorithms.Modern, Good(certificates).Tls!.Algorithms);
        var tls = Good($$"""{{certificates}}, tls { ciphers = "HIGH:!aNULL", ciphersuites = [], groups = [X25519, P-256] }""").Tls!;
        Assert.Equal(new TlsAlgorithms("HIGH:!aNULL", "", "X25519:P-256"), tls.Algorithms);
    }

    [Fact]
    public void Client_auth_for_an_sni_name_inherits_ca_and_crl_and_requires_a_client_certificate_by_default()
    {
        var crl = _ca.Revoke();
        var tls = Good($$"""
            tls {
              certificates = ["{{_bundle}}"], client-ca = "{{_ca.CaFile}}", client-crl = "{{crl}}", client-verify = none
              client-auth.admin.names = [Admin.test, "*.admin.test"]
            }
            """).Tls!;
        Assert.Null(tls.DefaultClientAuth.CaFile);
        var entry = Assert.Single(tls.ClientAuthByName);
        Assert.Equal(
            ("admin.test *.admin.test", new ClientAuthSettings(_ca.CaFile, true, crl)), (string.Join(' ', entry.Names), entry.Auth));
    }

    [Theory]
    [InlineData("client-auth.a.names = [a.test]", "client-auth.a.client-ca", "must be set here or in tls")]
    [InlineData("client-ca = CA, client-auth.a { }", "client-auth.a.names", "must be given")]
    [InlineData("client-ca = CA, client-auth.a.names = []", "client-auth.a.names", "must list at least one")]
    [InlineData("client-ca = CA, client-auth.a.names = [\"a.*\"]", "client-auth.a.names[0]", "must be a host name")]
    [InlineData("client-ca = CA, client-auth { a.names = [a.test], b.names = [A.test] }", "client-auth.b.names[0]", "is listed twice")]
    [InlineData("client-ca = CA, client-auth.a { names = [a.test], strict-sni = true }", "client-auth.a.strict-sni", "unknown key")]
    [InlineData("client-ca = CA, client-crl = CA", "client-crl", "must contain revocation lists")]
    [InlineData("client-ca = CA, client-crl = /dev/zero", "client-crl", "must be a readable file: it exceeds 64 MB")]
    [InlineData("client-crl = CRL", "client-crl", "needs client-ca")]
    public void Incomplete_client_authentication_is_refused(string keys, string path, string rule)
    {
        keys = keys.Replace("CRL", $"\"{_ca.Revoke()}\"").Replace("= CA", $"= \"{_ca.CaFile}\"");
        var error = TestConfig.ReadSingleError(Text($$"""tls { certificates = ["{{_bundle}}"], {{keys}} }"""));
        Assert.Equal($"ha.frontends.www.tls.{path}", error.Path);
        Assert.StartsWith(rule, error.Rule);
    }

    [Fact]
    public void New_revocation_list_is_a_change_of_the_configuration()
    {
        var text = Text($$"""tls { certificates = ["{{_bundle}}"], client-ca = "{{_ca.CaFile}}", client-crl = "{{_ca.Revoke()}}" }""");
        var before = TestConfig.Text(text).Written;
        _ca.Revoke(_issued);
        Assert.Equal("ha.frontends.www.tls.client-crl", Assert.Single(ConfigChanges.Between(before, TestConfig.Text(text).Written).Paths));
    }

    [Fact]
    public void Certificate_without_its_key_is_refused()
    {
        Assert.Contains("private key", Bad(Bundle("alone", _issued.Certificate)).Rule);
        var other = _ca.Issue("other");
        Assert.Contains("does not match the first certificate", Bad(Bundle("mixed", _issued.Certificate, other.Key)).Rule);
    }

    [Fact]
    public void Encrypted_key_is_refused()
    {
        using var key = System.Security.Cryptography.ECDsa.Create();
        var pem = key.ExportEncryptedPkcs8PrivateKeyPem(
            "secret",
            new(System.Security.Cryptography.PbeEncryptionAlgorithm.Aes128Cbc, System.Security.Cryptography.HashAlgorithmName.SHA256, 1));
        var file = Path.Combine(_ca.Folder, "encrypted");
        File.WriteAllText(file, File.ReadAllText(_issued.Certificate) + "\n" + pem + "\n");
        Assert.Contains("must not be encrypted", Bad(file).Rule);
    }

    [Fact]
    public void Client_ca_without_certificates_is_rejected()
    {
        var error = TestConfig.ReadSingleError(Text($"tls.client-ca = \"{_ca.CaFile}\""));
        Assert.Equal(
            ("ha.frontends.www.tls.client-ca", "needs certificates: without them the frontend does not use TLS"), (error.Path, error.Rule));
    }

    private static string Text(string frontend) =>
        TestConfig.Node + TestConfig.App + $$"""ha.frontends.www { bind = ["*:443"], backend = app, {{frontend}} }""";

    private static FrontendSettings Good(string frontend) => TestConfig.ReadValid(Text(frontend)).Services.Frontends.Single();

    private static ConfigError Bad(string file) => TestConfig.ReadSingleError(Text($"tls.certificates = [\"{file}\"]"));

    private string Bundle(string name, params string[] files)
    {
        var bundle = Path.Combine(_ca.Folder, name);
        File.WriteAllText(bundle, string.Join('\n', files.Select(File.ReadAllText)));
        return bundle;
    }
}
