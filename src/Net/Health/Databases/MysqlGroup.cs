using static HaActors.Net.Health.Databases.MysqlSession;

namespace HaActors.Net.Health.Databases;

/// <summary>A server's view of its place in a MySQL group.</summary>
/// <param name="Name">The configured group.</param>
/// <param name="State">ONLINE, RECOVERING, OFFLINE or ERROR.</param>
/// <param name="HasMajority">True if the server is online, and reaches more than half of the members.</param>
internal sealed record GroupMembership(string Name, string State, bool HasMajority)
{
    public const string Online = "ONLINE";

    /// <summary>How many transactions the server has committed; null unless the check measures lag.</summary>
    public LogPosition? Position { get; init; }
}

/// <summary>
/// Adds the state of Group Replication to that of a server with a configured group (MySQL manual, "Monitoring Group Replication").
/// <c>SHOW REPLICA STATUS</c> omits the group's channels, and <c>read_only</c> is the same for a secondary and for a former member.
/// </summary>
internal sealed class MysqlGroup(MysqlSession session, string name, string? serverUuid)
{
    /// <summary>ER_SPECIFIC_ACCESS_DENIED_ERROR.</summary>
    public const string PrivilegeDenied = "1227";

    // ER_TABLEACCESS_DENIED_ERROR and ER_COLUMNACCESS_DENIED_ERROR.
    private const string TableDenied = "1142", ColumnDenied = "1143";

    private const string MembersQuery = "SELECT MEMBER_ID, MEMBER_STATE, MEMBER_ROLE FROM performance_schema.replication_group_members";

    private const string ChannelsQuery = "SELECT CHANNEL_NAME FROM performance_schema.replication_connection_configuration "
        + "WHERE CHANNEL_NAME NOT IN ('group_replication_applier', 'group_replication_recovery')";

    // The age of the oldest transaction that is being applied. An idle worker has the time 0.
    private const string LagQuery =
        "SELECT FLOOR(UNIX_TIMESTAMP() - MIN(NULLIF(UNIX_TIMESTAMP(APPLYING_TRANSACTION_ORIGINAL_COMMIT_TIMESTAMP), 0))) "
        + "FROM performance_schema.replication_applier_status_by_worker WHERE CHANNEL_NAME = 'group_replication_applier'";

    /// <summary>
    /// Returns the state unchanged for a read-only server with an ordinary channel, or if the server hides its group. A channel does not
    /// excuse a writable server, because it takes none of that server's writes to the group.
    /// </summary>
    /// <param name="state">The state according to the rules of ordinary replication.</param>
    public async Task<ReplicationState> AddToAsync(ReplicationState state, bool measuresLag, CancellationToken cancel)
    {
        try
        {
            return await QueryAsync(state, measuresLag, cancel).ConfigureAwait(false);
        }
        catch (ProbeFailure failure) when (failure.Code == ProbeCode.L7STS)
        {
            return state with { LacksGroupGrant = failure.ServerCode is TableDenied or ColumnDenied or PrivilegeDenied };
        }
    }

    /// <summary>
    /// Counts the transactions of a GTID set, such as <c>UUID:1-5:9,UUID:TAG:1-3</c>. The highest number would not do, because each
    /// primary numbers its transactions from a block of its own.
    /// </summary>
    internal static long CountTransactions(string gtids) =>
        gtids.Split(',').SelectMany(source => source.Split(':').Skip(1)).Select(interval => interval.Split('-'))
            .Sum(ends => ReplicationState.ParseNumber(ends[^1]) - ReplicationState.ParseNumber(ends[0]) + 1 ?? 0);

    private async Task<ReplicationState> QueryAsync(ReplicationState state, bool measuresLag, CancellationToken cancel)
    {
        var (_, members) = await session.QueryAsync(MembersQuery, cancel).ConfigureAwait(false);
        // A server that has not joined since its start has a row without an ID, or none.
        var own = members.Find(each => ReadField(each, 0) == serverUuid) is { } row ? ReadField(row, 1) : null;
        var reachable = members.Count(each => ReadField(each, 1) != "UNREACHABLE");
        var group = new GroupMembership(name, own ?? "OFFLINE", own == GroupMembership.Online && 2 * reachable > members.Count);
        var isReplica = state.Role == ReportedRole.Replica;
        if (isReplica && (!group.HasMajority || measuresLag) && await HasOrdinaryChannelAsync(cancel).ConfigureAwait(false))
            return state;
        if (!group.HasMajority)
            return state with { Group = group };

        if (measuresLag)
            group = group with { Position = await QueryPositionAsync(cancel).ConfigureAwait(false) };
        // Without a failover to go by, the group's primary wins against a server that has restarted outside the group.
        if (!isReplica)
            return state with { Group = group, Seniority = 1 };

        var primaries = members.FindAll(each => ReadField(each, 2) == "PRIMARY");
        return state with
        {
            Group = group,
            Source = state.Source ?? (primaries is [var primary] ? ReadField(primary, 0) : null),
            Position = group.Position,
            HidesLag = false,
            LagSeconds = measuresLag ? await QueryLagAsync(cancel).ConfigureAwait(false) : null,
        };
    }

    private async Task<bool> HasOrdinaryChannelAsync(CancellationToken cancel)
    {
        try
        {
            return (await session.QueryAsync("SHOW REPLICA STATUS", cancel).ConfigureAwait(false)).Rows.Count > 0;
        }
        catch (ProbeFailure failure) when (failure.ServerCode == PrivilegeDenied)
        {
            return (await session.QueryAsync(ChannelsQuery, cancel).ConfigureAwait(false)).Rows.Count > 0;
        }
    }

    private async Task<LogPosition> QueryPositionAsync(CancellationToken cancel) =>
        new(name, CountTransactions(await QueryValueAsync("SELECT @@global.gtid_executed", cancel).ConfigureAwait(false) ?? ""));

    private async Task<long> QueryLagAsync(CancellationToken cancel) =>
        Math.Max(0, ReplicationState.ParseNumber(await QueryValueAsync(LagQuery, cancel).ConfigureAwait(false)) ?? 0);

    private async Task<string?> QueryValueAsync(string sql, CancellationToken cancel) =>
        (await session.QueryAsync(sql, cancel).ConfigureAwait(false)).Rows is [var row] ? ReadField(row, 0) : throw MalformedError();
}
