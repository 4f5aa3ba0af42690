using System.Diagnostics;
using HaActors.Lab.Network;
using static HaActors.Lab.Tests.Counterparts.CounterpartSite;

namespace HaActors.Lab.Tests.Counterparts;

/// <summary>A node must lose no more writes than a client that asks the failover manager once a second.</summary>
[Collection(LabCollection.Name)]
[Trait("Tier", "Release")]
public sealed class SwitchoverTests(ITestOutputHelper output)
{
    private const string First = "127.0.0.21", Second = "127.0.0.22";

    private const string Common = $$"""
        ha.frontends.write { bind = "*:7100", backend = primary }
        ha.check-defaults { inter = 500ms, timeout = 2s }
        ha.backends.primary { check.role = primary, servers { db1.address = "{{First}}:7001", db2.address = "{{Second}}:7001" } }
        """;

    [Fact]
    public void Writes_follow_Sentinel_through_a_switchover_and_a_crash_and_outlast_it()
    {
        using var site = new CounterpartSite();
        using var first = StartRedis(First);
        using var second = StartRedis(Second, "--replicaof", First, "7001");
        Await("link_status:up", () => Run("redis-cli", "-h", Second, "-p", "7001", "info"));
        using var sentinel = Start("sentinel", "redis-server", Write("sentinel.conf", $"""
            sentinel monitor mymaster {First} 7001 1
            sentinel down-after-milliseconds mymaster 3000
            sentinel failover-timeout mymaster 10000
            """), "--sentinel");
        Programs.Start($"{Common}\nha.check-defaults {{ type = redis, sentinels = \"127.0.0.1:26379\" }}", site.Node);
        AwaitStates(site, "up standby");

        Measure(site, "redis", "standby up", () => Await("^OK$", () => Sentinel("failover")));
        Await("master-link-status\nok", () => Sentinel("replicas"));
        Measure(site, "redis", "up down", second.Kill);

        sentinel.Kill();
        Await("cannot query the failover manager", () => site.Node.Pbm("status", "show").Output);
        Assert.Equal("OK", Run("redis-cli", "-p", "7100", "set", "a", "1"));

        static string Sentinel(string command) => Run("redis-cli", "-p", "26379", "sentinel", command, "mymaster");
    }

    [Fact]
    public void Writes_follow_Patroni_through_a_switchover_and_its_death_beside_a_running_primary()
    {
        Assert.SkipUnless(File.Exists("/usr/bin/patroni") && File.Exists("/usr/bin/etcd"), "needs Debian packages patroni and etcd-server");
        using var site = new CounterpartSite();
        using var etcd = Start("etcd", "env", "-i", "/usr/bin/etcd", "--data-dir", PathOf("etcd"), "--enable-v2");
        using var first = StartPatroni("db1", First, takesReads: true);
        Await("the leader with the lock", () => LogOf("db1"));
        Assert.Equal("CREATE TABLE", Sql(First, "CREATE TABLE writes (value text)"));
        using var second = StartPatroni("db2", Second, takesReads: false);
        Programs.Start(
            $$"""
            {{Common}}
            ha.check-defaults { type = postgresql, patroni-port = 8008 }
            ha.backends.replicas { check.role = replica, servers = ${ha.backends.primary.servers} }
            """,
            site.Node);
        Await("a secondary, and following", () => LogOf("db2"));
        Await("streaming", () => Sql(First, "SELECT state FROM pg_stat_replication"));
        AwaitStates(site, "up standby standby standby");

        Measure(site, "postgresql", "standby up up standby", () =>
            Run("curl", "-s", "--noproxy", "*", $"{First}:8008/switchover", "-d", """{"leader": "db1", "candidate": "db2"}"""));
        Await("streaming", () => Sql(Second, "SELECT state FROM pg_stat_replication"));
        Measure(site, "postgresql", "up standby standby down", second.Kill);

        Assert.Equal("f", Sql(Second, "SELECT pg_is_in_recovery()"));
        Await("cannot query the failover manager of db2", () => site.Node.Pbm("status", "show").Output);

        static string Sql(string host, string sql) => Run("psql", "-XAt", "-h", host, "-p", "7001", "-U", "postgres", "-c", sql);
    }

    private static void AwaitStates(CounterpartSite site, string states) => Await($"^{states}$", () => Column(site.Node, "lb", "state"));

    private static Process StartRedis(string host, params string[] options) => Start(
        host,
        [
            "redis-server", "--bind", host, "--port", "7001", "--replica-announce-ip", host, "--protected-mode", "no",
            "--dir", Directory.CreateDirectory(PathOf(host)).FullName, "--repl-diskless-sync-delay", "0", .. options,
        ]);

    private static Process StartPatroni(string name, string host, bool takesReads)
    {
        var home = PathOf(name);
        Shell.Run("install", "-d", "-o", "postgres", home);
        var settings = Write($"{name}.yml", $$"""
            scope: lab
            name: {{name}}
            restapi: { listen: "{{host}}:8008", connect_address: "{{host}}:8008" }
            etcd: { host: "127.0.0.1:2379" }
            watchdog: { mode: "off" }
            tags: { noloadbalance: {{!takesReads}} }
            bootstrap:
              dcs: { ttl: 20, loop_wait: 2, retry_timeout: 8 }
              initdb: [no-sync, no-locale]
            postgresql:
              listen: "{{host}}:7001"
              connect_address: "{{host}}:7001"
              data_dir: {{home}}/data
              pgpass: {{home}}/pgpass
              bin_dir: {{Directory.GetDirectories("/usr/lib/postgresql").Order().Last()}}/bin
              authentication: { superuser: { username: postgres }, replication: { username: replicator } }
              parameters: { unix_socket_directories: {{home}}, fsync: "off", dynamic_shared_memory_type: mmap }
              pg_hba: [host all all 127.0.0.0/8 trust, host replication all 127.0.0.0/8 trust]
              basebackup: { checkpoint: fast }
            """);
        return Start(name, "env", "-iC", home, "setpriv", "--reuid=postgres", "--regid=postgres", "--clear-groups", "patroni", settings);
    }

    private void Measure(CounterpartSite site, string database, string statesAfterwards, Action switchOver)
    {
        File.Delete(PathOf("stop"));
        var script = Path.GetFullPath("../../tests/Lab/Counterparts/writers.py", Programs.Folder);
        using var writers = Start("writers", "/usr/bin/python3", "-u", script, database, PathOf("stop"));
        AwaitWrites();
        switchOver();
        AwaitStates(site, statesAfterwards);
        AwaitWrites();
        Write("stop", "");
        Await("lost: .* end", () => LogOf("writers"));

        var lost = Array.ConvertAll(LogOf("writers").Split("lost: ")[1].Split(' ')[..^1], int.Parse);
        output.WriteLine($"{database}, {statesAfterwards}: the node lost {lost[0]} writes, the clients {string.Join(", ", lost[1..])}");
        Assert.InRange(lost[0], 0, lost[1..].Max());

        static void AwaitWrites()
        {
            var before = LogOf("writers").Length;
            Await("(written\n){30}", () => LogOf("writers")[before..]);
        }
    }
}
