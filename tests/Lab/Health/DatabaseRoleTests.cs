using HaActors.Lab.Network;
using HaActors.Tests.Shared;

namespace HaActors.Lab.Tests.Health;

/// <summary>Role checks of a real node against real databases.</summary>
public sealed class DatabaseRoleTests
{
    private const string Host = "a";
    private const string Versions = "/usr/lib/postgresql";

    private static readonly TimeSpan WaitTimeout = TimeSpan.FromSeconds(90);

    [Fact]
    public async Task No_write_reaches_a_replica_while_a_Postgresql_standby_is_promoted_under_load()
    {
        Assert.SkipUnless(Directory.Exists(Versions), "needs PostgreSQL: Debian package postgresql");
        using var files = RealService.Prepare(Tool("postgres"), "postgresql");
        using var hosts = LabFixture.Hosts((Host, "10.77.0.11/24"));
        var (first, second) = ($"{files.Folder}/1", $"{files.Folder}/2");
        Shell.Run("chown", "postgres", files.Folder);
        Postgres("initdb", "-D", first, "-A", "trust", "--no-sync", "--no-locale");
        Start(first, 5441);
        Assert.Equal(0, Sql(5441, "CREATE TABLE writes (port int); CREATE USER monitor").Status);
        Postgres("pg_basebackup", "-D", second, "-h", "127.0.0.1", "-p", "5441", "-R", "-c", "fast", "--no-sync");
        Start(second, 5442);
        using var node = new LabNode(Host, "10.77.0.11", Programs.Folder);
        const string servers = """servers { db1.address = "127.0.0.1:5441", db2.address = "127.0.0.1:5442" }""";
        Programs.Start(
            $$"""
            ha.check-defaults { type = postgresql, user = monitor, inter = 300ms, timeout = 20s, outlast-inter = true }
            ha.frontends.write { bind = "*:5432", backend = primary }
            ha.backends.primary { check.role = primary, {{servers}} }
            ha.backends.replicas { check { role = replica, max-lag = 1s }, {{servers}} }
            """,
            node);

        var (lastPort, written) = ("", 0);
        using var stop = new CancellationTokenSource(10 * WaitTimeout);
        var writer = Task.Run(async () =>
        {
            while (!stop.IsCancellationRequested)
            {
                if (Sql(5432, "INSERT INTO writes VALUES (inet_server_port()) RETURNING port") is (0, var port, _))
                    (lastPort, written) = (port.Trim(), written + 1);
                await Task.Delay(50);
            }
        });
        try
        {
            AwaitStates(node, "up standby standby up");
            AwaitWrites("5441");
            Assert.DoesNotContain(
                node.ShowTable("status"), row => row.Values.Any(text => text.Contains("primary/db2", StringComparison.Ordinal)));

            Sql(5442, "SELECT pg_wal_replay_pause()");
            AwaitStates(node, "up standby standby down");
            Sql(5442, "SELECT pg_wal_replay_resume()");

            Postgres("pg_ctl", "stop", "-D", first);
            Postgres("pg_ctl", "promote", "-D", second);
            AwaitStates(node, "down up down standby");
            File.WriteAllText($"{first}/standby.signal", "");
            File.AppendAllText($"{first}/postgresql.auto.conf", "primary_conninfo = 'host=127.0.0.1 port=5442 user=postgres'\n");
            Start(first, 5441);
            AwaitStates(node, "standby up up standby");
            AwaitWrites("5442");
        }
        finally
        {
            await stop.CancelAsync();
            await writer;
        }

        const string rejected = "cannot execute INSERT in a read-only transaction";
        Assert.DoesNotContain(rejected, File.ReadAllText($"{first}.log") + File.ReadAllText($"{second}.log"));
        // Proves that the log would have shown such a write.
        Sql(5441, "INSERT INTO writes VALUES (0)");
        Assert.Contains(rejected, File.ReadAllText($"{first}.log"));
        foreach (var data in new[] { first, second })
            Postgres("pg_ctl", "stop", "-m", "immediate", "-D", data);

        void AwaitWrites(string port)
        {
            var target = written + 10;
            Poll.Until(() => written >= target && lastPort == port, WaitTimeout, $"writes reach port {port}");
        }
    }

    private static void AwaitStates(LabNode node, string states) => Poll.Until(
        () => string.Join(' ', node.ShowTable("lb").Select(row => row["state"])) == states, WaitTimeout, $"the servers are {states}");

    private static string Tool(string name) => $"{Directory.GetDirectories(Versions).Order().Last()}/bin/{name}";

    private static void Start(string data, int port) =>
        Postgres("pg_ctl", "start", "-D", data, "-l", $"{data}.log", "-o", $"-F -h 127.0.0.1 -p {port} -k {data} -c wal_keep_size=128MB");

    private static void Postgres(string tool, params string[] arguments)
    {
        var result = Programs.RunIn(
            Host, ["env", "-C", "/", "setpriv", "--reuid=postgres", "--regid=postgres", "--clear-groups", Tool(tool), .. arguments]);
        Assert.True(result.Status == 0, $"{tool}: {result}");
    }

    private static (int Status, string Output, string Error) Sql(int port, string sql) =>
        Programs.RunIn(Host, Tool("psql"), "-XqAt", "-h", "127.0.0.1", "-p", $"{port}", "-U", "postgres", "-c", sql);
}
