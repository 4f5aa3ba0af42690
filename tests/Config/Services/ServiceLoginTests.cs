using HaActors.Net.Model;
using HaActors.Net.Model.Checks;
using HaActors.Tests.Shared;

namespace HaActors.Config.Tests.Services;

/// <summary>The frontends that read a login, and the checks of servers behind the node's TLS.</summary>
public sealed class ServiceLoginTests
{
    private const string Untrusted = "ha.mailboxes.storage = shared\n";
    private const string Shared = Untrusted + "ha.service-defaults.login.trusted-network = on\n";
    private const string Acme = "acme { names = [mail.example.com], dns-program = [/bin/true] }";
    private const string ByUser = $"balance = user, to = \"10.0.0.21\", {Acme}";
    private const string Plaintext = "protocol = imap, balance = user, login.allow-plaintext = on";

    [Theory]
    [InlineData("imap", LoginProtocol.Imap, true, 143, 143)]
    [InlineData("imaps", LoginProtocol.Imap, false, 993, 143)]
    [InlineData("pop3", LoginProtocol.Pop3, true, 110, 110)]
    [InlineData("pop3s", LoginProtocol.Pop3, false, 995, 110)]
    public void Protocol_selects_the_port_and_when_TLS_begins(string name, LoginProtocol protocol, bool startTls, int port, int serverPort)
    {
        var settings = TestConfig.ReadValid($"{Shared}ha.services.x {{ protocol = {name}, {ByUser}, proxy-protocol = on }}").Services;

        var frontend = Assert.Single(settings.Frontends);
        Assert.Equal(new LoginSettings(protocol) { UsesStartTls = startTls, TrustsNetwork = true }, frontend.Login);
        Assert.Equal(port, frontend.Binds[0].Port);
        var backend = Assert.Single(settings.Backends);
        Assert.Equal((serverPort, ProxyHeader.Version2Tls), (backend.Servers[0].Port, backend.Servers[0].SendProxy));
        Assert.Equal(TlsUse.None, Assert.IsType<MailProbeSettings>(backend.Check!.Probe).Use);
    }

    [Fact]
    public void Certificate_without_the_key_still_means_implicit_TLS()
    {
        const string text = $"ha.service-defaults.login.trusted-network = on\nha.services.x {{ protocol = imap, to = a, {Acme} }}";

        var frontend = Assert.Single(TestConfig.ReadValid(text).Services.Frontends);

        Assert.Equal((null, 993), (frontend.Login, frontend.Binds[0].Port));
    }

    [Theory]
    [InlineData("services.x { protocol = imap, balance = user, to = a }", "services.x.protocol", "login.allow-plaintext")]
    [InlineData("services.x { protocol = imaps, balance = user, to = a }", "services.x.protocol", "needs certificate")]
    [InlineData($"services.imaps {{ protocol = imap, {ByUser} }}", "services.imaps.protocol", "protocol = imaps")]
    [InlineData($"services.x {{ protocol = pop3, listen = 995, {ByUser} }}", "services.x.protocol", "protocol = pop3s")]
    [InlineData($"services.x {{ protocol = submission, {ByUser} }}", "services.x.balance", "protocol = imap")]
    [InlineData($"services.x {{ protocol = imap, {ByUser}, login.starttls = off }}", "services.x.login.starttls", "remove it")]
    [InlineData($"services.x {{ protocol = imap, {ByUser}, login.trusted = on }}", "services.x.login.trusted", "trusted-network")]
    [InlineData($"services.x {{ {Plaintext}, to = a }}, services.y {{ listen = 1, to = a, login {{}} }}", "services.y.login", "= user")]
    public void Unusable_service_is_refused_at_its_key(string entries, string path, string advice)
    {
        var error = TestConfig.ReadSingleError($"{Shared}ha {{ {entries} }}");

        Assert.Equal($"ha.{path}", error.Path);
        Assert.Contains(advice, error.Rule);
    }

    [Theory]
    [InlineData("defer-accept = true", "defer-accept")]
    [InlineData("server-names = [\"a.example.com x\"]", "server-names")]
    [InlineData("connection-rules = [\"use-backend x if { src 10.0.0.1 }\"]", "connection-rules")]
    [InlineData("connection-rules = [\"reject if { sni a.example.com }\"]", "connection-rules")]
    [InlineData("login.starttls = on", "login.starttls")]
    public void Frontend_key_that_contradicts_the_login_is_refused(string key, string path) => Assert.Equal(
        $"ha.frontends.x.{path}",
        TestConfig.ReadSingleError($"{Shared}ha.services.x {{ {Plaintext}, to = a }}\nha.frontends.x.{key}").Path);

    [Theory]
    [InlineData("login { protocol = imap, allow-plaintext = on }", "needs balance = user")]
    [InlineData("login { protocol = imap, allow-plaintext = on }, mode = http", "needs mode = tcp")]
    [InlineData("login.allow-plaintext = on", "needs login.protocol")]
    public void Login_of_a_frontend_needs_its_other_settings(string keys, string rule) => Assert.Contains(
        rule,
        TestConfig.ReadSingleError($"ha.frontends.f {{ bind = \"*:1\", backend = b, {keys} }}\nha.backends.b.servers = \"[::1]:2\"").Rule);

    [Theory]
    [InlineData("to = [\"127.0.0.1:10143\", a]")]
    [InlineData("to-nodes = 10143")]
    public void Passwords_in_clear_on_the_network_need_a_decision(string keys) => Assert.Contains(
        "ha.services.x.login.trusted-network = on",
        TestConfig.ReadSingleError($"{Untrusted}ha.services.x {{ protocol = imap, balance = user, {Acme}, {keys} }}").Rule);

    [Theory]
    [InlineData("to = a, login.trusted-network = on", "without the PROXY header")]
    [InlineData($"to = a, login.trusted-network = on, {Acme}, backend.server-defaults.send-proxy = v2", "v2-ssl")]
    [InlineData("proxy-protocol = on, to = a, backend.tls { enabled = on, verify = none }", "without verified TLS")]
    [InlineData("proxy-protocol = on, to = a, backend.tls.enabled = on", null)]
    [InlineData("proxy-protocol = on, to = \"127.0.0.1:10143\"", null)]
    [InlineData("proxy-protocol = on, to-nodes = 10143, login.trusted-network = on", null)]
    public void Check_warns_of_what_the_servers_lack(string keys, string? warning)
    {
        var result = TestConfig.Text($"{Untrusted}ha.services.x {{ {Plaintext}, {keys} }}");

        Assert.Empty(result.Errors);
        if (warning is null)
            Assert.Empty(result.Warnings);
        else
            Assert.Contains(warning, Assert.Single(result.Warnings));
    }

    [Theory]
    [InlineData($"protocol = submission, {Acme}", true)]
    [InlineData($"protocol = submission, {Acme}, backend.tls.enabled = on", false)]
    [InlineData("protocol = submission", false)]
    [InlineData("protocol = submissions", false)]
    public void Check_knows_whether_clients_reach_an_SMTP_server_without_their_TLS(string keys, bool expected)
    {
        var settings = TestConfig.ReadValid($"ha.services.x {{ to = a, {keys} }}").Services;

        Assert.Equal(expected, settings.Backends[0].GetsDecryptedSmtp);
    }
}
