using System.Globalization;
using HaActors.Net.Model.Checks;

namespace HaActors.Net.Health.Databases;

/// <summary>A database server's report on its replication.</summary>
/// <param name="LagSeconds">For a replica: how far it is behind. Null if that is unknown, because replication is not running.</param>
internal readonly record struct ReplicationState(bool IsReplica, long? LagSeconds)
{
    /// <summary>
    /// Compares the state with the required role. The result's detail text omits the measured lag, because every change of that text is
    /// sent to all nodes.
    /// </summary>
    public (ProbeCode Code, string Detail) Evaluate(RoleSettings role)
    {
        var name = IsReplica ? "replica" : "primary";
        if (role.Required == (IsReplica ? DatabaseRole.Primary : DatabaseRole.Replica))
            return (ProbeCode.L7ROLE, name);
        if (!IsReplica || role.MaxLag == TimeSpan.Zero || LagSeconds <= role.MaxLag.TotalSeconds)
            return (ProbeCode.L7OK, name);
        return LagSeconds is null
            ? (ProbeCode.L7STS, "replication is not running")
            : (ProbeCode.L7STS, $"replica lags more than {role.MaxLag.TotalSeconds:0} s");
    }

    public static long? ParseLag(string? seconds) => long.TryParse(seconds, CultureInfo.InvariantCulture, out var lag) ? lag : null;
}
