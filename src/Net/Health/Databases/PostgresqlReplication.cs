using System.Globalization;

namespace HaActors.Net.Health.Databases;

/// <summary>The query for the replication state of PostgreSQL 10 or later. The user needs no privileges.</summary>
internal static class PostgresqlReplication
{
    // A replica's estimate is the age of the last replayed transaction. That age also grows while the primary is idle, so the query returns
    // 0 for a connected replica that has nothing to replay. The name of a WAL file starts with the timeline.
    public const string Query = """
        SELECT CASE WHEN pg_is_in_recovery()
          THEN concat('replica ', pg_last_wal_replay_lsn() - '0/0'::pg_lsn, ' ', CASE
            WHEN EXISTS (SELECT FROM pg_stat_wal_receiver) AND pg_last_wal_receive_lsn() <= pg_last_wal_replay_lsn() THEN 0
            ELSE extract(epoch FROM now() - pg_last_xact_replay_timestamp())::bigint END,
            (SELECT ' streaming' FROM pg_stat_wal_receiver))
          ELSE concat('primary ', pg_current_wal_flush_lsn() - '0/0'::pg_lsn, ' ', left(pg_walfile_name(pg_current_wal_lsn()), 8), ' ',
            extract(epoch FROM now() - pg_postmaster_start_time())::bigint, (SELECT ' streaming' FROM pg_stat_replication LIMIT 1)) END
        """;

    private const int WalPageSize = 8192;   // XLOG_BLCKSZ

    /// <exception cref="ProbeFailure">The row is not a result of <see cref="Query"/>.</exception>
    public static ReplicationState Parse(string row) => row.Split(' ') switch
    {
        ["replica", var replayed, var lag, .. var rest] => new(ReportedRole.Replica)
        {
            Source = ParseSource(rest),
            Position = ParsePosition(replayed),
            LagSeconds = ReplicationState.ParseNumber(lag),
        },
        ["primary", var flushed, var timeline, var uptime, .. var rest] => new(ReportedRole.Primary)
        {
            Source = ParseSource(rest),
            Position = KeepIfReplayable(ParsePosition(flushed)),
            Seniority = long.TryParse(timeline, NumberStyles.HexNumber, CultureInfo.InvariantCulture, out var number) ? number : 0,
            UptimeSeconds = ReplicationState.ParseNumber(uptime) ?? 0,
        },
        _ => throw ProbeFailure.Malformed("the query for the replication role returned an invalid result"),
    };

    /// <summary>Between commits, whole pages are flushed. Such a position is within a record, so no replica can replay up to it.</summary>
    public static LogPosition? KeepIfReplayable(LogPosition? flushed) => flushed?.Offset % WalPageSize == 0 ? null : flushed;

    // Without privileges, the views show that a stream exists, but not its other end.
    private static string? ParseSource(string[] words) => words is ["streaming"] ? "" : null;

    public static LogPosition? ParsePosition(string? text) => ReplicationState.ParseNumber(text) is { } offset ? new("", offset) : null;
}
