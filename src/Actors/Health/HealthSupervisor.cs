using System.Collections.Immutable;
using Akka.Actor;
using HaActors.Actors.Cluster;
using HaActors.Actors.Common;
using HaActors.Actors.Messages;
using HaActors.Actors.Model;
using HaActors.Net.Health;
using HaActors.Net.Health.Schedule;
using HaActors.Net.Model;
using HaActors.Net.Model.Checks;

namespace HaActors.Actors.Health;

/// <summary>
/// Owns a health check actor per checked backend and an actor per agent. Distributes the probe assignments, and forwards a server's check
/// result to the servers that track it or share its check. One per node, created by the guardian.
/// </summary>
internal sealed class HealthSupervisor : ReceiveActor, IWithTimers
{
    // The first probes are staggered over this short period only, because a server's state is unknown until its first probe. The second
    // probes are staggered over a whole check interval.
    private static readonly TimeSpan MinSpread = TimeSpan.FromMilliseconds(200);

    // A generous estimate of the cost of a probe, so that many first probes do not queue up.
    private static readonly TimeSpan SpreadPerCheck = TimeSpan.FromMicroseconds(100);

    private readonly HealthServices _services;
    private readonly NodeTimings _timings;
    private readonly ProbeAssignmentTracker _assignments;
    private readonly Dictionary<string, IActorRef> _checks = [];        // by backend
    private readonly Dictionary<ServerName, (ServerSettings Server, IActorRef Actor)> _agents = [];
    private NodeConfiguration _settings;
    private ILookup<ServerName, (string Backend, ServerSettings Server)> _trackers;
    private SharedChecks _shared;
    private long _lastSuffix;
    private long? _isolatedAt;

    public HealthSupervisor(NodeConfiguration settings, HealthServices services, NodeTimings timings)
    {
        (_settings, _services, _timings, _assignments) = (settings, services, timings, new ProbeAssignmentTracker(settings));
        _shared = new SharedChecks(settings);
        _trackers = FindTrackers(settings);

        Receive<HealthMessages.ServerChecked>(OnServerChecked);
        Receive<HealthMessages.AgentStateChanged>(changed => Context.Parent.Tell(changed));
        Receive<HealthMessages.TrafficErrors>(OnTrafficErrors);
        Receive<HealthMessages.ServerReturned>(OnServerReturned);
        Receive<HealthMessages.IsolationChanged>(OnIsolationChanged);
        Receive<HealthMessages.NetworkRestored>(SendToChecks);
        Receive<ClusterSnapshot>(OnSnapshot);
        Receive<SettingsChanged>(changed => Apply(changed.Next, changed.Backends.Names.Union(WithLimitedRuns(changed.Next))));
        Receive<HealthCheckActor.CheckAll>(_ => CheckAll());
        Receive<ServerMessages.ServersReplaced>(replaced => Apply(replaced.Next, [.. replaced.Changed.Select(each => each.Name)]));
        Receive<Terminated>(ChildSupervision.Escalate);
    }

    public ITimerScheduler Timers { get; set; } = null!;

    public static Props Props(NodeConfiguration settings, HealthServices services, NodeTimings timings) =>
        Akka.Actor.Props.Create(() => new HealthSupervisor(settings, services, timings));

    protected override SupervisorStrategy SupervisorStrategy() => ChildSupervision.RestartWithLimit();

    protected override void PreStart()
    {
        UpdateChecks(_settings.Backends, isStart: _services.HealthStates.IsEmpty);
        StartMissingAgents(_settings.Backends);
    }

    private static ILookup<ServerName, (string Backend, ServerSettings Server)> FindTrackers(NodeConfiguration settings) =>
        settings.Backends.SelectMany(backend => backend.Servers, (backend, server) => (Backend: backend.Name, Server: server))
            .Where(each => !each.Server.Health.Track.IsEmpty).ToLookup(each => each.Server.Health.Track[^1]);

    // Every reload starts these checks again.
    private static IEnumerable<string> WithLimitedRuns(NodeConfiguration settings) =>
        settings.Backends.Where(backend => backend.Servers.Any(each => backend.CheckOf(each)?.Runs > 0)).Select(backend => backend.Name);

