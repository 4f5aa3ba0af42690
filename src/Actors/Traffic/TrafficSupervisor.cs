using System.Collections.Immutable;
using Akka.Actor;
using Akka.Event;
using HaActors.Actors.Cluster;
using HaActors.Actors.Messages;
using HaActors.Net.Health;
using HaActors.Net.Model;
using HaActors.Net.Proxy;

namespace HaActors.Actors.Traffic;

/// <summary>
/// Owns the backends, their connection handlers and the listeners, and reads the data plane's counters for all of them at once.
/// One per node, created by the guardian.
/// </summary>
public sealed class TrafficSupervisor : ReceiveActor, IWithTimers
{
    // While draining, the end of the last session shall be seen soon.
    private static readonly TimeSpan DrainReadInterval = TimeSpan.FromMilliseconds(100);

    // For a terminal; whoever looks for one of more sessions narrows the question.
    private const int MostListed = 10_000;

    // Of a backend that nobody uses, a reading is news only for who has begun anew.
    private const int ReadingsPerRepeat = 10;

    private readonly ILoggingAdapter _log = Context.GetLogger();
    private readonly TrafficServices _services;
    private readonly NodeTimings _timings;
    private readonly Dictionary<string, IActorRef> _backends = [];
    private readonly Dictionary<string, IActorRef> _handlers = [];
    private readonly Dictionary<string, IActorRef> _listeners = [];
    private readonly BackendChildren _children = new(Context);
    private readonly List<FrontendSettings> _waiting = [];
    private readonly HashSet<string> _unchecked = [];       // backends with a server that awaits its first check
    private readonly Dictionary<string, string?> _results = [];
    private readonly HashSet<string> _troubled = [];        // frontends whose present listeners have failed once
    private readonly ShortageNews _shortages;
    private readonly Http2Warnings _http2Warnings;
    private readonly Dictionary<string, ImmutableArray<ServerCounters>> _read = [];
    private ServiceSettings _settings;
    private IActorRef? _drainAsker;
    private int _drainPending;
    private long _killed;
    private int _readings;
    private bool? _isStopping;

    public TrafficSupervisor(ServiceSettings settings, TrafficServices services, NodeTimings timings)
    {
        (_settings, _services, _timings) = (settings, services, timings);
        _shortages = new ShortageNews(services.Time);
        _http2Warnings = new Http2Warnings(services.Time);

        // A check may have spoken of a backend just before a reload took that away.
        Receive<HealthMessages.ServerChecked>(result => _backends.GetValueOrDefault(result.Backend)?.Tell(result));
        Receive<OverrideTable>(SetOverrides);
        Receive<HealthMessages.AgentSaid>(AgentSaid);
        Receive<HealthMessages.BackendChanged>(BackendChanged);
        Receive<HealthMessages.TrafficErrors>(errors => Context.Parent.Tell(errors));
        Receive<WaitedForVerdicts>(_ => ListenAnyway());
        Receive<TrafficMessages.BackendTraffic>(traffic => Context.Parent.Tell(traffic));
        Receive<TrafficMessages.ListenerResult>(ListenerTried);
        Receive<TrafficMessages.FrontendRemarked>(ListenerRemarked);
        Receive<EventMessages.Warned>(warned => Context.Parent.Tell(warned));
        Receive<TrafficMessages.StopAccepting>(StopAccepting);
        Receive<TrafficMessages.DrainSessions>(Drain);
        Receive<TrafficMessages.SessionsDrained>(Drained);
        Receive<ClusterPicture>(picture => SetStopping(picture.IsWithdrawn(_settings.Node.Name)));
        Receive<ReadCounters>(_ => Read());
        Receive<AdminMessages.GetSessions>(List);
        Receive<AdminMessages.KillSessions>(Kill);
        Receive<AdminMessages.ForgetMost>(_ => ForgetMost());
        Receive<ReloadMessages.EndBackends>(End);
        Receive<ReloadMessages.BackendsReplaced>(Replace);
        Receive<Terminated>(_children.Ended);
    }

    public ITimerScheduler Timers { get; set; } = null!;

    public static Props Props(ServiceSettings settings, TrafficServices services, NodeTimings timings) =>
        Akka.Actor.Props.Create(() => new TrafficSupervisor(settings, services, timings));

    protected override SupervisorStrategy SupervisorStrategy() => ChildSupervision.RestartWithLimit();

    protected override void PreStart()
    {
        // Before anybody can connect.
        _services.DataPlane.Guard.Use(_settings.Clients);
        _services.DataPlane.Guard.Keep(_settings.Frontends.Select(frontend => frontend.Name));
        Begin(_settings.Backends);
    }

