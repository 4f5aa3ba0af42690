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
    private readonly BackendChildren _children = new(Context);
    private readonly ILookup<ServerName, (string Backend, ServerSettings Server)> _trackers;
    private readonly Dictionary<(string Backend, (string, string, int) Server), IActorRef> _agents = [];
    private ServiceSettings _settings;
    private SharedChecks _shared;
    private long _agentsStarted;
    private long? _isolatedAt;

    public HealthSupervisor(ServiceSettings settings, HealthServices services, NodeTimings timings)
    {
        (_settings, _services, _timings, _assignments) = (settings, services, timings, new ProbeAssignmentTracker(settings));
        _shared = new SharedChecks(settings);
        _trackers = (from backend in settings.Backends
                     from server in backend.Servers
                     where !server.Health.Track.IsEmpty
                     select (Tracked: server.Health.Track[^1], Tracker: (backend.Name, server)))
            .ToLookup(pair => pair.Tracked, pair => pair.Tracker);

        Receive<HealthMessages.ServerChecked>(OnServerChecked);
        Receive<HealthMessages.AgentStateChanged>(changed => Context.Parent.Tell(changed));
        Receive<HealthMessages.TrafficErrors>(OnTrafficErrors);
        Receive<HealthMessages.ServerReturned>(OnServerReturned);
        Receive<HealthMessages.IsolationChanged>(OnIsolationChanged);
        Receive<HealthMessages.NetworkRestored>(SendToChecks);
        Receive<ClusterSnapshot>(OnSnapshot);
        Receive<ReloadMessages.StopBackends>(OnStopBackends);
        Receive<ReloadMessages.BackendsReplaced>(OnBackendsReplaced);
        Receive<HealthCheckActor.CheckAll>(_ => CheckAll());
        Receive<ServerMessages.ServersReplaced>(OnServersReplaced);
        Receive<Terminated>(_children.OnTerminated);
    }

    public ITimerScheduler Timers { get; set; } = null!;

    public static Props Props(ServiceSettings settings, HealthServices services, NodeTimings timings) =>
        Akka.Actor.Props.Create(() => new HealthSupervisor(settings, services, timings));

    protected override SupervisorStrategy SupervisorStrategy() => ChildSupervision.RestartWithLimit();

    protected override void PreStart() => StartChecks(_settings.Backends, isStart: _services.HealthStates.IsEmpty);

    private void StartChecks(IEnumerable<BackendSettings> backends, bool isStart = false)
    {
        var all = (from backend in backends
                   from server in backend.Servers
                   let check = backend.CheckOf(server)
                   where check is not null && !_shared.IsFollower(backend.Name, server.Name)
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
            var props = HealthCheckActor.Props(
                servers.First().backend, starts, _services, takesSamples && InitialCheckPolicy.ShouldSummarize(starts.Length));
            _checks[servers.Key] = _children.Start(props, servers.Key, servers.Key);
            if (_isolatedAt is not null)
                _checks[servers.Key].Tell(new HealthMessages.IsolationChanged(true));
            first += starts.Length;
        }

        StartMissingAgents(backends);
    }

    private void StartMissingAgents(IEnumerable<BackendSettings> backends)
    {
        var agents = (from backend in backends
                      from server in backend.Servers
                      where server.Health.Agent is not null && !_agents.ContainsKey((backend.Name, server.Identity()))
                      select (backend.Name, server)).ToList();
        foreach (var (i, (backend, server)) in agents.Index())
        {
            var props = AgentActor.Props(backend, server, _services, GetStaggeredStart(i, agents.Count, server.Health.Agent!.Inter));
            // Backend names contain no dots, so the actor name is unambiguous. The counter keeps the actor name unique while the actor for
            // the server's previous address is still stopping.
            _agents[(backend, server.Identity())] = _children.Start(props, $"{backend}.agent-{server.Name}.{++_agentsStarted}", backend);
        }
    }

    private void OnServersReplaced(ServerMessages.ServersReplaced replaced)
    {
        _settings = replaced.Next;
        _assignments.UpdateServers(replaced.Next);
        var before = _shared;
        _shared = new SharedChecks(replaced.Next);
        var regrouped = replaced.Next.Backends.Where(backend => backend.Http.Route is not null
            && backend.Servers.Any(each => before.LeaderOf(backend.Name, each.Name) != _shared.LeaderOf(backend.Name, each.Name))).ToList();
        foreach (var backend in replaced.Changed.UnionBy(regrouped, backend => backend.Name))
        {
            var remaining = backend.Servers.Select(server => server.Identity()).ToHashSet();
            foreach (var (key, agent) in _agents.Where(each => each.Key.Backend == backend.Name && !remaining.Contains(each.Key.Server)))
            {
                _agents.Remove(key);
                _children.Remove(agent);
            }

            var servers = from each in backend.Servers.Index()
                          let check = backend.CheckOf(each.Item)
                          where check is not null && !_shared.IsFollower(backend.Name, each.Item.Name)
                          select new HealthCheckActor.CheckedServer(
                              each.Item, GetStaggeredStart(each.Index, backend.Servers.Length, check.Inter));
            if (_checks.TryGetValue(backend.Name, out var checks))
                checks.Tell(new HealthCheckActor.SetServers(backend, [.. servers]));
            else
                StartChecks([backend]);
        }

        StartMissingAgents(replaced.Changed);
        foreach (var backend in regrouped)
        {
            foreach (var server in backend.Servers.Where(server => _shared.IsFollower(backend.Name, server.Name)))
            {
                var leader = _shared.LeaderOf(backend.Name, server.Name);
                if (_services.HealthStates.Get(leader.Backend, server with { Name = leader.Server }) is { } known)
                    PassOn(known, backend.Name, server);
            }
        }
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

    private void OnStopBackends(ReloadMessages.StopBackends command)
    {
        foreach (var backend in command.Backends)
            _checks.Remove(backend);
        foreach (var agent in _agents.Keys.Where(agent => command.Backends.Contains(agent.Backend)))
            _agents.Remove(agent);
        _children.Stop(command.Backends);
    }

    private void OnBackendsReplaced(ReloadMessages.BackendsReplaced replaced)
    {
        _settings = replaced.Next;
        _assignments.Replace(replaced.Next, replaced.Changed);
        StartChecks([.. replaced.BackendsToStart]);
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
        var server = new ServerName(result.Backend, result.Server);
        _assignments.RecordResult(server, result);
        Context.Parent.Tell(result);
        foreach (var (backend, tracker) in _trackers[server].Concat(_shared.FollowersOf(server)))
            PassOn(result, backend, tracker);
    }

    private void PassOn(HealthMessages.ServerChecked result, string backend, ServerSettings server)
    {
        var passedOn = result with { Backend = backend, Server = server.Name };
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
