using HaActors.Net.Model;
using HaActors.Tests.Shared;

namespace HaActors.Config.Tests.Services;

public sealed class KeptPortTests
{
    [Theory]
    [InlineData("""listen = [21, "30000-30999"], to = a""", 21, "0.0.0.0:21 0.0.0.0:30000-30999 [::]:21 [::]:30000-30999")]
    [InlineData("""protocol = udp, listen = [1812, 1813], to = ["a:1813"]""", 1813, "udp 0.0.0.0:1812 udp 0.0.0.0:1813")]
    [InlineData("protocol = tcp-udp, listen = 3478, to = a", 3478, "0.0.0.0:3478 udp 0.0.0.0:3478")]
    [InlineData("protocol = imap, listen = [993, 143], to = a", 143, "0.0.0.0:993 0.0.0.0:143 [::]:993 [::]:143")]
    public void Service_checks_one_port_and_keeps_a_client_on_one_server(string keys, int mainPort, string endpoints)
    {
        var services = TestConfig.ReadValid($"ha.services.x {{ keep-port = on, {keys} }}").Services;
        var backend = services.Backends.Single();

        Assert.Equal((mainPort, endpoints), (backend.Servers.Single().Port, string.Join(' ', services.Frontends.Single().Endpoints)));
        Assert.True(backend is { Balance: BalanceAlgorithm.Source, Balancing: { KeepsPort: true, Stick.On: StickKey.Source } });
    }

    [Fact]
    public void Several_ports_lead_to_one_by_default() =>
        Assert.False(TestConfig.ReadValid("""ha.services.x { listen = [1, 2], to = "a:1" }""").Services.Backends[0].Balancing.KeepsPort);

    [Theory]
    [InlineData("""services.x { listen = "30000-30009", to = a }""", "set ha.services.x.keep-port = on")]
    [InlineData("services.x { listen = [25, 143], to = a }", "one service per port")]
    [InlineData("""services.x { listen = [1, 2], to = "a:3", keep-port = on }""", "set check.port")]
    [InlineData("""services.x { listen = [1, 2], to = "unix:/a", keep-port = on }""", "cannot have keep-port")]
    [InlineData("""frontends.x { bind = "*:1", mode = http, backend = x }, backends.x { servers = "a:1", keep-port = on }""", "mode = tcp")]
    public void Mistake_gets_one_error_with_the_remedy(string text, string remedy) =>
        Assert.Contains(remedy, $"{Assert.Single(TestConfig.Text($"ha {{ {text} }}").Errors)}");
}
