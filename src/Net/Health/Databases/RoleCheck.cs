using HaActors.Net.Common;
using HaActors.Net.Model.Checks;

namespace HaActors.Net.Health.Databases;

/// <summary>Compares one server's replication state with the <c>role</c> and <c>max-lag</c> of its check.</summary>
internal sealed class RoleCheck(string backend, string server, CheckSettings check, PrimaryPositions positions, TimeProvider time)
{
    private const string GroupGrant = "SELECT ON performance_schema.*";

    // The server counts each denied query as an error.
    private static readonly TimeSpan DeniedQueryInterval = TimeSpan.FromSeconds(10);

    private readonly RoleSettings _settings = check.Probe.Role!;
    private long? _deniedAt;
    private bool _lacksGrant;
    private long? _replicaSeenAt;
    private bool _hasRestarted;

    public GaleraWriteMonitor GaleraWrites { get; } = new(time);

    public GroupMajorities Groups { get; init; } = new(time);

    public ReplicationPaths Paths { get; init; } = new(time);

    public TimeProvider Time => time;

    public bool NeedsWrites => _settings.NeedsWrites;

    public bool MeasuresLag => _settings.MaxLag > TimeSpan.Zero;

    /// <summary>Whether a replica's source is worth an extra query.</summary>
    public bool QueriesSource => _settings.Required == DatabaseRole.Primary;

    /// <summary>True if a replica must fail when its lag cannot be queried.</summary>
    public bool RequiresLag => MeasuresLag && !_settings.IsLagAdvisory;

    /// <summary>True if the server may belong to a pair that replicates both ways, so that its positions are worth their queries.</summary>
    public bool WatchesPair { get; set; } = check.Probe.Role!.IsSingleWriter;

    /// <summary>True while the replication status must not be queried. Only a check that warns of the denial tries again.</summary>
    public bool IsStatusDenied => _deniedAt is { } at && (!NeedsStatus || time.GetElapsedTime(at) < DeniedQueryInterval);

    private bool NeedsStatus => WatchesPair || MeasuresLag;

    /// <param name="failure">Null if the server has sent its replication status.</param>
    public void RecordStatusQuery(ProbeFailure? failure)
    {
        _deniedAt = failure is null ? null : time.GetTimestamp();
        _lacksGrant = failure?.ServerCode == MysqlGroup.PrivilegeDenied;
    }

    /// <inheritdoc cref="ReplicationPaths.Record"/>
    public void RecordPath(string? id, string?[]? sources) => Paths.Record(backend, server, id, sources, check);

    /// <inheritdoc cref="ReplicationPaths.FindSuppliers"/>
    public HashSet<string?> FindSuppliers() => Paths.FindSuppliers(backend, server);

    /// <summary>The detail omits the measured lag, because every change of that text is sent to all nodes.</summary>
    public (ProbeCode Code, string Detail) Evaluate(ReplicationState state, ProbeProgress progress)
    {
        var result = EvaluateRole(state, progress);
        progress.LacksGroupGrant = state.LacksGroupGrant && result.Code != ProbeCode.L7STS;
        progress.LacksStatusGrant = _lacksGrant && (state.HidesLag || (WatchesPair && state.Pair is { Sources: null }));
        if (progress.LacksGroupGrant && progress.Warning.Length == 0)
            progress.Warning = $"the group's state needs GRANT {GroupGrant}";
        progress.IsLastResort = progress.Galera is { IsDonor: true } && result.Code == ProbeCode.L7OK;
        if (progress is { IsLastResort: true, Galera.IsBlocked: true })
            return (ProbeCode.L7STS, "Galera node is a donor or desynchronized, and its writes are blocked");
        return progress.IsLastResort ? (ProbeCode.L7STS, "Galera node is a donor or desynchronized") : result;
    }

    private (ProbeCode Code, string Detail) EvaluateRole(ReplicationState state, ProbeProgress progress)
    {
        progress.ReplicationSource = state.Source;
        progress.Upstreams = state.Upstreams;
        progress.Pair = state.Pair;
        var groupFault = FindGroupFault(state);
        if (state.Role is ReportedRole.Replica or ReportedRole.EmptyReplica)
            return EvaluateReplica(state, groupFault, progress);
        progress.IsOutsideGroup = NeedsWrites && state.Group is { State: not GroupMembership.Online };
        if (groupFault is not null)
            return (ProbeCode.L7STS, groupFault);

        if (MeasuresLag)
            positions.Record(backend, server, state.Position, check);
        // A group's position continues from one primary to the next.
        if (state is { Role: ReportedRole.Primary, Group.Position: { } position })
            positions.Record(backend, position.Log, position, check);
        if (state.Role == ReportedRole.Primary && _settings.Required == DatabaseRole.Primary && check.Status == CheckStatus.Enabled)
            progress.Primary = CreateClaim(state);
        return (_settings.Required == DatabaseRole.Replica ? ProbeCode.L7ROLE : ProbeCode.L7OK, "primary");
    }

    // A writable server may have replaced its whole group, and a member without a majority is current if no other part has one.
    private string? FindGroupFault(ReplicationState state)
    {
        if (state.Group is not { } group)
            return null;
        var isLeftOut = Groups.IsLeftOut(backend, server, group, check);
        if (group.State == GroupMembership.Online)
            return isLeftOut ? "cut off from the majority of its group" : null;
        return isLeftOut || state.Role == ReportedRole.Replica ? $"not online in its group: {ProbeText.ToPrintable(group.State)}" : null;
    }

    private static string DescribeUnknownLag(ReplicationState state) => state switch
    {
        { FollowsOtherSource: true } => "no running replication leads to the primary; a relay must run, and be listed in this backend",
        { LacksGroupGrant: true } => $"replication is not running, or the account lacks {GroupGrant}",
        _ => "replication is not running",
    };

    private PrimaryClaim CreateClaim(ReplicationState state)
    {
        // Servers round their uptime up by as much as a second.
        if (_replicaSeenAt is { } seen)
            _hasRestarted = state.UptimeSeconds - 1 < time.GetElapsedTime(seen).TotalSeconds;
        _replicaSeenAt = null;
        return new PrimaryClaim(state.Seniority, time.GetUtcNow().AddSeconds(-state.UptimeSeconds))
        {
            // A group has elected its primary, however that server came to run.
            HasRestarted = _hasRestarted && state.Group is not { HasMajority: true },
            RunId = state.RunId,
        };
    }

    private (ProbeCode Code, string Detail) EvaluateReplica(ReplicationState state, string? groupFault, ProbeProgress progress)
    {
        _replicaSeenAt = time.GetTimestamp();
        if (_settings.NeedsWrites)
            return (ProbeCode.L7ROLE, "replica");
        if (groupFault is not null)
            return (ProbeCode.L7STS, groupFault);
        if (state.Role == ReportedRole.EmptyReplica)
            return (ProbeCode.L7STS, "replica has not synchronized yet");
        var isHidden = state is { HidesLag: true } or { LacksGroupGrant: true, LagSeconds: null };
        if (!MeasuresLag || (isHidden && !RequiresLag))
            return (ProbeCode.L7OK, "replica");

        var lag = positions.MeasureLag(backend, server, state, _settings.MaxLag);
        if (lag <= _settings.MaxLag)
            return (ProbeCode.L7OK, "replica");
        progress.IsLagging = !RequiresLag;
        var detail = lag is null ? DescribeUnknownLag(state) : $"replica lags more than {_settings.MaxLag.TotalSeconds:0} s";
        return (RequiresLag ? ProbeCode.L7STS : ProbeCode.L7OK, detail);
    }
}
