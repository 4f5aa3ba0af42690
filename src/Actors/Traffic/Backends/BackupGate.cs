using HaActors.Actors.Health;
using HaActors.Net.Health;
using HaActors.Net.Model;

namespace HaActors.Actors.Traffic.Backends;

/// <summary>
/// With <c>hold-failed-servers</c>, keeps a fault of this node's own network from causing a failover. Owned by the
/// <see cref="BackendActor"/>.
/// </summary>
/// <remarks>
/// After a start, or after an outage of all servers, a backup may pass its checks a moment before the active server does. Its clients
/// would then put the active server behind. The backups therefore wait for as long as a silent active server needs to rise. They do not
/// wait in an ordinary failover, or for a server that refuses its check.
/// </remarks>
internal sealed class BackupGate(TrafficServices services)
{
    private long? _waitingSince;
    private bool _isOpen;

    /// <summary>The rest of the wait; null if no backup waits.</summary>
    public TimeSpan? Remaining { get; private set; }

    /// <summary>Returns true if the backups must get no clients now.</summary>
    /// <param name="resultOf">Returns a server's last check result.</param>
    public bool Update(BackendSettings backend, List<ServerCandidate> servers, Func<ServerSettings, ProbeResult> resultOf)
    {
        Remaining = null;
        if (!backend.HoldsFailedServers)
            return false;

        var usable = servers.FindAll(server => server is { IsUsable: true, AcceptsNewSessions: true });
        if (usable.Count == 0 || usable.Exists(server => !server.Settings.Backup))
        {
            (_waitingSince, _isOpen) = (null, false);
            return false;
        }

        var wait = servers.Where(server => MayReturn(server, resultOf(server.Settings)))
            .Select(server => TimeToRise(backend, server.Settings)).DefaultIfEmpty().Max();
        _isOpen |= wait == TimeSpan.Zero;
        if (_isOpen)
            return false;
        if (!usable.Exists(server => server.State == HealthState.Up))
        {
            _waitingSince = null;
            return true;
        }

        var hasServed = services.HealthStates.Backends.GetValueOrDefault(backend.Name)?.Serves == true;
        var isFailover = _waitingSince is null && hasServed;
        _waitingSince ??= services.Time.GetTimestamp();
        var remaining = wait - services.Time.GetElapsedTime(_waitingSince.Value);
        _isOpen = isFailover || remaining <= TimeSpan.Zero;
        Remaining = _isOpen ? null : remaining;
        return !_isOpen;
    }

    private static bool MayReturn(ServerCandidate server, ProbeResult result) =>
        server is { Settings.Backup: false, Admin: AdminState.Ready, Weight: > 0 }
        && (server.State is HealthState.Starting or HealthState.GoingUp
            || (server.State == HealthState.Down && !ServerCheck.ProvesReply(result)));

    private static TimeSpan TimeToRise(BackendSettings backend, ServerSettings server) =>
        backend.CheckOf(server)?.LongestReaction() ?? TimeSpan.Zero;
}
