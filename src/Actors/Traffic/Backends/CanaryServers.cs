using HaActors.Actors.Model;
using HaActors.Net.Health;
using HaActors.Net.Model;

namespace HaActors.Actors.Traffic.Backends;

/// <summary>Applies the <see cref="CanaryRole"/> of drained servers. Pure.</summary>
internal static class CanaryServers
{
    public static List<ServerCandidate> Admit(List<ServerCandidate> servers, Func<ServerSettings, CanaryRole?> roleOf)
    {
        var hasOthers = servers.Exists(server => server is { IsUsable: true, AcceptsNewSessions: true }
            or { State: HealthState.Starting, Admin: AdminState.Ready, Weight: > 0 });
        CanaryShare? share = null;
        return servers.ConvertAll(server =>
        {
            if (server.Admin != AdminState.Drain || roleOf(server.Settings) is not { } role)
                return server;

            // If two runs have begun at the same moment, the second gets no traffic.
            share ??= role.Share;
            if (role.Share is not null && role.Share == share)
                return server with { Admin = AdminState.Ready, Canary = share };
            return role.IsLastResort && !hasOthers ? server with { Admin = AdminState.Ready } : server with { RefusesStickyClients = true };
        });
    }
}
