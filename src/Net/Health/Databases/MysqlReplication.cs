using static HaActors.Net.Health.Databases.MysqlSession;

namespace HaActors.Net.Health.Databases;

/// <summary>
/// Queries the replication state of MySQL or MariaDB. A server with <c>read_only</c> is a replica, which is the convention of the common
/// failover managers.
/// </summary>
internal sealed class MysqlReplication(MysqlSession session, string version)
{
    private const string Variables = "'read_only', 'server_id', 'server_uuid', 'group_replication_group_name', "
        + "'group_replication_single_primary_mode', 'replica_parallel_workers', 'slave_parallel_workers', "
        + $"{GaleraStatus.Variables}, {MysqlGtids.Variables}";

    private const string Status = "'Uptime', 'Binlog_snapshot_file', 'Binlog_snapshot_position', 'Slaves_connected', 'Slaves_running'";

    private static readonly string StatusOfGalera = $"{GaleraStatus.Status}, {GaleraCounters.Names}";

    private List<MysqlChannel>? _channels;

    /// <summary>MariaDB, Percona and Codership add a suffix to the version. Oracle's plain builds have no Galera.</summary>
    public bool MayBeGalera => version.Contains('-');

    private bool IsMariadb => version.Contains("MariaDB", StringComparison.Ordinal);

    /// <exception cref="ProbeFailure">A query failed, or the server would reject a client's queries.</exception>
    public async Task<ReplicationState> QueryStateAsync(RoleCheck role, ProbeProgress progress, CancellationToken cancel)
    {
        var seenAt = role.Time.GetTimestamp();
        var variables = await session.ShowGlobalAsync("VARIABLES", Variables, cancel).ConfigureAwait(false);
        var isReplica = (variables("read_only") ?? throw MalformedError()) != "OFF";
        if (variables("wsrep_on") == "ON")
        {
            var status = await session.ShowGlobalAsync("STATUS", StatusOfGalera, cancel).ConfigureAwait(false);
            return GaleraStatus.Evaluate(variables, status, role.GaleraWrites, progress);
        }

        var state = await QueryOrdinaryStateAsync().ConfigureAwait(false);
        if (state.Pair is { } pair && role.WatchesPair)
            state = state with { Pair = pair with { SeenAt = seenAt } };
        state = state with { Upstreams = await QueryUpstreamsAsync(role, cancel).ConfigureAwait(false) };
        if (variables("group_replication_group_name") is not { Length: > 0 } name)
            return state;
        var group = new MysqlGroup(session, name, variables("server_uuid"));
        return await group.AddToAsync(state with { Pair = null }, role.MeasuresLag, cancel).ConfigureAwait(false);

        Task<ReplicationState> QueryOrdinaryStateAsync()
        {
            if (!isReplica)
                return QueryWriterAsync(variables, role, cancel);
            return role.MeasuresLag ? QueryReplicaAsync(role, variables("server_id"), cancel) : QuerySourceAsync(role, cancel);
        }
    }

    /// <summary>True for a Galera node that has lost its quorum, and therefore rejects queries. Other servers pass.</summary>
    public async Task<bool> IsPartitionedAsync(CancellationToken cancel)
    {
        try
        {
            var status = await session.ShowGlobalAsync("STATUS", "'wsrep_cluster_status'", cancel).ConfigureAwait(false);
            return status("wsrep_cluster_status") == "non-Primary";
        }
        catch (ProbeFailure failure) when (failure.Code == ProbeCode.L7STS)
        {
            return false;
        }
    }

