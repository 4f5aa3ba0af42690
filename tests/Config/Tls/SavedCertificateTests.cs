using System.Diagnostics;
using System.Security.Cryptography;
using System.Text;
using HaActors.Net.Files;
using HaActors.Proxy.Tls;
using HaActors.Tests.Shared;

namespace HaActors.Config.Tests.Tls;

/// <summary>Certificates as people save them are either accepted by the real TLS context, or refused with the true cause.</summary>
public sealed class SavedCertificateTests : IDisposable
{
    private readonly TestCa _ca = new();

    public void Dispose() => _ca.Dispose();

    [Theory]
    [InlineData("\n  ", "utf-8")]
    [InlineData("\n\n", "utf-8")]
    [InlineData("\r", "utf-8")]
    [InlineData("", "utf-8")]
    [InlineData(@"\n", "utf-8")]
    [InlineData("\r\n", "utf-16")]
    public void Layout_and_encoding_do_not_matter(string lineEnd, string encoding)
    {
        var site = _ca.Issue("site.test");

        AssertUsable($"certificates = {Save(site.Certificate, _ca.CaFile, site.Key)}, client-ca = {Save(_ca.CaFile)}, "
            + $"client-crl = {Save(_ca.Revoke())}");

        string Save(params string[] files)
        {
            var text = string.Concat(files.Select(file => '\uFEFF' + File.ReadAllText(file).Replace("\n", lineEnd)));
            File.WriteAllBytes($"{files[0]}.saved", Encoding.GetEncoding(encoding).GetBytes(text));
            Assert.Equal(string.Concat(files.Select(file => File.ReadAllText(file) + "\n")), PemText.Read($"{files[0]}.saved"));
            return $"{files[0]}.saved";
        }
    }

    [Fact]
    public void Binary_formats_are_accepted()
    {
        var site = _ca.Issue("site.test");
        foreach (var file in new[] { site.Certificate, site.Key, _ca.CaFile })
        {
            var text = File.ReadAllText(file);
            File.WriteAllBytes(file, Convert.FromBase64String(text[PemEncoding.Find(text).Base64Data]));
        }

        AssertUsable($"certificates = {site.Certificate}, client-ca = {_ca.CaFile}");
        File.Delete(site.Key);
        AssertUsable($"certificates = {site.Pkcs12}");
    }

    [Fact]
    public void Ed25519_serves_a_frontend_and_is_named_where_it_cannot_be_used()
    {
        RunOpenSsl("req -x509 -newkey ed25519 -nodes -keyout ed.key -out ed.crt -subj /CN=site.test");

        AssertUsable($"certificates = {_ca.Folder}/ed.crt");
        var pages = $"ha.admin.http {{ bind = \"127.0.0.1:9000\", certificate = {_ca.Folder}/ed.crt }}";
        Assert.Contains("Ed25519", TestConfig.ReadSingleError(TestConfig.Node + pages).Rule);
    }

    [Fact]
    public void Archive_with_a_password_is_named()
    {
        _ca.Issue("a");
        RunOpenSsl("pkcs12 -export -in a.pem -inkey a.key -out a.p12 -passout pass:secret");

        Assert.Contains("PKCS #12 file with a password", TestConfig.ReadSingleError(Site($"certificates = {_ca.Folder}/a.p12")).Rule);
    }

    [Fact]
    public void Key_that_only_the_TLS_context_refuses_is_reported()
    {
        RunOpenSsl("req -x509 -newkey rsa:512 -nodes -keyout weak.key -out weak.crt -subj /CN=site.test");

        var services = TestConfig.ReadValid(Site($"certificates = {_ca.Folder}/weak.crt")).Services;

        Assert.Contains("key too small", Assert.Single(TlsValidation.BuildContexts(services)));
    }

    [Theory]
    [InlineData("{1}\n{0}", "belongs to certificate 2")]
    [InlineData("\n-----BEGIN CERTIFICATE-----\nAAAA\n{0}", "at line 2 is truncated")]
    [InlineData("{0}\n-----BEGIN CERTIFICATE-----\nAA?A\n-----END CERTIFICATE-----", "not valid Base64")]
    [InlineData("{0}\n----BEGIN CERTIFICATE-----\nAAAA\n-----END CERTIFICATE-----", "no BEGIN line")]
    public void Damaged_chain_is_refused_with_its_cause(string layout, string cause)
    {
        var file = _ca.Issue("site.test").Certificate;
        File.WriteAllText(file, string.Format(null, layout, File.ReadAllText(file), File.ReadAllText(_ca.CaFile)));

        Assert.Contains(cause, TestConfig.ReadSingleError(Site($"certificates = {file}")).Rule);
    }

    [Fact]
    public void Certificate_that_is_commented_out_is_not_read()
    {
        File.WriteAllText(_ca.CaFile, "# " + File.ReadAllText(_ca.CaFile).Replace("\n", "\n# "));

        Assert.Empty(PemText.Read(_ca.CaFile));
    }

    private static string Site(string tls) => TestConfig.Node + $"ha.frontends.www {{ bind = \"*:443\", mode = http, tls {{ {tls} }} }}";

    private static void AssertUsable(string tls)
    {
        var services = TestConfig.ReadValid(Site(tls)).Services;
        Assert.Equal("site.test", services.Frontends[0].Tls!.Certificates[0].Names[0]);
        Assert.Empty(TlsValidation.BuildContexts(services));
    }

    private void RunOpenSsl(string arguments)
    {
        Needs.OpenSsl();
        var start = new ProcessStartInfo("openssl", arguments) { WorkingDirectory = _ca.Folder, RedirectStandardError = true };
        using var process = Process.Start(start)!;
        var errors = process.StandardError.ReadToEnd();
        process.WaitForExit();
        Assert.True(process.ExitCode == 0, errors);
    }
}