    /// <summary>Starts the actors of these backends, and the listeners that are missing.</summary>
    private void Begin(IEnumerable<BackendSettings> backends)
    {
        var before = _services.DataPlane.Read();
        var known = before.Backends.Select(backend => backend.Backend).ToHashSet();
        foreach (var backend in backends)
        {
            var name = backend.Name;
            _unchecked.Add(name);
            _backends[name] = _children.Start(BackendActor.Props(backend, _settings.Node, _services, isNew: !known.Contains(name)), $"backend-{name}", name);
            _handlers[name] = _children.Start(ConnectionHandlerActor.Props(backend, _services.DataPlane, _services.Time), $"connections-{name}", name);
        }

        // A port that is open keeps its former frontend and backends until the new backends have been checked, so no client is refused.
        var open = before.Frontends.Select(frontend => frontend.Frontend).ToHashSet();
        var ports = _services.DataPlane.Guard.Ports.Union(_services.DataPlane.Guard.ForwardedPorts);
        foreach (var frontend in _settings.Frontends.Where(frontend => !_listeners.ContainsKey(frontend.Name) && !_waiting.Exists(each => each.Name == frontend.Name)))
        {
            _results.Remove(frontend.Name);
            _troubled.Remove(frontend.Name);
            if ((open.Contains(frontend.Name) || frontend.Binds.Any(bind => ports.Contains(bind.Port))) && _unchecked.Any(frontend.Serves))
                _waiting.Add(frontend);
            else
                Listen(frontend);
        }

        TellIfListening();
        _readings = 0;
        Timers.StartSingleTimer(nameof(WaitedForVerdicts), WaitedForVerdicts.Instance, _timings.FirstVerdictsTimeout);
        Timers.StartPeriodicTimer(nameof(ReadCounters), ReadCounters.Instance, TimeSpan.Zero, _timings.CountersInterval);
    }

    private void End(ReloadMessages.EndBackends order)
    {
        foreach (var backend in order.Backends)
        {
            _backends.Remove(backend);
            _handlers.Remove(backend);
            _read.Remove(backend);
            _unchecked.Remove(backend);
        }

        // Who could not listen is asked anew: the answer to a reload says what is not in force.
        var ending = new List<IActorRef>();
        foreach (var frontend in _settings.Frontends.Where(each => order.Backends.Contains(each.Backend) || _troubled.Contains(each.Name)))
        {
            if (_listeners.Remove(frontend.Name, out var listener))
                ending.Add(listener);
        }

        _children.End(order.Backends, ending);
    }

    private void Replace(ReloadMessages.BackendsReplaced replaced)
    {
        _settings = replaced.Next;
        Begin(replaced.Fresh);
    }

    private void Listen(FrontendSettings frontend) => _listeners[frontend.Name] = _children.Start(
        ListenerActor.Props(frontend, _services.DataPlane, _services.Problems, _services.Overrides.Last.StateOf("", frontend.Name) != AdminState.Ready),
        $"listener-{frontend.Name}",
        frontend.Backend);

    private void BackendChanged(HealthMessages.BackendChanged changed)
    {
        Context.Parent.Tell(changed);
        if (changed.Servers.All(server => server.State != HealthState.Starting) && _unchecked.Remove(changed.Backend))
        {
            foreach (var frontend in _waiting.Where(frontend => frontend.Serves(changed.Backend) && !_unchecked.Any(frontend.Serves)).ToList())
            {
                _waiting.Remove(frontend);
                Listen(frontend);
            }
        }
    }

    private void ListenAnyway()
    {
        _waiting.ForEach(Listen);
        _waiting.Clear();
        _unchecked.Clear();
    }

    /// <summary>Also for the backends whose servers track that one.</summary>
    private void AgentSaid(HealthMessages.AgentSaid said)
    {
        var server = new ServerName(said.Backend, said.Server);
        foreach (var backend in _settings.Backends.Where(each => each.Name == said.Backend || each.Servers.Any(tracker => tracker.Health.Track.Contains(server))))
            _backends.GetValueOrDefault(backend.Name)?.Tell(said);
    }

    private void SetOverrides(OverrideTable overrides)
    {
        foreach (var child in _backends.Values.Concat(_listeners.Values))
            child.Tell(overrides);
    }

    private void ListenerRemarked(TrafficMessages.FrontendRemarked said)
    {
        _troubled.Add(said.Frontend);
        Context.Parent.Tell(said);
    }

    private void ListenerTried(TrafficMessages.ListenerResult result)
    {
        _results[result.Frontend] = result.Failure;
        TellIfListening();
    }

    private void TellIfListening()
    {
        if (_results.Count == _settings.Frontends.Length)
            Context.Parent.Tell(new TrafficMessages.ListenersReady([.. _results.Values.OfType<string>()]));
    }

    private void SetStopping(bool isStopping)
    {
        if (isStopping != _isStopping)
            _services.DataPlane.SetStopping(isStopping);
        _isStopping = isStopping;
    }

