using HaActors.Tests.Shared;

namespace HaActors.Config.Tests.Vips;

public sealed class ProviderReaderTests
{
    private const string Vip = TestConfig.Node + "ha.vips.web { id = 1, addresses = [\"203.0.113.7/32\"], provider = p }\n";
    private const string Cloud = Vip + "ha.providers.p { type = hetzner-cloud, token-file = /nonexistent/t, servers { h1 = 11 } }\n";
    private const string Dedicated = Cloud + "ha.providers.p { type = hetzner-dedicated, servers.h1 = 192.0.2.11 }\n";
    private const string Programs = Vip + "ha.providers.p { type = program, query = [/bin/q], claim = [/bin/c] }\n";

    [Theory]
    [InlineData(Cloud, "11", false)]
    [InlineData(Dedicated, "192.0.2.11", true)]
    [InlineData(Programs, "h1", false)]
    [InlineData(Programs + "ha.provider-defaults.program.switch-time = 10s", "h1", true)]
    public void Provider_gets_the_defaults_of_its_type_and_compares_equal_after_a_reload(string text, string server, bool isSlow)
    {
        var vip = TestConfig.ReadValid(text).Services.Vips[0];
        Assert.Equal((server, isSlow), (vip.Provider!.Server, vip.IsSlowToMove));
        Assert.Equal(vip.Provider, TestConfig.ReadValid(text).Services.Vips[0].Provider);
    }

    [Theory]
    [InlineData(Cloud + "ha.providers.p.servers.host-name = 12", "12")]
    [InlineData(Programs, "host-name")]
    public void Node_without_a_configured_name_goes_by_its_host_name(string text, string server) =>
        Assert.Equal(server, TestConfig.ReadValid(text.Replace("name = h1, ", "")).Services.Vips[0].Provider!.Server);

    [Theory]
    [InlineData(Cloud, "ha.vips.web.provider", "other")]
    [InlineData(Cloud, "ha.vips.web.drain-timeout", "0s")]
    [InlineData(Cloud, "ha.providers.p.type", "hetzner")]
    [InlineData(Cloud, "ha.providers.p.url", "\"https://user:secret@api.invalid\"")]
    [InlineData(Cloud, "ha.providers.p.token", "secret")]
    [InlineData(Cloud, "ha.providers.p.token-file", "secret")]
    [InlineData(Cloud, "ha.providers.p.query", "[/bin/q]")]
    [InlineData(Cloud, "ha.providers.p.servers.h2", "11")]
    [InlineData(Cloud, "ha.providers.p.servers.h2", "name")]
    [InlineData(Dedicated, "ha.vips.web.addresses", "[\"2001:db8::1/128\"]")]
    [InlineData(Programs, "ha.providers.p.claim", "[]")]
    public void Invalid_value_is_rejected_without_showing_a_secret(string text, string path, string value)
    {
        var error = TestConfig.ReadSingleError($"{text}{path} = {value}");
        Assert.Equal(path, error.Path);
        Assert.DoesNotContain("secret", error.ToString());
    }

    [Theory]
    [InlineData("ha.node.name = h3")]
    [InlineData("ha.vips.web.spread = clients")]
    public void Unusable_cloud_provider_configuration_is_rejected(string line) =>
        Assert.Equal("ha.vips.web.provider", TestConfig.ReadSingleError(Cloud + line).Path);
}
