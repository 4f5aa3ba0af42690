using System.Diagnostics;
using System.Text.RegularExpressions;
using HaActors.Lab.Network;
using static HaActors.Lab.Tests.Counterparts.CounterpartSite;

namespace HaActors.Lab.Tests.Counterparts;

/// <summary>
/// The manual's recipe for two MariaDB servers that replicate from each other, on two nodes. The client writes in every wait, and checks
/// that the server which takes a write has all the earlier ones.
/// </summary>
[Collection(LabCollection.Name)]
[Trait("Tier", "Release")]
public sealed class MariadbPairTests : IDisposable
{
    private const string Client = "/usr/bin/mariadb", Vip = "10.77.0.100";
    private const int First = 1, Second = 2;

    private readonly LabCluster _cluster = LabCluster.Named(Programs.Folder, "a", "b");
    private readonly MysqlSession _session = new("c", Vip);
    private readonly Dictionary<int, Process> _servers = [];
    private int _committed;

    private LabNode Owner => _cluster.Nodes.Single(node => LabNetwork.ReadAddresses(node.Name).Contains(Vip));

    [Fact]
    public void No_write_reaches_a_server_that_is_behind()
    {
        Assert.SkipUnless(File.Exists(Client), $"needs {Client}: ./ha test counterparts installs it");
        using var hosts = LabFixture.Hosts(_cluster, ("c", "10.77.0.50/24"), ("db1", "10.77.0.21/24"), ("db2", "10.77.0.22/24"));
        StartPair();
        Array.ForEach(_cluster.Nodes, node => node.UseStateFolder());
        _cluster.Start(ReadRecipe());
        AwaitWrites(First);

        CrashAndReturnWithBacklog(Second, other: First);
        CatchUp(Second);
        CrashAndReturnWithBacklog(First, other: Second);
        RestartNodes();
        AwaitWrites(Second);
        AwaitBarred(First);
        SwitchBack();

        LoseLink(_cluster.Nodes.Single(node => node != Owner));
        LoseLink(Owner);
        RestartNodes();
        AwaitWrites(First);

        PartitionOwnerWithFirst();
        SwitchBack();
        AwaitReplication();
    }

    public void Dispose()
    {
        _session.Dispose();
        _cluster.Dispose();
        foreach (var server in _servers.Values)
            server.Dispose();
    }

    private static int CountRows(int server) => int.Parse(Sql(server, "SELECT COUNT(*) FROM shop.orders"));

    private static string Sql(int server, string sql)
    {
        var socket = PathOf($"{server}.sock");
        var (_, output, error) = Programs.RunIn($"db{server}", Client, "--no-defaults", "-S", socket, "-uroot", "-NBe", sql);
        return (output + error).Trim();
    }

    private static string[] OptionsOf(int server) =>
        ["--no-defaults", "--user=root", $"--datadir={PathOf($"{server}")}", "--skip-name-resolve", "--innodb-log-file-size=8M"];

    private static void AwaitReplication() => Await("^0$", () => $"{CountRows(First) - CountRows(Second)}");

    private string ReadRecipe()
    {
        var guide = File.ReadAllText(Path.GetFullPath("../../docs/servers/databases.md", Programs.Folder));
        return Regex.Match(guide, @"ha\.services\.pair [^`]+").Value.Replace("10.0.0.", "10.77.0.") + $$"""
            ha.services.pair.check { timeout = 4s, outlast-inter = true }
            ha.vips.main.addresses = ["{{Vip}}/24"]
            ha.cluster.seeds = {{_cluster.Seeds}}
            """;
    }

    private string Write()
    {
        if (_session.Run("INSERT INTO shop.orders VALUES ()") is { Length: > 0 } error)
            return error;
        _committed++;
        var reply = _session.Run("SELECT CONCAT(@@server_id, ' ', COUNT(*)) FROM shop.orders");
        if (reply.Split(' ') is not [var server and not "ERROR", var rows])
            return reply;
        Assert.True(int.Parse(rows) >= _committed, $"server {server} took a write with {rows} of {_committed} rows");
        return server;
    }

    private void AwaitWrites(int server)
    {
        Await($"^{server}$", Write);
        Assert.All(Enumerable.Range(0, 20), _ => Assert.Equal($"{server}", Write()));
    }

    private void AwaitOnAllNodes(string table, string column, string expected)
    {
        foreach (var node in _cluster.Nodes)
            Await($"^{expected}$", () => Column(node, table, column), () => Write());
    }

