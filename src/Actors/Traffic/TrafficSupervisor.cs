using System.Collections.Immutable;
using Akka.Actor;
using Akka.Event;
using HaActors.Actors.Cluster;
using HaActors.Actors.Common;
using HaActors.Actors.Intent;
using HaActors.Actors.Messages;
using HaActors.Actors.Model;
using HaActors.Actors.Traffic.Backends;
using HaActors.Net.Model;
using HaActors.Net.Model.Checks;
using HaActors.Net.Traffic;
using HaActors.Net.Traffic.Stats;

namespace HaActors.Actors.Traffic;

/// <summary>
/// Owns the backends, their connection handlers and the listeners, and distributes the data plane's counters to all of them. One per
/// node, created by the guardian.
/// </summary>
internal sealed class TrafficSupervisor : ReceiveActor, IWithTimers
{
    // Polls faster while draining, to notice the end of the last session quickly.
    private static readonly TimeSpan DrainReadInterval = TimeSpan.FromMilliseconds(100);

    // Unchanged counters are sent only on every tenth poll. The repeat lets a restarted actor catch up.
    private const int PollsPerResend = 10;

    private readonly ILoggingAdapter _log = Context.GetLogger();
    private readonly ReplyQueue _replies = new(Context.Self);
    private readonly IActorRef _self = Context.Self;
    private readonly TrafficServices _services;
    private readonly NodeTimings _timings;
    private readonly Dictionary<string, IActorRef> _backends = [];
    private readonly Dictionary<string, IActorRef> _handlers = [];
    private readonly Dictionary<string, IActorRef> _listeners = [];
    private readonly BackendChildren _children = new(Context);
    private readonly PendingListeners _pending = new();
    private readonly Dictionary<string, string?> _results = [];
    private readonly HashSet<string> _failedFrontends = [];        // frontends whose current listeners have failed at least once
    private readonly HashSet<string> _withPrimary = [];            // backends that agree on a database primary with the peers
    private readonly ResourceWarnings _resourceWarnings;
    private readonly Http2Warnings _http2Warnings;
    private readonly Dictionary<string, ImmutableArray<ServerCounters>> _read = [];
    private ServiceSettings _settings;
    private DrainProgress? _drain;
    private Task _refresh = Task.CompletedTask;
    private int _readings;
    private bool? _isStopping;

    public TrafficSupervisor(ServiceSettings settings, TrafficServices services, NodeTimings timings)
    {
        (_settings, _services, _timings) = (settings, services, timings);
        _resourceWarnings = new ResourceWarnings(services.Time);
        _http2Warnings = new Http2Warnings(services.Time);
        var sessions = new SessionCommands(services.DataPlane, _log);

        // A check result may arrive for a backend that a reload has just removed.
        Receive<HealthMessages.ServerChecked>(result => _backends.GetValueOrDefault(result.Backend)?.Tell(result));
        Receive<OverrideTable>(SetOverrides);
        Receive<HealthMessages.AgentStateChanged>(OnAgentStateChanged);
        Receive<HealthMessages.BackendChanged>(OnBackendChanged);
        Receive<HealthMessages.TrafficErrors>(errors => Context.Parent.Tell(errors));
        Receive<HealthMessages.ServerReturned>(returned => Context.Parent.Tell(returned));
        Receive<FirstCheckTimedOut>(_ => OnFirstCheckTimedOut());
        Receive<BackendActor.PoolSet>(set => _pending.Release(set.Backend).ForEach(StartListener));
        Receive<TrafficMessages.BackendTraffic>(traffic => Context.Parent.Tell(traffic));
        Receive<TrafficMessages.ListenerResult>(OnListenerResult);
        Receive<TrafficMessages.FrontendWarning>(OnListenerWarning);
        Receive<EventMessages.WarningRaised>(warned => Context.Parent.Tell(warned));
        Receive<TrafficMessages.StopAccepting>(StopAccepting);
        Receive<TrafficMessages.DrainSessions>(Drain);
        Receive<TrafficMessages.SessionsDrained>(drained => UpdateDrain(drain => drain.OnBackendDrained(drained.Killed)));
        Receive<DrainTimedOut>(_ => UpdateDrain(drain => drain with { HasTimedOut = true }));
        Receive<ClusterSnapshot>(OnSnapshot);
        Receive<ReadCounters>(_ => RequestCounters());
        Receive<CountersPushed>(_ => OnCountersPushed());
        Receive<ReplyQueue.Arrived>(_ => _replies.Run());
        Receive<AdminMessages.GetSessions>(query => sessions.ListAsync(query).PipeTo(Sender, Self));
        Receive<AdminMessages.KillSessions>(command => sessions.KillAsync(command).PipeTo(Sender, Self));
        Receive<AdminMessages.ResetPeaks>(_ => sessions.ResetPeaksAsync().PipeTo(Sender, Self));
        Receive<ReloadMessages.StopBackends>(OnStopBackends);
        Receive<ReloadMessages.BackendsReplaced>(OnBackendsReplaced);
        Receive<ServerMessages.ServersReplaced>(OnServersReplaced);
        Receive<Terminated>(_children.OnTerminated);
    }

