namespace HaActors.Net.Health.Databases;

/// <summary>The status values of a Galera server that show whether its writes advance. Reading them needs no privilege.</summary>
internal sealed record GaleraCounters
{
    private static readonly string[] WriteStatements =
    [
        "Com_insert", "Com_insert_select", "Com_update", "Com_update_multi", "Com_delete", "Com_delete_multi", "Com_replace",
        "Com_replace_select", "Com_load",
    ];

    /// <summary>The names of the values, as an SQL list.</summary>
    public static readonly string Names = $"'{string.Join("', '", WriteStatements)}', 'Com_lock_tables', 'Com_unlock_tables', "
        + "'Handler_commit', 'Handler_write', 'Handler_update', 'Handler_delete', 'Innodb_rows_inserted', 'Threads_running', "
        + "'wsrep_last_committed', 'wsrep_replicated', 'wsrep_local_recv_queue', 'wsrep_desync_count', 'wsrep_open_transactions', "
        + "'wsrep_open_connections', 'wsrep_flow_control_active', 'Com_flush'";

    public long LastCommitted { get; init; }

    /// <summary>A statement counts when it starts, before it waits for a lock.</summary>
    public long StartedWrites { get; init; }

    /// <summary>A transaction is replicated before its commit waits for a lock.</summary>
    public long StartedCommits { get; init; }

    /// <summary>Includes reads.</summary>
    public long FinishedStatements { get; init; }

    public long ChangedRows { get; init; }

    /// <summary>The number of LOCK TABLES minus that of UNLOCK TABLES.</summary>
    public long TableLocks { get; init; }

    public long LockStatements { get; init; }

    public long RunningThreads { get; init; }

    public long OpenTransactions { get; init; }

    public long ReceiveQueue { get; init; }

    /// <summary>True if <c>wsrep_desync</c> is the only reason why the server is not synced.</summary>
    public bool IsOnlyDesynced { get; init; }

    public bool HasFlowControl { get; init; }

    /// <summary>True during flow control or a replicated schema change. Writes would wait on any other server too.</summary>
    public bool IsClusterPaused => HasFlowControl || IsChangingSchema;

    private bool IsChangingSchema { get; init; }

    public static GaleraCounters Read(Func<string, string?> variables, Func<string, string?> status)
    {
        // MySQL's Handler_write includes the temporary table of the check's own query. MariaDB has dropped InnoDB's counter.
        var insertedRows = Get(status("Innodb_rows_inserted") is null ? "Handler_write" : "Innodb_rows_inserted");
        return new GaleraCounters
        {
            LastCommitted = Get("wsrep_last_committed"),
            StartedWrites = WriteStatements.Aggregate(0L, (sum, name) => sum + Get(name)),
            StartedCommits = Get("wsrep_replicated"),
            FinishedStatements = Get("Handler_commit"),
            ChangedRows = insertedRows + Get("Handler_update") + Get("Handler_delete"),
            TableLocks = Get("Com_lock_tables") - Get("Com_unlock_tables"),
            LockStatements = Get("Com_lock_tables") + Get("Com_flush"),
            RunningThreads = Get("Threads_running"),
            OpenTransactions = Get("wsrep_open_transactions"),
            ReceiveQueue = Get("wsrep_local_recv_queue"),
            IsOnlyDesynced = variables("wsrep_desync") == "ON" && Get("wsrep_desync_count") <= 1,
            HasFlowControl = status("wsrep_flow_control_active") == "true",
            IsChangingSchema = Get("wsrep_open_connections") > 0,
        };

        long Get(string name) => ReplicationState.ParseNumber(status(name)) ?? 0;
    }
}
