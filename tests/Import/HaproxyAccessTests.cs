using HaActors.Import.Tests.Review;
using HaActors.Tests.Shared;

namespace HaActors.Import.Tests;

/// <summary>An import admits no client that HAProxy refuses, or it prevents the switch.</summary>
public sealed class HaproxyAccessTests : IDisposable
{
    private const string Defaults = "defaults\n mode http\n timeout connect 5s\n timeout client 50s\n timeout server 50s\n";
    private const string Server = " server a 10.0.10.4:80\n";
    private const string Proxied = Defaults + "listen www\n bind *:80 accept-proxy\n" + Server;
    private const string Connection = "tcp-request connection ";

    private readonly TempFiles _files = new();

    public void Dispose() => _files.Dispose();

    [Theory]
    [InlineData(Connection + "reject unless { src 10.0.0.50 }", "10.0.0.50/32")]
    [InlineData("mode tcp\n" + Connection + "reject if !{ src 10.0.0.50 } !{ src -f FILE }", "10.0.0.50/32 10.1.0.0/16")]
    [InlineData("acl lb src 10.0.0.50\nacl lb src ::1\n" + Connection + "accept if lb\n" + Connection + "reject", "10.0.0.50/32 ::1/128")]
    public void Guard_of_a_PROXY_port_becomes_the_list_of_its_senders(string rules, string expected)
    {
        var text = Proxied + rules.Replace("FILE", _files.Write("peers", "10.1.0.0/16\n"));

        var frontend = Assert.Single(ImportRun.Of(haproxy: text).AssertValid().Frontends);

        Assert.Equal(expected, string.Join(' ', frontend.ProxySenders!.Value));
        Assert.Empty(frontend.ConnectionRules);
        Assert.Empty(ListBlockers(text));
    }

    [Theory]
    [InlineData("reject if { src 10.0.0.50 }")]
    [InlineData("reject unless { src 10.0.0.0/8 } { src 10.1.0.0/16 }")]
    [InlineData("reject if { dst_port 81 }")]
    [InlineData("track-sc0 src\n stick-table type ip size 1k expire 1m store conn_rate(10s)")]
    public void Other_rule_on_the_sender_prevents_the_switch(string rule) =>
        Assert.Contains(ListBlockers(Proxied + Connection + rule), blocker => blocker.Contains("write tcp-request session"));

    [Fact]
    public void Session_rule_and_plain_bind_keep_their_connection_rules()
    {
        var text = $"{Proxied} bind *:81\n{Connection}reject unless {{ src 10.0.0.50 }}\ntcp-request session reject if {{ src 10.0.0.9 }}";

        var frontends = ImportRun.Of(haproxy: text).AssertValid().Frontends.OrderBy(frontend => frontend.AcceptProxy);

        Assert.Equal([(false, 2), (true, 1)], frontends.Select(each => (each.ProxySenders is not null, each.ConnectionRules.Length)));
    }

    [Theory]
    [InlineData("*:80", "0.0.0.0/0 ::/0")]
    [InlineData("127.0.0.1:80", "")]
    public void PROXY_port_without_a_guard_admits_every_peer(string bind, string expected)
    {
        var text = Proxied.Replace("*:80", bind);

        var frontend = Assert.Single(ImportRun.Of(haproxy: text).AssertValid().Frontends);

        Assert.Equal(expected, string.Join(' ', frontend.ProxySenders ?? []));
        Assert.Empty(ListBlockers(text));
    }

    [Theory]
    [InlineData("stats uri /secret")]
    [InlineData("http-request use-service prometheus-exporter if { path /metrics }")]
    public void Port_without_a_login_does_not_become_the_status_pages(string line)
    {
        var import = ImportRun.Of(haproxy: $"{Defaults}frontend stats\n bind *:8404\n {line}");

        Assert.Equal(8404, Assert.Single(import.AssertValid().Frontends).Binds[0].Port);
        Assert.Equal("127.0.0.1:27099", $"{import.Settings!.Admin.Http!.Endpoint}");
    }

    [Fact]
    public void Second_line_of_a_user_is_ignored_with_a_note()
    {
        var import = ImportRun.Of(haproxy: Proxied + """
            http-request auth unless { http_auth(staff) }
            userlist staff
            user ann insecure-password new
            user ann insecure-password old
            """);

        Assert.Contains(Convert.ToBase64String("ann:new"u8), import.Text);
        Assert.DoesNotContain(Convert.ToBase64String("ann:old"u8), import.Text);
        Assert.Contains("user ann: not imported", Assert.Single(import.Warnings));
    }

    [Fact]
    public void Named_default_server_applies_to_no_server_and_from_inherits_nothing()
    {
        const string Lines = Defaults + "listen www\nbind *:80\ndefault-server cookie name weight 7\ndefault-server name spare backup\n";
        const string From = "server b 10.0.10.5:80 from none";

        var servers = ImportRun.Of(haproxy: Lines + Server + From).AssertValid().Backends[0].Servers;

        Assert.Equal([false, false], servers.Select(server => server.Backup));
        Assert.Equal(servers[0].Weight, 7 * servers[1].Weight);
        Assert.Empty(ListBlockers(Lines + Server));
        Assert.Contains("from none", Assert.Single(ListBlockers(Lines + Server + From)));
    }

    [Theory]
    [InlineData("hdr_sub(user-agent) -i -f FILE", "curl\nKHTML, like\n", true)]
    [InlineData("hdr(x-team) a,b", "", true)]
    [InlineData("hdr_sub(user-agent) -i -f FILE", "# old, bad\ncurl\n", false)]
    [InlineData("req.fhdr(user-agent) -m sub -f FILE", "KHTML, like\n", false)]
    public void Entry_with_a_comma_prevents_the_switch_if_HAProxy_never_matches_it(string test, string entries, bool blocks)
    {
        var blockers = ListBlockers($"{Proxied}http-request deny if {{ {test.Replace("FILE", _files.Write("agents", entries))} }}");

        Assert.Equal(blocks, blockers.Any(blocker => blocker.Contains("an entry with a comma")));
    }

    private IEnumerable<string> ListBlockers(string text) => ReviewedFile.Of(_files.Write("haproxy.cfg", text)).Blockers;
}
