using System.Text;
using HaActors.Net.Mailboxes;
using HaActors.Net.Model;
using HaActors.Tests.Shared;

namespace HaActors.Config.Tests.Mailboxes;

public sealed class MailboxReaderTests
{
    private const string Services = TestConfig.Node + """
        ha.service-defaults { proxy-protocol = on, login { allow-plaintext = on, trusted-network = on } }
        ha.services.imap { protocol = imap, balance = user, to = ["10.77.0.21", "Mail2.example.com"] }
        ha.services.pop3 { protocol = pop3, backend.balance = user, to = ["mail2.example.com", "10.77.0.21"] }

        """;

    private const string Shared = Services + "ha.mailboxes.storage = shared\n";
    private const string SocketMap = "ha.mailboxes.socketmap { listen = 8024, allow = [\"10.77.0.0/24\"], domains = [Example.com] }\n";

    [Fact]
    public void General_defaults_that_could_divert_a_user_are_off()
    {
        var text = $"{Shared}ha.backend-defaults {{ prefer-local = on, server-failover = on, redispatch = last, stick = \"on src\" }}";

        var settings = TestConfig.ReadValid(text).Services;

        Assert.Equal("imap", settings.Mailboxes!.CheckedBy);
        Assert.Equal(["10.77.0.21", "mail2.example.com"], settings.Mailboxes.Rules.Hosts.Select(host => host.Name));
        Assert.All(settings.Backends, backend => Assert.True(
            backend is { PreferLocal: false, Balancing: { Failover: null, Stick: null, Redispatch: Redispatch.Never } }));
    }

    [Theory]
    [InlineData("ha.services.imap.backend.stick = \"on src\"", "could send a user to a second server")]
    [InlineData("ha.services.imap.backend.prefer-local = on", "could send a user to a second server")]
    [InlineData("ha.backends.imap.server-failover = on", "could send a user to a second server")]
    [InlineData("ha.services.imap.backend.redispatch = each", "could send a user to a second server")]
    [InlineData("ha.services.imap.backup = \"10.77.0.23\"", "backup cannot be combined")]
    [InlineData("ha.services.imap.backend.discovery.file = /tmp/servers", "list the servers")]
    [InlineData("ha.services.imap.backend.server-defaults.template = 2", "template cannot be combined")]
    [InlineData("ha.services.imap.backend.server-defaults.agent-port = 9", "an agent cannot be combined")]
    [InlineData("ha.services.imap.backend.server-defaults.slowstart = 1m", "slowstart cannot be combined")]
    [InlineData("ha.services.pop3.backend.server-defaults.weight = 5", "same hosts and weights as imap")]
    [InlineData("ha.services.imap.to += \"10.77.0.21:144\"", "must be listed once")]
    [InlineData("ha.services.imap.to += \"127.0.0.1\", ha.cluster.seeds = [10.77.0.11, 10.77.0.12]", "another machine on each node")]
    [InlineData("ha.server-defaults.weight = 0", "weight above 0")]
    [InlineData("ha.services.imap.backend.balance = source", "write it once")]
    [InlineData("ha.mailboxes.default-server = 10.77.0.21", "needs storage = local")]
    [InlineData("ha.mailboxes.checked-by = smtp", "balance = user: imap, pop3")]
    [InlineData("ha.mailboxes.map = users", "absolute path")]
    [InlineData("ha.mailboxes.map = /missing/users", "no such file")]
    [InlineData("ha.mailboxes.socketmap { listen = 8024, domains = [example.com] }", "networks of the Postfix machines")]
    [InlineData("ha.mailboxes.socketmap { listen = 8024, allow = [10.77.0.5] }", "the domains whose mail")]
    [InlineData("ha.mailboxes.socketmap { listen = 143, allow = [10.77.0.5], domains = [example.com] }", "already bound")]
    public void Setting_that_breaks_the_placement_is_refused(string line, string rule) =>
        Assert.Contains(TestConfig.Text(Shared + line).Errors, error => error.Rule.Contains(rule, StringComparison.Ordinal));

    [Theory]
    [InlineData("", "ha.mailboxes.storage")]
    [InlineData("ha.mailboxes.storage = local", "ha.mailboxes.default-server")]
    [InlineData("ha.mailboxes { storage = local, default-server = 10.77.0.99 }", "ha.mailboxes.default-server")]
    public void Operator_must_say_where_the_mailboxes_are(string line, string path) =>
        Assert.Equal(path, TestConfig.ReadSingleError(Services + line).Path);

    [Fact]
    public void Map_is_read_as_people_save_it()
    {
        using var files = new TempFiles();
        var map = files.Write("users", "\uFEFF# moved\r\nAnn\tMAIL2.example.com # since May\r\n\r\n@Example.org  mail2.example.com");
        var text = $"{Services}ha.mailboxes {{ storage = local, default-server = 10.77.0.21, default-domain = Example.com }}\n"
            + $"ha.mailboxes.map = \"{map}\"";

        var order = PlacementOrder.Settled(TestConfig.ReadValid(text).Services.Mailboxes!.Rules);

        var locator = new UserLocator(order.Rules, order.Placement);
        string[] users = ["ann@example.com", "bob@example.org", "bob"];
        Assert.Equal(
            ["mail2.example.com", "mail2.example.com", "10.77.0.21"],
            users.Select(user => locator.Locate(Encoding.UTF8.GetBytes(user)).Host!.Name));
    }

    [Theory]
    [InlineData("bob", "must be \"USER HOST\"")]
    [InlineData("bob 10.77.0.21:143", "without its port: 10.77.0.21, mail2.example.com")]
    [InlineData("*@example.com 10.77.0.21", "write @DOMAIN")]
    [InlineData("ANN mail2.example.com", "must not contradict line 1")]
    public void Invalid_line_of_the_map_is_reported_with_its_number(string line, string rule)
    {
        using var files = new TempFiles();
        var map = files.Write("users", $"ann 10.77.0.21\n{line}\n");

        var error = TestConfig.ReadSingleError($"{Shared}ha.mailboxes.map = \"{map}\"");

        Assert.Equal(("ha.mailboxes.map", $"{map}:2"), (error.Path, error.Source));
        Assert.Contains(rule, error.Rule);
    }

    [Fact]
    public void Socketmap_becomes_a_frontend_without_a_warning()
    {
        var result = TestConfig.Text(Shared + SocketMap);

        var frontend = result.Settings!.Services.Frontends.Single(each => each.SocketMap is not null);
        Assert.Equal("example.com", Assert.Single(frontend.SocketMap!.Domains));
        Assert.Single(frontend.ConnectionRules);
        Assert.Empty(result.Warnings);
    }

    [Theory]
    [InlineData(Shared + "ha.services.imaps { protocol = imaps, to = \"10.77.0.21\" }", "ha.services.imaps: lacks balance = user")]
    [InlineData(TestConfig.Node + "ha.mailboxes.storage = shared", "ha.mailboxes: has no effect")]
    public void Half_of_the_settings_gets_a_warning(string text, string warning) =>
        Assert.Contains(TestConfig.Text(text).Warnings, each => each.StartsWith(warning, StringComparison.Ordinal));
}
