using HaActors.Host.Preflight;
using HaActors.Tests.Shared;

namespace HaActors.Host.Tests.Preflight;

public sealed class TlsWarningsTests
{
    [Fact]
    public void Config_check_reports_an_expired_revocation_list_and_an_unused_certificate()
    {
        using var ca = new TestCa();
        using var files = new TempFiles();
        var used = files.Write("used", Bundle(ca.Issue("WWW.test")));
        var unused = files.Write("unused", Bundle(ca.Issue("www.test")));
        var settings = TestConfig.ReadValid(TestConfig.Node + TestConfig.App + $$"""
            ha.frontends.www { bind = ["*:443"], backend = app }
            ha.frontends.www.tls { certificates = ["{{used}}", "{{unused}}"], client-ca = "{{ca.CaFile}}", client-crl = "{{ca.Revoke()}}" }
            """);
        string NotesIn(int days) => string.Join('\n', ConfigWarnings.Find(settings, TestConfig.Machine, DateTime.UtcNow.AddDays(days)));

        Assert.Contains($"{unused} is never used", NotesIn(0));
        Assert.DoesNotContain("revocation list", NotesIn(0));
        Assert.Contains("ca.crl expired on", NotesIn(2));
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public void Certificate_file_is_reported_unless_it_contains_its_issuer(bool hasIssuer)
    {
        using var ca = new TestCa();
        using var files = new TempFiles();
        var file = files.Write("site.pem", $"{Bundle(ca.Issue("a.test"))}\n{(hasIssuer ? File.ReadAllText(ca.CaFile) : "")}");
        var settings = TestConfig.ReadValid($"ha.sites.\"a.test\" {{ respond = ok, certificate = \"{file}\" }}");

        var notes = ConfigWarnings.Find(settings, TestConfig.Machine, DateTime.UtcNow);

        Assert.Equal(!hasIssuer, notes.Any(note => note.StartsWith($"{file} may lack an intermediate", StringComparison.Ordinal)));
    }

    private static string Bundle(IssuedCertificate issued) => File.ReadAllText(issued.Certificate) + "\n" + File.ReadAllText(issued.Key);
}
