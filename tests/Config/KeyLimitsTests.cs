using HaActors.Tests.Shared;

namespace HaActors.Config.Tests;

/// <summary>Valid and invalid values of each key.</summary>
public sealed class KeyLimitsTests
{
    public static TheoryData<string, string, string> Limits => new()
    {
        { "ha.node.weight", "0|1000", "-1|1001|1.5|many" },
        { "ha.node.bufsize", "16384|61439", "16383|61440" },
        { "ha.node.http2-memory-mb", "0|65536", "-1|65537" },
        { "ha.node.memory-budget-mb", "0|16|1048576", "-1|15|1048577" },
        { "ha.node.max-descriptors", "0|512|1073741824", "-1|511|1073741825" },
        { "ha.node.name", "h-1|a.b_c|7", "\"a b\"|-x|\"../x\"|\"h\\n\"" },
        { "ha.node.silence-grace", "0s|3s|1h", "61m|3|-1s" },
        { "ha.node.http-silence-grace", "0s|300ms|3s", "4s|3|-1s" },
        { "ha.node.shutdown-timeout", "1s|90s|1h", "0s|61m|10|10sec|-1s" },
        { "ha.cluster.name", "ha|x-1", "1x|\"a b\"" },
        { "ha.cluster.port", "1|65535", "0|65536|http" },
        {
            "ha.cluster.seeds",
            "[]|[10.77.0.12]|[\"10.77.0.11:65535\"]|\"10.77.0.12:4053\"",
            "[\"10.77.0.12:\"]|[\"10.77.0.12:0\"]|[\"10.77.0.12:4053x\"]|[\"h2:4053\"]|[\"224.0.0.1:4053\"]|{ a = 1 }"
        },
        { "ha.cluster.heartbeat-interval", "100ms|10s", "99ms|11s" },
        { "ha.cluster.acceptable-pause", "500ms|5m", "499ms|6m" },
        { "ha.cluster.down-after", "1s|1h", "999ms|2h" },
        { "ha.cluster.tls", "{ }", "yes|[]" },
        { "ha.alerts.mail", "[]|\"a@b.test\"|[\"Ops <a@b.test>\"]", "root|\"a@b.test, c@b.test\"|\"a@b.test\\nBcc: c\"" },
        { "ha.alerts.delay", "1s|1h", "0s|61m" },
        { "ha.alerts.min-level", "warning|bad", "good|critical" },
        { "ha.alerts.reminder", "0s|30d", "31d" },
        { "ha.alerts.ping-interval", "1s|24h", "0s|25h" },
        { "ha.alerts.reboot-time", "1s|30d", "0s|31d" },
        { "ha.replication.max-bans", "1|10000000", "0|10000001" },
        { "ha.replication.max-events", "100|1000000", "99|1000001" },
        { "ha.replication.max-backlog-mb", "1|1024", "0|1025|16MB" },
        { "ha.mailboxes.storage", "shared|local", "nfs" },
        { "ha.mailboxes.default-domain", "\"\"|example.com", "\"@example.com\"|\"a b\"" },
        { "ha.mailboxes.master-separator", "\"\"|\"*\"|\"%\"", "\"**\"|a|\"@\"|\".\"" },
        { "ha.mailboxes.hash-domain", "on|off", "name" },
        { "ha.mailboxes.recipient-delimiter", "\"\"|\"+-\"", "x|\"@\"" },
        { "ha.log.level", "debug|info|warning|error", "trace|Info" },
        { "ha.log.format", "text|json", "xml|Json" },
        { "ha.vip-defaults.protocol", "vrrp3|vrrp2|carp", "hsrp|Carp|vrrp" },
        { "ha.vip-defaults.advert-interval", "10ms|40950ms|1s|auto", "9ms|41s|15ms|50|automatic" },
        { "ha.vip-defaults.fast-takeover", "auto|on|off|true|false", "fast|50ms" },
        { "ha.vip-defaults.password", "\"\"|x|\"nineteen characters\"", "\"twenty characters ...\"|\"pässword\"|\"a\\tb\"" },
        { "ha.vip-defaults.preempt", "true|no|on", "1|maybe|[true]" },
        { "ha.vip-defaults.preempt-delay", "0s|1000s", "1001s" },
        { "ha.vip-defaults.notify-timeout", "10ms|1h", "9ms|61m" },
        { "ha.vip-defaults.notify-master", "[]|/bin/true|[\"/bin/sh\", \"-c\", \"a b\"]", "true|[\"bin/true\"]" },
        { "ha.vip-defaults.weight", "1|100", "0|101" },
        { "ha.vip-defaults.spread", "none|clients|connections", "nodes|true|[clients]" },
        { "ha.vip-defaults.garp-repeat", "1|100", "0|101" },
        { "ha.vip-defaults.garp-delay", "0s|60s", "61s" },
        { "ha.vip-defaults.garp-refresh", "0s|1d", "25h" },
        { "ha.vip-defaults.virtual-mac", "true|off", "vrrp.51|1" },
        { "ha.vip-defaults.virtual-mac-xmit-base", "true|no", "eth0" },
        {
            "ha.vips.web",
            "{ id = 1, addresses = [\"10.77.0.101/24\"], virtual-mac = on, virtual-mac-interface = fifteen-letters }",
            "{ id = 1, addresses = [\"10.77.0.101/24\"], virtual-mac = on, virtual-mac-interface = sixteen-letters-. }|{ id = 1, "
            + "addresses = [\"10.77.0.101/24\"], virtual-mac = on, virtual-mac-interface = \"a b\" }"
        },
        {
            "ha.vip-defaults.unicast-peers",
            "[]|10.77.0.12|[\"10.77.0.11\", \"10.77.0.12\"]",
            "[h2]|[\"224.0.0.18\"]|[\"fe80::1%eth0\"]|[\"10.77.0.12:112\"]"
        },
        { "ha.vip-defaults.unicast-min-ttl", "1|255", "0|256" },
        { "ha.vip-defaults.advertised-addresses", "1|255", "0|256" },
        { "ha.vip-defaults.checksum", "pseudo-header|message", "as-v2" },
        { "ha.vip-defaults.interface", "eth1|br-lan.5", "\"a/b\"|sixteen-chars-16|\"eth0\\n\"" },
        { "ha.vip-defaults.eligible", "[]|[h1, h2]|h1", "[\"a b\"]|{ }" },
        {
            "ha.vips.web",
            "{ id = 1, addresses = [\"10.77.0.101/24\"] }|{ addresses = [\"10.77.0.101/24\"] }",
            "5|{ id = 0, addresses = [\"10.77.0.101/24\"] }|{ id = 256, "
            + "addresses = [\"10.77.0.101/24\"] }|{ id = 1 }"
        },
        {
            "ha.vips.web",
            "{ id = 1, addresses = \"10.77.0.101/32\" }|{ id = 1, addresses = [\"fe80::101/64\", "
            + "\"2001:DB8:77::ffff:ffff:ffff:ffff/64\"] }",
            "{ id = 1, addresses = [] }|{ id = 1, addresses = [\"10.77.0.101\"] }|{ id = 1, addresses = [\"10.77.0.101/33\"] }|{ id = 1, "
            + "addresses = [\"2001:db8:77::1/129\"] }|{ id = 1, addresses = [\"2001:db8:77::1\"] }|{ id = 1, addresses = "
            + "[\"fe80::1%eth0/64\"] }|{ id = 1, addresses = [\"2001:db8:77::/64\"] }|{ id = 1, addresses = [\"ff02::12/64\"] }|{ id = 1, "
            + "addresses = [\"::ffff:10.77.0.101/96\"] }|{ id = 1, addresses = [\"::1/128\"] }|{ id = 1, addresses = "
            + "[\"2001:db8:77:::1/64\"] }|{ id = 1, addresses = [\"10.77.0.255/24\"] }|{ id = 1, addresses = [\"10.77.101/24\"] }"
        },
        { "ha.vips.\"a.b\"", "null", "{ id = 1, addresses = [\"10.77.0.101/24\"] }" },
        {
            "ha.frontends.www",
            "{ bind = [\"*:80\"], backend = app }|{ bind = \"10.77.0.101:80\", backend = app }",
            "{ bind = [], backend = app }|{ bind = [\"80\"], backend = app }|{ bind = [\"h1:80\"], "
            + "backend = app }|{ backend = app }|{ bind = \"*:80\" }|{ bind = \"::1:80\", backend = app }"
        },
        { "ha.frontend-defaults.mode", "tcp|http", "udp" },
        { "ha.frontend-defaults.timeout-http-request", "10ms|24h", "9ms|25h" },
        { "ha.frontend-defaults.max-body-size", "0|100MiB|2 GB|1024G", "-1|1025GiB|1.5M|10s|M|99999999999999999999" },
        { "ha.backend-defaults.buffer-requests", "on|off", "1MiB" },
        { "ha.backend-defaults.buffer-responses", "on|off", "1MiB" },
        { "ha.backend-defaults.abandoned-requests", "half-close|close|keep-open", "on|wait" },
        { "ha.backend-defaults.x-accel-buffering", "on|off", "1MiB" },
        { "ha.backend-defaults.request-buffer-size", "1KiB|1GiB", "1023|1025MiB|on" },
        { "ha.frontend-defaults.timeout-http-keep-alive", "10ms|24h", "9ms|25h" },
        { "ha.frontend-defaults.forwarded-for", "true|no", "maybe" },
        { "ha.frontend-defaults.forwarded", "true|no", "maybe" },
        {
            "ha.frontends.www",
            "{ bind = \"*:8000-8999\", backend = app }|{ bind = \"[::]:80-81\", backend = app }",
            "{ bind = \"*:8000-9000\", backend = app }|{ bind = \"*:81-80\", backend = app }|{ bind = \"*:80-\", backend = app }"
        },
        {
            "ha.frontend-defaults.connection-rules",
            "[]|reject|accept|[\"track-src t 10s\"]|\"use-backend app\"",
            "deny|[\"set-header a b\"]|\"reject if x\"|\"track-src t 10\""
        },
        { "ha.frontend-defaults.greeting-delay", "0s|1m", "61s|5" },
        {
            "ha.frontend-defaults.limits.l",
            "{ over = \"src conn-rate 0/1s\", then = log }",
            "{ over = \"src conn-rate 1/1s\" }|{ then = log }|{ over = \"src conn-rate 1/1s\", then = log, more = 1 }|5"
        },
        { "ha.frontend-defaults.log-format", "\"\"|\"%ci %{+Q}r 100%%\"|\"%{+Q}o %HM\"", "\"%xy\"|\"%ci%\"|\"%[dts]\"" },
        {
            "ha.frontend-defaults.compression",
            "{ algo = [zstd, br, gzip], type = [\"text/\"] }|{ algo = gzip }",
            "{ algo = deflate }|{ type = \"a b\" }|{ level = 1 }"
        },
        { "ha.backend-defaults.abortonclose", "true|no", "maybe" },
        { "ha.backend-defaults.proto", "h1|h2", "h3|http" },
        { "ha.backend-defaults.http-reuse", "safe|always", "never|aggressive" },
        { "ha.backend-defaults.http-server-close", "true|no", "maybe" },
        { "ha.backend-defaults.pool-purge-delay", "10ms|24h", "9ms|25h" },
        { "ha.backend-defaults.pool-max-conn", "0|100000", "-1|100001" },
        {
            "ha.backend-defaults.cookie",
            "{ name = SRV, indirect = true, domain = .example.org }",
            "{ name = \"a b\" }|{ name = \"a=b\" }|{ path = x }|SRV"
        },
        { "ha.server-defaults.cookie", "s1|\"\"", "\"a;b\"" },
        { "ha.frontend-defaults.maxconn", "1|1000000", "0|1000001" },
        { "ha.frontend-defaults.timeout-connect", "10ms|24h", "9ms|25h" },
        { "ha.frontend-defaults.timeout-client", "10ms|24h", "9ms|25h" },
        { "ha.frontend-defaults.timeout-server", "10ms|24h", "9ms|25h" },
        { "ha.backend-defaults.balance", "roundrobin", "hdr|roundrobbin" },
        { "ha.backend-defaults.prefer-local", "true|off", "2" },
        { "ha.backend-defaults.failing-percent", "0|100", "-1|101" },
        { "ha.backend-defaults.resolve-interval", "1s|30s", "999ms|31s" },
        { "ha.server-defaults.weight", "0|256", "-1|257" },
        { "ha.server-defaults.backup", "yes", "ja" },
        {
            "ha.backends.b",
            "{ servers { s { address = \"h:1\" } } }",
            "{ servers { } }|{ }|{ servers { s { } } }|{ servers { s { address = h } } }|{ servers { s { address = \"[fe80::1]:80\" } } }"
        },
        {
            "ha.backends.app.servers.s1.address",
            "\"web-1.example.org.:80\"|\"a_b:80\"|\"127.0.0.1:1\"",
            "\"*:80\"|\"10.1:80\"|\"10.77.0.300:80\"|\"0.0.0.0:80\"|\"224.0.0.1:80\"|\"a..b:80\"|\"-a:80\"|\"a b:80\"|\"h\u00f6st:80\""
        },
        {
            "ha.backends.b",
            "{ servers { s { address = \"h:1\", template = 1000 } } }",
            "{ servers { s { address = \"h:1\", template = 0 } } }|{ servers { s { address = \"10.0.0.1:1\", template = 2 } } }"
        },
        { "ha.backends.app.cache.enabled", "auto|on|false", "1|always" },
        { "ha.backend-defaults.cache.max-size", "64KiB|1024GiB", "63KiB|1025GiB|0|much" },
        { "ha.backend-defaults.cache.max-object-size", "1024|1GiB", "1023|2GiB" },
        { "ha.backend-defaults.cache.max-age", "1s|365d", "0s|366d|60" },
        { "ha.backend-defaults.cache.default-max-age", "0s|365d", "366d" },
        { "ha.backend-defaults.cache.stale-if-down", "0s|365d", "366d|on" },
        { "ha.backend-defaults.cache.stale-if-error", "0s|365d", "366d" },
        { "ha.backend-defaults.cache.lock-timeout", "10ms|1h", "9ms|61m" },
        { "ha.check-defaults.type", "tcp|http", "radius" },
        { "ha.check-defaults.patroni-port", "0|65535", "-1|65536" },
        { "ha.check-defaults.inter", "10ms|1h", "9ms|61m" },
        { "ha.check-defaults.fastinter", "inter|10ms", "rise|9ms" },
        { "ha.check-defaults.downinter", "inter|1h", "2h" },
        { "ha.check-defaults.timeout", "10ms|1h", "9ms" },
        { "ha.check-defaults.rise", "1|100", "0|101" },
        { "ha.check-defaults.fall", "1|100", "0|101" },
        { "ha.check-defaults.method", "GET|M-SEARCH", "\"\"|\"GET /\"|\"GET\\n\"" },
        { "ha.check-defaults.uri", "\"/\"|\"/a?b=c\"", "healthz|\"/a b\"|\"/a\\n\"" },
        { "ha.check-defaults.host", "\"\"|www.example.org", "\"a b\"|\"h\\n\"" },
        { "ha.check-defaults.expect-status", "200|100-599", "99|600|399-200|200-|1-2-3" },
        { "ha.admin.pbm.host", "127.0.0.1|10.77.0.11", "localhost|10.1" },
        { "ha.admin.haproxy-socket.mode", "000|777", "77|778" },
        { "ha.admin.pbm.port", "1|65535", "0|70000" },
    };

    [Theory]
    [MemberData(nameof(Limits))]
    public void Values_within_the_allowed_range_of_each_key_are_accepted(string path, string good, string bad)
    {
        Assert.NotEqual(good, bad);
        foreach (var value in good.Split('|'))
            TestConfig.ReadValid($"{TestConfig.Node}{TestConfig.App}{path} = {value}");
    }

    [Theory]
    [MemberData(nameof(Limits))]
    public void Invalid_value_is_rejected_with_its_key_path_and_source_line(string path, string good, string bad)
    {
        Assert.NotEqual(good, bad);
        foreach (var value in bad.Split('|'))
        {
            var error = TestConfig.ReadSingleError($"{TestConfig.Node}{TestConfig.App}{path} = {value}");
            Assert.StartsWith(path.Replace("\"", ""), error.Path);
            Assert.EndsWith("node.conf:3", error.Source);
        }
    }
}
