using HaActors.Net.Model;
using HaActors.Tests.Shared;

namespace HaActors.Config.Tests.Traffic;

/// <summary>Frontend binds, PROXY protocol and SNI settings, and the destination of the session log.</summary>
public sealed class FrontendReaderTests
{
    [Fact]
    public void Proxy_protocol_and_server_name_settings_are_read()
    {
        var settings = TestConfig.ReadValid(TestConfig.Node + TestConfig.App + """
            ha.backends.app.servers.s2 { address = "[2001:db8::2]:8080", send-proxy = v2 }
            ha.backends.shop.servers.s1.address = "10.77.0.12:8081"
            ha.frontends.www { bind = ["*:443", "[::]:443", "[2001:db8::1]:80"], backend = app, accept-proxy = true
                               accept-proxy-from = [10.0.0.50]
                               defer-accept = true, log = false
                               inspect-timeout = 2s, server-names = ["shop.example.org shop", "*.example.org app"] }
            """);
        var www = settings.Services.Frontends[0];
        Assert.Equal(["0.0.0.0:443", "[::]:443", "[2001:db8::1]:80"], www.Binds.Select(bind => bind.ToString()));
        Assert.True(www is { AcceptProxy: true, DeferAccept: true, Log: false, InspectTimeout.TotalSeconds: 2 });
        Assert.Equal(
            [new ServerNameRule("shop.example.org", "shop"), new ServerNameRule("*.example.org", "app")], www.ServerNames.AsEnumerable());
        var server = settings.Services.Backends[0].Servers[1];
        Assert.Equal(("2001:db8::2", 8080, ProxyHeader.Version2), (server.Host, server.Port, server.SendProxy));
    }

    [Theory]
    [InlineData("ha.frontend-defaults.accept-proxy-from = [10.0.0.50, \"2001:db8::/32\"]", "10.0.0.50/32 2001:db8::/32")]
    [InlineData("ha.frontends.a.accept-proxy-from = /dev/null", "")]
    public void Proxy_senders_apply_to_the_frontends_that_accept_the_header(string line, string expected)
    {
        var frontends = TestConfig.ReadValid(TestConfig.Node + TestConfig.App + $$"""
            ha.frontends { a { bind = "*:80", backend = app, accept-proxy = on }, b { bind = "*:81", backend = app } }
            {{line}}
            """).Services.Frontends;

        Assert.Equal([expected, null], frontends.Select(each => each.ProxySenders is { } senders ? string.Join(' ', senders) : null));
    }

    [Theory]
    [InlineData("bind = \"127.0.0.1:80\"", false)]
    [InlineData("bind = [\"127.0.0.1:80\", \"[::1]:80\"]", false)]
    [InlineData("bind = [\"127.0.0.1:80\", \"[::]:81\"]", true)]
    [InlineData("bind = \"*:80\"", true)]
    public void Proxy_header_from_other_machines_needs_one_of_the_printed_lines(string bind, bool isRefused)
    {
        var text = TestConfig.Node + TestConfig.App + $"ha.frontends.a {{ {bind}, backend = app, accept-proxy = on }}\n";

        var lines = TestConfig.Text(text).Errors.SelectMany(error => error.Rule.Split('\n')).Where(line => line[0] == ' ').ToList();

        Assert.Equal(isRefused ? 2 : 0, lines.Count);
        Assert.All(lines, line => Assert.NotNull(TestConfig.ReadValid(text + line).Services.Frontends[0].ProxySenders));
    }

    [Theory]
    [InlineData("accept-proxy-from = 10.0.0.50", "needs accept-proxy = on")]
    [InlineData("accept-proxy = on, accept-proxy-from = []", "must list an address")]
    [InlineData("accept-proxy = on, accept-proxy-from = balancer", "must be an address or a network")]
    public void Proxy_senders_that_cannot_apply_are_refused(string keys, string rule) =>
        Assert.Contains(rule, TestConfig.ReadSingleError(
            TestConfig.Node + TestConfig.App + $"ha.frontends.a {{ bind = \"*:80\", backend = app, {keys} }}").Rule);

    [Fact]
    public void Disabled_frontend_is_validated_but_does_not_listen()
    {
        const string Two = TestConfig.Node + TestConfig.App
            + "ha.frontends { www { bind = \"*:80\", backend = app }, next { bind = \"*:80\", disabled = true, backend = ";

        Assert.Equal("www", Assert.Single(TestConfig.ReadValid(Two + "app } }").Services.Frontends).Name);
        Assert.Equal("ha.frontends.next.backend", TestConfig.ReadSingleError(Two + "ap } }").Path);
    }

    [Theory]
    [InlineData("server-names = [\"shop.example.org\"]", "server-names", "must be \"NAME BACKEND\"")]
    [InlineData("server-names = [\"*shop app\"]", "server-names", "must be \"NAME BACKEND\"")]
    [InlineData("server-names = [\"shop.example.org shap\"]", "server-names", "must be the name of a backend")]
    [InlineData("bind = \"[::1%eth0]:80\"", "bind", "[IPV6-ADDRESS]:PORT")]
    [InlineData("bind = \"::1:80\"", "bind", "[IPV6-ADDRESS]:PORT")]
    public void Rejects_invalid_server_names_and_binds(string line, string key, string rule)
    {
        var bind = line.StartsWith("bind", StringComparison.Ordinal) ? "" : "bind = \"*:80\", ";
        var error = TestConfig.ReadSingleError(TestConfig.Node + TestConfig.App + $"ha.frontends.www {{ {bind}backend = app, {line} }}");
        Assert.StartsWith($"ha.frontends.www.{key}", error.Path);
        Assert.Contains(rule, error.Rule);
    }

    [Theory]
    [InlineData("", null, null)]
    [InlineData("stdout", "", null)]
    [InlineData("/var/log/sessions.log", "/var/log/sessions.log", null)]
    [InlineData("syslog:10.77.0.1:514", "", "10.77.0.1:514")]
    [InlineData("syslog:[::1]:514", "", "[::1]:514")]
    [InlineData("syslog:/dev/log", "", "/dev/log")]
    public void Session_log_destination_is_read(string to, string? file, string? syslog)
    {
        var log = TestConfig.ReadValid(TestConfig.Node + $"ha.log.sessions {{ to = \"{to}\", sample = 10, facility = local3 }}").SessionLog;
        Assert.Equal((file, syslog), (log?.File, log?.Syslog?.ToString()));
        if (log is not null)
            Assert.Equal((19, "haactors", 10), (log.Facility, log.Tag, log.Sample));
    }

    [Theory]
    [InlineData("")]
    [InlineData("a b")]
    [InlineData(@"a\n")]
    public void Rejects_invalid_syslog_tags(string tag) =>
        Assert.Equal("ha.log.sessions.tag", TestConfig.ReadSingleError(TestConfig.Node + $"ha.log.sessions.tag = \"{tag}\"").Path);

    [Theory]
    [InlineData("sessions.log")]
    [InlineData("syslog:*:514")]
    [InlineData("syslog:host:514")]
    public void Rejects_invalid_session_log_destinations(string to) =>
        Assert.Equal("ha.log.sessions.to", TestConfig.ReadSingleError(TestConfig.Node + $"ha.log.sessions.to = \"{to}\"").Path);
}
