using HaActors.Tests.Shared;

namespace HaActors.Config.Tests.Sites;

public sealed class EmptySiteKeyTests
{
    private const string Office = "allow = 10.0.0.0/8", Login = "forward-auth = \"http://10.0.0.5:9091/\"";

    [Theory]
    [InlineData("paths.\"/a\".allow = []", "allow")]
    [InlineData("paths.\"/a\".deny = []", "deny")]
    [InlineData($"{Office}, paths.\"/a\".password-file = \"\"", "password-file")]
    [InlineData($"{Office}, paths {{ \"/a\".allow = [], \"/a/b\".allow = [] }}", "/a/b.allow")]
    [InlineData($"paths {{ \"/a\".{Office}, \"*.css\".allow = [] }}", "allow")]
    [InlineData($"paths {{ \"/a\".{Office}, \"/a-b.css\".allow = [] }}", "allow")]
    public void Empty_key_that_lifts_nothing_is_undecided(string keys, string key) => AssertUndecided(keys, key);

    [Theory]
    [InlineData(Login + ", paths.\"/a\".forward-auth = ${HA_EMPTY}", "forward-auth")]
    [InlineData("paths.\"/a\".password-file = ${HA_EMPTY}", "password-file")]
    [InlineData("rate-limit = ${HA_EMPTY}", "rate-limit")]
    [InlineData("paths.\"/a\".rate-limit = ${?HA_UNSET}", "rate-limit")]
    [InlineData("deny = [10.0.0.0/8, ${?HA_UNSET}]", "deny")]
    [InlineData("deny = ${?HA_UNSET}", "deny")]
    [InlineData("deny = ${?HA_UNSET} [10.0.0.0/8]", "deny")]
    [InlineData("paths.\"/a\".respond = ${?HA_UNSET}", "respond")]
    [InlineData("paths.\"/a\" { root = /usr, internal = ${?HA_UNSET} }", "internal")]
    [InlineData(Login + ", forward-auth-headers = [${?HA_UNSET}]", "forward-auth-headers")]
    public void Guard_that_a_variable_removes_is_undecided(string keys, string key)
    {
        Environment.SetEnvironmentVariable("HA_EMPTY", "");
        AssertUndecided(keys, key);
    }

    [Theory]
    [InlineData($"{Login}, paths.\"/a\".forward-auth = \"\"")]
    [InlineData($"{Office}, paths {{ \"/a\".log = off, \"/a/b\".allow = [], \"*.css\".allow = [] }}")]
    [InlineData($"paths {{ \"/a\".{Office}, \"/a/b\".allow = [], \"/a.css\".allow = [] }}")]
    [InlineData($"paths {{ \"/*/a/b\".allow = [], \"/*/a\".{Office} }}")]
    [InlineData("deny = 10.0.0.0/8, deny = ${?HA_UNSET}")]
    [InlineData("allow = ${?HA_UNSET} [10.0.0.0/8]")]
    [InlineData("allow = [10.0.0.0/8, ${?HA_UNSET}], health = ${?HA_UNSET}")]
    public void Exemption_and_harmless_variable_are_accepted(string keys) => TestConfig.ReadValid(Site(keys));

    [Theory]
    [InlineData(Office + ", paths.\"/a\".allow = ${lists.none}", "")]
    [InlineData("deny = 10.0.0.0/8, paths.\"/a\".deny = ${lists.none}", "")]
    [InlineData("deny = ${lists.none}", "ha.site-defaults.deny = 10.0.0.0/8")]
    public void Variable_with_an_empty_list_lifts_no_guard(string keys, string more) =>
        Assert.Contains("variable lists.none is empty", TestConfig.ReadSingleError($"lists.none = []\n{Site(keys)}{more}").Rule);

    [Theory]
    [InlineData("deny = ${none}")]
    [InlineData(Office + ", paths.\"/a\".allow = ${none} [192.0.2.1]")]
    [InlineData(Office + ", paths.\"/a\".allow = ${none}, paths.\"/a\".allow = []")]
    public void Variable_with_an_empty_list_that_lifts_nothing_is_accepted(string keys) => TestConfig.ReadValid($"none = []\n{Site(keys)}");

    private static string Site(string keys) => $"ha.sites.\":80\" {{ to = \"10.0.0.21:8080\", {keys} }}\n";

    private static void AssertUndecided(string keys, string key)
    {
        Assert.EndsWith($".{key}", TestConfig.ReadSingleError(Site(keys)).Path);
        Assert.NotNull(new HaConfigReader(TestConfig.Machine, "h1").WithUndecided().ReadText(Site(keys)).Settings);
    }
}
