using System.Text.RegularExpressions;
using HaActors.Lab.Network;
using static HaActors.Lab.Tests.Counterparts.CounterpartSite;

namespace HaActors.Lab.Tests.Counterparts;

/// <summary>The manual's recipe for two MariaDB servers that replicate from each other.</summary>
[Collection(LabCollection.Name)]
[Trait("Tier", "Release")]
public sealed class MariadbPairTests
{
    private const string Client = "/usr/bin/mariadb";
    private const int First = 3311, Second = 3312;

    [SkippableFact]
    public void Returned_server_with_a_backlog_stays_out_and_the_switch_back_loses_no_write()
    {
        Skip.IfNot(File.Exists(Client), $"needs {Client}: ./ha test counterparts installs it");
        using var site = new CounterpartSite();
        StartPair();
        Programs.Start(ReadRecipe(), site.Node);
        using var session = new MysqlSession("a", Address);
        var committed = 0;
        AwaitWrites(First);

        Sql(First, "SHUTDOWN");
        AwaitWrites(Second);
        Await("^maint ready$", () => Column(site.Node, "lb", "admin"), () => Write());
        StartServer(First, "--skip-slave-start");
        Await("^up up$", () => Column(site.Node, "lb", "state"), () => Write());
        AwaitWrites(Second);
        Assert.InRange(CountRows(First), 1, committed - 20);

        Assert.Empty(Sql(First, "START REPLICA"));
        AwaitWrites(Second);
        SetState(Second, "maint");
        Assert.StartsWith("ERROR", Write());
        var position = Sql(Second, "SHOW MASTER STATUS").Split('\t');
        Assert.Matches(@"^\d+$", Sql(First, $"SELECT MASTER_POS_WAIT('{position[0]}', {position[1]})"));
        Assert.Equal(CountRows(Second), CountRows(First));
        SetState(First, "ready");
        SetState(Second, "ready");
        AwaitWrites(First);

        Assert.InRange(CountRows(First), committed, int.MaxValue);
        Await($"^{CountRows(First)}$", () => $"{CountRows(Second)}");

        string Write()
        {
            if (session.Run("INSERT INTO shop.orders VALUES ()") is { Length: > 0 } error)
                return error;
            committed++;
            return session.Run("SELECT @@port");
        }

        void AwaitWrites(int server)
        {
            Await($"^{server}$", Write);
            Assert.All(Enumerable.Range(0, 20), _ => Assert.Equal($"{server}", Write()));
        }

        void SetState(int server, string state) =>
            Assert.Equal(0, site.Node.Pbm("lb", "set-server", "pair", $"{Address}:{server}", "--state", state).Status);
    }

    /// <summary>Both servers share a host here, and the node has an admin port instead of the usual socket.</summary>
    private static string ReadRecipe()
    {
        var guide = File.ReadAllText(Path.GetFullPath("../../docs/servers/databases.md", Programs.Folder));
        var client = $"DOTNET_ROOT={Environment.GetEnvironmentVariable("DOTNET_ROOT")} {Programs.Find("pbm")} 127.0.0.1:9110";
        return Regex.Match(guide, @"ha\.services\.pair [^`]+").Value
            .Replace("10.0.0.21", $"{Address}:{First}").Replace("10.0.0.22", $"{Address}:{Second}")
            .Replace("haactors lb", $"{client} lb")
            + "ha.services.pair { listen = 3306, check { timeout = 20s, outlast-inter = true } }";
    }

    private static int CountRows(int port) => int.Parse(Sql(port, "SELECT COUNT(*) FROM shop.orders"));

    private static string Sql(int port, string sql) => Run(Client, "--no-defaults", "-S", PathOf($"{port}.sock"), "-uroot", "-NBe", sql);

    private static string[] OptionsOf(int port) =>
        ["--no-defaults", "--user=root", $"--datadir={PathOf($"{port}")}", "--skip-name-resolve", "--innodb-log-file-size=8M"];

    private static void StartPair()
    {
        int[] ports = [First, Second];
        foreach (var port in ports)
        {
            Shell.Run("mariadb-install-db", [.. OptionsOf(port), "--skip-test-db"]);
            StartServer(port);
            Assert.Empty(Sql(port, """
                SET sql_log_bin = 0; CREATE USER app, copier, monitor IDENTIFIED BY 'change-me';
                GRANT REPLICATION REPLICA ON *.* TO copier; GRANT ALL ON shop.* TO app;
                CREATE DATABASE shop; CREATE TABLE shop.orders (id int AUTO_INCREMENT PRIMARY KEY)
                """));
        }

        foreach (var (port, source) in ports.Zip([Second, First]))
        {
            Assert.Empty(Sql(port, $"""
                CHANGE MASTER TO MASTER_HOST = '127.0.0.1', MASTER_PORT = {source}, MASTER_USER = 'copier', MASTER_CONNECT_RETRY = 1,
                    MASTER_USE_GTID = no;
                START REPLICA
                """));
        }
    }

    private static void StartServer(int port, params string[] options)
    {
        string[] own = [$"--port={port}", $"--server-id={port}", $"--socket={PathOf($"{port}.sock")}", "--log-bin"];
        string[] keys = ["--auto-increment-increment=2", $"--auto-increment-offset={port - First + 1}"];
        Start($"{port}", ["mariadbd", .. OptionsOf(port), .. own, .. keys, .. options]).Dispose();
        Await("^1$", () => Sql(port, "SELECT 1"));
    }
}
