using System.Collections.Immutable;
using Akka.Actor;
using Akka.Event;
using HaActors.Actors.Barrier;
using HaActors.Actors.Cluster;
using HaActors.Actors.Common;
using HaActors.Actors.Intent;
using HaActors.Actors.Messages;
using HaActors.Actors.Model;
using HaActors.Actors.Traffic.Backends;
using HaActors.Net.Model;
using HaActors.Net.Model.Checks;
using HaActors.Net.Status;
using HaActors.Net.Traffic;
using HaActors.Net.Traffic.Stats;

namespace HaActors.Actors.Traffic;

/// <summary>
/// Owns the backends, their connection handlers and the listeners, and distributes the data plane's counters to all of them. After
/// a reload it replaces the actors of the changed backends, awaits their first checks, and applies the whole configuration. One per node,
/// created by the guardian.
/// </summary>
internal sealed class TrafficSupervisor : ReceiveActor, IWithTimers
{
    // Polls faster while draining, to notice the end of the last session quickly.
    private static readonly TimeSpan DrainReadInterval = TimeSpan.FromMilliseconds(100);

    // Unchanged counters are sent only on every tenth poll. The repeat lets a restarted actor catch up.
    private const int PollsPerResend = 10;

    private static readonly TimeSpan RetryDelay = TimeSpan.FromSeconds(5);

    private readonly ILoggingAdapter _log = Context.GetLogger();
    private readonly ReplyQueue _replies = new(Context.Self);
    private readonly IActorRef _self = Context.Self;
    private readonly TrafficServices _services;
    private readonly NodeTimings _timings;
    private readonly ConfigurationSender _sender;
    private readonly TrafficChildren _children = new(Context);
    private readonly TrafficBarrier _barrier;
    private readonly AwaitedBackends _awaited = new();
    private readonly HashSet<string> _withPrimary = [];            // backends that agree on a database primary with the peers
    private readonly ResourceWarnings _resourceWarnings;
    private readonly Http2Warnings _http2Warnings;
    private readonly Dictionary<string, ImmutableArray<ServerCounters>> _read = [];
    private NodeConfiguration _settings;
    private OverrideTable _overrides;
    private ClusterSnapshot? _snapshot;
    private string? _rejection;
    private bool _isSent;       // the data plane has been given the current settings
    private bool _isClosed;
    private DrainProgress? _drain;
    private Task _refresh = Task.CompletedTask;
    private int _readings;
    private bool? _isStopping;

    public TrafficSupervisor(NodeConfiguration settings, TrafficServices services, NodeTimings timings)
    {
        (_settings, _services, _timings) = (settings, services, timings);
        _overrides = services.Overrides.Last;
        _sender = new ConfigurationSender(services.DataPlane);
        _barrier = new TrafficBarrier(Context, _children, services.DataPlane, () => DistributeCounters(isExtra: true));
        _resourceWarnings = new ResourceWarnings(services.Time);
        _http2Warnings = new Http2Warnings(services.Time);
        var sessions = new SessionCommands(services.DataPlane, _log);
        var flows = new UdpFlowMover(services.DataPlane, Context);

        // A check result may arrive for a backend that a reload has just removed.
        Receive<HealthMessages.ServerChecked>(result => _children.Backends.GetValueOrDefault(result.Backend)?.Tell(result));
        Receive<OverrideTable>(SetOverrides);
        Receive<HealthMessages.AgentStateChanged>(OnAgentStateChanged);
        Receive<HealthMessages.BackendChanged>(OnBackendChanged);
        Receive<HealthMessages.TrafficErrors>(errors => Context.Parent.Tell(errors));
        Receive<HealthMessages.ServerReturned>(returned => Context.Parent.Tell(returned));
        Receive<HealthMessages.HoldServer>(hold => Context.Parent.Tell(hold));
        Receive<FirstCheckTimedOut>(_ => StopAwaitingChecks());
        Receive<TrafficMessages.BackendTraffic>(traffic => Context.Parent.Tell(traffic));
        Receive<TrafficMessages.FrontendWarning>(warning => Context.Parent.Tell(warning));
        Receive<EventMessages.WarningRaised>(warned => Context.Parent.Tell(warned));
        Receive<EventMessages.LockedWriterReplaced>(replaced => Context.Parent.Tell(replaced));
        Receive<TrafficMessages.StopAccepting>(StopAccepting);
        Receive<TrafficMessages.DrainSessions>(Drain);
        Receive<TrafficMessages.SessionsDrained>(drained => UpdateDrain(drain => drain.OnBackendDrained(drained.Killed)));
        Receive<DrainTimedOut>(_ => UpdateDrain(drain => drain with { HasTimedOut = true }));
        Receive<ClusterSnapshot>(OnSnapshot);
        Receive<ReadCounters>(_ => RequestCounters());
        Receive<CountersPushed>(_ => OnCountersPushed());
        Receive<ReplyQueue.Arrived>(_ => OnDataPlaneReply());
        Receive<BarrierStep.SettleTraffic>(step => _barrier.Begin(step.Pass));
        Receive<TrafficMessages.Flush>(_barrier.OnFlushed);
        Receive<AdminMessages.GetSessions>(query => sessions.ListAsync(query).PipeTo(Sender, Self));
        Receive<AdminMessages.KillSessions>(command => sessions.KillAsync(command).PipeTo(Sender, Self));
        Receive<AdminMessages.ResetPeaks>(_ => sessions.ResetPeaksAsync().PipeTo(Sender, Self));
        Receive<ServerMessages.MoveAllUdpFlows>(command => flows.MoveOnAllNodes(command.Move, _snapshot));
        Receive<ServerMessages.MoveUdpFlows>(flows.Move);
        Receive<SettingsChanged>(OnSettingsChanged);
        Receive<ApplyAgain>(_ => Apply());
        Receive<ServerMessages.ServersReplaced>(OnServersReplaced);
        Receive<Terminated>(OnTerminated);
    }

