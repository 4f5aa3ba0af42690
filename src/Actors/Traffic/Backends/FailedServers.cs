using HaActors.Actors.Health;
using HaActors.Net.Health;
using HaActors.Net.Model;
using HaActors.Net.Traffic.Stats;

namespace HaActors.Actors.Traffic.Backends;

/// <summary>Decides which servers <c>hold-failed-servers</c> takes out. Owned by the <see cref="BackendActor"/>.</summary>
/// <remarks>
/// A server is held if it is down, and another server is up and has clients through this node. It has clients if a session has begun or
/// sent data since the failed server's first failed check. An idle session counts only if the failed server's host has replied: a silent
/// one may be behind a partition, which has then cut off that session's client as well. A failure while this node's link is down counts for
/// nothing. Counters lag by a second, so a server that returns stays out until they have been read again.
/// </remarks>
internal sealed class FailedServers(TrafficServices services)
{
    private static readonly TimeSpan ReadInterval = TimeSpan.FromSeconds(1);
    private static readonly TimeSpan RefreshPollInterval = TimeSpan.FromMilliseconds(20);

    private readonly Dictionary<string, Failure> _failures = [];

    // The last result of each server in maintenance. An operator who returns the server knows better than that result.
    private readonly Dictionary<string, ProbeResult> _overruled = [];
    private Dictionary<string, ServerCounters> _counters = [];

    /// <summary>The servers whose hold this node has decided, but that are not in maintenance yet.</summary>
    public IEnumerable<string> ToHold => _failures.Where(each => each.Value.IsHeld).Select(each => each.Key);

    /// <summary>The delay until the next update; null while no server has failed.</summary>
    public TimeSpan? NextUpdate { get; private set; }

    /// <param name="resultOf">Returns a server's last check result.</param>
    public void Update(BackendSettings backend, List<ServerCandidate> servers, Func<ServerSettings, ProbeResult> resultOf)
    {
        if (!backend.HoldsFailedServers)
            return;

        var names = servers.ConvertAll(server => server.Settings.Name);
        foreach (var removed in _failures.Keys.Union(_overruled.Keys).Except(names).ToList())
        {
            _failures.Remove(removed);
            _overruled.Remove(removed);
        }

        // Whatever a completed refresh has brought is part of the reading that follows.
        var refreshed = _failures.Where(each => each.Value.Refresh?.IsCompleted == true).Select(each => each.Key).ToList();
        var active = ReadActiveServers(backend.Name);
        var up = servers.Where(server => server is { State: HealthState.Up, Admin: not AdminState.Maint })
            .Select(server => server.Settings.Name).ToHashSet();
        foreach (var (name, failure) in _failures)
            failure.Successors.UnionWith(active.Where(server => server != name));
        foreach (var server in servers)
            Observe(backend.Name, server, resultOf(server.Settings));
        foreach (var (name, failure) in _failures)
        {
            failure.Successors.IntersectWith(up);
            var hasIdleClients = up.Any(server => server != name && _counters.GetValueOrDefault(server)?.Sessions > 0);
            failure.IsHeld |= failure.WasDown && (failure.Successors.Count > 0 || (failure.HasReplied && hasIdleClients));
        }

        refreshed.Except(ToHold).ToList().ForEach(name => _failures.Remove(name));
        var awaitsRefresh = _failures.Values.Any(failure => failure is { Refresh: not null, IsHeld: false });
        var interval = awaitsRefresh ? RefreshPollInterval : ReadInterval;
        NextUpdate = _failures.Count == 0 ? null : interval;
    }

    /// <summary>Keeps a server that has returned out of the pool while it is held, or may have to be.</summary>
    public ServerCandidate KeepOut(ServerCandidate server) =>
        server.State.IsUsable() && _failures.GetValueOrDefault(server.Settings.Name) is { WasDown: true }
            ? server with { State = HealthState.GoingUp }
            : server;

    private void Observe(string backend, ServerCandidate server, ProbeResult result)
    {
        var name = server.Settings.Name;
        var newServers = services.HealthStates.NewServers;
        if (server.State is HealthState.Up or HealthState.Standby or HealthState.Draining)
            newServers.Remove(backend, name);
        if (server.Admin == AdminState.Maint)
            _overruled[name] = result;
        else if (_overruled.TryGetValue(name, out var overruled) && overruled != result)
            _overruled.Remove(name);

        var failure = _failures.GetValueOrDefault(name);
        if (failure is { IsHeld: true } && server.Admin != AdminState.Maint)
            return;
        if (_overruled.ContainsKey(name) || result.IsOwnLinkDown || newServers.Get(backend, name) is not null)
        {
            _failures.Remove(name);
        }
        else if (server.State is HealthState.GoingDown or HealthState.Down)
        {
            failure = _failures[name] = failure ?? new Failure();
            failure.WasDown |= server.State == HealthState.Down;
            failure.HasReplied = ServerCheck.ProvesReply(result);
            failure.Refresh = null;
        }
        else if (failure is { WasDown: false })
        {
            _failures.Remove(name);
        }
        else if (failure is not null && server.State != HealthState.GoingUp)
        {
            failure.Refresh ??= Task.WhenAny(services.DataPlane.RefreshCountersAsync(), services.DataPlane.Silence);
        }
    }

    /// <summary>Returns the servers with new sessions or new data from clients since the last call.</summary>
    private List<string> ReadActiveServers(string backend)
    {
        var before = _counters;
        var read = services.DataPlane.Counters.Backends.FirstOrDefault(each => each.Backend == backend)?.Servers ?? [];
        _counters = read.ToDictionary(server => server.Server);
        return
        [
            .. from now in read
               let earlier = before.GetValueOrDefault(now.Server)
               where now.Total > (earlier?.Total ?? 0) || now.BytesIn > (earlier?.BytesIn ?? 0)
               select now.Server,
        ];
    }

    /// <summary>Lasts from a server's first failed check until it is back in service, or in maintenance.</summary>
    private sealed class Failure
    {
        /// <summary>The other servers that have had clients during the failure, and have been up ever since.</summary>
        public HashSet<string> Successors { get; } = [];

        public bool WasDown { get; set; }

        /// <summary>True if the last failed check got a reply, such as a refusal.</summary>
        public bool HasReplied { get; set; }

        /// <summary>The reading of the counters that was requested when the server returned.</summary>
        public Task? Refresh { get; set; }

        public bool IsHeld { get; set; }
    }
}
