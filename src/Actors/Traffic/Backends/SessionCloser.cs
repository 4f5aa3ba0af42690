using HaActors.Net.Health;
using HaActors.Net.Model;
using HaActors.Net.Model.Checks;
using HaActors.Net.Traffic;
using HaActors.Net.Traffic.Stats;

namespace HaActors.Actors.Traffic.Backends;

/// <summary>Closes the sessions of a backend that must not stay on their server. Owned by the <see cref="BackendActor"/>.</summary>
internal sealed class SessionCloser(string name, IDataPlane plane, TimeProvider time)
{
    private readonly HashSet<string> _closed = [];
    private List<string> _inMaintenance = [];
    private List<string> _silent = [];
    private Dictionary<string, long> _graceStarts = [];

    /// <summary>The time until the next grace period ends; null if there is none.</summary>
    public TimeSpan? RemainingGrace { get; private set; }

    /// <summary>
    /// Closes the sessions to servers that were demoted, replaced or withdrawn. Such a server may keep its connections open, and
    /// clients with connection pools would continue to send writes over them.
    /// </summary>
    /// <param name="mayFinish">Selects the servers that get <see cref="RoleSettings.WriterGrace"/> for their transactions.</param>
    public void CloseFormerPrimaries(List<string> former, Func<string, bool> mayFinish)
    {
        var starts = _graceStarts;
        _graceStarts = [];
        RemainingGrace = null;
        _closed.IntersectWith(former);
        foreach (var server in former.Where(server => !_closed.Contains(server)))
        {
            var start = starts.GetValueOrDefault(server, time.GetTimestamp());
            var left = RoleSettings.WriterGrace - time.GetElapsedTime(start);
            if (left > TimeSpan.Zero && mayFinish(server))
            {
                _graceStarts[server] = start;
                RemainingGrace = RemainingGrace < left ? RemainingGrace : left;
            }
            else
            {
                _closed.Add(server);
                Close(server, SessionOutcome.ServerDown);
            }
        }
    }

    /// <summary>Applies <c>on-marked-down</c>.</summary>
    public void OnMarkedDown(ServerSettings server)
    {
        if (server.Health.ShutdownSessions && !_graceStarts.ContainsKey(server.Name))
            Close(server.Name, SessionOutcome.ServerDown);
    }

    /// <summary>Applies <c>on-marked-down</c> to maintenance, as HAProxy does. The data plane must have the pool already.</summary>
    public void CloseServersInMaintenance(List<ServerCandidate> servers)
    {
        var before = _inMaintenance;
        _inMaintenance = servers.FindAll(server => server is { Admin: AdminState.Maint, Settings.Health.ShutdownSessions: true })
            .ConvertAll(server => server.Settings.Name);
        foreach (var server in _inMaintenance.Except(before))
            Close(server, SessionOutcome.ServerDown);
    }

    /// <summary>
    /// Resets the connections that the kernel forwards to a host that has not replied to its checks. Their clients would retransmit for
    /// minutes. A server that refuses, or replies slowly, may still serve its sessions. The data plane must have the pool already.
    /// </summary>
    /// <param name="resultOf">Returns the result of a server's last probe, or null.</param>
    public void ResetSilentHosts(List<ServerCandidate> servers, Func<ServerSettings, ProbeResult?> resultOf)
    {
        var before = _silent;
        _silent = servers.FindAll(server => server is { State: HealthState.Down, Settings.Health.KeepsSessions: false }
                && resultOf(server.Settings) is { Code: ProbeCode.L4TOUT or ProbeCode.L4CON, IsPortClosed: false, IsOwnLinkDown: false })
            .ConvertAll(server => server.Settings.Name);
        foreach (var server in _silent.Except(before))
            plane.ResetForwarded(name, server);
    }

    /// <summary>Applies <c>on-marked-up</c>. The data plane must have the pool already, or clients would reconnect to a backup.</summary>
    /// <param name="returned">The servers that get new clients again.</param>
    public void OnReturned(ServerPool pool, IEnumerable<string> returned)
    {
        var triggers = pool.Members.Where(server => server is { Backup: false, Health.ShutdownBackupSessions: true });
        if (!triggers.IntersectBy(returned, server => server.Name).Any())
            return;
        foreach (var backup in pool.Members.Where(server => server.Backup && !_graceStarts.ContainsKey(server.Name)))
            Close(backup.Name, SessionOutcome.Killed);
    }

    private void Close(string server, SessionOutcome outcome) =>
        _ = plane.KillSessionsAsync(new SessionFilter(Backend: name, Server: server), outcome);
}
