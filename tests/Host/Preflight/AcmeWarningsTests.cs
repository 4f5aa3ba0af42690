using HaActors.Host.Preflight;
using HaActors.Tests.Shared;

namespace HaActors.Host.Tests.Preflight;

public sealed class AcmeWarningsTests
{
    private const string OwnCa = "ha.site-defaults.acme.directory = \"https://ca.invalid/dir\"";

    [Theory]
    [InlineData("localhost", 1, "", "no certificate for localhost")]
    [InlineData("nas.local", 1, "", "no certificate for nas.local")]
    [InlineData("app.internal", 1, "", "no certificate for app.internal")]
    [InlineData("nas.home.arpa", 1, "", "certificate = internal")]
    [InlineData("s#.shop.co.uk", 51, "", "51 certificates are for names in shop.co.uk")]
    [InlineData("s#.shop.com", 51, "", "acme.ca-limits = none")]
    [InlineData("s#.com", 301, "", "301 certificates use one account")]
    public void Names_and_counts_that_will_be_refused_are_noted(string name, int count, string more, string expected) =>
        Assert.Contains(expected, Assert.Single(Find(name, count, more)));

    [Theory]
    [InlineData("s#.nas.local", 51, OwnCa)]
    [InlineData("s#.shop.com", 50, "")]
    [InlineData("s#.co.uk", 51, "")]
    [InlineData("s#.shop.com", 51, "ha.site-defaults.acme.ca-limits = none")]
    [InlineData("s#.shop.com", 51, "ha.sites { \"*.shop.com\" { respond = 200, acme.dns-program = [/bin/true] } }")]
    public void Others_are_not(string name, int count, string more) => Assert.Empty(Find(name, count, more));

    private static IEnumerable<string> Find(string name, int count, string more)
    {
        var sites = Enumerable.Range(0, count).Select(i => $"ha.sites.\"{name.Replace("#", $"{i}")}\".respond = 200\n");
        return AcmeWarnings.Find(TestConfig.ReadValid($"{TestConfig.Node}\n{string.Concat(sites)}{more}").Services);
    }
}
