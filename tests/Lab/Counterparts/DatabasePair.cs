using System.Diagnostics;
using HaActors.Lab.Network;
using static HaActors.Lab.Tests.Counterparts.CounterpartSite;

namespace HaActors.Lab.Tests.Counterparts;

/// <summary>Two MariaDB or MySQL servers on the hosts db1 and db2, which replicate from each other. They have the IDs 1 and 2.</summary>
internal sealed class DatabasePair(bool isMariadb, bool usesGtids, params string[] options) : IDisposable
{
    private const string MariadbClient = "/usr/bin/mariadb";

    private readonly string _client = isMariadb ? MariadbClient : Installed("mysql");
    private readonly Dictionary<int, Process> _servers = [];

    public static (string, string)[] Hosts => [("db1", "10.77.0.21/24"), ("db2", "10.77.0.22/24")];

    public void Create()
    {
        Assert.SkipUnless(File.Exists(_client), $"needs {_client}: ./ha test counterparts installs it");
        Install(1);
        Install(2);
        foreach (var server in _servers.Keys)
        {
            var source = $"'10.77.0.2{3 - server}'";
            var channel = isMariadb
                ? $"MASTER TO MASTER_HOST = {source}, MASTER_USER = 'copier', MASTER_CONNECT_RETRY = 1, MASTER_USE_GTID = "
                    + (usesGtids ? "slave_pos" : "no")
                : $"REPLICATION SOURCE TO SOURCE_HOST = {source}, SOURCE_USER = 'copier', SOURCE_CONNECT_RETRY = 1, "
                    + $"SOURCE_AUTO_POSITION = {(usesGtids ? 1 : 0)}";
            Assert.Empty(Sql(server, $"CHANGE {channel}; START REPLICA"));
        }
    }

    public string Sql(int server, string sql)
    {
        var socket = PathOf($"{server}.sock");
        var (_, output, error) = Programs.RunIn($"db{server}", _client, "--no-defaults", "-S", socket, "-uroot", "-NBe", sql);
        return (output + error).Trim();
    }

    public void Start(int server)
    {
        string[] own = [$"--server-id={server}", $"--socket={PathOf($"{server}.sock")}", $"--auto-increment-offset={server}"];
        string[] product = isMariadb
            ? ["--slave-net-timeout=10"]
            : ["--replica-net-timeout=10", "--mysqlx=0", $"--gtid-mode={(usesGtids ? "ON" : "OFF")}", "--enforce-gtid-consistency"];
        string[] command = ["netns", "exec", LabNetwork.NamespaceOf($"db{server}"), isMariadb ? "mariadbd" : Installed("mysqld")];
        var process = Shell.Start(
            Write($"{server}.log", ""),
            "ip",
            [.. command, .. OptionsOf(server), .. own, .. product, "--log-bin=bin", "--auto-increment-increment=2", .. options]);
        _servers.GetValueOrDefault(server)?.Dispose();
        _servers[server] = process;
        LabNetwork.SetCable($"db{server}", plugged: true);
        Await("^1$", () => Sql(server, "SELECT 1"));
    }

    public void Stop(int server)
    {
        Assert.Empty(Sql(server, "SHUTDOWN"));
        _servers[server].WaitForExit();
    }

    /// <summary>Lets the machine fall silent.</summary>
    public void Crash(int server)
    {
        LabNetwork.SetCable($"db{server}", plugged: false);
        _servers[server].Kill();
        _servers[server].WaitForExit();
    }

    public void Dispose()
    {
        foreach (var server in _servers.Values)
            server.Dispose();
    }

    private string[] OptionsOf(int server) =>
    [
        "--no-defaults", "--user=root", $"--datadir={PathOf($"{server}")}", "--skip-name-resolve", "--innodb-buffer-pool-size=32M",
        "--performance-schema=off", isMariadb ? "--innodb-log-file-size=8M" : "--innodb-redo-log-capacity=8M",
    ];

    private void Install(int server)
    {
        if (isMariadb)
            Shell.Run("mariadb-install-db", [.. OptionsOf(server), "--skip-test-db"]);
        else
            Shell.Run(Installed("mysqld"), [.. OptionsOf(server), "--initialize-insecure"]);
        Start(server);
        Assert.Empty(Sql(server, $"""
            SET sql_log_bin = 0; CREATE USER app, copier, monitor IDENTIFIED BY 'change-me'; GRANT ALL ON shop.* TO app;
            GRANT REPLICATION SLAVE ON *.* TO copier; GRANT {(isMariadb ? "REPLICA MONITOR" : "REPLICATION CLIENT")} ON *.* TO monitor;
            CREATE DATABASE shop; CREATE TABLE shop.orders (id int AUTO_INCREMENT PRIMARY KEY, number int);
            CREATE TABLE shop.visits (id int AUTO_INCREMENT PRIMARY KEY)
            """));
    }
}
