using System.Text;

namespace HaActors.Net.Health.Databases;

/// <summary>Runs queries on MySQL or MariaDB after the login (manual, "Text Protocol"). Tests override the query.</summary>
internal class MysqlSession(MysqlPackets packets)
{
    private const byte Null = 0xfb;
    private const byte TwoByteLength = 0xfc;
    private const byte EndOfRows = 0xfe;
    private const byte Error = 0xff;

    // A column definition starts with catalog, schema, table, original table and name.
    private const int ColumnNameField = 4;

    /// <summary>Reads global variables or status values.</summary>
    /// <param name="table">VARIABLES or STATUS.</param>
    /// <param name="names">Quoted, and separated by commas.</param>
    /// <returns>A function from a name to its value, or to null if the server lacks it.</returns>
    public async Task<Func<string, string?>> ShowGlobalAsync(string table, string names, CancellationToken cancel)
    {
        var (_, rows) = await QueryAsync($"SHOW GLOBAL {table} WHERE Variable_name IN ({names})", cancel).ConfigureAwait(false);
        var values = rows.ToLookup(row => ReadField(row, 0), row => ReadField(row, 1));
        return name => values[name].FirstOrDefault();
    }

    /// <exception cref="ProbeFailure">The server sent an error (L7STS), after which the session remains usable.</exception>
    public virtual async Task<(List<string?> Columns, List<byte[]> Rows)> QueryAsync(string sql, CancellationToken cancel)
    {
        await packets.SendQueryAsync(sql, cancel).ConfigureAwait(false);
        var definitions = await ReadSectionAsync(cancel).ConfigureAwait(false);
        // The first packet has the number of columns.
        var columns = definitions.Skip(1).Select(column => ReadField(column, ColumnNameField)).ToList();
        return (columns, await ReadSectionAsync(cancel).ConfigureAwait(false));
    }

    /// <summary>Returns one of a packet's length-encoded strings; null for SQL NULL.</summary>
    public static string? ReadField(ReadOnlySpan<byte> packet, int index)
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

    public static ProbeFailure MalformedError() => ProbeFailure.Malformed("the query for the replication role returned an invalid result");

    // Reads the packets of one section of a result set. The connection's byte limit prevents an endless loop.
    private async Task<List<byte[]>> ReadSectionAsync(CancellationToken cancel)
    {
        var section = new List<byte[]>();
        while (await packets.ReadAsync(cancel).ConfigureAwait(false) is [not EndOfRows, ..] packet)
            section.Add(packet[0] == Error ? throw MysqlProbe.ToFailure(packet, isLogin: false) : packet);
        return section;
    }
}