    public ITimerScheduler Timers { get; set; } = null!;

    public static Props Props(ServiceSettings settings, TrafficServices services, NodeTimings timings) =>
        Akka.Actor.Props.Create(() => new TrafficSupervisor(settings, services, timings));

    protected override SupervisorStrategy SupervisorStrategy() => ChildSupervision.RestartWithLimit();

    protected override void PreStart()
    {
        // The client lists must be applied before any client can connect.
        _services.DataPlane.Guard.ApplyLists(_settings.Clients);
        _services.DataPlane.Limits.RetainFrontends(_settings.Frontends.Select(frontend => frontend.Name));
        StartChildren(_settings.Backends, areAllPortsOpen: _services.IsUpgraded && _settings.Revision == 1);
        _services.DataPlane.CountersPushed += NotifyOfCounters;
    }

    protected override void PostStop() => _services.DataPlane.CountersPushed -= NotifyOfCounters;

    /// <summary>Starts the actors of these backends, and the listeners that are missing.</summary>
    private void StartChildren(IEnumerable<BackendSettings> backends, bool areAllPortsOpen = false)
    {
        var known = _services.DataPlane.KnownBackends.ToHashSet();
        _pending.AwaitsLookups = areAllPortsOpen || known.Count > 0;
        foreach (var backend in backends)
        {
            var name = backend.Name;
            _pending.AddBackend(name);
            if (BackendRoles.MayHavePrimary(backend))
                _withPrimary.Add(name);
            _backends[name] = _children.Start(
                BackendActor.Props(backend, _settings.Node, _services, isNew: !known.Contains(name)), $"backend-{name}", name);
            _handlers[name] =
                _children.Start(ConnectionHandlerActor.Props(backend, _services.DataPlane, _services.Time), $"connections-{name}", name);
        }

        var open = _services.DataPlane.KnownFrontends.ToHashSet();
        var ports = _services.DataPlane.Guard.Ports.Union(_services.DataPlane.Guard.ForwardedPorts);
        if (!areAllPortsOpen && open.Count == 0 && !_settings.Frontends.IsEmpty)
            Context.Parent.Tell(TrafficMessages.ListenersPending.Instance);
        foreach (var frontend in _settings.Frontends.Where(frontend => !_listeners.ContainsKey(frontend.Name)))
        {
            _results.Remove(frontend.Name);
            _failedFrontends.Remove(frontend.Name);
            var isPortOpen = areAllPortsOpen || open.Contains(frontend.Name) || frontend.Binds.Any(bind => ports.Contains(bind.Port));
            if (!_pending.TryHold(frontend, isPortOpen))
                StartListener(frontend);
        }

        NotifyIfListenersReady();
        _readings = 0;
        var timeout = areAllPortsOpen ? _timings.FirstCheckTimeoutAfterUpgrade : _timings.FirstCheckTimeout;
        Timers.StartSingleTimer(nameof(FirstCheckTimedOut), FirstCheckTimedOut.Instance, timeout);
        Timers.StartPeriodicTimer(nameof(ReadCounters), ReadCounters.Instance, TimeSpan.Zero, _timings.CountersInterval);
    }

    private void OnStopBackends(ReloadMessages.StopBackends command)
    {
        foreach (var backend in command.Backends)
        {
            _backends.Remove(backend);
            _withPrimary.Remove(backend);
            _handlers.Remove(backend);
            _read.Remove(backend);
            _pending.RemoveBackend(backend);
        }

        // The revision is committed when the listeners have opened again, and they wait for the pools of their backends.
        // Restarts failed listeners too, so that the reload's reply lists everything that could not be applied.
        var ending = new List<IActorRef>();
        foreach (var frontend in _settings.Frontends.Where(each =>
            command.Backends.Overlaps(each.ServedBackends()) || _failedFrontends.Contains(each.Name)))
        {
            if (_listeners.Remove(frontend.Name, out var listener))
                ending.Add(listener);
        }

        _children.Stop(command.Backends, ending);
    }