    private async Task<ReplicationState> QueryWriterAsync(Func<string, string?> variables, RoleCheck role, CancellationToken cancel)
    {
        var status = await session.ShowGlobalAsync("STATUS", Status, cancel).ConfigureAwait(false);
        // Only MariaDB and Percona Server have the position in their status.
        var position = MysqlChannel.ToPosition(variables("server_id"), status("Binlog_snapshot_file"), status("Binlog_snapshot_position"));
        var isApplying = ReplicationState.ParseNumber(status("Slaves_running")) > 0;
        var pair = role.QueriesSource ? await QueryPairAsync(variables, isApplying, role, cancel).ConfigureAwait(false) : null;
        if ((role.MeasuresLag || role.WatchesPair) && !IsMariadb)
            position ??= await QueryPositionAsync(role, variables("server_id"), cancel).ConfigureAwait(false);
        if (role.MeasuresLag && IsMariadb)
            role.RecordPath(variables("server_id"), sources: null);
        var anonymousSource = ReplicationState.ParseNumber(status("Slaves_connected")) > 0 ? "" : null;
        return new(variables("group_replication_single_primary_mode") == "OFF" ? ReportedRole.SharedWriter : ReportedRole.Primary)
        {
            Position = position,
            Pair = pair is not null && role.WatchesPair ? pair with { Written = Format([MysqlGtids.FindOwn(variables), position]) } : pair,
            Source = IsMariadb ? anonymousSource : variables("server_uuid"),
            UptimeSeconds = ReplicationState.ParseNumber(status("Uptime")) ?? 0,
        };
    }

    /// <param name="isApplying">Whether an SQL thread runs, which only MariaDB reveals without a privilege.</param>
    private async Task<PairState> QueryPairAsync(Func<string, string?> variables, bool isApplying, RoleCheck role, CancellationToken cancel)
    {
        var all = IsMariadb && !isApplying ? [] : await TryQueryChannelsAsync(role, cancel).ConfigureAwait(false);
        var running = all?.FindAll(channel => channel.IsApplying);
        isApplying |= running?.Count > 0;
        var hasReplicated = all is not [] || variables("gtid_slave_pos")?.Length > 0;
        role.WatchesPair |= hasReplicated && (IsMariadb || all is not null);
        var behind = running?.FindAll(channel => channel.HasBacklog(variables)) ?? [];
        var pair = new PairState(variables("server_id") ?? "")
        {
            IsApplying = IsMariadb || all is not null ? isApplying : null,
            Sources = running is null ? null : string.Join(' ', running.Select(channel => channel.SourceId)),
            HasReplicated = hasReplicated,
            HasBacklog = behind.Count > 0,
        };
        var applied = MysqlGtids.ListAll(variables).Cast<LogPosition?>().Concat(running?.Select(channel => channel.Position) ?? []);
        var received = behind.Select(channel => channel.Received);
        return role.WatchesPair ? pair with { Applied = Format(applied), Received = Format(received) } : pair;
    }

    private static string Format(IEnumerable<LogPosition?> positions) =>
        string.Join(' ', positions.OfType<LogPosition>().Select(position => $"{position.Log}={position.Offset}"));

    /// <summary>Finds out whether a replica streams from a primary. Only MariaDB reveals that without a privilege.</summary>
    private async Task<ReplicationState> QuerySourceAsync(RoleCheck role, CancellationToken cancel)
    {
        var replica = new ReplicationState(ReportedRole.Replica);
        if (!role.QueriesSource)
            return replica;
        if (IsMariadb)
            return replica with { Source = await IsMariadbStreamingAsync(role, cancel).ConfigureAwait(false) ? "" : null };
        var channels = await TryQueryChannelsAsync(role, cancel).ConfigureAwait(false);
        return replica with { Source = channels is [{ LagSeconds: not null } only] ? only.Find("Source_UUID") : null };
    }

    // Slave_running describes the default connection. Slaves_running counts the SQL threads of all, even of those without a link.
    private async Task<bool> IsMariadbStreamingAsync(RoleCheck role, CancellationToken cancel)
    {
        var status = await session.ShowGlobalAsync("STATUS", "'Slave_running', 'Slaves_running'", cancel).ConfigureAwait(false);
        if (status("Slave_running") == "ON")
            return true;
        return ReplicationState.ParseNumber(status("Slaves_running")) > 0
            && await TryQueryChannelsAsync(role, cancel).ConfigureAwait(false) is { } channels
            && ToReplica(SelectConnections(channels, [])).LagSeconds is not null;
    }

    /// <summary>Returns the UUIDs of the servers that MySQL replicates from, even if it is writable or its channels are stopped.</summary>
    private async Task<string?> QueryUpstreamsAsync(RoleCheck role, CancellationToken cancel)
    {
        var channels = IsMariadb || !role.NeedsWrites ? null : await TryQueryChannelsAsync(role, cancel).ConfigureAwait(false);
        return channels is null ? null : string.Join(' ', channels.Select(channel => channel.Find("Source_UUID")));
    }

