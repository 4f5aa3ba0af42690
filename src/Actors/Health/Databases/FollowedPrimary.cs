using HaActors.Actors.Model;
using HaActors.Net.Model;
using HaActors.Net.Model.Checks;

namespace HaActors.Actors.Health.Databases;

/// <summary>The primary of the backend with <c>role = primary</c> that has the servers of a backend for reads.</summary>
/// <param name="Address">Null if it has none.</param>
/// <param name="IsPending">True until that backend has made its first choice.</param>
internal sealed record FollowedPrimary(string? Address, bool IsPending)
{
    /// <summary>Returns null if a backend makes its own choice.</summary>
    /// <param name="choices">By backend.</param>
    public static FollowedPrimary? Find(BackendSettings reads, ServiceMap map, IReadOnlyDictionary<string, PrimaryChoice> choices)
    {
        if (reads.Servers.IsEmpty || !reads.Servers.All(server => reads.RoleOf(server) is { FallsBackToPrimary: true, Manager: null }))
            return null;
        var writes = map.ServersAt(reads.Servers[0].Address).Select(each => map.FindBackend(each.Backend)!)
            .Where(other => other.Servers.All(server => other.RoleOf(server) is { Required: DatabaseRole.Primary, IsSingleWriter: false }))
            .Where(reads.HasServersOf)
            .MinBy(other => other.Name, StringComparer.Ordinal);
        if (writes is null)
            return null;

        if (choices.GetValueOrDefault(writes.Name) is not { AwaitsFirstChecks: false } choice)
            return new FollowedPrimary(null, IsPending: true);
        // A primary that is in maintenance only for writes still has the latest data.
        var primary = choice.Contender is null ? choice.Server ?? choice.Latest : null;
        return new FollowedPrimary(map.FindServer(writes.Name, primary ?? "")?.Address, IsPending: false);
    }
}
