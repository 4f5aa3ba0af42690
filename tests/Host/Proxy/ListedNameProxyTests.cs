using HaActors.Net.Certificates;

namespace HaActors.Host.Tests.Proxy;

public sealed class ListedNameProxyTests : SiteProxyTest
{
    private const string Others = "\"*.team.org\".respond = \"team\"\n\"*\".to = @B\n";

    [Fact]
    public async Task Listed_name_is_exact_has_the_guards_of_its_site_and_yields_to_configured_names()
    {
        Configure(Others + "\"app.com\" { to = @A, listed-names = [], paths.\"/admin\".password-file = \"@USERS\" }");
        Plane.Certificates.Listed.Change([Host("shop.org"), Host("a.team.org")], []);

        Assert.Equal("A /", (await GetAsync("SHOP.org.:80/")).Summary);
        Assert.Equal(401, await StatusAsync("shop.org/admin"));
        Assert.Equal("B /", (await GetAsync("www.shop.org/")).Summary);
        Assert.Equal("team", (await GetAsync("a.team.org/")).Summary.Trim());

        Configure(Others + "\"app.com\".to = @A");
        Assert.Equal("B /", (await GetAsync("shop.org/")).Summary);
    }

    private static ListedHost Host(string name) => new(name, "app.com", "sites-http", null);
}
