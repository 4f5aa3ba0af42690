using HaActors.Tests.Shared;

namespace HaActors.Config.Tests.Traffic;

/// <summary>The settings that a kernel-mode frontend accepts, and those rejected because the kernel cannot apply them.</summary>
public sealed class KernelModeReaderTests
{
    private const string Start = TestConfig.Node + TestConfig.App;

    [Fact]
    public void Frontend_accepts_tcp_and_udp_binds()
    {
        var www = TestConfig.ReadValid(
            Start
                + "ha.frontends.www { mode = kernel, bind = [\"10.77.0.11:53\", \"udp 10.77.0.11:53\", \"udp *:54-55\"], "
                + "backend = app }").Services.Frontends[0];

        Assert.Equal(["10.77.0.11:53", "udp 10.77.0.11:53", "udp 0.0.0.0:54", "udp 0.0.0.0:55"], www.Endpoints);
        Assert.Null(www.Http);
    }

    [Fact]
    public void Proxy_only_settings_in_defaults_blocks_are_accepted_in_kernel_mode()
    {
        var settings = TestConfig.ReadValid(Start + """
            ha.frontend-defaults { timeout-client = 5m, maxconn = 100, log = false, forwarded-for = true }
            ha.backend-defaults { retries = 1, timeout-server = 5m }
            ha.frontends.www { mode = kernel, bind = "*:80", backend = app }
            """);

        Assert.NotNull(settings.Services.Frontends[0].Kernel);
    }

    [Theory]
    [InlineData("ha.frontends.www.maxconn = 5", "ha.frontends.www.maxconn", "connections are forwarded without inspection")]
    [InlineData("ha.frontends.www.timeout-client = 5m", "ha.frontends.www.timeout-client", "needs mode = tcp or http")]
    [InlineData("ha.frontends.www.rules = [\"deny 403\"]", "ha.frontends.www.rules", "needs mode = http")]
    [InlineData("ha.frontends.www.connection-rules = [\"reject\"]", "ha.frontends.www.connection-rules", "needs mode = tcp or http")]
    [InlineData(
        "ha.frontend-defaults.connection-rules = [\"reject\"]",
        "ha.frontend-defaults.connection-rules",
        "inherited by ha.frontends.www.connection-rules")]
    [InlineData("ha.frontend-defaults.accept-proxy = true", "ha.frontend-defaults.accept-proxy", "needs mode = tcp or http")]
    [InlineData("ha.clients.banned = [\"192.0.2.0/24\"]", "ha.frontends.www.mode", "cannot be combined with ha.clients.banned")]
    [InlineData(
        "ha.backends.app.balance = leastconn",
        "ha.backends.app.balance",
        "must be roundrobin, random or source: frontend www has mode kernel")]
    [InlineData("ha.backend-defaults.balance = leastconn", "ha.backend-defaults.balance", "must be roundrobin, random or source")]
    [InlineData(
        "ha.backends.app.stick = \"on src\"\nha.frontends.raw { bind = \"*:81\", backend = app }",
        "ha.backends.app.stick",
        "cannot be shared between the proxy and frontend www")]
    [InlineData("ha.backends.app { stick = \"on cook(id)\", stick-table.type = string }", "ha.backends.app.stick", "\"on src\"")]
    [InlineData("ha.backends.app.stick-table.expire = 5m", "ha.backends.app.stick-table", "needs stick")]
    [InlineData("ha.backends.app.tls.enabled = true", "ha.backends.app.tls", "is not supported")]
    [InlineData("ha.backends.app.timeout-server = 5m", "ha.backends.app.timeout-server", "is not supported")]
    [InlineData("ha.backends.app.servers.s1.maxconn = 5", "ha.backends.app.servers.s1.maxconn", "is not supported")]
    [InlineData("ha.server-defaults.send-proxy = v2", "ha.server-defaults.send-proxy", "is not supported")]
    [InlineData("ha.backends.app.check { observe = layer4 }", "ha.backends.app.check.observe", "must be none")]
    [InlineData(
        "ha.backends.app.servers.s2.address = \"127.0.0.1:80\"", "ha.backends.app.servers.s2.address", "must not be a loopback address")]
    [InlineData(
        "ha.backends.app.servers.s2.address = \"[2001:db8::1]:80\"",
        "ha.backends.app.servers.s2.address",
        "must be IPv4, like the binds of frontend www")]
    [InlineData(
        "ha.frontends.raw { bind = \"10.77.0.11:80\", backend = app }", "ha.frontends.www.bind", "port 80 is also used by frontend raw")]
    [InlineData("ha.frontends.raw { mode = kernel, bind = \"udp *:53\", backend = app }", "ha.frontends.raw.bind", "is already bound by")]
    [InlineData("ha.frontends.raw { bind = \"udp *:54\", backend = app }", "ha.frontends.raw.bind", "needs mode = kernel")]
    public void Settings_unsupported_in_kernel_mode_are_rejected(string line, string path, string rule)
    {
        var error = TestConfig.ReadSingleError(
            $"{Start}ha.frontends.www {{ mode = kernel, bind = [\"*:80\", \"udp *:53\"], backend = app }}\n{line}");

        Assert.Equal(path, error.Path);
        Assert.Contains(rule, error.Rule, StringComparison.Ordinal);
    }

    [Fact]
    public void Backend_can_be_shared_by_a_kernel_mode_frontend_and_a_proxy_frontend()
    {
        var settings = TestConfig.ReadValid(Start + """
            ha.backends.app { timeout-server = 5m, retries = 1 }
            ha.frontends { www { mode = kernel, bind = "*:80", backend = app }, raw { bind = "*:81", backend = app } }
            """);

        Assert.Equal(2, settings.Services.Frontends.Length);
    }
}
