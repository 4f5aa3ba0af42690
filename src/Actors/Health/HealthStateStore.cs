using System.Collections.Concurrent;
using HaActors.Actors.Health.Databases;
using HaActors.Actors.Messages;
using HaActors.Actors.Model;
using HaActors.Net.Health;
using HaActors.Net.Model;
using HaActors.Net.Model.Checks;

namespace HaActors.Actors.Health;

/// <summary>
/// The last known state of each server. Survives reloads, upgrades and restarts of the actor system, so a server that was up, down or
/// disabled by its agent does not become unknown again, and a state change in the meantime is detected. Thread-safe.
/// </summary>
public sealed class HealthStateStore
{
    private readonly PerServerStore<HealthMessages.ServerChecked> _results;
    private HashSet<object> _imported = [];
    private volatile ServiceMap? _active;

    public HealthStateStore()
    {
        _results = CreateStore<HealthMessages.ServerChecked>((backend, server) => backend.IsChecked(server));
        Agents = CreateStore<AgentState>((_, server) => server.Health.Agent is not null);
        LastStates = CreateStore<LastServerState>((_, _) => true);
        Times = CreateStore<ServerStateTime>((_, _) => true);
        NewServers = CreateStore<ServerSettings>((backend, _) => backend.HoldsFailedServers);
    }

    /// <summary>Raised on the thread that has changed <see cref="StalePrimaries"/>.</summary>
    public event Action? StalePrimariesChanged;

    /// <summary>Raised on the thread that has changed what <see cref="FindFollowedPrimary"/> may return.</summary>
    internal event Action? PrimaryChanged;

    /// <summary>The replaced primaries of all backends, the latest first.</summary>
    public IEnumerable<StalePrimary> StalePrimaries =>
        Primaries.SelectMany(each => each.Value.ListStale(each.Key)).OrderByDescending(each => each.SinceUnixMs);

    /// <summary>The states requested by agents.</summary>
    internal PerServerStore<AgentState> Agents { get; }

    /// <summary>
    /// The state of each server when its backend actor last evaluated it. The next evaluation compares against this state to detect
    /// changes.
    /// </summary>
    internal PerServerStore<LastServerState> LastStates { get; }

    /// <summary>When each server entered its state.</summary>
    internal PerServerStore<ServerStateTime> Times { get; }

    /// <summary>For <c>hold-failed-servers</c>: the servers that were added while this program ran, and were never up.</summary>
    internal PerServerStore<ServerSettings> NewServers { get; }

    /// <summary>The history of each backend, by name.</summary>
    internal ConcurrentDictionary<string, ServerHistory> Backends { get; } = [];

    /// <summary>The database primary of each backend, by name.</summary>
    internal ConcurrentDictionary<string, PrimaryChoice> Primaries { get; } = [];

    /// <summary>The recent log positions of each backend, by name. An upgrade does not pass them on.</summary>
    internal ConcurrentDictionary<string, ReplicationPair> Pairs { get; } = [];

    /// <summary>Whether no server has a result yet, as at process start.</summary>
    public bool IsEmpty => _results.IsEmpty;

    /// <summary>True while a result is still that of the previous program, or a server is about to go down.</summary>
    public bool HasUnconfirmedResults => _results.Values.Any(result => _imported.Contains(result) || result.State == HealthState.GoingDown);

    /// <summary>Stores a check result. One that lacks the server's replication channels keeps those of the previous result.</summary>
    public void Set(ServerSettings server, HealthMessages.ServerChecked result)
    {
        if (Get(result.Backend, server)?.Last is { } before && (before.Upstreams ?? before.AsPrimary?.Last.Upstreams) is not null)
            result = result with { Last = KeepUpstreams(result.Last, before) };
        _results.Set(result.Backend, server, result);
    }

    /// <summary>Returns the server's last check result, or null.</summary>
    public HealthMessages.ServerChecked? Get(string backend, ServerSettings server) => _results.Get(backend, server);

    /// <summary>From now on, accepts states only for the servers of these settings.</summary>
    public void Restrict(NodeConfiguration settings) => _active = ServiceMap.Of(settings);

    /// <summary>
    /// Removes the state of servers that were removed, changed address, or no longer have a check or agent. Otherwise, a server that a
    /// later reload restores would start with a state that could be days old.
    /// </summary>
    /// <param name="changed">The backends that differ, or null if any may.</param>
    public void Prune(NodeConfiguration settings, IReadOnlySet<string>? changed)
    {
        var before = _active;
        Restrict(settings);
        NewServers.Prune(changed);
        if (before is not null)
            RecordNewServers(before, settings);
        _results.Prune(changed);
        Agents.Prune(changed);
        LastStates.Prune(changed);
        Times.Prune(changed);
        foreach (var gone in Backends.Keys.Except(settings.Backends.Select(backend => backend.Name)))
            Backends.TryRemove(gone, out _);
        foreach (var gone in Primaries.Keys.Except(settings.Backends.Select(backend => backend.Name)))
        {
            SetPrimary(gone, PrimaryChoice.None);
            Primaries.TryRemove(gone, out _);
            Pairs.TryRemove(gone, out _);
        }
    }

