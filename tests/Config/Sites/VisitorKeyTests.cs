using HaActors.Net.Model;
using HaActors.Tests.Shared;

namespace HaActors.Config.Tests.Sites;

public sealed class VisitorKeyTests
{
    [Theory]
    [InlineData("", true)]
    [InlineData("ha.frontends.sites-http.maxconn = 50", true)]
    [InlineData("ha.frontends.sites-https.maxconn = 10000", false)]
    [InlineData("ha.frontend-defaults.maxconn = 10000", false)]
    public void Written_maxconn_is_not_the_default_even_with_the_same_value(string text, bool isDefault) =>
        Assert.Equal(isDefault, Read(text).HasDefaultMaxConnections);

    [Theory]
    [InlineData("", true)]
    [InlineData("ha.frontend-defaults.http-priorities = off", false)]
    public void One_key_turns_priorities_off(string text, bool isOn) => Assert.Equal(isOn, Read(text).Http!.FollowsPriorities);

    private static FrontendSettings Read(string text) =>
        TestConfig.ReadValid($"ha.sites.\"a.test\".to = \"a:80\"\n{text}").Services.Frontends.Single(each => each.Tls is not null);
}
