using System.Diagnostics;
using HaActors.Lab.Network;
using static HaActors.Lab.Tests.Counterparts.CounterpartSite;

namespace HaActors.Lab.Tests.Counterparts;

[Collection(LabCollection.Name)]
[Trait("Tier", "Release")]
public sealed class SentinelTests
{
    [Fact]
    public void No_write_reaches_the_old_primary_when_it_returns_after_a_failover()
    {
        using var site = new CounterpartSite();
        using var old = StartRedis(7001);
        using var promoted = StartRedis(7002, "--replicaof", Address, "7001");
        Await("link_status:up", () => Redis(Address, 7002, "info"));
        var settings = Write("sentinel.conf", $"sentinel monitor m {Address} 7001 1\nsentinel down-after-milliseconds m 3000\n");
        using var sentinel = Start("sentinel", "redis-server", settings, "--sentinel");
        Await(@"\+slave", () => LogOf("sentinel"));
        LabNode[] nodes = [site.Node, site.SecondNode];
        Programs.Start(
            $$"""
            ha.cluster.seeds = ["{{Address}}:4053", "{{SecondAddress}}:4053"]
            ha.frontends.write { bind = "*:6379", backend = primary }
            ha.backends.primary.check { type = redis, role = primary, inter = 300ms, timeout = 20s, outlast-inter = true }
            ha.backends.primary.servers { r1.address = "{{Address}}:7001", r2.address = "{{Address}}:7002" }
            """,
            nodes);
        var written = 0;
        AwaitStates("up standby");

        old.Kill();
        Await(@"\+switch-master", () => LogOf("sentinel"));
        AwaitStates("down up");

        // Sentinel is stopped, so that both servers stay primaries for as long as the test needs.
        sentinel.Kill();
        using var returned = StartRedis(7001);
        AwaitStates("standby up", writers: nodes);
        Await("second primary: r1", () => site.Node.Pbm("status", "show").Output);
        site.SecondNode.Kill();
        site.SecondNode.Start();
        Await("^PONG$", () => Redis(SecondAddress, 6379, "ping"));
        AwaitStates("standby up", writers: nodes);

        using var resumed = Start("sentinel", "redis-server", settings, "--sentinel");
        Assert.DoesNotContain("cmdstat_incr", Redis(Address, 7001, "info", "commandstats"));
        Await("link_status:up", () => Redis(Address, 7001, "info"), () => WriteThrough(nodes));
        Assert.Equal($"{written}", Redis(Address, 7002, "get", "writes"));
        Assert.DoesNotContain("READONLY", Redis(Address, 7001, "info", "errorstats"));
        Await("^False$", () => $"{site.Node.Pbm("status", "show").Output.Contains("second primary", StringComparison.Ordinal)}");

        void AwaitStates(string states, params LabNode[] writers)
        {
            foreach (var node in nodes)
                Await($"^{states}$", () => Column(node, "lb", "state"), () => WriteThrough(writers));
        }

        void WriteThrough(LabNode[] writers)
        {
            foreach (var node in writers.Concat(writers))
                Assert.Equal($"{++written}", Redis(node.Address, 6379, "incr", "writes"));
        }
    }

    [Fact]
    public void Node_that_missed_a_failover_learns_of_it_from_its_peer_and_keeps_it_through_a_restart()
    {
        using var site = new CounterpartSite();
        using var old = StartRedis(7001);
        using var promoted = StartRedis(7002, "--replicaof", Address, "7001");
        Await("link_status:up", () => Redis(Address, 7002, "info"));
        var late = site.SecondNode;
        late.UseStateFolder();
        Programs.Start(
            $$"""
            ha.cluster.seeds = ["{{Address}}:4053", "{{SecondAddress}}:4053"]
            ha.frontends.write { bind = "*:6379", backend = primary }
            ha.backends.primary.check { type = redis, role = primary, inter = 300ms, timeout = 20s }
            ha.backends.primary.servers { r1.address = "{{Address}}:7001", r2.address = "{{Address}}:7002" }
            """,
            site.Node,
            late);
        AwaitStates(site.Node, "up standby");
        late.Kill();
        Redis(Address, 7002, "replicaof", "no", "one");
        AwaitStates(site.Node, "standby up");
        promoted.Kill();
        AwaitStates(site.Node, "standby down");

        late.Start();
        AwaitStates(late, "standby down", TryWrite);
        Await("True", () => $"{File.Exists(PathOf("b.state/primaries.json"))}");
        site.Node.Kill();
        late.Kill();
        late.Start();
        AwaitStates(late, "standby down", TryWrite);
        Assert.Equal("", Redis(Address, 7001, "get", "writes"));

        static void TryWrite() => Redis(SecondAddress, 6379, "incr", "writes");

        static void AwaitStates(LabNode node, string states, Action? meanwhile = null) =>
            Await($"^{states}$", () => Column(node, "lb", "state"), meanwhile);
    }

    [Fact]
    public void Sentinel_is_queried_with_tls_and_its_own_login()
    {
        using var site = new CounterpartSite();
        var pem = PathOf("redis.pem");
        var key = PathOf("redis.key");
        Run("openssl", "req", "-x509", "-nodes", "-subj", "/CN=db", "-addext", $"subjectAltName=IP:{Address}", "-keyout", key, "-out", pem);
        string[] tls = ["--tls-cert-file", pem, "--tls-key-file", key, "--tls-auth-clients", "no"];
        using var redis = StartRedis(7001, ["--tls-port", "7443", .. tls]);
        var settings = Write("sentinel.conf", $"sentinel monitor mymaster {Address} 7001 1\nuser default off\nuser lb on >secret +@all\n");
        using var sentinel = Start("sentinel", ["redis-server", settings, "--sentinel", "--tls-port", "26443", .. tls]);
        Programs.Start(
            $$"""
            ha.frontends.write { bind = "*:6379", backend = right }
            ha.check-defaults { type = redis, role = primary, inter = 500ms, timeout = 20s, tls = implicit, verify = required }
            ha.check-defaults { ca-file = "{{pem}}", sentinels = "{{Address}}:26443", sentinel-user = lb }
            ha.backends.right { check.sentinel-password = secret, servers = ["{{Address}}:7443"] }
            ha.backends.wrong { check.sentinel-password = other, servers = ["{{Address}}:7443"] }
            """,
            site.Node);

        Await("confirmed by Sentinel", () => site.Node.Pbm("lb", "show", "-o", "json").Output);
        Await("Backend wrong cannot query .*WRONGPASS", () => site.Node.Pbm("status", "show").Output);
    }

    private static string Redis(string host, int port, params string[] command) =>
        Run(["redis-cli", "-h", host, "-p", $"{port}", .. command]);

    private static Process StartRedis(int port, params string[] options) => Start(
        $"{port}",
        [
            "redis-server", "--port", $"{port}", "--dir", Directory.CreateDirectory(PathOf($"{port}")).FullName, "--protected-mode", "no",
            "--repl-diskless-sync-delay", "0", .. options,
        ]);
}
