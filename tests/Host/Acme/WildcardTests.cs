using HaActors.Host.Acme;
using HaActors.Net.Certificates;
using HaActors.Net.Model;
using HaActors.Tests.Shared;

namespace HaActors.Host.Tests.Acme;

public sealed class WildcardTests : AcmeTest
{
    private const string Wildcard = "\"*.www.test\" { respond = 200, acme { dns-program = [/bin/true], dns-wait = 0s } }";

    private IEnumerable<string> Wanted => new WantedCertificates(Node).List(Settings).Select(each => each.Settings.Names[0]);

    [Theory]
    [InlineData("a.www.test", "aliases = [b.www.test]", false)]
    [InlineData("a.www.test", "aliases = [other.test]", true)]
    [InlineData("a.b.www.test", "", true)]
    [InlineData("www.test", "", true)]
    [InlineData("a.www.test", "acme.key-type = rsa", true)]
    [InlineData("a.www.test", "acme.export = /srv/pem", true)]
    [InlineData("a.www.test", "acme.directory = \"https://other.invalid\"", true)]
    public void Site_orders_its_own_certificate_only_if_the_wildcard_cannot_replace_it(string name, string keys, bool orders)
    {
        Settings = ReadSites($"{Wildcard}, \"{name}\" {{ respond = 200\n{keys} }}");
        Assert.Equal(orders, Wanted.Contains(name));
    }

    [Fact]
    public async Task Site_is_served_and_shown_with_the_wildcard_until_that_fails_near_its_expiry()
    {
        Settings = ReadSites($"\"a.www.test\".respond = 200, {Wildcard}");
        await RenewAsync();
        var live = new LiveCertificates();
        new AcmeInstaller(Node, live).Update(Settings);
        Assert.Equal(["valid", "valid"], live.Status.Values.Select(status => status.State));
        Assert.Equal(["a.www.test"], live.ListCoveredNames(ConfiguredCertificate.ListAll(Settings)[0].Settings));
        Assert.Empty(Node.Problems.Current);
        Assert.Single(Ca.Orders);

        Ca.FailsValidation = true;
        Clock.Elapsed += TimeSpan.FromDays(60);
        for (var i = 0; i < 3; i++)
            await RenewAsync(TimeSpan.FromDays(1));
        Assert.DoesNotContain("a.www.test", Wanted);
        Clock.Elapsed += TimeSpan.FromDays(10);
        Assert.Contains("a.www.test", Wanted);
    }

    private static NodeConfiguration ReadSites(string sites) => TestConfig.ReadValid($$"""
        {{TestConfig.Node}}
        ha.site-defaults.acme.directory = "{{FakeCa.Url}}/directory"
        ha.sites { {{sites}} }
        """).Services;
}
