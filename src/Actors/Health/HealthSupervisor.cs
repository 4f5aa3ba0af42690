using System.Collections.Immutable;
using Akka.Actor;
using HaActors.Actors.Cluster;
using HaActors.Actors.Messages;
using HaActors.Net.Health;
using HaActors.Net.Health.Schedule;
using HaActors.Net.Model;

namespace HaActors.Actors.Health;

/// <summary>
/// Owns a health-check actor per checked backend and an actor per agent, says who is on duty, and passes the verdict on a server on to
/// those that track it. One per node, created by the guardian.
/// </summary>
public sealed class HealthSupervisor : ReceiveActor, IWithTimers
{
    // First probes are spread over this much, because until then nothing is known of the servers; the second ones over a whole
    // interval.
    private static readonly TimeSpan ShortestSpread = TimeSpan.FromMilliseconds(200);

    // What a probe costs, generously: so many first ones must not wait for each other.
    private static readonly TimeSpan SpreadPerCheck = TimeSpan.FromMicroseconds(100);

    private readonly HealthServices _services;
    private readonly NodeTimings _timings;
    private readonly DutyRoster _roster;
    private readonly Dictionary<string, IActorRef> _checks = [];        // by backend
    private readonly BackendChildren _children = new(Context);
    private readonly ILookup<ServerName, (string Backend, ServerSettings Server)> _trackers;
    private ServiceSettings _settings;

    public HealthSupervisor(ServiceSettings settings, HealthServices services, NodeTimings timings)
    {
        (_settings, _services, _timings, _roster) = (settings, services, timings, new DutyRoster(settings));
        _trackers = (from backend in settings.Backends
                     from server in backend.Servers
                     where !server.Health.Track.IsEmpty
                     select (Tracked: server.Health.Track[^1], Tracker: (backend.Name, server)))
            .ToLookup(pair => pair.Tracked, pair => pair.Tracker);

        Receive<HealthMessages.ServerChecked>(Checked);
        Receive<HealthMessages.AgentSaid>(said => Context.Parent.Tell(said));
        Receive<HealthMessages.TrafficErrors>(errors => _checks.GetValueOrDefault(errors.Backend)?.Tell(errors));
        Receive<ClusterPicture>(SetDuties);
        Receive<ReloadMessages.EndBackends>(End);
        Receive<ReloadMessages.BackendsReplaced>(Replace);
        Receive<HealthCheckActor.CheckAll>(_ => CheckAll());
        Receive<Terminated>(_children.Ended);
    }

    public ITimerScheduler Timers { get; set; } = null!;

    public static Props Props(ServiceSettings settings, HealthServices services, NodeTimings timings) =>
        Akka.Actor.Props.Create(() => new HealthSupervisor(settings, services, timings));

    protected override SupervisorStrategy SupervisorStrategy() => ChildSupervision.RestartWithLimit();

    protected override void PreStart() => Begin(_settings.Backends, isStart: _services.Verdicts.IsEmpty);

    private void Begin(IEnumerable<BackendSettings> backends, bool isStart = false)
    {
        var all = (from backend in backends
                   from server in backend.Servers
                   let check = backend.CheckOf(server)
                   where check is not null
                   select new { backend, server, check }).ToList();
        var takesSamples = isStart && !_settings.Vips.IsEmpty && FirstVerdicts.ComeAfterAddresses(all.Count);
        if (takesSamples)
            Timers.StartSingleTimer(nameof(CheckAll), HealthCheckActor.CheckAll.Instance, _timings.SamplesLimit);

        var first = 0;
        foreach (var servers in all.GroupBy(each => each.backend.Name))
        {
            var starts = servers.Select((each, i) => new HealthCheckActor.Checked(each.server, StartOf(first + i, all.Count, each.check.Inter))).ToImmutableArray();
            var props = HealthCheckActor.Props(servers.First().backend, starts, _services, takesSamples && FirstVerdicts.AreCounted(starts.Length));
            _checks[servers.Key] = _children.Start(props, servers.Key, servers.Key);
            first += starts.Length;
        }

        var asked = (from backend in backends
                     from server in backend.Servers
                     where server.Health.Agent is not null
                     select (backend, server, server.Health.Agent!.Inter)).ToList();
        for (var i = 0; i < asked.Count; i++)
        {
            var (backend, server, inter) = asked[i];
            // Names of backends have no dots.
            _children.Start(AgentActor.Props(backend.Name, server, _services, StartOf(i, asked.Count, inter)), $"{backend.Name}.agent-{server.Name}", backend.Name);
        }
    }

    private void End(ReloadMessages.EndBackends order)
    {
        foreach (var backend in order.Backends)
            _checks.Remove(backend);
        _children.End(order.Backends);
    }

    private void Replace(ReloadMessages.BackendsReplaced replaced)
    {
        _settings = replaced.Next;
        _roster.Replace(replaced.Next, replaced.Changed);
        Begin([.. replaced.Fresh]);
    }

    /// <summary>How the i-th of so many checks begins.</summary>
    private static CheckStart StartOf(int i, int count, TimeSpan inter)
    {
        var longest = SpreadPerCheck * count > ShortestSpread ? SpreadPerCheck * count : ShortestSpread;
        var spread = inter < longest ? inter : longest;
        return new CheckStart(spread * i / count, (i + 1.0) / count, HealthCounter.Initial);
    }

    private void Checked(HealthMessages.ServerChecked verdict)
    {
        var server = new ServerName(verdict.Backend, verdict.Server);
        _roster.Note(server, verdict);
        Context.Parent.Tell(verdict);
        foreach (var (backend, tracker) in _trackers[server])
        {
            var passedOn = verdict with { Backend = backend, Server = tracker.Name };
            _services.Verdicts.Remember(tracker, passedOn);
            Context.Parent.Tell(passedOn);
        }
    }

    private void CheckAll()
    {
        Timers.Cancel(nameof(CheckAll));
        foreach (var checks in _checks.Values)
            checks.Tell(HealthCheckActor.CheckAll.Instance);
    }

    private void SetDuties(ClusterPicture picture)
    {
        if (Timers.IsTimerActive(nameof(CheckAll)))
        {
            // The others' words wait as well: to take them in costs as much.
            if (picture.Owners().Count + picture.Foreign().Count < _settings.Vips.Length)
                return;
            CheckAll();
        }

        foreach (var (server, duty) in _roster.Changes(picture))
            _checks.GetValueOrDefault(server.Backend)?.Tell(new HealthCheckActor.DutyChanged(server.Server, duty));
    }
}
