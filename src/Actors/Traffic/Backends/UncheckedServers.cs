using HaActors.Net.Health;
using HaActors.Net.Model;
using HaActors.Net.Model.Checks;

namespace HaActors.Actors.Traffic.Backends;

/// <summary>Decides whether a server counts as up for the pool before its first check. Pure.</summary>
internal static class UncheckedServers
{
    /// <summary>Counts a server as up if its <c>init-state</c> says so.</summary>
    public static ServerCandidate ApplyInitState(ServerCandidate server) =>
        server is { State: HealthState.Starting, Settings.Health.InitState: InitState.Up or InitState.FullyUp }
            ? server with { State = HealthState.Up }
            : server;

    /// <summary>
    /// Counts an unchecked server as up, because the alternative is to refuse the client. A server whose sessions must end when its check
    /// fails is excluded, because such a check usually selects a role, such as the primary of a database.
    /// </summary>
    public static ServerCandidate AssumeUpAsLastResort(ServerCandidate server) =>
        server is { State: HealthState.Starting, Settings.Health: { InitState: InitState.Auto, ShutdownSessions: false } }
            ? server with { State = HealthState.Up }
            : server;

    /// <summary>True if no active server takes sessions yet, but one may after its first check.</summary>
    public static bool IsActiveServerPending(IEnumerable<ServerCandidate> servers)
    {
        var active = servers.Where(server => !server.Settings.Backup).ToList();
        return !active.Exists(server => server is { IsUsable: true, AcceptsNewSessions: true })
            && active.Exists(server => server is { State: HealthState.Starting, Admin: AdminState.Ready, Weight: > 0 });
    }
}
