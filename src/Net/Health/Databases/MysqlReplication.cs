using System.Text;

namespace HaActors.Net.Health.Databases;

/// <summary>
/// Queries the replication state of MySQL or MariaDB (manual, "Text Protocol"). A server with <c>read_only</c> is a replica, which is the
/// convention of the common failover managers.
/// </summary>
internal sealed class MysqlReplication(MysqlPackets packets, string version)
{
    private const byte Null = 0xfb;
    private const byte TwoByteLength = 0xfc;
    private const byte EndOfRows = 0xfe;
    private const byte Error = 0xff;

    // A column definition starts with catalog, schema, table, original table and name.
    private const int ColumnNameField = 4;

    private const string Variables = $"'read_only', 'server_id', 'group_replication_single_primary_mode', {GaleraStatus.Variables}";

    private const string Status = "'Uptime', 'Binlog_snapshot_file', 'Binlog_snapshot_position', 'Slaves_connected'";

    private static readonly string StatusOfGalera = $"{GaleraStatus.Status}, {GaleraCounters.Names}";

    /// <summary>MariaDB, Percona and Codership add a suffix to the version. Oracle's plain builds have no Galera.</summary>
    public bool MayBeGalera => version.Contains('-');

    private bool IsMariadb => version.Contains("MariaDB", StringComparison.Ordinal);

    /// <exception cref="ProbeFailure">A query failed, or the server would reject a client's queries.</exception>
    public async Task<ReplicationState> QueryStateAsync(RoleCheck role, ProbeProgress progress, CancellationToken cancel)
    {
        var variables = await ShowGlobalAsync("VARIABLES", Variables, cancel).ConfigureAwait(false);
        var isReplica = (variables("read_only") ?? throw MalformedError()) != "OFF";
        var isGalera = variables("wsrep_on") == "ON";
        if (isReplica && !isGalera)
            return await (role.MeasuresLag ? QueryReplicaAsync(cancel) : QuerySourceAsync(role, cancel)).ConfigureAwait(false);

        var status = await ShowGlobalAsync("STATUS", isGalera ? StatusOfGalera : Status, cancel).ConfigureAwait(false);
        if (isGalera)
            return GaleraStatus.Evaluate(variables, status, role.GaleraWrites, progress);

        // Only MariaDB and Percona Server have the position in their status.
        var position = ToPosition(variables("server_id"), status("Binlog_snapshot_file"), status("Binlog_snapshot_position"));
        if (role.MeasuresLag && !IsMariadb)
            position ??= await QueryPositionAsync(variables("server_id"), cancel).ConfigureAwait(false);
        var anonymousSource = ReplicationState.ParseNumber(status("Slaves_connected")) > 0 ? "" : null;
        return new(variables("group_replication_single_primary_mode") == "OFF" ? ReportedRole.SharedWriter : ReportedRole.Primary)
        {
            Position = position,
            Source = IsMariadb ? anonymousSource : variables("server_id"),
            UptimeSeconds = ReplicationState.ParseNumber(status("Uptime")) ?? 0,
        };
    }

    /// <summary>True for a Galera node that has lost its quorum, and therefore rejects queries. Other servers pass.</summary>
    public async Task<bool> IsPartitionedAsync(CancellationToken cancel)
    {
        try
        {
            var status = await ShowGlobalAsync("STATUS", "'wsrep_cluster_status'", cancel).ConfigureAwait(false);
            return status("wsrep_cluster_status") == "non-Primary";
        }
        catch (ProbeFailure failure) when (failure.Code == ProbeCode.L7STS)
        {
            return false;
        }
    }

    /// <summary>Finds out whether a replica streams from a primary. Only MariaDB reveals that without a privilege.</summary>
    private async Task<ReplicationState> QuerySourceAsync(RoleCheck role, CancellationToken cancel)
    {
        var replica = new ReplicationState(ReportedRole.Replica);
        if (!role.QueriesSource)
            return replica;
        try
        {
            if (IsMariadb)
            {
                var status = await ShowGlobalAsync("STATUS", "'Slave_running'", cancel).ConfigureAwait(false);
                return replica with { Source = status("Slave_running") == "ON" ? "" : null };
            }

            var state = await QueryReplicaAsync(cancel).ConfigureAwait(false);
            return replica with { Source = state.LagSeconds is null ? null : state.Position?.Log };
        }
        catch (ProbeFailure failure) when (failure.Code == ProbeCode.L7STS)
        {
            role.QueriesSource = false;
            return replica;
        }
    }

