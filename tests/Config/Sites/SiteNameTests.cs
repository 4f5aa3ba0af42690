using HaActors.Net.Certificates;
using HaActors.Tests.Shared;

namespace HaActors.Config.Tests.Sites;

public sealed class SiteNameTests
{
    [Theory]
    [InlineData("${domain}", "example.test")]
    [InlineData("\"blog.\"${domain}\":8443\"", "blog.example.test:8443")]
    public void Name_comes_from_a_variable(string name, string expected)
    {
        var settings = TestConfig.ReadValid($"domain = Example.test\nha.sites.blog {{ name = {name}, respond = 200 }}");

        Assert.Equal(expected, Assert.Single(settings.Services.Sites).Name);
    }

    [Fact]
    public void Key_is_the_default_for_an_optional_variable() => Assert.Equal(
        "a.test", TestConfig.ReadValid("ha.sites.\"a.test\" { name = ${?HA_UNSET_DOMAIN}, respond = 200 }").Services.Sites[0].Name);

    [Fact]
    public void Local_servers_of_a_named_site_do_not_make_nodes_differ()
    {
        Assert.Equal(HashOf("b:80"), HashOf("c:80"));

        static string HashOf(string server) => TestConfig.ReadValid($$"""
            ha.node.local-keys = ["ha.sites.blog.to"]
            ha.sites.blog { name = blog.test, to = ["a:80", "{{server}}"] }
            """).Services.Fingerprint!.Hash;
    }

    [Theory]
    [InlineData("\"*\"", "did you mean respond")]
    [InlineData("\":8080\"", "did you mean respond")]
    [InlineData("localhost", "did you mean respond")]
    [InlineData("www.example.com", "must be a host name in quotes")]
    public void Misspelled_key_is_distinguished_from_a_name_without_quotes(string name, string rule)
    {
        var result = TestConfig.Text($"{TestConfig.Node}\nha.sites.{name} {{ https = off, respnd = 200 }}");

        Assert.Contains(result.Errors, error => error.Rule.Contains(rule, StringComparison.Ordinal));
    }

    [Theory]
    [InlineData("name = \"\"", "must be a host name")]
    [InlineData("name = [a, b]", "single value")]
    [InlineData("name = a.test", "is already served")]
    [InlineData("paths.\"/a\".name = b.test", "unknown key")]
    public void Invalid_name_is_rejected(string keys, string rule) => Assert.Contains(
        rule, TestConfig.ReadSingleError($"ha.sites.\"a.test\".respond = 200\nha.sites.blog {{ {keys}, respond = 200 }}").Rule);

    [Fact]
    public void Wildcard_without_a_target_supplies_the_certificate_of_other_sites()
    {
        var settings = TestConfig.ReadValid("""ha.sites { "*.a.test".acme.dns-program = [/bin/true], "www.a.test".respond = 200 }""");

        Assert.NotNull(ConfiguredCertificate.ListAll(settings.Services)[1].Wildcard);
        Assert.StartsWith("needs to", TestConfig.ReadSingleError("ha.sites.\"*.a.test\".https = off").Rule);
    }
}
