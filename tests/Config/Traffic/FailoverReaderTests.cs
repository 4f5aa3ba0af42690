using HaActors.Net.Model;
using HaActors.Tests.Shared;

namespace HaActors.Config.Tests.Traffic;

public sealed class FailoverReaderTests
{
    private const string Site = "ha.sites.\"shop.test\" { https = off, to = \"10.0.0.21:8080\" }\n";
    private const string Backend = "ha.backends.app.servers.s1.address = \"10.0.0.21:8080\"\n";

    [Theory]
    [InlineData("", true, false)]
    [InlineData("ha.sites.\"shop.test\".backend.server-failover = off", false, false)]
    [InlineData("ha.sites.\"shop.test\".backend.balance = leastconn", true, false)]
    [InlineData("ha.site-defaults.backend.server-failover = off", false, false)]
    [InlineData("ha.backends.app.server-failover = on", true, true)]
    [InlineData("ha.backend-defaults.server-failover = on", true, true)]
    [InlineData("ha.backend-defaults.server-failover = off", false, false)]
    [InlineData("ha.backend-defaults.server-failover = off, ha.site-defaults.backend.server-failover = on", true, false)]
    public void One_key_turns_it_off_for_sites_and_on_for_backends(string text, bool forSite, bool forBackend) =>
        Assert.Equal((forSite, forBackend), (Read(text, "site-shop_test").Failover is not null, Read(text, "app").Failover is not null));

    [Theory]
    [InlineData("", true, true)]
    [InlineData("retry-on = [503]", true, false)]
    [InlineData("retry-on = []", true, false)]
    [InlineData("retries = 3", false, true)]
    [InlineData("retries = 0", false, false)]
    [InlineData("redispatch = last", false, true)]
    [InlineData("redispatch = never", false, false)]
    public void Written_retry_settings_win(string keys, bool retriesConnections, bool repeatsRequests) => Assert.All(
        ["ha.sites.\"shop.test\".backend", "ha.backend-defaults"],
        block => Assert.Equal(new FailoverSettings(retriesConnections, repeatsRequests), Read($"{block} {{ {keys} }}").Failover));

    [Theory]
    [InlineData("", true)]
    [InlineData("ha.site-defaults.backend.server-failover = off", false)]
    [InlineData("ha.backend-defaults.server-failover = off", false)]
    public void Login_service_follows_the_defaults_of_sites(string text, bool isOn)
    {
        var login = Read($"ha.sites.\"shop.test\".forward-auth = \"http://10.0.0.5:9091/\"\n{text}", "sites-auth-http-10_0_0_5-9091");
        Assert.Equal(isOn, login.Failover is not null);
    }

    [Fact]
    public void Fail_open_is_a_separate_key()
    {
        Assert.False(Read("").FailOpen);
        Assert.True(Read("ha.sites.\"shop.test\".backend.fail-open = on").FailOpen);
    }

    private static BalanceSettings Read(string text, string backend = "site-shop_test") =>
        TestConfig.ReadValid(Site + Backend + text).Services.Backends.Single(each => each.Name == backend).Balancing;
}
