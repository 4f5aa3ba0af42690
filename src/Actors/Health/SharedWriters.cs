using HaActors.Net.Health;
using HaActors.Net.Model;
using HaActors.Net.Model.Checks;

namespace HaActors.Actors.Health;

/// <summary>
/// Enters the writers of Galera and of multi-primary Group Replication into the <see cref="PrimaryChoice"/>. Their probes make no claim
/// to be the only primary, so all of them get clients unless the backend asks for a single writer. Pure.
/// </summary>
internal static class SharedWriters
{
    // The claims are equal, so that every node starts with the first server of the list.
    private static readonly PrimaryClaim Claim = new(0, default) { IsShared = true };

    /// <param name="takesNewClients">False for a server that is drained or has no weight. It is the writer only if no other can be.</param>
    public static List<PrimaryCandidate> Enter(
        BackendSettings backend, List<PrimaryCandidate> candidates, Func<ServerSettings, bool> takesNewClients)
    {
        if (!WantsSingleWriter(backend, candidates.ConvertAll(each => each.Server)))
            return candidates;

        var entered = candidates.ConvertAll(AddClaim);
        var hasChoice = entered.Exists(each => each is { IsSharedWriter: true, IsExcluded: false } && takesNewClients(each.Server));
        return entered.ConvertAll(each =>
            hasChoice && each.IsSharedWriter && !takesNewClients(each.Server) ? each with { IsExcluded = true } : each);
    }

    private static bool WantsSingleWriter(BackendSettings backend, List<ServerSettings> servers) =>
        servers.TrueForAll(server => backend.CheckOf(server)?.Probe is MysqlProbeSettings)
        && (servers.Count(server => !server.Backup) <= 1 || servers.Exists(server => backend.RoleOf(server)!.IsSingleWriter));

    private static PrimaryCandidate AddClaim(PrimaryCandidate server) =>
        server.Check is { Last: { Primary: null } last } result && result.State.IsUsable() && (last.Ok || last.IsLastResort)
            ? server with { Check = result with { Last = last with { Primary = Claim } } }
            : server;
}