    private void AwaitBarred(int server) => Await(
        $"haactors lb set-server pair 10.77.0.2{server}:3306 --state ready", () => Owner.Pbm("status", "show").Output, () => Write());

    private void SetState(int server, string state) =>
        Assert.Equal(0, Owner.Pbm("lb", "set-server", "pair", $"10.77.0.2{server}:3306", "--state", state).Status);

    private void CrashAndReturnWithBacklog(int server, int other)
    {
        // The writes that a crash keeps from being replicated are a stated limit.
        AwaitReplication();
        _servers[server].Kill();
        _servers[server].WaitForExit();
        AwaitWrites(other);
        StartServer(server, "--skip-slave-start");
        AwaitBarred(server);
        AwaitWrites(other);
        Assert.InRange(CountRows(server), 1, _committed - 20);
    }

    private void CatchUp(int server)
    {
        Sql(server, "STOP REPLICA; START REPLICA");
        AwaitReplication();
        AwaitOnAllNodes("lb", "check", ".*spare writer.*");
    }

    private void SwitchBack()
    {
        CatchUp(First);
        SetState(Second, "drain");
        AwaitWrites(First);
        SetState(Second, "ready");
        AwaitWrites(First);
    }

    private void LoseLink(LabNode node)
    {
        _session.Dispose();
        LabNetwork.SetCable(node.Name, plugged: false);
        AwaitWrites(First);
        Await("^down down$", () => Column(node, "lb", "state"), () => Write());
        LabNetwork.SetCable(node.Name, plugged: true);
        AwaitRecovery();
        AwaitWrites(First);
    }

    private void RestartNodes()
    {
        _session.Dispose();
        Array.ForEach(_cluster.Nodes, node => node.Kill());
        Array.ForEach(_cluster.Nodes, node => node.Start());
        Array.ForEach(_cluster.Nodes, node => node.AwaitReady());
        AwaitRecovery();
    }

    // The former owner keeps a session whose client is on the other side.
    private void PartitionOwnerWithFirst()
    {
        using var stranded = new MysqlSession("c", Vip);
        Assert.Equal($"{First}", stranded.Run("SELECT @@server_id"));
        _session.Dispose();
        AwaitReplication();
        var owner = Owner;
        LabNetwork.SetPartitioned([owner.Name, "db1"], apart: true);
        AwaitWrites(Second);
        Await("^up down$", () => Column(owner, "lb", "state"), () => Write());
        LabNetwork.SetPartitioned([owner.Name, "db1"], apart: false);
        AwaitRecovery();
        AwaitWrites(Second);
    }

    private void AwaitRecovery()
    {
        AwaitOnAllNodes("node", "status", "up up");
        AwaitOnAllNodes("lb", "state", "(up standby|standby up)");
    }

    private void StartPair()
    {
        int[] servers = [First, Second];
        foreach (var server in servers)
        {
            Shell.Run("mariadb-install-db", [.. OptionsOf(server), "--skip-test-db"]);
            StartServer(server);
            Assert.Empty(Sql(server, """
                SET sql_log_bin = 0; CREATE USER app, copier, monitor IDENTIFIED BY 'change-me';
                GRANT REPLICATION REPLICA ON *.* TO copier; GRANT REPLICA MONITOR ON *.* TO monitor; GRANT ALL ON shop.* TO app;
                CREATE DATABASE shop; CREATE TABLE shop.orders (id int AUTO_INCREMENT PRIMARY KEY)
                """));
        }

        foreach (var (server, source) in servers.Zip([Second, First]))
        {
            Assert.Empty(Sql(server, $"""
                CHANGE MASTER TO MASTER_HOST = '10.77.0.2{source}', MASTER_USER = 'copier', MASTER_CONNECT_RETRY = 1,
                    MASTER_USE_GTID = slave_pos;
                START REPLICA
                """));
        }
    }

    private void StartServer(int server, params string[] options)
    {
        string[] own = [$"--server-id={server}", $"--gtid-domain-id={server}", $"--socket={PathOf($"{server}.sock")}", "--log-bin"];
        string[] keys = ["--auto-increment-increment=2", $"--auto-increment-offset={server}", "--slave-net-timeout=5"];
        string[] command = ["netns", "exec", LabNetwork.NamespaceOf($"db{server}"), "mariadbd", .. OptionsOf(server), .. own, .. keys];
        _servers.GetValueOrDefault(server)?.Dispose();
        _servers[server] = Shell.Start(CounterpartSite.Write($"{server}.log", ""), "ip", [.. command, .. options]);
        Await("^1$", () => Sql(server, "SELECT 1"));
    }
}
