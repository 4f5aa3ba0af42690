namespace HaActors.Net.Health.Databases;

/// <summary>Interprets the <c>wsrep_</c> variables and status values of a Galera server.</summary>
internal static class GaleraStatus
{
    public const string Variables = "'wsrep_on', 'wsrep_reject_queries', 'wsrep_desync', 'wsrep_sst_method'";

    public const string Status = "'wsrep_local_state', 'wsrep_cluster_status', 'wsrep_ready', 'wsrep_cluster_conf_id', "
        + "'wsrep_incoming_addresses', 'wsrep_local_index'";

    // Values of wsrep_local_state.
    private const string Joining = "1";
    private const string Donor = "2";
    private const string CatchingUp = "3";
    private const string Synced = "4";

    /// <param name="progress">Receives the <see cref="GaleraState"/>, even if the check fails.</param>
    /// <exception cref="ProbeFailure">The server is neither synced nor a donor, or would reject a client's queries.</exception>
    public static ReplicationState Evaluate(
        Func<string, string?> variables, Func<string, string?> status, GaleraWriteMonitor writes, ProbeProgress progress)
    {
        var state = status("wsrep_local_state");
        var hasQuorum = status("wsrep_cluster_status") == "Primary";
        var isReady = hasQuorum && state is Donor or CatchingUp or Synced && status("wsrep_ready") != "OFF";
        var rejectsQueries = variables("wsrep_reject_queries") is not (null or "NONE");
        var isWritable = variables("read_only") == "OFF";
        var locksTables = variables("wsrep_sst_method") is "rsync" or "rsync_wan" or "mysqldump";
        var report = new GaleraState(CanCommit: isReady && isWritable && !rejectsQueries)
        {
            IsDonor = state == Donor,
            IsJoining = state == Joining,
            MayBlockWrites = state == Donor && locksTables && variables("wsrep_desync") != "ON",
            View = hasQuorum ? ReplicationState.ParseNumber(status("wsrep_cluster_conf_id")) : null,
            Members = status("wsrep_incoming_addresses") ?? "",
            Index = (int)(ReplicationState.ParseNumber(status("wsrep_local_index")) ?? -1),
        };
        progress.Galera = writes.Observe(report, GaleraCounters.Read(variables, status));
        if (!hasQuorum || state is not (Synced or Donor))
            throw ProbeFailure.Refused("Galera node is not synced with the primary component");
        if (rejectsQueries)
            throw ProbeFailure.Refused("Galera node rejects queries (wsrep_reject_queries)");
        return new(isWritable ? ReportedRole.SharedWriter : ReportedRole.Replica) { LagSeconds = 0 };
    }
}