    /// <summary>Reports the largest lag of the replication channels that count.</summary>
    private async Task<ReplicationState> QueryReplicaAsync(RoleCheck role, string? serverId, CancellationToken cancel)
    {
        if (await TryQueryChannelsAsync(role, cancel).ConfigureAwait(false) is not { } all)
            return new(ReportedRole.Replica) { HidesLag = true };
        if (!IsMariadb)
            return ToReplica(all);
        role.RecordPath(serverId, [.. all.Where(channel => channel.LagSeconds is not null).Select(channel => channel.SourceId)]);
        var channels = SelectConnections(all, role.FindSuppliers());
        return ToReplica(channels) with { FollowsOtherSource = channels.Count == 0 && all.Exists(channel => !channel.IsStopped) };
    }

    /// <summary>
    /// MariaDB's default connection alone decides. Without one, the named connections count that lead to the primary, or all if there is
    /// no known primary. One that an operator has stopped counts only if the primary's data has no other way.
    /// </summary>
    /// <param name="suppliers">See <see cref="ReplicationPaths.FindSuppliers"/>.</param>
    private static List<MysqlChannel> SelectConnections(List<MysqlChannel> all, HashSet<string?> suppliers)
    {
        if (all.Find(channel => channel.Find("Connection_name") is null or "") is { } unnamed)
            return [unnamed];
        var leading = all.FindAll(channel => suppliers.Count == 0 || suppliers.Contains(channel.SourceId));
        var started = leading.FindAll(channel => !channel.IsStopped);
        return started.Count > 0 || suppliers.Count == 0 ? started : leading;
    }

    private static ReplicationState ToReplica(List<MysqlChannel> channels)
    {
        var lags = channels.ConvertAll(channel => channel.LagSeconds);
        return new(ReportedRole.Replica)
        {
            LagSeconds = lags.Contains(null) ? null : lags.Max(),
            Position = channels is [var only] ? only.Position : null,
        };
    }

    /// <summary>Queries the channels once for each probe. The statements need MySQL 8.0.22 or MariaDB 10.5.</summary>
    /// <returns>Null if the server rejects the query, and the check can do without it.</returns>
    private async Task<List<MysqlChannel>?> TryQueryChannelsAsync(RoleCheck role, CancellationToken cancel)
    {
        if (_channels is not null || (role.IsStatusDenied && !role.RequiresLag))
            return _channels;
        try
        {
            var sql = IsMariadb ? "SHOW ALL REPLICAS STATUS" : "SHOW REPLICA STATUS";
            var (columns, rows) = await session.QueryAsync(sql, cancel).ConfigureAwait(false);
            role.RecordStatusQuery(null);
            columns = columns.ConvertAll(name =>
                name?.Replace("Master", "Source", StringComparison.Ordinal).Replace("Slave", "Replica", StringComparison.Ordinal));
            return _channels = rows.ConvertAll(row => new MysqlChannel(columns, row));
        }
        catch (ProbeFailure failure) when (failure.Code == ProbeCode.L7STS && !role.RequiresLag)
        {
            role.RecordStatusQuery(failure);
            return null;
        }
    }

    private async Task<LogPosition?> QueryPositionAsync(RoleCheck role, string? serverId, CancellationToken cancel)
    {
        if (role.IsStatusDenied)
            return null;
        // MySQL 8.2 renamed the statement.
        var sql = version.Split('.') is ["5", ..] or ["8", "0" or "1", ..] ? "SHOW MASTER STATUS" : "SHOW BINARY LOG STATUS";
        try
        {
            var (_, rows) = await session.QueryAsync(sql, cancel).ConfigureAwait(false);
            return rows is [var row] ? MysqlChannel.ToPosition(serverId, ReadField(row, 0), ReadField(row, 1)) : null;
        }
        catch (ProbeFailure failure) when (failure.Code == ProbeCode.L7STS)
        {
            // A missing privilege must not take the primary out of service. The replicas' checks need the same one and report it.
            role.RecordStatusQuery(failure);
            return null;
        }
    }
}
