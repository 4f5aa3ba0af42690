using HaActors.Actors.Health;
using HaActors.Actors.Model;
using HaActors.Net.Health;
using HaActors.Net.Model;

namespace HaActors.Actors.Traffic.Backends;

/// <summary>
/// Detects when the servers of a backend go up or down. Ramps up the weight and maxconn of servers that came up or left maintenance
/// (HAProxy slowstart). A server's first check result is reported but is not a transition.
/// </summary>
internal sealed class ServerTransitionTracker(BackendSettings backend, HealthStateStore memory, TimeProvider time)
{
    // A slow start begins at this fraction of the full value and increases in a fixed number of steps.
    private const double InitialFraction = 0.1;
    private const int Steps = 20;

    private static readonly TimeSpan MinStep = TimeSpan.FromMilliseconds(100);

    private readonly Dictionary<string, LastServerState> _lastStates = [];

    /// <summary>The delay until the next slow start step, or null if no server is in slow start.</summary>
    public TimeSpan? NextStep
    {
        get
        {
            var shortest = backend.Servers.Where(server => _lastStates.GetValueOrDefault(server.Name)?.SlowStartSince is not null)
                .Select(server => server.Health.SlowStart).DefaultIfEmpty().Min();
            return shortest == TimeSpan.Zero ? null : shortest / Steps > MinStep ? shortest / Steps : MinStep;
        }
    }

    /// <summary>
    /// Records the current states. Returns the servers that went up or down, and those whose state is known for the first time since the
    /// backend's actor started.
    /// </summary>
    public List<(ServerSettings Server, bool IsUp, bool IsFirst)> Update(
        Func<ServerSettings, HealthState> stateOf, Func<ServerSettings, AdminState> adminOf)
    {
        var changes = new List<(ServerSettings Server, bool IsUp, bool IsFirst)>();
        foreach (var server in backend.Servers)
        {
            var state = stateOf(server);
            if (state == HealthState.Starting)
                continue;

            var isUp = state.IsUsable();
            var serves = isUp && adminOf(server) != AdminState.Maint;
            var seen = _lastStates.GetValueOrDefault(server.Name);
            if (seen is not null && seen.IsUp == isUp && seen.Serves == serves)
                continue;

            var before = seen ?? memory.LastStates.Get(backend.Name, server.Name);
            if (seen is null || seen.IsUp != isUp)
                changes.Add((server, isUp, before is null || before.IsUp == isUp));

            Store(
                server,
                new LastServerState(
                    isUp,
                    serves,
                    ServerHistory.CreateNext(before?.History, serves, time),
                    GetSlowStartTimestamp(before, serves, server.Health.SlowStart))
                {
                    Role = BackendRoles.RoleOf(backend, server),
                });
        }

        return changes;
    }

    /// <summary>Applies a new server list. Added servers count as down, so that slow start and notify-up apply to them.</summary>
    public void UpdateServers(BackendSettings next, IEnumerable<ServerSettings> removed, IEnumerable<ServerSettings> added)
    {
        foreach (var server in removed)
            _lastStates.Remove(server.Name);
        foreach (var server in backend.IsDiscoveryPending ? [] : added)
            Store(server, new LastServerState(false, false, ServerHistory.CreateNext(null, false, time), null));
        backend = next;
    }

    /// <summary>Scales a weight or maxconn by the progress of the server's slow start.</summary>
    public int ApplySlowStart(ServerSettings server, int fullValue)
    {
        if (_lastStates.GetValueOrDefault(server.Name) is not { SlowStartSince: { } since } last)
            return fullValue;

        var part = time.GetElapsedTime(since) / server.Health.SlowStart;
        if (part >= 1)
        {
            Store(server, last with { SlowStartSince = null });
            return fullValue;
        }

        return (int)Math.Ceiling(fullValue * Math.Max(InitialFraction, part));
    }

    /// <summary>Returns null before the server's first result.</summary>
    public ServerHistory? HistoryOf(ServerSettings server) => _lastStates.GetValueOrDefault(server.Name)?.History;

    private long? GetSlowStartTimestamp(LastServerState? before, bool serves, TimeSpan slowStart) =>
        before is null || !serves || slowStart == TimeSpan.Zero ? null
        : before.Serves ? before.SlowStartSince
        : time.GetTimestamp();

    private void Store(ServerSettings server, LastServerState last)
    {
        _lastStates[server.Name] = last;
        memory.LastStates.Set(backend.Name, server, last);
    }
}