    private void StopAccepting(TrafficMessages.StopAccepting stop)
    {
        ListenAnyway();
        foreach (var listener in _listeners.Values)
            listener.Tell(stop);
    }

    // The data plane does not know a frontend that has been drained since the start of the process.
    private DataPlaneCounters WithUnopenedFrontends(DataPlaneCounters counters) => counters with
    {
        Frontends = counters.Frontends.AddRange(
            from name in _settings.Frontends.Select(frontend => frontend.Name).Except(counters.Frontends.Select(read => read.Frontend))
            where _services.Overrides.Last.StateOf("", name) != AdminState.Ready
            select new FrontendCounters(name, 0, 0, 0, 0, 0)),
    };

    private void Read()
    {
        var timestamp = _services.Time.GetTimestamp();
        var counters = _services.DataPlane.Read();
        Context.Parent.Tell(new TrafficMessages.NodeTraffic(
            counters.Frontends.Sum(frontend => frontend.Sessions),
            counters.Frontends.Sum(frontend => frontend.BytesIn),
            counters.Frontends.Sum(frontend => frontend.BytesOut)));
        foreach (var frontend in counters.Frontends)
        {
            foreach (var shortage in _shortages.Of(frontend, counters, timestamp))
                Remark(frontend.Frontend, shortage);
        }

        foreach (var shortage in _shortages.OfNode(counters, timestamp))
            Warn(shortage);
        // Logged only. Any client can cause these, so they stay out of the event history.
        foreach (var warning in _http2Warnings.Select(counters.Http2Violations, timestamp))
            _log.Warning("{0}", warning);
        var backends = counters.Backends.ToDictionary(backend => backend.Backend);
        Context.Parent.Tell(new TrafficMessages.AllCountersRead(WithUnopenedFrontends(counters)));
        var isForAll = _drainAsker is not null || _readings++ % ReadingsPerRepeat == 0;
        foreach (var (backend, handler) in _handlers)
        {
            var servers = backends.GetValueOrDefault(backend)?.Servers ?? [];
            if (!isForAll && _read.TryGetValue(backend, out var before) && servers == before)
                continue;
            _read[backend] = servers;
            handler.Tell(new TrafficMessages.CountersRead(servers, timestamp));
        }
    }

    private void Remark(string frontend, string sentence)
    {
        _log.Warning("Frontend {0}: {1}", frontend, sentence);
        Context.Parent.Tell(new TrafficMessages.FrontendRemarked(frontend, sentence));
    }

    private void Warn(string sentence)
    {
        _log.Warning("This node: {0}", sentence);
        Context.Parent.Tell(new EventMessages.Warned(_settings.Node.Name, sentence));
    }

    private void List(AdminMessages.GetSessions query) => Sender.Tell(new AdminMessages.SessionTable(
    [
        .. _services.DataPlane.Sessions(query.Which, MostListed).Select(session => new AdminMessages.SessionRow(
            session.Id,
            session.Client.ToString(),
            session.Frontend,
            session.Backend,
            session.Server,
            Words.Of(session.Phase),
            Math.Round(session.Age.TotalSeconds, 1),
            session.BytesIn,
            session.BytesOut)),
    ]));

    private void Kill(AdminMessages.KillSessions order)
    {
        var killed = _services.DataPlane.KillSessions(order.Which);
        _log.Info("{0} sessions ended by an operator: {1}", killed, order.Which);
        Sender.Tell(new AdminMessages.ChangeResult(killed > 0, killed > 0 ? $"{killed} sessions ended" : "there is no such session on this node"));
    }

    private void ForgetMost()
    {
        _services.DataPlane.ForgetMost();
        Sender.Tell(new AdminMessages.ChangeResult(true, "begun anew"));
    }

    private void Drain(TrafficMessages.DrainSessions drain)
    {
        (_drainAsker, _drainPending, _killed) = (Sender, _handlers.Count, 0);
        foreach (var handler in _handlers.Values)
            handler.Tell(drain);

        Timers.StartPeriodicTimer(nameof(ReadCounters), ReadCounters.Instance, TimeSpan.Zero, DrainReadInterval);
        AnswerIfDrained();
    }

    private void Drained(TrafficMessages.SessionsDrained drained)
    {
        (_drainPending, _killed) = (_drainPending - 1, _killed + drained.Killed);
        AnswerIfDrained();
    }

    private void AnswerIfDrained()
    {
        if (_drainPending == 0)
        {
            _drainAsker?.Tell(new TrafficMessages.SessionsDrained(_killed));
            _drainAsker = null;
        }
    }

    private sealed class WaitedForVerdicts : INodeMessage
    {
        public static readonly WaitedForVerdicts Instance = new();
    }

    private sealed class ReadCounters : INodeMessage
    {
        public static readonly ReadCounters Instance = new();
    }
}