    private void OnBackendsReplaced(ReloadMessages.BackendsReplaced replaced)
    {
        _settings = replaced.Next;
        StartChildren(replaced.BackendsToStart);
    }

    private void OnServersReplaced(ServerMessages.ServersReplaced replaced)
    {
        _settings = replaced.Next;
        foreach (var backend in replaced.Changed)
        {
            _backends[backend.Name].Tell(new ServerMessages.UpdateServers(backend));
            _handlers[backend.Name].Tell(new ServerMessages.UpdateServers(backend));
            _read.Remove(backend.Name);
        }
    }

    private void StartListener(FrontendSettings frontend) => _listeners[frontend.Name] = _children.Start(
        ListenerActor.Props(
            frontend, _services.DataPlane, _services.Problems, _services.Overrides.Last.StateOf("", frontend.Name) != AdminState.Ready),
        $"listener-{frontend.Name}",
        frontend.Backend);

    private void OnBackendChanged(HealthMessages.BackendChanged changed)
    {
        Context.Parent.Tell(changed);
        _pending.Release(changed).ForEach(StartListener);
    }

    private void OnFirstCheckTimedOut()
    {
        var awaited = _pending.StopAwaitingChecks(out var released);
        foreach (var backend in awaited)
        {
            if (_backends.TryGetValue(backend, out var actor))
                actor.Tell(BackendActor.SetPoolNow.Instance);
            else
                released.AddRange(_pending.Release(backend));
        }

        released.ForEach(StartListener);
    }

    private void StartWaitingListeners() => _pending.ReleaseAll().ForEach(StartListener);

    /// <summary>Forwards an agent's state to its backend and to the backends whose servers track that server.</summary>
    private void OnAgentStateChanged(HealthMessages.AgentStateChanged message)
    {
        var server = new ServerName(message.Backend, message.Server);
        foreach (var backend in _settings.Backends.Where(each =>
            each.Name == message.Backend || each.Servers.Any(tracker => tracker.Health.Track.Contains(server))))
        {
            _backends.GetValueOrDefault(backend.Name)?.Tell(message);
        }
    }

    private void SetOverrides(OverrideTable overrides)
    {
        foreach (var child in _backends.Values.Concat(_listeners.Values))
            child.Tell(overrides);
    }

    private void OnListenerWarning(TrafficMessages.FrontendWarning message)
    {
        _failedFrontends.Add(message.Frontend);
        Context.Parent.Tell(message);
    }

    private void OnListenerResult(TrafficMessages.ListenerResult result)
    {
        _results[result.Frontend] = result.Failure;
        NotifyIfListenersReady();
    }

    private void NotifyIfListenersReady()
    {
        if (_results.Count == _settings.Frontends.Length)
        {
            Context.Parent.Tell(
                new TrafficMessages.ListenersReady([.. _results.Values.OfType<string>()]) { Revision = _settings.Revision });
        }
    }

    private void OnSnapshot(ClusterSnapshot snapshot)
    {
        var self = _settings.Node.Name;
        SetStopping(snapshot.Drains.Contains(self) || (snapshot.IsStopping(self) && !snapshot.IsPaused(self)));
        foreach (var backend in _withPrimary)
            _backends[backend].Tell(snapshot);
    }

    private void SetStopping(bool isStopping)
    {
        if (isStopping != _isStopping)
            _services.DataPlane.SetStopping(isStopping);
        _isStopping = isStopping;
    }

    private void StopAccepting(TrafficMessages.StopAccepting stop)
    {
        StartWaitingListeners();
        foreach (var listener in _listeners.Values)
            listener.Tell(stop);
    }

    // Adds zero counters for frontends that have been drained since the process started. They were never opened, so the data plane has no
    // counters for them.
    private DataPlaneCounters WithUnopenedFrontends(DataPlaneCounters counters) => counters with
    {
        Frontends = counters.Frontends.AddRange(
            from name in _settings.Frontends.Select(frontend => frontend.Name).Except(counters.Frontends.Select(read => read.Frontend))
            where _services.Overrides.Last.StateOf("", name) != AdminState.Ready
            select new FrontendCounters(name, 0, 0, 0, 0, 0)),
    };

    private void NotifyOfCounters() => _self.Tell(CountersPushed.Instance);

