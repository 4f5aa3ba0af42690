using HaActors.Import.Review;
using HaActors.Tests.Shared;

namespace HaActors.Import.Tests.Review;

public sealed class SwitchReviewTests : IDisposable
{
    private const string Web = "listen web\nmode http\nbind *:80\nserver a 10.0.10.4:80 check\n";
    private const string Nginx = "type = process, process = \"nginx\"";

    private readonly TempFiles _files = new();

    public void Dispose() => _files.Dispose();

    [Theory]
    [InlineData("n=`ps -C nginx --no-header | wc -l`\nif [ $n -eq 0 ]; then\n killall keepalived\nfi", Nginx)]
    [InlineData("pgrep -x nginx >/dev/null || /etc/init.d/keepalived stop", Nginx)]
    [InlineData("ps ax | grep -v grep | grep nginx || kill $(cat /run/keepalived.pid)", Nginx)]
    [InlineData("UNIT=keepalived\ntest -e /run/is-up || systemctl stop ${UNIT}.service", "\"-c\", \"test -e /run/is-up\"")]
    [InlineData("if ! curl -sf localhost; then\n service keepalived stop\nfi", "\"curl -sf localhost\"")]
    [InlineData("pidof haproxy && pidof nginx", Nginx)]
    [InlineData("P=$(pidof keepalived)\nmysqladmin ping || kill $P", "type = script")]
    public void Check_whose_failover_would_be_lost_gets_its_equivalent_track(string script, string track) =>
        Assert.Contains(track, Assert.Single(Review(Tracked(script), Web).Blockers).Corrections[0].Lines[0]);

    [Theory]
    [InlineData("pidof haproxy || systemctl restart haproxy\npidof haproxy || systemctl stop keepalived")]
    [InlineData("pidof nginx # else: systemctl stop keepalived")]
    [InlineData("pidof nginx || systemctl restart nginx >>/var/log/keepalived.log")]
    public void Check_that_is_needless_or_reports_by_its_exit_status_is_safe(string script) =>
        Assert.Empty(Review(Tracked(script), Web).Blockers);

    [Theory]
    [InlineData("case $3 in\nMASTER) systemctl restart haproxy;;\nesac", Web, 1)]
    [InlineData("/usr/sbin/haproxy -f /etc/haproxy/haproxy.cfg", Web, 1)]
    [InlineData("case $3 in\n\"MASTER\") /usr/sbin/haproxy -D;;\nesac", Web, 1)]
    [InlineData("case $3 in\nBACKUP | FAULT) haproxy -D;;\nesac", Web, 1)]
    [InlineData("case $3 in\n*) echo service haproxy is unchanged;;\nesac", Web, 0)]
    [InlineData("for unit in nginx haproxy; do systemctl start $unit; done", Web, 1)]
    [InlineData("for unit in nginx haproxy; do systemctl is-active $unit; done", Web, 0)]
    [InlineData("systemctl restart haproxy", null, 0)]
    [InlineData("systemctl is-active haproxy\nkillall -0 haproxy", Web, 0)]
    [InlineData("echo \"service keepalived is $3\" | mail root\nlogger systemctl stop haproxy", Web, 0)]
    public void Notify_program_blocks_only_if_it_controls_a_replaced_program(string script, string? haproxy, int count)
    {
        var wrapper = _files.Write("wrapper.sh", $"#!/bin/sh\nexec {Script(script)} \"$@\"\n");

        Assert.Equal(count, Review(Instance($"notify {wrapper}"), haproxy).Blockers.Count);
    }

    [Theory]
    [InlineData("http-request lua.login", "After a switch, listen web refuses every client.")]
    [InlineData("http-request deny if { lua.bad }", "bind = [\"*:80\"]")]
    [InlineData("use_backend missing if { path /a }", "--haproxy")]
    [InlineData("http-response set-header A b unless { path /a }", "clients do not get")]
    [InlineData("http-response set-header A b unless { req.hdr(origin) -m found }", "clients do not get")]
    [InlineData("cookie S insert\nforce-persist if { path /a }", "another server")]
    [InlineData("http-request del-header Upgrade", "no equivalent")]
    [InlineData("http-request deny if HTTP_1.0", "delete this line in a copy")]
    [InlineData("http-request deny if { src -f /nowhere/list }", "Copy that file")]
    [InlineData("server b \"$NOT_SET_ANYWHERE\"", "/etc/default/haproxy")]
    [InlineData("future-keyword \"not defined, cannot be read, is closed\"", "no equivalent. After a switch, whatever depends")]
    [InlineData("future-keyword", "no equivalent")]
    [InlineData("source 10.0.10.9", "another source address")]
    [InlineData("stick on req.rdp_cookie(mstshash)", "another server")]
    [InlineData("cookie SID rewrite", "logged in")]
    [InlineData("option forwarded by", "this header")]
    [InlineData("http-request set-header Client-Cert %[ssl_c_der,base64]", "servers do not get this value of Client-Cert")]
    [InlineData("http-request del-header x-.* -m reg", "one del-header line for each name")]
    [InlineData("http-request set-src hdr(x-forwarded-for,1) if { src 10.1.0.0/16 }", "trusted-proxies = [\"10.1.0.0/16\"]")]
    [InlineData("http-request set-src hdr(X-Real-IP)", "header = X-Real-IP }")]
    [InlineData("http-request set-src hdr(x-forwarded-for) unless { src 10.1.0.0/16 }", "the networks of your proxies")]
    [InlineData("bind *:81 transparent", "no equivalent")]
    [InlineData("bind 10.0.10.77:81 transparent", "no equivalent")]
    public void Loss_blocks_and_has_a_way_on(string line, string expected) =>
        Assert.Contains(expected, string.Concat(Assert.Single(Review(Instance(""), Web + line).Blockers).Format().Skip(1)));

