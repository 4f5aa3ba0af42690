using HaActors.Tests.Shared;

namespace HaActors.Config.Tests.Sites;

public sealed class ListedNameKeyTests
{
    [Theory]
    [InlineData("listed-names = [shop.example.org]", "absolute path")]
    [InlineData("listed-addresses = [\"192.0.2.1\"]", "needs listed-names")]
    [InlineData("listed-names = [], https = off, listed-addresses = [\"192.0.2.1\"]", "https = on")]
    [InlineData("listed-names = [], listed-addresses = [a]", "must be an address")]
    [InlineData("listed-names = [], listed-addresses = [AS13335]", "must be an address")]
    [InlineData("listed-names = [], certificate = internal", "needs certificates from a CA")]
    public void Key_that_would_not_apply_is_refused(string keys, string rule) => Assert.Contains(
        TestConfig.Text($"ha.sites.\"app.com\" {{ respond = 200, {keys} }}").Errors, error => error.Rule.Contains(rule));

    [Fact]
    public void Names_do_not_bypass_the_client_certificate_of_their_site()
    {
        using var ca = new TestCa();
        var text = $$"""
            ha.sites."app.com" { respond = 200, listed-names = [] }
            ha.frontends.sites-https.tls.client-auth.staff { names = [app.com], client-ca = "{{ca.CaFile}}" }
            """;

        Assert.Contains("would bypass", TestConfig.ReadSingleError(text).Rule);
        Assert.Empty(TestConfig.Text(text.Replace("[app.com]", "[admin.app.com]")).Errors);
    }

    [Fact]
    public void Names_of_a_wildcard_site_use_neither_its_DNS_program_nor_its_export()
    {
        var settings = TestConfig.ReadValid("""
            ha.sites."*.app.com" { respond = 200, listed-names = [], acme { dns-program = [/bin/true], export = /tmp/app, key-type = rsa } }
            """).Services;

        var acme = Assert.Single(settings.NameLists).Acme!;
        Assert.Equal(("", true, true), (acme.ExportFolder, acme.DnsProgram.IsEmpty, acme.UsesRsa));
        Assert.Equal<string>(["http-01", "tls-alpn-01"], acme.ChallengeTypes(settings.Frontends));
    }

    [Fact]
    public void Missing_file_is_a_warning_because_another_node_may_have_it() => Assert.Contains(
        TestConfig.Text("ha.sites.\"app.com\" { respond = 200, listed-names = [/no/such/file] }").Warnings,
        warning => warning.Contains("/no/such/file does not exist"));
}