    /// <summary>Returns the whole content for the next program.</summary>
    public string Export() =>
        new HealthHandoff(_results.Export(), Agents.Export(), LastStates.Export(), Times.Export(), new(Backends), new(Primaries)).ToJson();

    /// <summary>Adds the result of <see cref="Export"/> in the previous program.</summary>
    /// <exception cref="System.Text.Json.JsonException">It has another format. Nothing was added.</exception>
    public void Import(string exported)
    {
        var handoff = HealthHandoff.Parse(exported);
        _imported = new(handoff.Results.Select(server => server.Value), ReferenceEqualityComparer.Instance);
        _results.Import(handoff.Results);
        Agents.Import(handoff.Agents);
        LastStates.Import(handoff.LastStates);
        Times.Import(handoff.Times);
        foreach (var (backend, history) in handoff.Backends)
            Backends[backend] = history;
        foreach (var (backend, primary) in handoff.Primaries)
            SetPrimary(backend, primary);
    }

    /// <summary>Adds an entry of <see cref="StalePrimaries"/> from before a restart.</summary>
    public void Restore(StalePrimary stale) =>
        SetPrimary(stale.Backend, Primaries.GetValueOrDefault(stale.Backend, PrimaryChoice.None).With(stale));

    internal void SetPrimary(string backend, PrimaryChoice choice)
    {
        var before = Primaries.GetValueOrDefault(backend);
        Primaries[backend] = choice;
        if (!(before ?? PrimaryChoice.None).ListStale(backend).SequenceEqual(choice.ListStale(backend)))
            StalePrimariesChanged?.Invoke();
        if (before is null || Summarize(before) != Summarize(choice))
            PrimaryChanged?.Invoke();

        static (string?, string?, string?, bool) Summarize(PrimaryChoice of) => (of.Server, of.Latest, of.Contender, of.AwaitsFirstChecks);
    }

    /// <inheritdoc cref="FollowedPrimary.Find"/>
    internal FollowedPrimary? FindFollowedPrimary(BackendSettings reads) =>
        _active is { } map ? FollowedPrimary.Find(reads, map, Primaries) : null;

    /// <summary>Returns the rise/fall counter to resume from. A transition in progress is counted again from zero.</summary>
    public HealthCounter CounterOf(string backend, ServerSettings server) => Get(backend, server)?.State switch
    {
        HealthState.Up or HealthState.GoingDown => new HealthCounter(HealthState.Up, 0),
        HealthState.Draining => new HealthCounter(HealthState.Draining, 0),
        HealthState.Standby => new HealthCounter(HealthState.Standby, 0),
        HealthState.Down or HealthState.GoingUp => new HealthCounter(HealthState.Down, 0),
        _ => HealthCounter.Initial,
    };

    private static ProbeResult KeepUpstreams(ProbeResult result, ProbeResult before) => result with
    {
        Upstreams = result.Upstreams ?? before.Upstreams,
        AsPrimary = (result.AsPrimary, before.AsPrimary) is ({ } check, { } earlier)
            ? check with { Last = KeepUpstreams(check.Last, earlier.Last) }
            : result.AsPrimary,
    };

    // The first servers of a discovery source after a start are not new.
    private void RecordNewServers(ServiceMap before, NodeConfiguration settings)
    {
        foreach (var backend in settings.Backends.Where(backend => backend.HoldsFailedServers))
        {
            if (before.FindBackend(backend.Name)?.IsDiscoveryPending == true)
                continue;
            foreach (var server in backend.Servers.Where(server => before.FindServer(backend.Name, server.Name)?.Address != server.Address))
                NewServers.Set(backend.Name, server, server);
        }
    }

    private PerServerStore<T> CreateStore<T>(Func<BackendSettings, ServerSettings, bool> needsValue)
        where T : class
    {
        return new PerServerStore<T>(Exists);

        bool Exists(ServerName name, string host, int port)
        {
            if (_active is not { } map)
                return true;
            if (map.FindBackend(name.Backend) is not { } backend || map.FindServer(name.Backend, name.Server) is not { } server)
                return false;
            return server.Host == host && server.Port == port && needsValue(backend, server);
        }
    }
}
