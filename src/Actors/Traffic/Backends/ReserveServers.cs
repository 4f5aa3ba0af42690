using HaActors.Net.Health;
using HaActors.Net.Model;
using HaActors.Net.Model.Checks;

namespace HaActors.Actors.Traffic.Backends;

/// <summary>
/// Selects the servers that a backend may use although <see cref="PoolBuilder"/> would not. A server's own admin state, agents, database
/// roles and checks that end sessions are never overridden. Pure.
/// </summary>
public static class ReserveServers
{
    /// <summary>If no other server is usable, keeps those of drained nodes in service, as the last node keeps the VIPs.</summary>
    /// <param name="ownStateOf">Returns a server's state without the drain of its node.</param>
    public static List<ServerCandidate> AdmitServersOfDrainedNodes(
        List<ServerCandidate> servers, Func<ServerSettings, AdminState> ownStateOf)
    {
        if (servers.Exists(server => server is { IsUsable: true, AcceptsNewSessions: true }))
            return servers;
        return servers.ConvertAll(server =>
            server.State == HealthState.Standby ? server : server with { Admin = ownStateOf(server.Settings) });
    }

    /// <summary>True if no server is usable, and one is down only because it is slow.</summary>
    public static bool NeedsSlowServers(BackendSettings backend, List<ServerCandidate> servers) =>
        !servers.Exists(server => server is { IsUsable: true, AcceptsNewSessions: true })
        && servers.Exists(server => IsOnlySlow(backend, server));

    /// <summary>Counts the slow servers as up.</summary>
    public static List<ServerCandidate> AdmitSlowServers(BackendSettings backend, List<ServerCandidate> servers) =>
        servers.ConvertAll(server => IsOnlySlow(backend, server) ? server with { State = HealthState.Up } : server);

    /// <summary>
    /// With <c>fail-open</c>: if no server is usable, counts those as up that accept connections but fail their check. A node that reaches
    /// no server therefore still reports the backend as failed.
    /// </summary>
    public static List<ServerCandidate> ApplyFailOpen(BackendSettings backend, List<ServerCandidate> servers)
    {
        if (!backend.Balancing.FailOpen || servers.Exists(server => server is { IsUsable: true, AcceptsNewSessions: true }))
            return servers;
        return servers.ConvertAll(server =>
            IsDownByCheck(backend, server) && !IsUnreachable(server) ? server with { State = HealthState.Up } : server);
    }

    /// <summary>With <c>server-failover</c>: adds the servers that requests turn to while no server of the pool accepts them.</summary>
    public static ServerPool AddTo(ServerPool pool, BackendSettings backend, List<ServerCandidate> servers)
    {
        if (backend.Balancing.Failover is null)
            return pool;
        var restarting = servers.FindAll(server => IsReady(server) && (server.State == HealthState.GoingUp || IsUnreachable(server)));
        if (pool.SelectsByRole)
            return pool with { AwaitsRestart = restarting.Count > 0 };
        // Clients would stay on a backup if the active server returned before its check had marked it down.
        var mayUseBackups = !servers.Exists(server => server.Settings is { Backup: false, Health.ShutdownBackupSessions: true });
        var spares = servers
            .Where(server => mayUseBackups || !server.Settings.Backup)
            .Where(server => server is { IsUsable: true, AcceptsNewSessions: true, Settings.Health.ShutdownSessions: false })
            .Select(server => server.Settings.Name).ToHashSet();
        return pool with
        {
            AwaitsRestart = restarting.Count > 0,
            HasIndependentSessions = backend.Check?.Probe is MailProbeSettings or DnsProbeSettings,
            BoundOnly = [.. pool.BoundOnly.Select(server => server with { IsSpare = spares.Contains(server.Name) })],
            Restarting =
            [
                .. restarting.Where(server => IsDownByCheck(backend, server) && MayTry(backend, server))
                    .Select(server => new PoolServer(server.Settings, server.Address!)),
            ],
        };
    }

    private static bool IsReady(ServerCandidate server) =>
        server is { Admin: AdminState.Ready, Weight: > 0, Address: not null, CheckCode: not null };

    private static bool IsUnreachable(ServerCandidate server) => server.CheckCode is ProbeCode.L4CON or ProbeCode.L4TOUT;

    private static bool IsOnlySlow(BackendSettings backend, ServerCandidate server) =>
        IsReady(server)
        && server is { IsSlow: true, State: HealthState.Down or HealthState.GoingUp, Settings.Health.ShutdownSessions: false }
        && backend.CheckOf(server.Settings)?.Status != CheckStatus.AlwaysFail;

    private static bool IsDownByCheck(BackendSettings backend, ServerCandidate server) =>
        IsReady(server)
        && server is { State: HealthState.Down or HealthState.GoingUp, Settings.Health.ShutdownSessions: false }
        && backend.CheckOf(server.Settings) is { Status: CheckStatus.Enabled, Probe.Role: null };

    // A request's own connection proves as much as a TCP check of the same port. Any other check must have passed once.
    private static bool MayTry(BackendSettings backend, ServerCandidate server) =>
        server.State == HealthState.GoingUp || backend.CheckOf(server.Settings) is { Probe: TcpProbeSettings, Host: null, Port: 0 };
}
