using System.Diagnostics;
using HaActors.Lab.Network;

namespace HaActors.Lab.Tests.Counterparts;

/// <summary>MariaDB with Galera on the lab host dbN, one of three. It ends with the lab.</summary>
internal sealed class GaleraServer(int number) : IDisposable
{
    public const string Library = "/usr/lib/galera/libgalera_smm.so";

    private Process? _process;

    public string Name => $"db{number}";

    public string Address => $"10.77.0.{20 + number}";

    private string Data => CounterpartSite.PathOf(Name);

    private string Settings => CounterpartSite.PathOf($"{Name}.cnf");

    /// <summary>Creates the database and starts a new cluster.</summary>
    public void Found()
    {
        WriteSettings();
        var sql = CounterpartSite.Write("schema.sql", """
            FLUSH PRIVILEGES;
            CREATE USER app; GRANT ALL ON *.* TO app; CREATE USER monitor IDENTIFIED BY 'secret';
            CREATE DATABASE shop; CREATE TABLE shop.stock (id int PRIMARY KEY, amount int); INSERT INTO shop.stock VALUES (1, 0);
            """.Replace("; ", ";\n"));
        Shell.Run("mariadb-install-db", $"--defaults-file={Settings}", "--skip-test-db", "--skip-name-resolve", $"--extra-file={sql}");
        Launch("--wsrep-new-cluster");
    }

    /// <summary>Starts without data, which makes another server send all of its own.</summary>
    public void JoinEmpty()
    {
        if (Directory.Exists(Data))
            Directory.Delete(Data, recursive: true);
        WriteSettings();
        Launch();
    }

    /// <summary>Leaves the cluster in order, so that the others keep their quorum.</summary>
    public void Stop()
    {
        Run("SHUTDOWN");
        Assert.True(_process!.WaitForExit(TimeSpan.FromMinutes(2)));
    }

    public string ReadState() =>
        Run("SELECT variable_value FROM information_schema.global_status WHERE variable_name = 'wsrep_local_state_comment'");

    /// <summary>Drops Galera's packets from and to this server, or lets them pass again. Clients still reach it.</summary>
    public void SetCutOff(bool isCutOff)
    {
        const string Rules = """
            table ip cut {
              chain in { type filter hook input priority 0; ip saddr 10.77.0.21-10.77.0.23 iif != lo drop; }
              chain out { type filter hook output priority 0; ip daddr 10.77.0.21-10.77.0.23 oif != lo drop; }
            }
            """;
        Assert.Equal(0, Programs.RunIn(Name, "nft", isCutOff ? Rules : "delete table ip cut").Status);
    }

    public void Dispose() => _process?.Dispose();

    public string Run(string sql)
    {
        using var session = new MysqlSession(Name, Address);
        return session.Run(sql);
    }

    private void WriteSettings() => File.WriteAllText(Settings, $"""
        [mysqld]
        user = root
        datadir = {Directory.CreateDirectory(Data).FullName}
        socket = {Data}.sock
        skip-name-resolve
        innodb-buffer-pool-size = 16M
        innodb-log-file-size = 8M
        innodb-use-native-aio = 0
        binlog-format = row
        wsrep-on = ON
        wsrep-provider = {Library}
        wsrep-provider-options = "gcache.size=8M"
        wsrep-cluster-address = gcomm://10.77.0.21,10.77.0.22,10.77.0.23
        wsrep-node-name = {Name}
        wsrep-node-address = {Address}
        wsrep-sst-method = mariabackup
        wsrep-sst-auth = root:
        [client]
        socket = {Data}.sock
        """);

    private void Launch(params string[] options)
    {
        _process?.Dispose();
        _process = Shell.Start(
            $"{Data}.log", "ip", ["netns", "exec", LabNetwork.NamespaceOf(Name), "mariadbd", $"--defaults-file={Settings}", .. options]);
    }
}
