using HaActors.Lab.Network;
using static HaActors.Lab.Tests.Counterparts.CounterpartSite;

namespace HaActors.Lab.Tests.Counterparts;

[Collection(LabCollection.Name)]
[Trait("Tier", "Release")]
public sealed class MariadbTests
{
    private const string Client = "/usr/bin/mariadb";

    [Fact]
    public void Named_connection_decides_the_lag_until_there_is_a_default_one()
    {
        Assert.SkipUnless(File.Exists(Client), $"needs {Client}: ./ha test counterparts installs it");
        using var site = new CounterpartSite();
        StartServer(3306);
        StartServer(3307);
        Assert.Empty(Sql(3306, "CREATE USER monitor; GRANT REPLICA MONITOR, REPLICATION REPLICA ON *.* TO monitor"));
        Assert.Empty(Sql(3307, """
            SET GLOBAL read_only = ON;
            CHANGE MASTER 'main' TO MASTER_HOST = '127.0.0.1', MASTER_USER = 'monitor'; START REPLICA 'main';
            CHANGE MASTER 'unused' TO MASTER_HOST = '127.0.0.2', MASTER_USER = 'monitor'
            """));
        Programs.Start(
            $$"""
            ha.check-defaults { type = mysql, user = monitor, inter = 300ms, timeout = 20s, outlast-inter = true }
            ha.backends.db.check { role = replica, max-lag = 2s }
            ha.backends.db.servers { db1.address = "{{Address}}:3306", db2.address = "{{Address}}:3307" }
            """,
            site.Node);
        Await("^standby up$", () => Column(site.Node, "lb", "state"));

        Assert.Empty(Sql(3307, "CHANGE MASTER TO MASTER_HOST = '127.0.0.3', MASTER_USER = 'monitor'"));
        Await("^standby down$", () => Column(site.Node, "lb", "state"));
    }

    private static string Sql(int port, string sql) => Run(Client, "--no-defaults", "-S", PathOf($"{port}.sock"), "-uroot", "-NBe", sql);

    private static void StartServer(int port)
    {
        var data = PathOf($"{port}");
        string[] options = ["--no-defaults", "--user=root", $"--datadir={data}", "--skip-name-resolve", "--innodb-log-file-size=8M"];
        Shell.Run("mariadb-install-db", [.. options, "--skip-test-db"]);
        Start($"{port}", ["mariadbd", .. options, $"--port={port}", $"--server-id={port}", $"--socket={data}.sock", "--log-bin"]).Dispose();
        Await("^1$", () => Sql(port, "SELECT 1"));
    }
}
