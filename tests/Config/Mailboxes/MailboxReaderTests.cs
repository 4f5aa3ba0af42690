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
    private const string Local = Services + "ha.mailboxes { storage = local, default-server = 10.77.0.21 }\n";
    private const string AnnLine = "ann@example.com mail2.example.com";
    private const string Lmtp = "ha.services.a { protocol = lmtp, balance = user, to = [10.77.0.21, mail2.example.com] }\n";
    private const string Allow = "ha.services.a.allow = [10.77.0.5]\n";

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
    [InlineData(Lmtp, "needs allow")]
    [InlineData(Lmtp + Allow + "ha.frontends.a.accept-proxy = true", "cannot be combined with LMTP")]
    [InlineData("ha.frontends.a { bind = \"*:24\", backend = imap, login.protocol = lmtp }", "reject unless")]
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

        var locator = Read(text);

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
    [InlineData("bob@example.org: 10.77.0.21", "has ':'")]
    [InlineData("bob,eve 10.77.0.21", "has ','")]
    [InlineData("<bob@example.org> 10.77.0.21", "has '<'")]
    [InlineData("bob\u200B@example.org 10.77.0.21", "U+200B")]
    [InlineData("bob\u00A0eve 10.77.0.21", "U+00A0")]
    [InlineData("bob@ 10.77.0.21", "not followed by a domain")]
    [InlineData("bob@example.org. 10.77.0.21", "not followed by a domain")]
    [InlineData("@.example.org 10.77.0.21", "not followed by a domain")]
    [InlineData(".example.org 10.77.0.21", "write a user or @DOMAIN")]
    public void Invalid_line_of_the_map_is_reported_with_its_number(string line, string rule)
    {
        using var files = new TempFiles();
        var map = files.Write("users", $"ann 10.77.0.21\n{line}\n");

        var error = TestConfig.ReadSingleError($"{Shared}ha.mailboxes.map = \"{map}\"");

        Assert.Equal(("ha.mailboxes.map", $"{map}:2"), (error.Path, error.Source));
        Assert.Contains(rule, error.Rule);
    }

    [Theory]
    [InlineData("o'brien+news@example.org")]
    [InlineData("jürgen@bücher.example")]
    [InlineData("CORP\\ann")]
    [InlineData("ann@example.org@realm")]
    [InlineData("web1_p2")]
    public void Unusual_login_is_mapped(string name)
    {
        using var files = new TempFiles();

        var locator = Read($"{Shared}ha.mailboxes.map = \"{files.Write("users", $"{name} hold")}\"");

        Assert.True(Locate(locator, name).IsHeld);
    }

    [Theory]
    [InlineData("off", "mail2.example.com")]
    [InlineData("on", "10.77.0.21")]
    public void Line_covers_other_domains_on_local_storage_only_if_the_domain_is_ignored(string hashDomain, string host)
    {
        using var files = new TempFiles();

        var locator = Read($"{Local}ha.mailboxes {{ hash-domain = {hashDomain}, map = \"{files.Write("users", AnnLine)}\" }}");

        Assert.Equal("mail2.example.com", Locate(locator, "ann@example.com").Host!.Name);
        Assert.Equal((host, host), (Locate(locator, "ann").Host!.Name, Locate(locator, "Ann@example.org").Host!.Name));
        Assert.Equal("10.77.0.21", Locate(locator, "bob@example.com").Host!.Name);
    }

    [Theory]
    [InlineData("ann@example.org 10.77.0.21", "must not contradict line 1")]
    [InlineData("ann hold", "must not contradict line 1")]
    [InlineData("@example.org mail2.example.com", "same mailbox in all domains")]
    public void Line_that_could_split_a_local_mailbox_is_refused_if_the_domain_is_ignored(string line, string rule)
    {
        using var files = new TempFiles();
        var text = $"{Local}ha.mailboxes {{ hash-domain = off, map = \"{files.Write("users", $"{AnnLine}\n{line}")}\" }}";

        Assert.Contains(rule, TestConfig.ReadSingleError(text).Rule);
    }

    [Fact]
    [Trait("Tier", "Full")]
    public void Oversized_map_is_refused_before_its_end_is_read_but_repeated_lines_are_no_entries()
    {
        using var files = new TempFiles();
        var numbers = Enumerable.Range(0, UserMap.MaxEntries + 1);
        var large = files.Write("large", string.Concat(numbers.Select(i => $"u{i} 10.77.0.21\n")) + "\0");
        var repeated = files.Write("repeated", string.Concat(numbers.Select(_ => "ann 10.77.0.21\n")));

        Assert.Contains("at most 200000 entries", TestConfig.ReadSingleError($"{Shared}ha.mailboxes.map = \"{large}\"").Rule);
        Assert.NotNull(TestConfig.ReadValid($"{Shared}ha.mailboxes.map = \"{repeated}\"").Services.Mailboxes);
    }

    [Fact]
    public void Socketmap_is_refused_with_its_replacement()
    {
        var error = TestConfig.ReadSingleError($"{Shared}ha.mailboxes.socketmap.allow = [10.77.0.5]");

        Assert.Contains("LMTP service", error.Rule);
    }

    [Fact]
    public void Lmtp_service_inherits_no_PROXY_header_and_does_not_decide_for_the_hosts()
    {
        var result = TestConfig.Text(Shared + Lmtp + Allow);

        var settings = result.Settings!.Services;
        var server = settings.Backends.Single(each => each.Name == "a").Servers[0];
        Assert.Equal((24, ProxyHeader.None, "imap"), (server.Port, server.SendProxy, settings.Mailboxes!.CheckedBy));
        Assert.Empty(result.Warnings);
    }

    [Theory]
    [InlineData("", "", true)]
    [InlineData("", "ha.mailboxes.hash-domain = on", false)]
    [InlineData("user1@example.org 10.77.0.21\nuser2 10.77.0.21\nuser3 mail2.example.com\nuser4@example.org hold", "", true)]
    public void Name_has_one_place_in_all_domains_unless_the_domain_is_hashed(string map, string line, bool expected)
    {
        using var files = new TempFiles();

        var locator = Read($"{Shared}ha.mailboxes.map = \"{files.Write("users", map)}\"\n{line}");

        var names = Enumerable.Range(1, 30).Select(number => $"user{number}");
        Assert.Equal(expected, names.All(name => Locate(locator, name).Host == Locate(locator, $"{name}@example.com").Host));
    }

    [Theory]
    [InlineData("storage = shared")]
    [InlineData("storage = local, default-server = 10.77.0.21")]
    public void Held_user_has_no_host(string storage)
    {
        using var files = new TempFiles();

        var locator = Read($"{Services}ha.mailboxes {{ {storage}, map = \"{files.Write("users", "ann hold")}\" }}");

        Assert.True(Locate(locator, "Ann").IsHeld);
        Assert.NotNull(Locate(locator, "bob").Host);
    }

    [Fact]
    public void Line_that_no_recipient_can_match_is_refused()
    {
        using var files = new TempFiles();
        var text = $"{Services}{Lmtp}{Allow}ha.mailboxes {{ storage = local, default-server = 10.77.0.21 }}\n"
            + $"ha.mailboxes.map = \"{files.Write("users", "ann mail2.example.com")}\"\n";

        Assert.Contains("default-domain", TestConfig.ReadSingleError(text).Rule);
        Assert.Empty(TestConfig.Text($"{text}ha.mailboxes.default-domain = example.com").Errors);
    }

    [Theory]
    [InlineData(Shared + "ha.services.imaps { protocol = imaps, to = \"10.77.0.21\" }", "ha.services.imaps: lacks balance = user")]
    [InlineData(TestConfig.Node + "ha.mailboxes.storage = shared", "ha.mailboxes: has no effect")]
    public void Half_of_the_settings_gets_a_warning(string text, string warning) =>
        Assert.Contains(TestConfig.Text(text).Warnings, each => each.StartsWith(warning, StringComparison.Ordinal));

    private static UserLocator Read(string text)
    {
        var order = PlacementOrder.Settled(TestConfig.ReadValid(text).Services.Mailboxes!.Rules);
        return new UserLocator(order.Rules, order.Placement);
    }

    private static UserPlace Locate(UserLocator locator, string name) => locator.Locate(Encoding.UTF8.GetBytes(name));
}
