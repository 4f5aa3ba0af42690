using System.Text.RegularExpressions;
using HaActors.Tests.Shared;

namespace HaActors.Config.Tests.Reference;

public sealed class KeyAdviceTests
{
    private const string Site = "ha.sites.\"a.test\" { to = \"10.0.0.21:80\", # }";
    private const string Service = "ha.services.mail { protocol = imap, to = \"10.0.0.21\", # }";
    private const string Backend = "ha.backends.app { servers = [\"10.0.0.21:80\"], # }";
    private const string Frontend = "ha.backends.app.servers = [\"10.0.0.21:80\"]\nha.frontends.www { bind = \"*:80\", backend = app, # }";
    private const string Vip = "ha.vip-defaults { # }";

    [Theory]
    [InlineData(Site, "retries", "backend.retries = 3")]
    [InlineData(Site, "slowstart", "backend.server-defaults.slowstart")]
    [InlineData(Site, "directory", "acme.directory = ")]
    [InlineData(Site, "failOpen", "backend.fail-open = on")]
    [InlineData(Service, "balance", "backend.balance = leastconn")]
    [InlineData(Service, "sticky", "backend.balance = source")]
    [InlineData(Service, "inter", "check.inter = 2s")]
    [InlineData(Service, "sentinels", "check.sentinels = ")]
    [InlineData(Backend, "rise", "check.rise = 2")]
    [InlineData(Backend, "allbackups", "all-backups")]
    [InlineData(Frontend, "alpn", "tls.alpn = ")]
    [InlineData(Vip, "garp_master_refresh", "garp-refresh")]
    [InlineData(Site, "tls-verify", "backend.tls.verify = ")]
    [InlineData(Vip, "priority", "home = lb1")]
    [InlineData(Vip, "use_vmac", "virtual-mac = on")]
    [InlineData("ha { # }", "nbthread", "node.threads = ")]
    public void Key_one_level_down_or_of_another_program_is_found(string place, string word, string advice) =>
        Assert.Matches($"^unknown key; (write|did you mean) {Regex.Escape(advice)}", Read(place, $"{word} = x"));

    [Theory]
    [InlineData(Site, "connect-timeout", "backend.timeout-connect = ")]
    [InlineData(Site, "upload-size", "max-body-size")]
    [InlineData(Frontend, "balance", "ha.backend-defaults.balance = ")]
    [InlineData(Vip, "multicast", "unicast-peers = ")]
    [InlineData("ha.alerts { # }", "slack", "webhook = ")]
    public void Description_leads_to_at_most_three_keys(string place, string word, string expected)
    {
        var rule = Read(place, $"{word} = x");

        Assert.Contains(expected, rule);
        Assert.InRange(rule.Split("; ").Length - 1, 1, 3);
    }

    [Fact]
    public void Large_block_without_a_match_is_not_listed() =>
        Assert.Equal("unknown key; haactors explain ha.backend-defaults lists the valid keys", Read(Backend, "zzyzx = 1"));

    [Theory]
    [InlineData(Backend, "check = on")]
    [InlineData(Backend, "compression = gzip")]
    [InlineData(Backend, "balance = [leastconn]")]
    [InlineData(Site, "paths = \"/api\"")]
    [InlineData(Site, "health { path = \"/up\" }")]
    [InlineData(Site, "allow { net = \"10.0.0.0/8\" }")]
    [InlineData("ha { # }", "sites = [a.test]")]
    [InlineData("ha { # }", "alerts = \"ops@example.com\"")]
    public void Wrong_shape_gets_an_example_that_is_valid_there(string place, string line)
    {
        var example = Read(place, line).Split("; write ")[1];

        TestConfig.ReadValid(place.Replace("#", example));
    }

    [Fact]
    public void Entry_that_is_not_a_block_gets_an_example() =>
        Assert.EndsWith("as in main { addresses = [\"10.0.0.100/24\"] }", Read("ha.vips { # }", "web = \"10.0.0.100/24\""));

    [Fact]
    public void Empty_file_says_how_to_begin() => Assert.Contains(
        "haactors init", Assert.Single(new HaConfigReader(Values.Interfaces.None, "h1").ReadText("# nothing yet\n").Errors).Rule);

    private static string Read(string place, string line) => TestConfig.Text(place.Replace("#", line)).Errors[0].Rule;
}
