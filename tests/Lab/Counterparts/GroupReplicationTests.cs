using static HaActors.Lab.Tests.Counterparts.CounterpartSite;

namespace HaActors.Lab.Tests.Counterparts;

/// <summary>A group of two MySQL servers behind a node, with the services and the grants of the manual.</summary>
[Collection(LabCollection.Name)]
[Trait("Tier", "Release")]
public sealed class GroupReplicationTests
{
    private const int First = 3311, Second = 3312;

    // "alone" lists no primary, and the account of "blind" may not read the group's state.
    private const int Write = 3306, Read = 3307, Fresh = 3308, Alone = 3309, Blind = 3310;

    private static readonly string Both = $"[\"{Address}:{First}\", \"{Address}:{Second}\"]";

    private static readonly string Services = $$"""
        ha.check-defaults { user = monitor, timeout = 20s, outlast-inter = true }
        ha.services {
          write { protocol = mysql, to = {{Both}}, listen = {{Write}}, role = primary }
          read  { protocol = mysql, to = {{Both}}, listen = {{Read}}, role = replica }
          fresh { protocol = mysql, to = {{Both}}, listen = {{Fresh}}, role = replica, check.max-lag = 2s }
          alone { protocol = mysql, to = ["{{Address}}:{{Second}}"], listen = {{Alone}}, role = replica, check.max-lag = 2s }
          blind { protocol = mysql, to = {{Both}}, listen = {{Blind}}, role = replica, check.user = app }
        }
        """;

    [Fact]
    public void Writes_follow_the_primary_and_reads_reach_only_a_current_member()
    {
        using var site = new CounterpartSite();
        StartGroup();
        Programs.Start(Services, site.Node);
        AwaitServer(Second, Read, Fresh, Alone, Blind);
        Assert.Contains("needs GRANT SELECT ON performance_schema.*", File.ReadAllText(site.Node.Log));

        foreach (var primary in new[] { Second, First, Second, First, Second, First })
        {
            Assert.Contains("switched", Sql(primary, "SET @id = @@server_uuid; SELECT group_replication_set_as_primary(@id)"));
            Await($"^{primary}$", () => Query(Write, "UPDATE shop.stock SET amount = amount + 1; SELECT @@port"));
        }

        // An idle group has no lag, however old its last transaction is.
        AwaitServer(Second, Fresh, Alone);
        Assert.Equal("0", Sql(First, "SELECT SLEEP(5)"));
        Assert.All([Fresh, Alone], port => Assert.Equal($"{Second}", Query(port, "SELECT @@port")));

        Start("lock", [.. Client(Second), "LOCK TABLES shop.stock READ; SELECT SLEEP(600)"]).Dispose();
        const string FindLock = "SELECT id FROM information_schema.processlist WHERE state = 'User sleep'";
        Await(@"^\d+$", () => Sql(Second, FindLock));
        Assert.Empty(Sql(First, "UPDATE shop.stock SET amount = 0"));
        AwaitNoServer(Fresh, Alone);
        Assert.Contains("lags more than 2 s", File.ReadAllText(site.Node.Log));
        AwaitServer(Second, Read);
        Assert.Empty(Sql(Second, $"KILL {Sql(Second, FindLock)}"));
        AwaitServer(Second, Fresh, Alone);

        Assert.Empty(Sql(Second, "STOP GROUP_REPLICATION"));
        AwaitNoServer(Read, Fresh, Alone);
        AwaitServer(Second, Blind);

        // Outside the group, a writable server is no promoted replica.
        Assert.Empty(Sql(Second, "SET GLOBAL read_only = OFF"));
        Await("write.*not online in its group: OFFLINE", () => site.Node.Pbm("lb", "show").Output);
        Assert.Equal($"{First}", Query(Write, "SELECT @@port"));

        Assert.Empty(Sql(Second, "START GROUP_REPLICATION"));
        AwaitServer(Second, Read, Fresh, Alone);

        // After the whole group has stopped, a writable server gets no writes until it has a group again.
        Assert.Empty(Sql(Second, "STOP GROUP_REPLICATION"));
        Assert.Empty(Sql(First, "STOP GROUP_REPLICATION; SET GLOBAL read_only = OFF"));
        Await("writable outside its MySQL group", () => site.Node.Pbm("status", "show").Output);
        AwaitNoServer(Write);
        Assert.Empty(Sql(First, "SET GLOBAL group_replication_bootstrap_group = ON; START GROUP_REPLICATION"));
        AwaitServer(First, Write);
    }

    private static void AwaitServer(int server, params int[] services) =>
        Array.ForEach(services, port => Await($"^{server}$", () => Query(port, "SELECT @@port")));

    private static void AwaitNoServer(params int[] services) =>
        Array.ForEach(services, port => Await("^ERROR 20", () => Query(port, "SELECT @@port")));

    private static string Query(int port, string sql) =>
        Run(Installed("mysql"), "--no-defaults", "-h", Address, $"-P{port}", "-uapp", "-NBe", sql);

    private static string[] Client(int port) => [Installed("mysql"), "--no-defaults", "-S", PathOf($"{port}.sock"), "-uroot", "-NBe"];

    private static string Sql(int port, string sql) => Run([.. Client(port), sql]);

    private static void StartGroup()
    {
        int[] ports = [First, Second];
        Array.ForEach(ports, StartServer);
        foreach (var port in ports)
        {
            Await("^1$", () => Sql(port, "SELECT 1"));
            Assert.Empty(Sql(port, "CHANGE REPLICATION SOURCE TO SOURCE_USER = 'root' FOR CHANNEL 'group_replication_recovery'"));
        }

        Assert.Empty(Sql(First, "SET GLOBAL group_replication_bootstrap_group = ON; START GROUP_REPLICATION"));
        Await("^0$", () => Sql(First, "SELECT @@read_only"));
        Assert.Empty(Sql(First, """
            SET GLOBAL group_replication_bootstrap_group = OFF;
            CREATE USER monitor, app; GRANT REPLICATION CLIENT ON *.* TO monitor; GRANT SELECT ON performance_schema.* TO monitor;
            CREATE DATABASE shop; GRANT ALL ON shop.* TO app;
            CREATE TABLE shop.stock (id int PRIMARY KEY, amount int); INSERT INTO shop.stock VALUES (1, 0)
            """));
        Assert.Empty(Sql(Second, "START GROUP_REPLICATION"));
    }

    private static void StartServer(int port)
    {
        var server = $"'{Installed("mysqld")}' --no-defaults --user=root --datadir={PathOf($"{port}")} --innodb-redo-log-capacity=8M";
        Start($"{port}", "sh", "-ec", $"""
            {server} --initialize-insecure
            exec {server} --port={port} --server-id={port} --socket={PathOf($"{port}.sock")} --mysqlx=0 --report-host=127.0.0.1 \
                --gtid-mode=ON --enforce-gtid-consistency=ON --plugin-load-add=group_replication.so --group-replication-start-on-boot=OFF \
                --group-replication-group-name=aaaaaaaa-aaaa-aaaa-aaaa-aaaaaaaaaaaa --group-replication-local-address=127.0.0.1:{port}1 \
                --group-replication-group-seeds=127.0.0.1:{First}1
            """).Dispose();
    }
}
