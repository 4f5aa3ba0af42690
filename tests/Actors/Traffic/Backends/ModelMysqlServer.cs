using System.Text;
using HaActors.Net.Health.Databases;

namespace HaActors.Actors.Tests.Traffic.Backends;

/// <summary>The product and the replication settings of a <see cref="ModelMysqlServer"/>.</summary>
public enum PairKind
{
    Mariadb,
    ParallelMariadb,

    /// <summary>With GTIDs and four workers.</summary>
    Mysql,
    MysqlWithoutGtids,
}

/// <summary>One server of a pair, with the timing and the replies of MariaDB 10.11 and MySQL 8.4. Times are in milliseconds.</summary>
internal sealed class ModelMysqlServer(int id, PairKind kind) : MysqlSession(null!)
{
    // The default of MASTER_CONNECT_RETRY.
    private const int ConnectRetry = 60_000;

    private bool _isConnected = true;
    private bool _knowsSource = true;
    private long _retryAt;

    public ModelMysqlServer Source { get; set; } = null!;

    public bool IsRunning { get; private set; } = true;

    /// <summary>When it acknowledged each of its own writes.</summary>
    public List<long> Writes { get; } = [];

    public List<long> Stops { get; } = [];

    /// <summary>The number of the source's writes that it has in its relay log, or has applied.</summary>
    public int Received { get; private set; }

    public int Applied { get; private set; }

    /// <summary>Until then, a lock holds up the replicated writes.</summary>
    public long LockedUntil { get; set; }

    public string Version => IsMariadb ? "10.11.6-MariaDB" : "8.4.6";

    private int Id => id;

    private bool IsMariadb => kind is PairKind.Mariadb or PairKind.ParallelMariadb;

    public void Stop(long now, bool isCrash)
    {
        if (!isCrash && Source is { IsRunning: true, _isConnected: true })
            Source.Received = Writes.Count;
        IsRunning = _isConnected = false;
        Stops.Add(now);
        if (Source._isConnected)
            Source._retryAt = now + ConnectRetry;
        Source._isConnected = false;
    }

    public void Start()
    {
        IsRunning = true;
        _knowsSource = false;
        Repair();
        // With GTIDs, MariaDB discards its relay log.
        if (IsMariadb)
            Received = Applied;
    }

    /// <summary>Ends the lock and the wait for the next connection attempt.</summary>
    public void Repair() => _retryAt = LockedUntil = 0;

    public void Replicate(long now)
    {
        if (!IsRunning)
            return;
        if (!_isConnected && now >= _retryAt)
        {
            _isConnected = Source.IsRunning;
            _knowsSource |= _isConnected;
            _retryAt = now + ConnectRetry;
        }

        if (_isConnected)
            Received = Source.Writes.Count;
        if (now >= LockedUntil)
            Applied = Received;
    }

    public override Task<(List<string?> Columns, List<byte[]> Rows)> QueryAsync(string sql, CancellationToken cancel)
    {
        if (sql.StartsWith("SHOW GLOBAL", StringComparison.Ordinal))
            return Reply(["Variable_name", "Value"], ListGlobals().Select(each => new[] { each.Key, each.Value }));
        if (sql.Contains("BINARY LOG", StringComparison.Ordinal))
            return Reply(["File", "Position"], [["bin.000001", ToOffset(Writes.Count)]]);
        var channel = DescribeChannel();
        return Reply(channel.Keys, [[.. channel.Values]]);
    }

    private static string ToOffset(int writes) => $"{400 + (300 * writes)}";

    private static Task<(List<string?>, List<byte[]>)> Reply(IEnumerable<string> columns, IEnumerable<string[]> rows) =>
        Task.FromResult<(List<string?>, List<byte[]>)>(
            ([.. columns], [.. rows.Select(row => Encoding.Latin1.GetBytes(string.Concat(row.Select(text => (char)text.Length + text))))]));

    private string ToGtids(int writes) => (writes, kind) switch
    {
        (0, _) or (_, PairKind.MysqlWithoutGtids) => "",
        (_, PairKind.Mysql) => $"uuid-{id}:1-{writes}",
        _ => $"0-{id}-{writes}",
    };

    private string ListExecuted() => $"{ToGtids(Writes.Count)},{Source.ToGtids(Applied)}".Trim(',');

    private Dictionary<string, string> ListGlobals() => IsMariadb
        ? new()
        {
            ["read_only"] = "OFF",
            ["server_id"] = $"{id}",
            ["gtid_domain_id"] = "0",
            ["gtid_binlog_state"] = ToGtids(Writes.Count),
            ["gtid_slave_pos"] = Source.ToGtids(Applied),
            ["slave_parallel_workers"] = kind == PairKind.Mariadb ? "0" : "4",
            ["Slaves_running"] = "1",
            ["Binlog_snapshot_file"] = "bin.000001",
            ["Binlog_snapshot_position"] = ToOffset(Writes.Count),
        }
        : new()
        {
            ["read_only"] = "OFF",
            ["server_id"] = $"{id}",
            ["server_uuid"] = $"uuid-{id}",
            ["gtid_mode"] = kind == PairKind.Mysql ? "ON" : "OFF",
            ["gtid_executed"] = ListExecuted(),
            ["replica_parallel_workers"] = "4",
        };

    private Dictionary<string, string> DescribeChannel()
    {
        // A coordinator is idle once it has handed the transactions to its workers.
        var isIdle = kind != PairKind.Mariadb || Applied == Received;
        var channel = new Dictionary<string, string>
        {
            ["Source_Server_Id"] = _knowsSource ? $"{Source.Id}" : "0",
            ["Replica_IO_Running"] = _isConnected ? "Yes" : "Connecting",
            ["Replica_SQL_Running"] = "Yes",
            ["Replica_SQL_Running_State"] = isIdle ? "Replica has read all relay log; waiting for more updates" : "Updating",
            ["Source_Log_File"] = "bin.000001",
            ["Read_Source_Log_Pos"] = ToOffset(Received),
            ["Relay_Source_Log_File"] = "bin.000001",
            ["Exec_Source_Log_Pos"] = ToOffset(Applied),
            [IsMariadb ? "Gtid_IO_Pos" : "Retrieved_Gtid_Set"] = Source.ToGtids(Received),
            [IsMariadb ? "Gtid_Replica_Pos" : "Executed_Gtid_Set"] = IsMariadb ? Source.ToGtids(Applied) : ListExecuted(),
        };
        if (IsMariadb)
            channel["Using_Gtid"] = "Slave_Pos";
        return channel;
    }
}
