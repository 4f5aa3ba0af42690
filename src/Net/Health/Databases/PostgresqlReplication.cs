using System.Text;

namespace HaActors.Net.Health.Databases;

/// <summary>Queries the replication state of PostgreSQL 10 or later. The user needs no privileges.</summary>
internal static class PostgresqlReplication
{
    private const byte DataRow = (byte)'D';
    private const byte ReadyForQuery = (byte)'Z';

    // A DataRow starts with the column count (2 bytes) and the length of its first and only column (4 bytes).
    private const int RowHeaderSize = 6;

    // The lag is the age of the last replayed transaction. That age also grows while the primary is idle, so the query returns 0 for a
    // connected replica that has nothing to replay.
    private static readonly byte[] Query = PostgresqlMessages.BuildMessage('Q', Encoding.ASCII.GetBytes("""
        SELECT concat(pg_is_in_recovery()::int, ' ', CASE
          WHEN EXISTS (SELECT FROM pg_stat_wal_receiver) AND pg_last_wal_receive_lsn() <= pg_last_wal_replay_lsn() THEN 0
          ELSE extract(epoch FROM now() - pg_last_xact_replay_timestamp())::bigint END)
        """ + "\0"));

    /// <summary>Call directly after the login.</summary>
    /// <exception cref="ProbeFailure">The query failed.</exception>
    public static async Task<ReplicationState> QueryAsync(ProbeConnection connection, PostgresqlMessages messages, CancellationToken cancel)
    {
        await ReadUntilReadyAsync(messages, cancel).ConfigureAwait(false);
        await connection.SendAsync(Query, cancel).ConfigureAwait(false);
        var row = await ReadUntilReadyAsync(messages, cancel).ConfigureAwait(false);
        return row.Split(' ') is [("0" or "1") and var inRecovery, var lag]
            ? new ReplicationState(inRecovery == "1", ReplicationState.ParseLag(lag))
            : throw ProbeFailure.Malformed("the query for the replication role returned an invalid result");
    }

    /// <summary>Returns the text of the last row. The connection's byte limit bounds the loop.</summary>
    private static async Task<string> ReadUntilReadyAsync(PostgresqlMessages messages, CancellationToken cancel)
    {
        var row = "";
        while (await messages.ReadAnyAsync(cancel).ConfigureAwait(false) is (not ReadyForQuery and var type, var body))
        {
            if (type == PostgresqlMessages.Error)
                throw ProbeFailure.Refused(PostgresqlMessages.ReadErrorText(body));
            if (type == DataRow && body.Length > RowHeaderSize)
                row = Encoding.ASCII.GetString(body.AsSpan(RowHeaderSize));
        }

        return row;
    }
}