    public ITimerScheduler Timers { get; set; } = null!;

    public static Props Props(NodeConfiguration settings, TrafficServices services, NodeTimings timings) =>
        Akka.Actor.Props.Create(() => new TrafficSupervisor(settings, services, timings));

    protected override SupervisorStrategy SupervisorStrategy() => ChildSupervision.RestartWithLimit();

    protected override void PreStart()
    {
        if (_services is { IsUpgraded: false, DataPlane.Configuration: null } && !_settings.Frontends.IsEmpty)
            Context.Parent.Tell(TrafficMessages.ListenersPending.Instance);
        StartBackends();
        Timers.StartPeriodicTimer(nameof(ReadCounters), ReadCounters.Instance, TimeSpan.Zero, _timings.CountersInterval);
        _services.DataPlane.CountersPushed += NotifyOfCounters;
    }

    protected override void PostStop() => _services.DataPlane.CountersPushed -= NotifyOfCounters;

    private void OnDataPlaneReply()
    {
        _replies.Run();
        _barrier.OnDataPlaneReply();
    }

    private void OnSettingsChanged(SettingsChanged change)
    {
        _settings = change.Next;
        _isSent = false;
        Timers.Cancel(nameof(ApplyAgain));
        // The programs of notify-first run after every reload.
        foreach (var name in change.Backends.Names.Union(_settings.Backends.Where(each => each.Notify.First).Select(each => each.Name)))
        {
            _children.Stop(_children.Backends, name);
            _awaited.Remove(name);
            _withPrimary.Remove(name);
            _read.Remove(name);
        }

        foreach (var backend in change.Backends.Changed)
            _children.Handlers.GetValueOrDefault(backend.Name)?.Tell(new ServerMessages.UpdateServers(backend));
        foreach (var backend in change.Backends.Removed)
            _children.Stop(_children.Handlers, backend.Name);
        foreach (var frontend in change.Frontends.Removed)
        {
            _log.Info("Frontend {0} stops accepting: a reload has removed it", frontend.Name);
            _children.Stop(_children.Listeners, frontend.Name);
        }

        StartBackends();
    }

    private void OnTerminated(Terminated ended)
    {
        _children.OnTerminated(ended);
        StartBackends();
    }

    /// <summary>Starts the missing actors of the backends, once their predecessors have stopped.</summary>
    private void StartBackends()
    {
        if (_children.IsStopping)
            return;
        var isUpgrading = _services is { IsUpgraded: true, DataPlane.Configuration: null };
        var needs = (from frontend in _settings.Frontends
                     let need = isUpgrading ? BackendProgress.Checked : NeedOf(frontend)
                     from backend in frontend.ServedBackends()
                     where !_isClosed
                     select (backend, need)).ToLookup(each => each.backend, each => each.need);
        foreach (var backend in _settings.Backends.Where(backend => !_children.Backends.ContainsKey(backend.Name)))
        {
            _awaited.Add(backend.Name, needs[backend.Name].Append(BackendProgress.HasPool).Max());
            StartBackend(backend, _settings.Revision);
        }

        var timeout = isUpgrading ? _timings.FirstCheckTimeoutAfterUpgrade : _timings.FirstCheckTimeout;
        Timers.StartSingleTimer(nameof(FirstCheckTimedOut), FirstCheckTimedOut.Instance, timeout);
        _barrier.Continue();
        ApplyIfReady();
    }

