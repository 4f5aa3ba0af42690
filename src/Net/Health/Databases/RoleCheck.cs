using HaActors.Net.Model.Checks;

namespace HaActors.Net.Health.Databases;

/// <summary>Compares one server's replication state with the <c>role</c> and <c>max-lag</c> of its check.</summary>
internal sealed class RoleCheck(string backend, string server, CheckSettings check, PrimaryPositions positions, TimeProvider time)
{
    private readonly RoleSettings _settings = check.Probe.Role!;
    private long? _replicaSeenAt;
    private bool _hasRestarted;

    public GaleraWriteMonitor GaleraWrites { get; } = new(time);

    public bool MeasuresLag => _settings.MaxLag > TimeSpan.Zero;

    /// <summary>Whether a replica's source is worth an extra query. A probe clears it if the account lacks the privilege.</summary>
    public bool QueriesSource { get; set; } = check.Probe.Role is { Required: DatabaseRole.Primary };

    /// <summary>The detail omits the measured lag, because every change of that text is sent to all nodes.</summary>
    public (ProbeCode Code, string Detail) Evaluate(ReplicationState state, ProbeProgress progress)
    {
        var result = EvaluateRole(state, progress);
        progress.IsLastResort = progress.Galera is { IsDonor: true } && result.Code == ProbeCode.L7OK;
        if (progress is { IsLastResort: true, Galera.IsBlocked: true })
            return (ProbeCode.L7STS, "Galera node is a donor or desynchronized, and its writes are blocked");
        return progress.IsLastResort ? (ProbeCode.L7STS, "Galera node is a donor or desynchronized") : result;
    }

    private (ProbeCode Code, string Detail) EvaluateRole(ReplicationState state, ProbeProgress progress)
    {
        progress.ReplicationSource = state.Source;
        if (state.Role is ReportedRole.Replica or ReportedRole.EmptyReplica)
            return EvaluateReplica(state);

        if (MeasuresLag)
            positions.Record(backend, server, state.Position, check);
        if (state.Role == ReportedRole.Primary && _settings.Required == DatabaseRole.Primary && check.Status == CheckStatus.Enabled)
            progress.Primary = CreateClaim(state);
        return (_settings.Required == DatabaseRole.Replica ? ProbeCode.L7ROLE : ProbeCode.L7OK, "primary");
    }

    private PrimaryClaim CreateClaim(ReplicationState state)
    {
        // Servers round their uptime up by as much as a second.
        if (_replicaSeenAt is { } seen)
            _hasRestarted = state.UptimeSeconds - 1 < time.GetElapsedTime(seen).TotalSeconds;
        _replicaSeenAt = null;
        return new PrimaryClaim(state.Seniority, time.GetUtcNow().AddSeconds(-state.UptimeSeconds))
        {
            HasRestarted = _hasRestarted,
            RunId = state.RunId,
        };
    }

    private (ProbeCode Code, string Detail) EvaluateReplica(ReplicationState state)
    {
        _replicaSeenAt = time.GetTimestamp();
        if (_settings.NeedsWrites)
            return (ProbeCode.L7ROLE, "replica");
        if (state.Role == ReportedRole.EmptyReplica)
            return (ProbeCode.L7STS, "replica has not synchronized yet");
        if (!MeasuresLag)
            return (ProbeCode.L7OK, "replica");

        if (positions.MeasureLag(backend, server, state, _settings.MaxLag) is not { } lag)
            return (ProbeCode.L7STS, "replication is not running");
        return lag <= _settings.MaxLag
            ? (ProbeCode.L7OK, "replica")
            : (ProbeCode.L7STS, $"replica lags more than {_settings.MaxLag.TotalSeconds:0} s");
    }
}