    /// <summary>Applies the settings of a reload or of discovery.</summary>
    /// <param name="changed">The backends that were added, changed or removed.</param>
    private void Apply(NodeConfiguration next, ImmutableHashSet<string> changed)
    {
        var before = _shared;
        (_settings, _shared, _trackers) = (next, new SharedChecks(next), FindTrackers(next));
        var affected = next.Backends.Where(backend => changed.Contains(backend.Name)
            || backend.Servers.Any(each => before.IsFollower(backend.Name, each.Name) != _shared.IsFollower(backend.Name, each.Name)))
            .ToList();
        _assignments.Update(next, affected.Select(backend => backend.Name).ToHashSet());
        StopOutdatedChildren();
        foreach (var backend in affected)
        {
            foreach (var server in backend.Servers)
                AdoptKnownResult(backend.Name, server, changed);
        }

        UpdateChecks(affected);
        StartMissingAgents(affected);
    }

    private void StopOutdatedChildren()
    {
        var (map, comparer) = (ServiceMap.Of(_settings), new SettingsComparer());
        foreach (var (name, checks) in _checks)
        {
            if (map.FindBackend(name) is { } backend && backend.Servers.Any(server => OwnCheckOf(backend, server) is not null))
                continue;
            _checks.Remove(name);
            Context.Stop(Context.Unwatch(checks));
        }

        foreach (var (name, agent) in _agents)
        {
            if (comparer.AreEqual(agent.Server, map.FindServer(name.Backend, name.Server)))
                continue;
            _agents.Remove(name);
            Context.Stop(Context.Unwatch(agent.Actor));
        }
    }

    /// <summary>Gives a server the last result of a running check that now decides about it, because results are not repeated.</summary>
    private void AdoptKnownResult(string backend, ServerSettings server, ImmutableHashSet<string> changed)
    {
        var (name, states) = (new ServerName(backend, server.Name), _services.HealthStates);
        var source = server.Health.Track.LastOrDefault() ?? _shared.LeaderOf(backend, server.Name);
        HealthMessages.ServerChecked? known = null;
        if (source != name && ServiceMap.Of(_settings).FindServer(source.Backend, source.Server) is { } followed)
        {
            known = states.Get(source.Backend, followed);
        }
        else if (states.Get(backend, server) is null)
        {
            // A new site takes over the check of other sites. Starting afresh, it would mark their server down after one failure.
            known = _shared.FollowersOf(name).Where(each => !changed.Contains(each.Backend))
                .Select(each => states.Get(each.Backend, each.Server)).FirstOrDefault();
        }

        if (known is not null)
            PassOn(known, backend, server);
    }

    private CheckSettings? OwnCheckOf(BackendSettings backend, ServerSettings server) =>
        _shared.IsFollower(backend.Name, server.Name) ? null : backend.CheckOf(server);

    private void UpdateChecks(IEnumerable<BackendSettings> backends, bool isStart = false)
    {
        var all = (from backend in backends
                   from server in backend.Servers
                   let check = OwnCheckOf(backend, server)
                   where check is not null
                   select new { backend, server, check }).ToList();
        var takesSamples = isStart && !_settings.Vips.IsEmpty && InitialCheckPolicy.ShouldDeferChecks(all.Count);
        if (takesSamples)
            Timers.StartSingleTimer(nameof(CheckAll), HealthCheckActor.CheckAll.Instance, _timings.DeferredChecksTimeout);

        var first = 0;
        var own = new OwnFrontends(_settings);
        foreach (var servers in all.GroupBy(each => each.backend.Name))
        {
            var starts = servers.Select((each, i) => new HealthCheckActor.CheckedServer(
                    each.server, GetStaggeredStart(first + i, all.Count, each.check.Inter), own.Contains(each.check.TargetOf(each.server))))
                .ToImmutableArray();
            var (backend, takesSample) = (servers.First().backend, takesSamples && InitialCheckPolicy.ShouldSummarize(starts.Length));
            if (_checks.TryGetValue(servers.Key, out var running))
                running.Tell(new HealthCheckActor.SetServers(backend, starts));
            else
                _checks[servers.Key] = StartChild(HealthCheckActor.Props(backend, starts, _services, takesSample), servers.Key);
            if (_isolatedAt is not null)
                _checks[servers.Key].Tell(new HealthMessages.IsolationChanged(true));
            first += starts.Length;
        }
    }

