namespace HaActors.Net.Health.Databases;

/// <summary>One row of a replica's status, with MySQL's current names for the columns.</summary>
internal sealed class MysqlChannel(List<string?> columns, byte[] row)
{
    public long? LagSeconds => ReplicationState.ParseNumber(MysqlSession.ReadField(row, columns.IndexOf("Seconds_Behind_Source")));

    public string? SourceId => Find("Source_Server_Id");

    /// <summary>How far it has applied the source's binary log.</summary>
    public LogPosition? Position => ToPosition(SourceId, Find("Relay_Source_Log_File"), Find("Exec_Source_Log_Pos"));

    /// <summary>How far it has received that log, which may be within a transaction.</summary>
    public LogPosition? Received => ToPosition(SourceId, Find("Source_Log_File"), Find("Read_Source_Log_Pos"));

    public bool IsApplying => Find("Replica_SQL_Running") == "Yes";

    public bool IsStopped => Find("Replica_IO_Running") == "No" && Find("Replica_SQL_Running") == "No";

    /// <summary>Binary logs are numbered by their extension, and an offset has 32 bits.</summary>
    public static LogPosition? ToPosition(string? serverId, string? file, string? offset) =>
        (ReplicationState.ParseNumber(file?.Split('.')[^1]) << 32) + ReplicationState.ParseNumber(offset) is { } position
            ? new LogPosition(serverId ?? "", position)
            : null;

    public string? Find(string column) => columns.Contains(column) ? MysqlSession.ReadField(row, columns.IndexOf(column)) : null;

    /// <summary>
    /// False only with proof that each complete transaction in the relay log is applied. The positions differ for ever if the source has
    /// crashed while it sent one. GTIDs leave that transaction out. Without them, only a single SQL thread shows that it is idle.
    /// </summary>
    public bool HasBacklog(Func<string, string?> variables)
    {
        if (variables("gtid_mode") == "ON")
            return !MysqlGtids.IsSubset(Find("Retrieved_Gtid_Set") ?? "", Find("Executed_Gtid_Set") ?? "");
        if (!(Received?.Offset > Position?.Offset))
            return false;
        if (Find("Replica_SQL_Running_State")?.Contains("has read all relay log", StringComparison.Ordinal) != true)
            return true;
        if ((variables("replica_parallel_workers") ?? variables("slave_parallel_workers")) == "0")
            return false;
        // MariaDB reports the last transaction of each domain.
        var applied = (Find("Gtid_Replica_Pos") ?? "").Split(',');
        return Find("Using_Gtid") is null or "No" || Find("Gtid_IO_Pos")?.Split(',').All(applied.Contains) != true;
    }
}