    [Theory]
    [InlineData("a", 1)]
    [InlineData("Other", 0)]
    public void Late_rule_of_a_backend_blocks_if_its_frontend_changes_the_same_header(string header, int blockers)
    {
        var lines = "http-response set-header A 1\nuse_backend late if { path /a }\n"
            + $"backend late\nmode http\nserver a 10.0.10.4:80\nhttp-after-response set-header {header} 2";

        Assert.Equal(blockers, Review(null, Web + lines).Blockers.Count);
    }

    [Theory]
    [InlineData("timeout client-fin 1s\noption httpclose\noption http-ignore-probes\nglobal\nnoreuseport")]
    [InlineData("global\nharden.reject-privileged-ports.tcp on\nmaxconnrate 100\nmaxsessrate 100\nmaxsslrate 100")]
    [InlineData("http-response deny if { res.hdr_cnt(content-length) gt 1 }")]
    [InlineData("bind quic4@:443\nbind :::81\noption forwardfor")]
    [InlineData("option persist\noption redispatch 2\nhash-type consistent sdbm\nglobal\ndefault-path config")]
    [InlineData("http-response set-header A b if { path /a }")]
    [InlineData("http-response set-header A b if { req.hdr(origin) -m found }")]
    [InlineData("bind 10.0.10.100:81 transparent")]
    [InlineData("http-request set-header Connection close\nrspidel ^Server\nhttp-request silent-drop if { path /a }")]
    [InlineData("http-request set-var(txn.t) date()\nlog-format %[var(txn.t)]")]
    [InlineData("stick on src table shared\nbackend shared\nstick-table type ip size 1k")]
    [InlineData("backend unused\nsource 10.0.10.9\nserver a 10.0.10.4:80")]
    public void Harmless_difference_does_not_block(string lines) => Assert.Empty(Review(Instance(""), Web + lines).Blockers);

    [Theory]
    [InlineData("stick-table type string size 1k\nstick on req.cook(SID)\nstick store-response res.cook(OTHER)")]
    [InlineData("option originalto")]
    [InlineData("monitor-net 10.1.0.0/16")]
    [InlineData(@"http-response replace-header Set-Cookie ^(?!.*Secure)(.*)$ \1;Secure")]
    public void Advised_replacement_is_safe(string lines)
    {
        var advised = Assert.Single(Review(null, Web + lines).Blockers).Corrections[0].Lines[0];

        Assert.Empty(Review(null, Web + advised).Blockers);
    }

    [Fact]
    public void Reopened_router_may_have_an_empty_default()
    {
        var review = Review(null, "frontend f\nbind *:443\nuse_backend b if { src 10.0.0.1 }\ndefault_backend refuse\n"
            + "backend b\nserver a 10.0.10.4:443\nbackend refuse\ntcp-request content reject");

        Assert.Equal(["ha.backends.nobody.may-be-empty = on"], Assert.Single(review.Blockers).Corrections[^1].Lines);
    }

    [Theory]
    [InlineData("short", 1)]
    [InlineData("long short", 0)]
    public void Expired_certificate_blocks_only_if_it_is_in_use(string names, int count)
    {
        using var ca = new TestCa();
        var files = names.Split(' ').Select(name =>
        {
            var issued = ca.Issue("shop.test", validFor: TimeSpan.FromMinutes(name == "short" ? 10 : 300));
            return _files.Write($"{name}.pem", $"{File.ReadAllText(issued.Certificate)}\n{File.ReadAllText(issued.Key)}");
        });

        Assert.Equal(count, Review(null, $"{Web}bind *:443 ssl crt {string.Join(" crt ", files)}").Blockers.Count);
    }