    private void StartMissingAgents(IEnumerable<BackendSettings> backends)
    {
        var agents = (from backend in backends
                      from server in backend.Servers
                      where server.Health.Agent is not null && !_agents.ContainsKey(new ServerName(backend.Name, server.Name))
                      select (backend.Name, server)).ToList();
        foreach (var (i, (backend, server)) in agents.Index())
        {
            var props = AgentActor.Props(backend, server, _services, GetStaggeredStart(i, agents.Count, server.Health.Agent!.Inter));
            // Backend names contain no dots, so the actor name is unambiguous.
            _agents[new ServerName(backend, server.Name)] = (server, StartChild(props, $"{backend}.agent-{server.Name}"));
        }
    }

    // A child that is still stopping keeps its name.
    private IActorRef StartChild(Props props, string name)
    {
        name = ChildSupervision.EscapeActorName(name);
        return Context.Watch(Context.ActorOf(props, Context.Child(name).IsNobody() ? name : $"{name}+{++_lastSuffix}"));
    }

    private void OnTrafficErrors(HealthMessages.TrafficErrors errors)
    {
        var leader = _shared.LeaderOf(errors.Backend, errors.Server);
        _checks.GetValueOrDefault(leader.Backend)?.Tell(errors with { Backend = leader.Backend, Server = leader.Server });
    }

    private void OnServerReturned(HealthMessages.ServerReturned returned)
    {
        var leader = _shared.LeaderOf(returned.Backend, returned.Server);
        _checks.GetValueOrDefault(leader.Backend)?.Tell(returned with { Backend = leader.Backend, Server = leader.Server });
    }

    /// <summary>Returns the start time of check i out of count.</summary>
    private static CheckStart GetStaggeredStart(int i, int count, TimeSpan inter)
    {
        var longest = SpreadPerCheck * count > MinSpread ? SpreadPerCheck * count : MinSpread;
        var spread = inter < longest ? inter : longest;
        return new CheckStart(spread * i / count, (i + 1.0) / count, HealthCounter.Initial);
    }

    private void OnServerChecked(HealthMessages.ServerChecked result)
    {
        if (LateMessages.IsOutdated(result, _settings))
            return;

        var server = new ServerName(result.Backend, result.Server);
        _assignments.RecordResult(server, result);
        Context.Parent.Tell(result);
        foreach (var (backend, tracker) in _trackers[server].Concat(_shared.FollowersOf(server)))
            PassOn(result, backend, tracker);
    }

    private void PassOn(HealthMessages.ServerChecked result, string backend, ServerSettings server)
    {
        var passedOn = result with { Backend = backend, Server = server.Name, Address = server.Address };
        _services.HealthStates.Set(server, passedOn);
        OnServerChecked(passedOn);
    }

    private void CheckAll()
    {
        Timers.Cancel(nameof(CheckAll));
        SendToChecks(HealthCheckActor.CheckAll.Instance);
    }

    private void SendToChecks(INodeMessage message)
    {
        foreach (var checks in _checks.Values)
            checks.Tell(message);
    }

    private void OnIsolationChanged(HealthMessages.IsolationChanged changed)
    {
        _isolatedAt = changed.IsIsolated ? _services.Time.GetTimestamp() : null;
        SendToChecks(changed);
    }

    private void OnSnapshot(ClusterSnapshot snapshot)
    {
        // Peers that still reach this node through another interface may rely on its results, so those must be current.
        if (_isolatedAt is { } since && snapshot.ReceivedAt.Any(report =>
            report.Key != _settings.Node.Name && _services.Time.GetElapsedTime(since, report.Value) > _timings.ReportInterval))
        {
            OnIsolationChanged(new HealthMessages.IsolationChanged(false));
        }

        UpdateAssignments(snapshot);
    }

    private void UpdateAssignments(ClusterSnapshot snapshot)
    {
        if (Timers.IsTimerActive(nameof(CheckAll)))
        {
            // Until all VIPs have owners, check results from peers are deferred like local checks, because processing a peer's result costs
            // as much as processing a local one.
            if (snapshot.Owners().Count + snapshot.ExternalMasters().Count < _settings.Vips.Length)
                return;
            CheckAll();
        }

        foreach (var (server, assignment) in _assignments.Changes(snapshot))
            _checks.GetValueOrDefault(server.Backend)?.Tell(new HealthCheckActor.AssignmentChanged(server.Server, assignment));
    }
}