    // An open port can wait for the first checks. A new one waits only for addresses, which a starting process has done already.
    private BackendProgress NeedOf(FrontendSettings frontend)
    {
        if (_services.DataPlane.Configuration is not { } active)
            return BackendProgress.HasPool;
        var ports = frontend.Binds.Select(bind => bind.Port).ToHashSet();
        var isOpen = active.Frontends.Any(open => open.Name == frontend.Name || open.Binds.Any(bind => ports.Contains(bind.Port)));
        return isOpen ? BackendProgress.Checked : BackendProgress.Resolved;
    }

    private void StartBackend(BackendSettings backend, int revision)
    {
        var name = backend.Name;
        var props = BackendActor.Props(
            backend, _settings.Node, _services, pool => _sender.ReplacePoolAsync(pool with { Revision = revision }));
        _children.Backends[name] = _children.Start(props, $"backend-{name}");
        if (BackendRoles.MayHavePrimary(backend) && _withPrimary.Add(name) && _snapshot is not null)
            _children.Backends[name].Tell(_snapshot);
        if (!_children.Handlers.ContainsKey(name))
        {
            _children.Handlers[name] =
                _children.Start(ConnectionHandlerActor.Props(backend, _services.DataPlane, _services.Time), $"connections-{name}");
        }
    }

    private void OnServersReplaced(ServerMessages.ServersReplaced replaced)
    {
        _settings = replaced.Next;
        foreach (var backend in replaced.Changed)
        {
            _children.Backends.GetValueOrDefault(backend.Name)?.Tell(new ServerMessages.UpdateServers(backend));
            _children.Handlers.GetValueOrDefault(backend.Name)?.Tell(new ServerMessages.UpdateServers(backend));
            _read.Remove(backend.Name);
        }
    }

    private void OnBackendChanged(HealthMessages.BackendChanged changed)
    {
        if (_children.WasStopped(Sender))
            return;
        Context.Parent.Tell(changed);
        _awaited.OnReport(changed);
        ApplyIfReady();
    }

    private void StopAwaitingChecks()
    {
        _awaited.AwaitOnlyPools();
        ApplyIfReady();
    }

    private void ApplyIfReady()
    {
        if (!_isSent && _awaited.IsEmpty && !_children.IsStopping)
            Apply();
    }

    private void Apply()
    {
        _isSent = true;
        var revision = _settings.Revision;
        var names = _settings.Frontends.Select(frontend => frontend.Name).ToList();
        var closed = names.Where(name => _isClosed || _overrides.StateOf("", name) != AdminState.Ready).ToImmutableHashSet();
        foreach (var name in names.Where(name => !_isClosed && !_children.Listeners.ContainsKey(name)))
        {
            var props = ListenerActor.Props(name, _services.DataPlane, _services.Problems, closed.Contains(name));
            _children.Listeners[name] = _children.Start(props, $"listener-{name}");
        }

        var previous = _services.DataPlane.Configuration?.Frontends ?? _settings.Frontends;
        _replies.Add(_sender.ApplyAsync(_settings, closed), result =>
        {
            RecheckNewPorts(previous);
            if (revision == _settings.Revision)
                OnApplied(result, names.Except(closed));
        });
    }

    /// <summary>A server may be a frontend that the same reload adds. Its first check has then found the port closed.</summary>
    private void RecheckNewPorts(ImmutableArray<FrontendSettings> previous)
    {
        var ports = PortsOf(_settings.Frontends).Except(PortsOf(previous)).ToHashSet();
        foreach (var backend in _settings.Backends)
        {
            foreach (var server in backend.Servers.Where(server => ports.Contains(server.Port)))
                Context.Parent.Tell(new HealthMessages.ServerReturned(backend.Name, server.Name));
        }

        static IEnumerable<int> PortsOf(IEnumerable<FrontendSettings> all) => all.SelectMany(each => each.Binds).Select(bind => bind.Port);
    }