    // A drain trusts only readings that were requested after it began, because an earlier one may lack the latest sessions.
    private void OnCountersPushed()
    {
        if (_drain is not null)
            return;
        Timers.StartPeriodicTimer(nameof(ReadCounters), ReadCounters.Instance, 2 * _timings.CountersInterval, _timings.CountersInterval);
        DistributeCounters();
    }

    /// <summary>Runs during a drain, and while no worker pushes its counters.</summary>
    private void RequestCounters()
    {
        var isDraining = _drain is not null;
        if (_refresh.IsCompleted)
        {
            _refresh = _services.DataPlane.RefreshCountersAsync();
            _replies.Add(_refresh, () =>
            {
                if (isDraining || _drain is null)
                    DistributeCounters();
            });
        }
        else if (!isDraining)
        {
            // The counters of mode kernel and the age of the others still change.
            DistributeCounters();
        }
    }

    private void DistributeCounters()
    {
        var timestamp = _services.Time.GetTimestamp();
        var counters = _services.DataPlane.Counters;
        Context.Parent.Tell(new TrafficMessages.NodeTraffic(
            counters.Frontends.Sum(frontend => frontend.Sessions),
            counters.Frontends.Sum(frontend => frontend.BytesIn),
            counters.Frontends.Sum(frontend => frontend.BytesOut)));
        foreach (var frontend in counters.Frontends)
        {
            foreach (var shortage in _resourceWarnings.GetFrontendWarnings(frontend, counters, timestamp))
                WarnFrontend(frontend.Frontend, shortage);
        }

        foreach (var shortage in _resourceWarnings.GetNodeWarnings(counters, timestamp))
            WarnNode(shortage);
        // HTTP/2 violations are only logged. Any client can cause them, so they are kept out of the event history.
        foreach (var warning in _http2Warnings.GetDueWarnings(counters.Http2Violations, timestamp))
            _log.Warning("{0}", warning);
        var backends = counters.Backends.ToDictionary(backend => backend.Backend);
        Context.Parent.Tell(new TrafficMessages.AllCountersRead(WithUnopenedFrontends(counters)));
        UpdateDrain(drain => drain with { Clients = counters.Frontends.Sum(frontend => frontend.Sessions) });
        var isForAll = _drain is not null || _readings++ % PollsPerResend == 0;
        foreach (var (backend, handler) in _handlers)
        {
            var servers = backends.GetValueOrDefault(backend)?.Servers ?? [];
            if (!isForAll && _read.TryGetValue(backend, out var before) && servers == before)
                continue;
            _read[backend] = servers;
            handler.Tell(new TrafficMessages.CountersRead(servers, timestamp));
        }
    }

    private void WarnFrontend(string frontend, string text)
    {
        _log.Warning("Frontend {0}: {1}", frontend, text);
        Context.Parent.Tell(new TrafficMessages.FrontendWarning(frontend, text));
    }

    private void WarnNode(string text)
    {
        _log.Warning("This node: {0}", text);
        Context.Parent.Tell(new EventMessages.WarningRaised(_settings.Node.Name, text));
    }

    private void Drain(TrafficMessages.DrainSessions drain)
    {
        _drain = new DrainProgress(Sender, _handlers.Count);
        foreach (var handler in _handlers.Values)
            handler.Tell(drain);

        Timers.StartPeriodicTimer(nameof(ReadCounters), ReadCounters.Instance, TimeSpan.Zero, DrainReadInterval);
        Timers.StartSingleTimer(nameof(DrainTimedOut), DrainTimedOut.Instance, drain.Limit);
    }

    private void UpdateDrain(Func<DrainProgress, DrainProgress> update)
    {
        _drain = _drain is null ? null : update(_drain);
        if (_drain is { IsComplete: true })
        {
            _drain.Requester.Tell(new TrafficMessages.SessionsDrained(_drain.Unfinished));
            _drain = null;
        }
    }

    private sealed class CountersPushed : INodeMessage, IDeadLetterSuppression
    {
        public static readonly CountersPushed Instance = new();
    }

    private sealed class DrainTimedOut : INodeMessage
    {
        public static readonly DrainTimedOut Instance = new();
    }

    private sealed class FirstCheckTimedOut : INodeMessage
    {
        public static readonly FirstCheckTimedOut Instance = new();
    }

    private sealed class ReadCounters : INodeMessage
    {
        public static readonly ReadCounters Instance = new();
    }
}