    [Fact]
    public void Names_order_defaults_and_the_values_of_each_machine_are_no_difference()
    {
        const string Own = "listen web\nmode http\nbind 10.0.10.1:80\nacl p path /p\nhttp-request deny if p\ntimeout client 60s\n"
            + "server a 10.0.10.4:80\nserver b 10.0.10.5:80";
        const string Other = "defaults\nmode http\ntimeout client 1m\nbackend pool\nserver a 10.0.10.5:80\nserver c 10.0.10.4:80\n"
            + "frontend web\nbind 10.0.10.2:80\nhttp-request deny if { path /p }\ndefault_backend pool";
        var master = Instance("state MASTER\npriority 150\nunicast_peer { 10.0.10.1 }").Replace("eth0", "ens3").Replace("VI_1", "VI_2");

        var review = Review(Instance("state BACKUP\nunicast_peer { 10.0.10.2 }"), Own, Options("peer", master, Other));

        Assert.Empty(review.Blockers.Select(blocker => blocker.Text).Concat(review.MinorDifferences));
    }

    [Theory]
    [InlineData("", "http-request deny if { path_beg /private }", "deny if { path-beg /private }")]
    [InlineData("", "bind *:81", "*:81")]
    [InlineData("", "server b 10.0.10.5:80 check", "10.0.10.5:80")]
    [InlineData("", "rate-limit sessions 5", "rate-limit")]
    [InlineData("notify_master \"/bin/true id-one\"", "", "id-one")]
    [InlineData("authentication {\nauth_type PASS\nauth_pass hunter2\n}", "", "password = \"(hidden)\"")]
    public void Setting_that_only_the_other_machine_has_blocks(string keepalived, string haproxy, string expected)
    {
        var review = Review(Instance(""), Web, Options("peer", Instance(keepalived), Web + haproxy));

        Assert.Contains(expected, string.Join('\n', review.Blockers.SelectMany(blocker => blocker.Format())));
    }

    [Fact]
    public void Corrected_copy_is_not_undone_and_a_real_difference_is_still_named()
    {
        var other = $"{Web}http-request deny if {{ lua.bad }}\nhttp-request deny if {{ path /private }}\n"
            + "listen more\nbind *:81\nserver a 10.0.10.9:80";

        var blockers = Review(null, Web, Options("peer", null, other)).Blockers;

        var printed = string.Join('\n', new BlockerList(blockers, []).FormatOpen());
        Assert.DoesNotMatch("127.0.0.1|\"reject\"|old behaviour", printed);
        Assert.Matches("(?s)ha.frontends.more = .*/private.*--peer-haproxy COPY", printed);
        Assert.Empty(new BlockerList(blockers, blockers.ConvertAll(blocker => blocker.Id)).Open);
    }

    [Fact]
    public void Other_timeout_is_named_but_does_not_block()
    {
        var review = Review(null, Web, Options("peer", null, $"{Web}timeout server 7s"));

        Assert.Empty(review.Blockers);
        Assert.Contains("timeout-server differs: \"7s\"", review.MinorDifferences[0]);
    }

    [Theory]
    [InlineData("", true)]
    [InlineData("default_backend empty\nbackend empty", true)]
    [InlineData("default_backend missing", false)]
    public void Router_needs_no_server_for_the_connections_that_haproxy_did_not_route(string line, bool mayBeEmpty)
    {
        var text = $"frontend f\nbind *:443\nuse_backend b if {{ src 10.0.0.1 }}\n{line}\nbackend b\nserver a 10.0.10.4:443";

        Assert.Equal(mayBeEmpty, ImportRun.Of(haproxy: text).AssertValid().Backends.Single(backend => backend.Name != "b").MayBeEmpty);
    }

    [Theory]
    [InlineData("", false)]
    [InlineData("stick match src", true)]
    public void Stored_entries_stick_only_with_a_match(string line, bool sticks) => Assert.Equal(
        sticks, ImportRun.Of(haproxy: $"{Web}stick-table type ip size 1k\nstick store-request src\n{line}").Text.Contains("on src"));

    private static string Instance(string lines) =>
        $"vrrp_instance VI_1 {{\ninterface eth0\nvirtual_router_id 51\nvirtual_ipaddress {{ 10.0.10.100/16 }}\n{lines}\n}}\n";

    private string Script(string text) => _files.Write("keepalived/run.sh", $"#!/bin/sh\n{text}\n");

    private string Tracked(string script) => $"vrrp_script s {{ script {Script(script)} }}\n{Instance("track_script { s }")}";

    private ImportOptions Options(string name, string? keepalived, string? haproxy) => new(
        keepalived is null ? null : _files.Write($"{name}.conf", keepalived),
        haproxy is null ? [] : [_files.Write($"{name}.cfg", haproxy)],
        Hfm: null);

    private SwitchReview Review(string? keepalived, string? haproxy, ImportOptions? peer = null)
    {
        var options = Options("own", keepalived, haproxy) with { Peer = peer };
        return new(Translation.TryCreate(options, ImportRun.EthernetOf("10.0.10.1/16"), TextWriter.Null)!, DateTime.UtcNow.AddHours(1));
    }
}
