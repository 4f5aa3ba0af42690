using System.Text;
using HaActors.Net.Model.Checks;

namespace HaActors.Net.Health.Databases;

/// <summary>
/// Queries the replication state of MySQL or MariaDB (manual, "Text Protocol"). A server with <c>read_only</c> is a replica, which is the
/// convention of the common failover managers.
/// </summary>
internal sealed class MysqlReplication(MysqlPackets packets)
{
    private const byte Null = 0xfb;
    private const byte TwoByteLength = 0xfc;
    private const byte EndOfRows = 0xfe;
    private const byte Error = 0xff;

    // A column definition starts with catalog, schema, table, original table and name.
    private const int ColumnNameField = 4;

    // The value of wsrep_local_state on a Galera node that is in sync.
    private const string GaleraSynced = "4";

    /// <exception cref="ProbeFailure">A query failed.</exception>
    public async Task<(ProbeCode Code, string Detail)> CheckAsync(RoleSettings role, CancellationToken cancel)
    {
        var variables = await ShowGlobalAsync("VARIABLES", "'read_only', 'wsrep_on'", cancel).ConfigureAwait(false);
        var isReplica = (variables["read_only"].FirstOrDefault() ?? throw MalformedError()) != "OFF";
        var isGalera = variables["wsrep_on"].Contains("ON");
        if (isGalera)
        {
            var status = await ShowGlobalAsync("STATUS", "'wsrep_local_state', 'wsrep_cluster_status'", cancel).ConfigureAwait(false);
            if (!status["wsrep_local_state"].Contains(GaleraSynced) || !status["wsrep_cluster_status"].Contains("Primary"))
                return (ProbeCode.L7STS, "Galera node is not synced with the primary component");
        }

        var lag = isReplica && !isGalera && role.MaxLag > TimeSpan.Zero ? await QueryLagAsync(cancel).ConfigureAwait(false) : 0;
        return new ReplicationState(isReplica, lag).Evaluate(role);
    }

    /// <summary>The largest lag of all replication channels. The statement needs MySQL 8.0.22 or MariaDB 10.5.</summary>
    private async Task<long?> QueryLagAsync(CancellationToken cancel)
    {
        var (columns, rows) = await QueryAsync("SHOW REPLICA STATUS", cancel).ConfigureAwait(false);
        var column = columns.FindIndex(name => name is "Seconds_Behind_Source" or "Seconds_Behind_Master");
        var lags = rows.ConvertAll(row => ReplicationState.ParseLag(ReadField(row, column)));
        return lags.Contains(null) ? null : lags.Max();
    }

    private async Task<ILookup<string?, string?>> ShowGlobalAsync(string table, string names, CancellationToken cancel)
    {
        var (_, rows) = await QueryAsync($"SHOW GLOBAL {table} WHERE Variable_name IN ({names})", cancel).ConfigureAwait(false);
        return rows.ToLookup(row => ReadField(row, 0), row => ReadField(row, 1));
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
