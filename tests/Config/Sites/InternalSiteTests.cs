using HaActors.Net.Certificates;
using HaActors.Net.Model.Tls;
using HaActors.Proxy.Tls;
using HaActors.Tests.Shared;

namespace HaActors.Config.Tests.Sites;

public sealed class InternalSiteTests : IDisposable
{
    private const string Keys = "{ respond = 200, certificate = internal }\n", App = $"ha.sites.\"app.test\" {Keys}";

    private readonly TempFiles _files = new();

    public InternalSiteTests() => WriteRoot();

    public void Dispose() => _files.Dispose();

    [Fact]
    public void Site_with_its_own_port_needs_neither_port_80_nor_a_CA()
    {
        var frontend = Assert.Single(Read($"ha.sites.\"localhost:8443\" {Keys}").Settings!.Services.Frontends);

        Assert.Equal("internal:localhost", Assert.Single(frontend.Tls!.Certificates).ChainFile);
    }

    [Fact]
    public void Aliases_get_certificates_and_addresses_share_the_one_for_clients_without_a_server_name()
    {
        var selection = Select(App + "ha.sites.\"app.test\".aliases = [NAS, \"10.0.0.1\", \"10.0.0.2\"]");

        Assert.Equal("internal:nas", Assert.Single(selection.ByName["nas"]).ChainFile);
        Assert.Equal("10.0.0.1 10.0.0.2", string.Join(' ', Assert.Single(selection.Default).Names));
    }

    [Fact]
    public void Site_that_waits_for_ACME_does_not_fall_back_to_an_internal_wildcard()
    {
        var selection = Select("""ha.sites { "*.app.test".certificate = internal, "www.app.test".respond = 200 }""");

        Assert.NotNull(Assert.Single(selection.ByName["www.app.test"]).Acme);
        Assert.NotNull(Assert.Single(selection.ByName["*.app.test"]).InternalId);
    }

    [Fact]
    public void Default_applies_only_to_named_sites_with_HTTPS_and_adds_to_the_names_of_the_frontend()
    {
        var selection = Select("""
            ha.site-defaults.certificate = internal
            ha.sites { "a.test".respond = 200, "*".respond = 404, "b.test" { respond = 200, https = off } }
            ha.frontends.sites-https.tls.internal-names = [c.test]
            """);

        Assert.Equal(["a.test", "c.test"], selection.ByName.Keys.Order());
    }

    [Fact]
    public void Missing_root_is_an_error_and_is_not_created_but_an_offline_check_skips_it()
    {
        var file = WriteRoot();
        File.Delete(file);

        Assert.EndsWith($"haactors certificate create-root {file}", Assert.Single(Read(App).Errors).Rule);
        var offline = new HaConfigReader(TestConfig.Machine, "h1") { IsOffline = true }.ReadFile(_files.Write("node.conf", App), 1);
        Assert.Empty(offline.Errors);
        Assert.StartsWith(file, Assert.Single(offline.SkippedFiles));
        Assert.False(File.Exists(file));
    }

    [Fact]
    public void Nodes_and_reloads_see_a_difference_only_if_the_root_differs()
    {
        var (first, same) = (Read(App), Read(App));
        WriteRoot();
        var other = Read(App);

        Assert.Equal(first.Settings!.Services.Fingerprint!.Hash, same.Settings!.Services.Fingerprint!.Hash);
        Assert.NotEqual(first.Settings.Services.Fingerprint.Hash, other.Settings!.Services.Fingerprint!.Hash);
        Assert.Equal("ha.internal-ca", Assert.Single(ConfigChanges.Between(first.Written, other.Written).Paths));
        Assert.Empty(TlsCertificate.ListFileBased(first.Settings.Services));
    }

    [Theory]
    [InlineData($"ha.sites.\"bank.example\" {Keys}", "limited to test")]
    [InlineData($"ha.sites.\"*.test\" {Keys}", "top-level domain")]
    [InlineData($"ha.sites.\":8443\" {Keys}", "needs a site with a name")]
    [InlineData($"{App}ha.sites.\"app.test\".https = off", "needs https = on")]
    [InlineData($"{App}ha.sites.\"app.test\".acme.key-type = rsa", "without certificate")]
    [InlineData($"{App}ha.sites.\"app.test\".key = /a.key", "exactly one certificate file")]
    [InlineData($"{App}ha.internal-ca = /dev/null", "must be a file from")]
    [InlineData("ha.services.mail { listen = 993, to = \"a:143\", certificate = internal }", "tls.internal-names")]
    [InlineData("ha.sites.\"10.0.0.1\".respond = 200", "certificate = internal")]
    [InlineData("ha.sites.\"*.apps.lan\".respond = 200", "certificate = internal")]
    public void Invalid_use_is_rejected(string text, string rule)
    {
        WriteRoot(new NameConstraints(["test"], []));

        Assert.Contains(rule, Assert.Single(Read(text).Errors).Rule);
    }

    private string WriteRoot(NameConstraints? limit = null) =>
        _files.Write("internal-ca.key", InternalRoot.Generate(DateTime.UtcNow, limit));

    private ConfigResult Read(string text) => TestConfig.File(_files.Write("node.conf", text));

    private CertificateSelection Select(string text)
    {
        var read = Read(text);
        Assert.Empty(read.Errors);
        Assert.Empty(read.Warnings);
        var tls = read.Settings!.Services.Frontends.Select(frontend => frontend.Tls).OfType<TlsBindSettings>().Single();
        return new CertificateSelection(tls.Certificates, tls.OwnCertificates);
    }
}
