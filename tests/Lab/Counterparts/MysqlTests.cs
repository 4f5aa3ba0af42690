using static HaActors.Lab.Tests.Counterparts.CounterpartSite;

namespace HaActors.Lab.Tests.Counterparts;

[Collection(LabCollection.Name)]
[Trait("Tier", "Release")]
public sealed class MysqlTests
{
    private const string Checks = "ha.check-defaults { type = mysql, inter = 300ms, timeout = 20s, outlast-inter = true }";

    [Fact]
    public void Checks_cause_no_handshake_errors_and_accepted_ones_leave_no_trace()
    {
        using var site = new CounterpartSite();
        StartServer(3306);
        Assert.Empty(Sql(3306, "CREATE USER monitor IDENTIFIED BY 'secret', secured IDENTIFIED BY 'secret', plain"));
        var logged = LogOf("3306").Length;

        RunChecks("up up up", "user = monitor, password = secret", "user = plain, role = primary",
            "user = secured, password = secret, tls = starttls, verify = none");
        Assert.Equal("Aborted_clients\t0\nAborted_connects\t0", Sql(3306, "SHOW GLOBAL STATUS LIKE 'Aborted%'"));
        Assert.DoesNotMatch("Aborted|denied|[Ee]rror|handshake", LogOf("3306")[logged..]);

        // The server picks an authentication method at random for each unknown user.
        RunChecks(
            "up( up){9}",
            ["user = monitor, password = wrong", "user = monitor", .. Enumerable.Range(0, 8).Select(i => $"user = unknown{i}")]);
        Assert.Equal(
            "0\t1", Sql(3306, "SELECT COUNT_HANDSHAKE_ERRORS, COUNT_AUTHENTICATION_ERRORS >= 10 FROM performance_schema.host_cache"));

        void RunChecks(string states, params string[] checks)
        {
            // A limited number of runs, so that no probe is under way when the node stops.
            var backends = checks.Select((keys, i) =>
                $$"""ha.backends.b{{i}} { servers.db.address = "{{Address}}:3306", check { runs = 5, {{keys}} } }""");
            Assert.Empty(Sql(3306, "TRUNCATE mysql.general_log"));
            Programs.Start(string.Join('\n', backends.Append(Checks)), site.Node);
            Await($"^{states}$", () => Column(site.Node, "lb", "state"));
            Await($"^{5 * checks.Length}$", () => Sql(3306, """
                SELECT VARIABLE_VALUE
                  + (SELECT count(*) FROM mysql.general_log WHERE user_host LIKE '%node.test%' AND command_type = 'Quit')
                FROM performance_schema.global_status WHERE VARIABLE_NAME = 'Aborted_connects'
                """));
            if (checks[0].EndsWith("wrong", StringComparison.Ordinal))
                Await("b0 cannot log in .*Access denied", () => site.Node.Pbm("status", "show").Output);
            site.Node.Kill();
        }
    }

    [Fact]
    public void Replica_with_a_cut_link_fails_max_lag_while_it_still_reports_no_lag()
    {
        using var site = new CounterpartSite();
        StartServer(3306);
        StartServer(3307);
        Assert.Empty(Sql(3306, "CREATE USER monitor; GRANT REPLICATION CLIENT, REPLICATION SLAVE ON *.* TO monitor"));
        Assert.Empty(Sql(3307, """
            SET GLOBAL read_only = ON, GLOBAL replica_net_timeout = 600;
            CHANGE REPLICATION SOURCE TO SOURCE_HOST = '127.0.0.2', SOURCE_USER = 'monitor'; START REPLICA
            """));
        Programs.Start(
            $$"""
            {{Checks}}
            ha.backends.db.check { user = monitor, role = replica, max-lag = 2s }
            ha.backends.db.servers { db1.address = "{{Address}}:3306", db2.address = "{{Address}}:3307" }
            """,
            site.Node);
        Await("^standby up$", () => Column(site.Node, "lb", "state"));

        Assert.Empty(Run("nft", "table ip cut { chain out { type filter hook output priority 0; ip saddr 127.0.0.2 drop; }; }"));
        Assert.Empty(Sql(3306, "CREATE DATABASE written"));
        Await("lags more than 2 s", () => File.ReadAllText(site.Node.Log));
        Assert.Contains("Seconds_Behind_Source: 0", Sql(3307, "SHOW REPLICA STATUS", "-E"));

        Assert.Empty(Run("nft", "delete table ip cut"));
        Await("^standby up$", () => Column(site.Node, "lb", "state"));
    }

    private static string Sql(int port, string sql, string format = "-NB") =>
        Run(Installed("mysql"), "--no-defaults", "-S", PathOf($"{port}.sock"), "-uroot", format, "-e", sql);

    private static void StartServer(int port)
    {
        // The server counts errors only for clients that have a name. "ip netns exec" gives it a private mount table.
        var hosts = Write("hosts", $"127.0.0.1 localhost\n{Address} node.test\n");
        var server = $"'{Installed("mysqld")}' --no-defaults --user=root --datadir={PathOf($"{port}")} --innodb-redo-log-capacity=8M";
        Start($"{port}", "sh", "-ec", $"""
            mount --bind {hosts} /etc/hosts
            {server} --initialize-insecure
            exec {server} --port={port} --server-id={port} --socket={PathOf($"{port}.sock")} --mysqlx=0 --max-connect-errors=3 \
                --log-error-verbosity=3 --general-log --log-output=TABLE
            """).Dispose();
        Await("^1$", () => Sql(port, "SELECT 1"));
    }
}