    /// <summary>Reports the largest lag of all replication channels. The statement needs MySQL 8.0.22 or MariaDB 10.5.</summary>
    private async Task<ReplicationState> QueryReplicaAsync(CancellationToken cancel)
    {
        var (columns, rows) = await QueryAsync("SHOW REPLICA STATUS", cancel).ConfigureAwait(false);
        columns = columns.ConvertAll(name => name?.Replace("Master", "Source", StringComparison.Ordinal));
        var lags = rows.ConvertAll(row => ReplicationState.ParseNumber(ReadField(row, columns.IndexOf("Seconds_Behind_Source"))));
        return new(ReportedRole.Replica)
        {
            LagSeconds = lags.Contains(null) ? null : lags.Max(),
            Position = ToPosition(OfOnlyRow("Source_Server_Id"), OfOnlyRow("Relay_Source_Log_File"), OfOnlyRow("Exec_Source_Log_Pos")),
        };

        string? OfOnlyRow(string column) => rows is [var row] && columns.Contains(column) ? ReadField(row, columns.IndexOf(column)) : null;
    }

    private async Task<LogPosition?> QueryPositionAsync(string? serverId, CancellationToken cancel)
    {
        // MySQL 8.2 renamed the statement.
        var sql = version.Split('.') is ["5", ..] or ["8", "0" or "1", ..] ? "SHOW MASTER STATUS" : "SHOW BINARY LOG STATUS";
        try
        {
            var (_, rows) = await QueryAsync(sql, cancel).ConfigureAwait(false);
            return rows is [var row] ? ToPosition(serverId, ReadField(row, 0), ReadField(row, 1)) : null;
        }
        catch (ProbeFailure failure) when (failure.Code == ProbeCode.L7STS)
        {
            // A missing privilege must not take the primary out of service. The replicas' checks need the same one and report it.
            return null;
        }
    }

    // Binary logs are numbered by their extension, and an offset has 32 bits.
    private static LogPosition? ToPosition(string? serverId, string? file, string? offset) =>
        (ReplicationState.ParseNumber(file?.Split('.')[^1]) << 32) + ReplicationState.ParseNumber(offset) is { } position
            ? new LogPosition(serverId ?? "", position)
            : null;

    private async Task<Func<string, string?>> ShowGlobalAsync(string table, string names, CancellationToken cancel)
    {
        var (_, rows) = await QueryAsync($"SHOW GLOBAL {table} WHERE Variable_name IN ({names})", cancel).ConfigureAwait(false);
        var values = rows.ToLookup(row => ReadField(row, 0), row => ReadField(row, 1));
        return name => values[name].FirstOrDefault();
    }

    private async Task<(List<string?> Columns, List<byte[]> Rows)> QueryAsync(string sql, CancellationToken cancel)
    {
        await packets.SendQueryAsync(sql, cancel).ConfigureAwait(false);
        var definitions = await ReadSectionAsync(cancel).ConfigureAwait(false);
        // The first packet has the number of columns.
        var columns = definitions.Skip(1).Select(column => ReadField(column, ColumnNameField)).ToList();
        return (columns, await ReadSectionAsync(cancel).ConfigureAwait(false));
    }

    // Reads the packets of one section of a result set. The connection's byte limit prevents an endless loop.
    private async Task<List<byte[]>> ReadSectionAsync(CancellationToken cancel)
    {
        var section = new List<byte[]>();
        while (await packets.ReadAsync(cancel).ConfigureAwait(false) is [not EndOfRows, ..] packet)
            section.Add(packet[0] == Error ? throw ProbeFailure.Refused(MysqlProbe.ReadErrorMessage(packet)) : packet);
        return section;
    }

    /// <summary>Returns one of a packet's length-encoded strings; null for SQL NULL.</summary>
    private static string? ReadField(ReadOnlySpan<byte> packet, int index)
    {
        for (var i = 0; ; i++)
        {
            var (start, length) = packet switch
            {
                [Null, ..] => (1, 0),
                [< Null and var size, ..] => (1, size),
                [TwoByteLength, var low, var high, ..] => (3, low | (high << 8)),
                _ => throw MalformedError(),
            };
            if (start + length > packet.Length)
                throw MalformedError();
            if (i == index)
                return packet[0] == Null ? null : Encoding.Latin1.GetString(packet.Slice(start, length));
            packet = packet[(start + length)..];
        }
    }

    private static ProbeFailure MalformedError() => ProbeFailure.Malformed("the query for the replication role returned an invalid result");
}
