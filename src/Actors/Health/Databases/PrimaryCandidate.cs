using HaActors.Actors.Messages;
using HaActors.Net.Health;
using HaActors.Net.Model;

namespace HaActors.Actors.Health.Databases;

/// <summary>A server that may be the primary of its backend.</summary>
/// <param name="Check">Null before its first check.</param>
/// <param name="IsExcluded">True if an operator or its agent has taken it out of service.</param>
internal sealed record PrimaryCandidate(ServerSettings Server, HealthMessages.ServerChecked? Check, bool IsExcluded)
{
    public string Name => Server.Name;

    /// <summary>The time between its probes.</summary>
    public TimeSpan Interval { get; init; }

    /// <summary>True if its check, or the check that it tracks, queries a failover manager.</summary>
    public bool IsManaged { get; init; }

    /// <summary>True for a shared writer that cannot commit for any node, rather than being unreachable from this one.</summary>
    public bool HasFailed { get; init; }

    /// <summary>True for a shared writer that lacks the last writer's data. This node does not choose it.</summary>
    public bool IsBehind { get; init; }

    /// <summary>True before its first probe has ended.</summary>
    public bool IsAwaited => Check is null or { Last.Code: ProbeCode.Unknown };

    public bool IsFull => Check?.Last.Refusal?.Kind == RefusalKind.Full;

    public ManagerOpinion Manager => Check?.Last.Manager ?? ManagerOpinion.None;

    public bool IsReplica => Check?.Last.Code == ProbeCode.L7ROLE && !IsDenied;

    /// <summary>True if the server is usable and its last probe found a primary.</summary>
    public bool IsPrimary => Check is { Last: { Ok: true, Primary: not null } } && Check.State.IsUsable();

    /// <inheritdoc cref="PrimaryClaim.IsShared"/>
    public bool IsSharedWriter => Check?.Last.Primary?.IsShared == true;

    /// <summary>True if the failover manager responds, and does not name it.</summary>
    public bool IsDenied => Manager is ManagerOpinion.Denied or ManagerOpinion.Replaced;

    /// <summary>True if it reports being the primary, whether or not the failover manager agrees.</summary>
    public bool ClaimsPrimary => IsPrimary || (IsDenied && Check?.Last.Code == ProbeCode.L7ROLE);

    /// <summary>Whether no other server can be the primary.</summary>
    public bool IsAloneAmong(IEnumerable<PrimaryCandidate> servers) =>
        servers.All(other => other.Name == Name || other.IsReplica || other.IsExcluded);

    /// <summary>Whether this server streams from a primary. An unnamed source counts only if no third server can be it.</summary>
    public bool ReplicatesFrom(PrimaryCandidate primary, IEnumerable<PrimaryCandidate> servers) =>
        MayReplicateFrom(primary) && (Check!.Last.ReplicationSource!.Length > 0 || primary.IsAloneAmong(servers));

    /// <summary>Whether this server streams from a source that may be a primary, which has replicas itself.</summary>
    public bool MayReplicateFrom(PrimaryCandidate primary) =>
        IsReplica && primary.IsPrimary && Check?.Last.ReplicationSource is { } source && source == primary.Check?.Last.ReplicationSource;
}