    private void OnApplied(ApplyResult result, IEnumerable<string> listening)
    {
        ImmutableArray<string> failures = [.. result.Failures.Values.Order(StringComparer.Ordinal)];
        if (result.Rejection is null)
        {
            _services.Problems.Clear(ProblemKind.BackendOutdated, "");
            foreach (var name in listening)
                _children.Listeners[name].Tell(new ListenerActor.Applied(result.Failures.GetValueOrDefault(name)));
        }
        else
        {
            var text = $"the proxy has not accepted the configuration: {result.Rejection}";
            if (result.Rejection != _rejection)
                _log.Error("This node: {0}", text);
            _services.Problems.Raise(ProblemKind.BackendOutdated, "", text);
            // The guardian undoes a reload. Otherwise these are the accepted settings, and a disk or the worker has failed.
            Timers.StartSingleTimer(nameof(ApplyAgain), new ApplyAgain(), RetryDelay);
            failures = [text];
        }

        _rejection = result.Rejection;
        RequestCounters();
        Context.Parent.Tell(new TrafficMessages.ListenersReady(failures)
        {
            Revision = _settings.Revision,
            IsRejected = result.Rejection is not null,
        });
    }

    /// <summary>Forwards an agent's state to its backend and to the backends whose servers track that server.</summary>
    private void OnAgentStateChanged(HealthMessages.AgentStateChanged message)
    {
        var server = new ServerName(message.Backend, message.Server);
        foreach (var backend in _settings.Backends.Where(each =>
            each.Name == message.Backend || each.Servers.Any(tracker => tracker.Health.Track.Contains(server))))
        {
            _children.Backends.GetValueOrDefault(backend.Name)?.Tell(message);
        }
    }

    private void SetOverrides(OverrideTable overrides)
    {
        _overrides = overrides;
        foreach (var child in _children.Backends.Values.Concat(_children.Listeners.Values))
            child.Tell(overrides);
    }

    private void OnSnapshot(ClusterSnapshot snapshot)
    {
        _snapshot = snapshot;
        var self = _settings.Node.Name;
        // The plan may arrive after the command has replied.
        SetStopping(snapshot.Intent.Drains.Contains(self) || (snapshot.IsStopping(self) && !snapshot.IsPaused(self)));
        foreach (var backend in _withPrimary)
            _children.Backends[backend].Tell(snapshot);
    }

    private void SetStopping(bool isStopping)
    {
        if (isStopping != _isStopping)
            _services.DataPlane.SetStopping(isStopping);
        _isStopping = isStopping;
    }

    private void StopAccepting(TrafficMessages.StopAccepting stop)
    {
        _isClosed = true;
        StopAwaitingChecks();
        foreach (var (frontend, listener) in _children.Listeners)
        {
            // A drain must count the clients after the close, however late the listener runs. The listener reports the result.
            _ = _services.DataPlane.CloseFrontendAsync(frontend);
            listener.Tell(stop);
        }
    }

    // The kernel has no counters for a frontend that has been drained since the process started.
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

    private void DistributeCounters(bool isExtra = false)
    {
        var timestamp = _services.Time.GetTimestamp();
        var counters = _services.DataPlane.Counters;
        var traffic = new TrafficMessages.NodeTraffic(
            counters.Frontends.Sum(frontend => frontend.Sessions),
            counters.Frontends.Sum(frontend => frontend.BytesIn),
            counters.Frontends.Sum(frontend => frontend.BytesOut));
        Context.Parent.Tell(traffic with { IsExtra = isExtra });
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
        Context.Parent.Tell(new TrafficMessages.AllCountersRead(WithUnopenedFrontends(counters)) { IsExtra = isExtra });
        if (!isExtra)
            UpdateDrain(drain => drain with { Clients = counters.Frontends.Sum(frontend => frontend.Sessions) });
        var isForAll = _drain is not null || _readings++ % PollsPerResend == 0;
        foreach (var (backend, handler) in _children.Handlers)
        {
            var servers = backends.GetValueOrDefault(backend)?.Servers ?? [];
            if (!isForAll && _read.TryGetValue(backend, out var before) && servers == before)
                continue;
            _read[backend] = servers;
            handler.Tell(new TrafficMessages.CountersRead(servers, timestamp) { IsExtra = isExtra });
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
        _drain = new DrainProgress(Sender, _children.Handlers.Count);
        foreach (var handler in _children.Handlers.Values)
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

    private sealed record ApplyAgain : INodeMessage;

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
