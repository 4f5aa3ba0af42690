using HaActors.Net.Model;
using HaActors.Tests.Shared;

namespace HaActors.Config.Tests.Traffic;

public sealed class DiscoveryReaderTests
{
    [Fact]
    public void Backend_with_srv_discovery_needs_no_servers_and_applies_its_server_defaults()
    {
        var backend = TestConfig.ReadValid(TestConfig.Node + """
            ha.server-defaults { weight = 5, maxconn = 1 }
            ha.backends.app {
              balance = first
              server-defaults.maxconn = 20
              discovery { srv = "_app._tcp.example.test", name-servers = ["10.0.0.2", "[fd00::2]:8600"], interval = 5s }
            }
            """).Services.Backends[0];

        var source = Assert.IsType<SrvDiscovery>(backend.Discovery);
        Assert.Equal(("10.0.0.2:53 [fd00::2]:8600", 5), (string.Join(' ', source.NameServers), source.Interval.Seconds));
        Assert.Equal((5, 20), (backend.ServerDefaults.Weight, backend.ServerDefaults.MaxConnections));
    }

    [Theory]
    [InlineData("discovery { }", "discovery")]
    [InlineData("discovery { file = /a, srv = b }", "discovery")]
    [InlineData("discovery.file = a", "discovery.file")]
    [InlineData("discovery { file = /a, interval = 1ms }", "discovery.interval")]
    [InlineData("discovery { file = /a, name-servers = [] }", "discovery.name-servers")]
    [InlineData("discovery { srv = a, name-servers = dns }", "discovery.name-servers")]
    [InlineData("server-defaults.wieght = 1", "server-defaults.wieght")]
    [InlineData("check { type = tcp, role = primary }", "check.role")]
    [InlineData("check { type = redis, role = primary, max-lag = 1s }", "check.max-lag")]
    [InlineData("check { type = mysql, role = single-writer, max-loss = 1s }", "check.max-loss")]
    [InlineData("check { type = mysql, role = replica, max-loss = 1m }", "check.max-loss")]
    [InlineData("check { type = redis, role = primary, max-loss = 1m }", "check.max-loss")]
    [InlineData("check { type = redis, role = replica, sentinels = \"a:1\" }", "check.sentinels")]
    [InlineData("check { type = redis, role = primary, sentinels = a }", "check.sentinels")]
    [InlineData("check { type = redis, role = primary, sentinel-name = a }", "check.sentinel-name")]
    [InlineData("check { type = mysql, patroni-port = 8008 }", "check.patroni-port")]
    [InlineData("check { type = postgresql, patroni-tls = on }", "check.patroni-tls")]
    [InlineData("check { type = mysql, role = primary, probed-by = 1 }", "check.probed-by")]
    public void Invalid_backend_setting_is_rejected_with_its_key_path(string setting, string path) => Assert.Equal(
        $"ha.backends.app.{path}", TestConfig.ReadSingleError($"{TestConfig.Node}{TestConfig.App}ha.backends.app {{ {setting} }}").Path);
}
