using HaActors.Net.Discovery;
using HaActors.Tests.Shared;

namespace HaActors.Config.Tests.Traffic;

public sealed class DirectRoutingReaderTests
{
    private const string Start = TestConfig.Node + """
        ha.frontends.www { mode = kernel, direct-routing = true, bind = ["10.77.0.101:80", "udp 10.77.0.101:53"], backend = app }
        ha.backends.app { balance = random, servers.s1.address = "10.77.0.21:80" }

        """;

    private const string Server = "ha.backends.app.servers.s1.address";
    private const string Sticky = "ha.backends.app.balance = source\nha.backends.app.stick = \"on src\"\n";

    [Theory]
    [InlineData("")]
    [InlineData(Server + " = \"192.168.5.9:53\"")]
    [InlineData(Server + " = \"192.0.2.21:80\"")]
    [InlineData(Server + " = \"web.example.com:80\"")]
    [InlineData(Sticky + "ha.backends.app.source-client = true")]
    [InlineData("ha.frontends.zed { mode = kernel, direct-routing = true, bind = \"10.77.0.101:443\", backend = app }")]
    public void Valid_direct_routing_settings_are_accepted(string line) =>
        Assert.True(TestConfig.ReadValid(Start + line).Services.Frontends[0].Kernel is { IsDirect: true });

    [Theory]
    [InlineData("ha.frontends.www.mode = tcp\nha.frontends.www.bind = \"*:80\"", "ha.frontends.www.direct-routing", "needs mode = kernel")]
    [InlineData("ha.frontends.www.bind = \"*:80\"", "ha.frontends.www.bind", "must name a VIP")]
    [InlineData("ha.frontends.www.bind = \"10.77.0.11:80\"", "ha.frontends.www.bind", "must name a VIP")]
    [InlineData("ha.frontends.nat { mode = kernel, bind = \"udp *:53\", backend = app }", "ha.frontends.www.bind", "used by frontend nat")]
    [InlineData("ha.backends.app.balance = roundrobin", "ha.backends.app.balance", "must be random or source")]
    [InlineData("ha.backends.app.stick = \"on src\"", "ha.backends.app.balance", "must be source with stick")]
    [InlineData(
        Sticky + "ha.frontends.nat { mode = kernel, bind = \"*:81\", backend = app }",
        "ha.backends.app.stick",
        "cannot be shared")]
    [InlineData("ha.backends.app.source-client = false", "ha.backends.app.source-client", "always see the client's address")]
    [InlineData(Server + " = \"10.77.0.21:8080\"", Server, "ports are not translated")]
    [InlineData(Server + " = \"192.168.5.1:80\"", Server, "must not be a node")]
    [InlineData("ha.cluster.seeds = [\"10.77.0.11:4053\", \"10.77.0.21:4053\"]", Server, "must not be a node")]
    public void Settings_incompatible_with_direct_routing_are_rejected(string line, string path, string rule)
    {
        var error = TestConfig.ReadSingleError(Start + line);

        Assert.Equal(path, error.Path);
        Assert.Contains(rule, error.Rule, StringComparison.Ordinal);
    }

    [Fact]
    public void Runtime_validation_rejects_a_server_whose_port_differs_from_the_frontend_port()
    {
        var services = TestConfig.ReadValid(Start).Services;
        var backend = services.Backends[0];

        Assert.Null(RuntimeServerValidator.Validate(services, backend, backend.Servers[0]));
        Assert.Contains("another port", RuntimeServerValidator.Validate(services, backend, backend.Servers[0] with { Port = 8080 }));
    }
}
