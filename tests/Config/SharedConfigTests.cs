using HaActors.Net.Model;
using HaActors.Tests.Shared;

namespace HaActors.Config.Tests;

public sealed class SharedConfigTests
{
    private const string Site = TestConfig.Node + TestConfig.App + """
        ha.vips.web { id = 51, addresses = ["10.77.0.101/24"], protocol = carp, password = secret }
        ha.frontends.www { bind = ["*:80"], backend = app }

        """;

    [Theory]
    [InlineData("ha.node { name = h2, weight = 50 }")]
    [InlineData("ha.log.level = debug")]
    [InlineData("ha.admin.pbm.port = 9111")]
    [InlineData("ha.vips.web.interface = eth0")]
    [InlineData("# only a comment")]
    [InlineData("ha.node.local-keys = [\"ha.frontends.*.maxconn\"], ha.frontends.www.maxconn = 5")]
    [InlineData("ha.node.local-keys = [\"ha.placement\"], ha.placement.max-moves = 5")]
    public void Node_local_setting_does_not_change_the_shared_configuration_hash(
        string more) => Assert.Equal(Of(Site).Hash, Of(Site + more).Hash);

    [Theory]
    [InlineData("ha.frontends.www.maxconn = 5", "ha.frontends.www.maxconn")]
    [InlineData("ha.frontends.www.bind = [\"*:80\", \"*:81\"]", "ha.frontends.www.bind")]
    [InlineData("ha.vips.web.password = other", "ha.vips.web.password")]
    public void Changing_a_cluster_wide_setting_changes_its_own_digest_and_the_overall_hash(string more, string key)
    {
        var (before, after) = (Of(Site), Of(Site + more));
        Assert.NotEqual(before.Hash, after.Hash);
        Assert.Equal(key, Assert.Single(after.Keys.Except(before.Keys)).Path);
    }

    [Fact]
    public void Different_server_order_counts_as_a_configuration_difference()
    {
        const string Second = "ha.backends.app.servers.s2.address = \"10.77.0.13:8080\"\n";
        Assert.Equal("ha.backends.app.servers.(order)", Assert.Single(Of(Site + Second).Keys.Except(Of(Second + Site).Keys)).Path);
    }

    [Fact]
    public void Digest_of_a_secret_is_limited_to_16_bits() =>
        Assert.InRange(Of(Site).Keys.Single(key => key.Path == "ha.vips.web.password").Digest, 0, ushort.MaxValue);

    [Theory]
    [InlineData("frontends.www")]
    [InlineData("ha")]
    [InlineData("ha.frontends.w*")]
    public void Entry_in_local_keys_that_is_not_a_configuration_path_is_rejected(string key) =>
        Assert.Contains("must be the path of a key", TestConfig.ReadSingleError($"{Site}ha.node.local-keys = [\"{key}\"]").Rule);

    private static ConfigFingerprint Of(string text) => TestConfig.ReadValid(text).Services.Fingerprint!;
}
