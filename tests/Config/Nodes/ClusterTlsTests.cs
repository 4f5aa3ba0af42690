using HaActors.Config.Nodes;
using HaActors.Tests.Shared;

namespace HaActors.Config.Tests.Nodes;

/// <summary>The ha.cluster.tls block. Files that peers would reject are rejected before the node starts.</summary>
public sealed class ClusterTlsTests : IDisposable
{
    private readonly TestCa _ca = new();
    private readonly IssuedCertificate _issued;

    public ClusterTlsTests() => _issued = _ca.Issue("h1", "10.77.0.11");

    [Fact]
    public void Valid_certificate_key_and_ca_files_are_accepted() => Assert.Equal(
        Tls with { VerifyAddress = true },
        TestConfig.ReadValid(Block(_issued.Certificate, _issued.Key, _ca.CaFile, "verify-address = true")).Cluster.Tls);

    [Fact]
    public void Certificate_is_loaded_with_its_key()
    {
        using var loaded = Tls.Load();
        Assert.True(loaded.HasPrivateKey);
    }

    [Fact]
    public void Tls_is_off_if_no_certificate_files_are_configured() => Assert.Null(TestConfig.ReadValid(TestConfig.Node).Cluster.Tls);

    [Theory]
    [InlineData("certificate", "key", "ca")]
    [InlineData("key", "certificate", "ca")]
    [InlineData("ca", "certificate", "key")]
    public void Certificate_key_and_ca_are_required_together(string given, string missing, string missingToo)
    {
        var errors = Errors($"{TestConfig.Node}ha.cluster.tls.{given} = \"{_ca.CaFile}\"");
        Assert.Equal(
            new[] { missing, missingToo }.Select(k => $"ha.cluster.tls.{k}").Order(),
            errors.Where(e => e.Rule == "must be given: certificate, key and ca are required together").Select(e => e.Path).Order());
    }

    [Theory]
    [InlineData("certificate")]
    [InlineData("key")]
    [InlineData("ca")]
    public void Missing_certificate_key_or_ca_file_is_named_in_the_error(string key)
    {
        var files = new Dictionary<string, string>
        {
            ["certificate"] = _issued.Certificate,
            ["key"] = _issued.Key,
            ["ca"] = _ca.CaFile,
            [key] = "/nonexistent",
        };
        AssertRefused(files, key, "/nonexistent", "must be a readable file");
    }

    [Theory]
    [InlineData("certificate", "must contain a certificate in PEM format")]
    [InlineData("key", "must contain a private key in PEM format")]
    [InlineData("ca", "must contain a certificate in PEM format")]
    public void File_with_the_wrong_content_is_rejected(string key, string rule)
    {
        using var other = new TempFiles();
        var file = other.Write("x.pem", "hello");
        var files = new Dictionary<string, string>
        {
            ["certificate"] = _issued.Certificate,
            ["key"] = _issued.Key,
            ["ca"] = _ca.CaFile,
            [key] = file,
        };
        AssertRefused(files, key, file, rule);
    }

    [Fact]
    public void Private_key_that_does_not_match_the_certificate_is_rejected()
    {
        var other = _ca.Issue("h2");
        AssertRefused(
            Files(_issued.Certificate, other.Key),
            "key",
            other.Key,
            $"must be the private key of the first certificate in {_issued.Certificate}");
    }

    [Fact]
    public void Encrypted_key_is_refused()
    {
        using var key = System.Security.Cryptography.ECDsa.Create();
        key.ImportFromPem(File.ReadAllText(_issued.Key));
        using var other = new TempFiles();
        var file = other.Write(
            "x.key",
            key.ExportEncryptedPkcs8PrivateKeyPem(
                "secret",
                new(
                    System.Security.Cryptography.PbeEncryptionAlgorithm.Aes256Cbc,
                    System.Security.Cryptography.HashAlgorithmName.SHA256,
                    1000)));
        AssertRefused(Files(_issued.Certificate, file), "key", file, "must not be encrypted");
    }

    [Fact]
    public void Expired_certificate_is_rejected()
    {
        var expired = _ca.Issue("old", validFor: TimeSpan.FromDays(-1));
        AssertRefused(Files(expired.Certificate, expired.Key), "certificate", expired.Certificate, "must be valid: it expired on ");
    }

    [Fact]
    public void Certificate_from_another_ca_is_rejected()
    {
        using var otherCa = new TestCa();
        var untrusted = otherCa.Issue("h1");
        AssertRefused(
            Files(untrusted.Certificate, untrusted.Key),
            "certificate",
            untrusted.Certificate,
            $"must be issued by a CA in {_ca.CaFile}");
    }

    [Fact]
    public void Certificate_valid_only_for_server_authentication_is_rejected()
    {
        var serverOnlyCertificate = _ca.Issue("half", serverOnly: true);
        AssertRefused(
            Files(serverOnlyCertificate.Certificate, serverOnlyCertificate.Key),
            "certificate",
            serverOnlyCertificate.Certificate,
            "must be valid for TLS servers and TLS clients");
    }

    [Fact]
    public void Certificate_issued_for_another_address_is_rejected_if_verify_address_is_on()
    {
        var moved = _ca.Issue("h9", "10.77.0.99");
        var errors = Errors(Block(moved.Certificate, moved.Key, _ca.CaFile, "verify-address = true"));
        Assert.Contains("must list 10.77.0.11", Assert.Single(errors).Rule);
    }

    [Fact]
    public void Verify_address_option_is_rejected_without_certificates() =>
        Assert.Contains("must be false without", TestConfig.ReadSingleError(TestConfig.Node + "ha.cluster.tls.verify-address = true").Rule);

    [Fact]
    public void Upcoming_expiry_produces_a_warning()
    {
        var expiring = _ca.Issue("soon", validFor: TimeSpan.FromDays(10));
        var tls = new ClusterTls(expiring.Certificate, expiring.Key, _ca.CaFile, false);
        using var loaded = tls.Load();
        var end = tls.ExpiryOf(loaded, "h1");
        Assert.Equal(("ha.cluster.tls.certificate", "h1", expiring.Certificate), (end.Key, end.Subject, end.ChainFile));
        Assert.EndsWith("UTC; renew it and restart the node", end.GetWarning(DateTime.UtcNow));
    }

    private ClusterTls Tls => new(_issued.Certificate, _issued.Key, _ca.CaFile, false);

    public void Dispose() => _ca.Dispose();

    private Dictionary<string, string> Files(string certificate, string key) =>
        new() { ["certificate"] = certificate, ["key"] = key, ["ca"] = _ca.CaFile };

    private static void AssertRefused(Dictionary<string, string> files, string key, string value, string rule)
    {
        var errors = Errors(Block(files["certificate"], files["key"], files["ca"]));
        var error = Assert.Single(errors, e => e.Path == $"ha.cluster.tls.{key}");
        Assert.Equal(value, error.Value);
        Assert.Contains(rule, error.Rule);
        Assert.Single(errors);
    }

    private static IReadOnlyCollection<ConfigError> Errors(string text) => TestConfig.Text(text).Errors;

    private static string Block(string certificate, string key, string ca, string more = "") =>
        $"{TestConfig.Node}ha.cluster.tls {{ certificate = \"{certificate}\", key = \"{key}\", ca = \"{ca}\", {more} }}\n";
}
