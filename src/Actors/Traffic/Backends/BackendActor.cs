using System.Runtime.CompilerServices;
using Akka.Actor;
using Akka.Event;
using HaActors.Actors.Cluster;
using HaActors.Actors.Common;
using HaActors.Actors.Health;
using HaActors.Actors.Intent;
using HaActors.Actors.Messages;
using HaActors.Actors.Model;
using HaActors.Net.Health;
using HaActors.Net.Model;
using HaActors.Net.Names;

namespace HaActors.Actors.Traffic.Backends;

/// <summary>
/// Tracks the server states of one backend and gives the resulting pool to the data plane. Created by the traffic supervisor, one per
/// backend. The last pool stays active when the actor stops.
/// </summary>
internal sealed class BackendActor : ReceiveActor, IWithTimers
{
    // If only the duration of a health check has changed, the backend's status is published after a delay of at least this long. Publishing
    // scans all servers, so the delay grows with the size of the backend.
    private static readonly TimeSpan MinDurationUpdateDelay = TimeSpan.FromSeconds(5);
    private static readonly TimeSpan DurationUpdateDelayPerServer = TimeSpan.FromSeconds(0.1);

    // The first passing check results of a large backend are collected for this long. Otherwise each result would install a new pool with
    // the few servers known so far, and send a report to every peer.
    private static readonly TimeSpan FirstResultsDelay = TimeSpan.FromMilliseconds(300);

    // How long backup servers are held back while the active servers await their first checks. The wait is needed because a session that
    // begins on a backup server stays there.
    private static readonly TimeSpan BackupWait = TimeSpan.FromSeconds(2);

    private readonly ILoggingAdapter _log = Context.GetLogger();
    private readonly IActorRef _self = Context.Self;
    private readonly NodeSettings _node;
    private readonly TrafficServices _services;
    private readonly Dictionary<string, HostAddress> _addresses = [];
    private readonly ServerTransitionTracker _changes;
    private readonly ServerStateTimes _times;
    private readonly PoolSender _pools;
    private readonly BackendRoles _roles;
    private readonly SessionCloser _closer;
    private readonly FailedServers _failed;
    private readonly BackupGate _backups;
    private readonly Dictionary<string, HealthMessages.ServerChecked> _checks = [];
    private BackendSettings _backend;
    private ServerAdminStates _admin;
    private IDisposable? _names;
    private ServerPool? _pool;
    private ServerPool? _optimisticPool;
    private bool _updatePending;
    private bool _durationUpdatePending;

    /// <param name="latest">
    /// Holds the current backend settings. After a restart the actor reads them from here, because its constructor arguments would be
    /// outdated.
    /// </param>
    public BackendActor(StrongBox<BackendSettings> latest, NodeSettings node, TrafficServices services, Func<ServerPool, Task> sendPool)
    {
        var backend = latest.Value!;
        (_backend, _node, _services) = (backend, node, services);
        (_changes, _admin) =
            (new ServerTransitionTracker(backend, services.HealthStates, services.Time), new ServerAdminStates(backend, services));
        _times = new ServerStateTimes(backend, services.HealthStates, services.Time);
        _pools = new PoolSender(services.DataPlane, sendPool, Self, _log);
        _roles = new BackendRoles(backend.Name, services, _log, message => Context.Parent.Tell(message));
        _closer = new SessionCloser(backend.Name, services.DataPlane, services.Time);
        (_failed, _backups) = (new FailedServers(services), new BackupGate(services));

        Receive<ClusterSnapshot>(OnSnapshot);
        Receive<HealthMessages.ServerChecked>(OnServerChecked);
        Receive<OverrideTable>(SetOverrides);
        Receive<AddressesChanged>(_ => OnAddressesChanged());
        Receive<HealthMessages.AgentStateChanged>(OnAgentStateChanged);
        Receive<ServerMessages.UpdateServers>(update => UpdateServers(latest.Value = update.Backend));
        Receive<ReplyQueue.Arrived>(_ => _pools.OnReply());
        Receive<TrafficMessages.Flush>(Flush);
        Receive<UpdateNow>(_ => Update());
        Receive<PeerWaitEnded>(_ => OnPeerWaitEnded());
    }

    public ITimerScheduler Timers { get; set; } = null!;

    private bool HasOnlySample => _checks.Count == 1 && _checks.Values.Single().IsSample;

    /// <param name="node">This node, for <see cref="BackendSettings.PreferLocal"/>.</param>
    /// <param name="sendPool">Null to send the pools directly to the data plane.</param>
    public static Props Props(
        BackendSettings backend, NodeSettings node, TrafficServices services, Func<ServerPool, Task>? sendPool = null) =>
        // Avoid the lambda overload of Props.Create: Akka would compile its arguments for each of possibly thousands of backends.
        Akka.Actor.Props.Create<BackendActor>(
            new StrongBox<BackendSettings>(backend), node, services, sendPool ?? services.DataPlane.ReplacePoolAsync);

    protected override void PreStart()
    {
        WatchDnsNames();
        foreach (var server in _backend.Servers)
        {
            _addresses[server.Name] = _services.Names.Find(server.Lookup);
            if (_backend.IsChecked(server) && _services.HealthStates.Get(_backend.Name, server) is { } known)
                _checks[server.Name] = known;
        }

        if (_backend.Servers.Any(server => server.Backup))
            Timers.StartSingleTimer(nameof(BackupWait), UpdateNow.Instance, BackupWait);
        if (BackendRoles.MayHavePrimary(_backend))
            Timers.StartSingleTimer(nameof(PeerWaitEnded), new PeerWaitEnded(), BackendRoles.MaxPeerWait);
        if (_backend.Servers.Append(_backend.ServerDefaults).Any(server => _backend.RoleOf(server)?.FallsBackToPrimary == true))
            _services.HealthStates.PrimaryChanged += OnPrimaryChanged;
        Update();
    }

    protected override void PostStop()
    {
        _pools.Stop();
        _names?.Dispose();
        _roles.Dispose();
        _services.HealthStates.PrimaryChanged -= OnPrimaryChanged;
    }

    // Runs on the thread of another backend's actor.
    private void OnPrimaryChanged() => _self.Tell(UpdateNow.Instance);

    private void OnSnapshot(ClusterSnapshot snapshot)
    {
        if (_roles.UpdateVotes(snapshot, _node.Name, _backend))
            ScheduleUpdate();
    }

    private void Flush(TrafficMessages.Flush flush)
    {
        if (_updatePending)
            Update();
        _pools.WhenApplied(() => Context.Parent.Tell(flush));
    }

    private void OnPeerWaitEnded()
    {
        _roles.EndPeerWait();
        ScheduleUpdate();
    }

    private void WatchDnsNames()
    {
        var self = Self;
        using var previous = _names;
        _names = _services.Names.Watch(
            _backend.Servers.Select(server => server.Lookup), _backend.ResolveInterval, () => self.Tell(AddressesChanged.Instance));
    }

    private void UpdateServers(BackendSettings next)
    {
        var (removed, added) = (Except(_backend, next), Except(next, _backend));
        _changes.UpdateServers(next, removed, added);
        (_backend, _admin) = (next, new ServerAdminStates(next, _services));
        WatchDnsNames();
        foreach (var server in removed)
        {
            _addresses.Remove(server.Name);
            _checks.Remove(server.Name);
        }

        foreach (var server in added)
            _addresses[server.Name] = _services.Names.Find(server.Lookup);

        // If all servers in use are replaced at once, the new ones serve before their first check, as at startup.
        if (_pool is not null && added.Count > 0 && _pool.Servers.All(server => !_checks.ContainsKey(server.Name)))
            _pool = _optimisticPool = null;
        ScheduleUpdate();

        static List<ServerSettings> Except(BackendSettings first, BackendSettings second) =>
            [.. first.Servers.ExceptBy(second.Servers.Select(server => server.Identity()), server => server.Identity())];
    }

    private void OnAddressesChanged()
    {
        foreach (var server in _backend.Servers)
        {
            var (before, now) = (_addresses[server.Name], _services.Names.Find(server.Lookup));
            _addresses[server.Name] = now;
            if (before.Address is null && now.Address is not null)
                RecheckIfDown(server);
            if (now.Failure.Length > 0 && before.Failure.Length == 0)
            {
                _log.Warning(
                    "{0}: {1}{2}", _backend.Describe(server), now.Failure, now.Address is null ? "" : $"; {now.Address} stays in use");
            }
            else if (now is { Failure.Length: 0, Address: { } address } && (before.Failure.Length > 0 || !address.Equals(before.Address)))
            {
                _log.Info("{0}: {1} is {2}", _backend.Describe(server), server.Host, now.Address);
            }
        }

        Update();
    }

    private void OnServerChecked(HealthMessages.ServerChecked result)
    {
        // The server may have been removed since.
        if (!_addresses.ContainsKey(result.Server))
            return;

        var before = _checks.GetValueOrDefault(result.Server);
        _checks[result.Server] = result;
        if (before is not null && result == before with { Last = before.Last with { Duration = result.Last.Duration } })
        {
            if (!_durationUpdatePending)
            {
                _durationUpdatePending = true;
                var interval = DurationUpdateDelayPerServer * _backend.Servers.Length;
                Timers.StartSingleTimer(
                    nameof(_durationUpdatePending),
                    UpdateNow.Instance,
                    interval > MinDurationUpdateDelay ? interval : MinDurationUpdateDelay);
            }

            return;
        }

        if (before is null
            && !result.IsSample
            && !InitialCheckPolicy.IsReportedIndividually(result.State, _backend.Servers.Length)
            && _checks.Count < _backend.Servers.Length)
        {
            if (!Timers.IsTimerActive(nameof(FirstResultsDelay)))
                Timers.StartSingleTimer(nameof(FirstResultsDelay), UpdateNow.Instance, FirstResultsDelay);
            return;
        }

        ScheduleUpdate();
    }

    // Schedules one pool update to run after the messages already in the mailbox. Updates are batched because many servers often change
    // together and each update scans all servers.
    private void ScheduleUpdate()
    {
        if (!_updatePending)
        {
            _updatePending = true;
            Self.Tell(UpdateNow.Instance);
        }
    }

    private void Update()
    {
        _updatePending = _durationUpdatePending = false;
        Timers.Cancel(nameof(FirstResultsDelay));
        _roles.Update(_backend, _checks, _admin);
        var changes = _changes.Update(StateOf, _admin.StateOf);
        var candidates = ReserveServers.AdmitServersOfDrainedNodes([.. _backend.Servers.Select(CreateCandidate)], _admin.OwnStateOf);
        candidates = CanaryServers.Admit(candidates, _admin.CanaryRoleOf);
        candidates = _roles.OrderReads(_backend, candidates, _checks);
        HoldFailedServers(candidates);
        var eligible = candidates.ConvertAll(server => _roles.KeepOut(_failed.KeepOut(UncheckedServers.ApplyInitState(server))));
        var awaitsFirstCheck =
            _pool is null && Timers.IsTimerActive(nameof(BackupWait)) && UncheckedServers.IsActiveServerPending(eligible);
        if (_backups.Update(_backend, eligible, LastResultOf) || awaitsFirstCheck)
            eligible.RemoveAll(server => server.Settings.Backup);
        eligible = ReserveServers.ApplyFailOpen(_backend, eligible);
        var usesSlowServers = ReserveServers.NeedsSlowServers(_backend, eligible);
        if (usesSlowServers)
            eligible = ReserveServers.AdmitSlowServers(_backend, eligible);
        var pool = ReserveServers.AddTo(PoolBuilder.Build(_backend, eligible, _node.Address), _backend, eligible);
        if (_roles.RemainingGap is not null)
            pool = pool with { IsPaused = true };
        var starting = _backend.IsDiscoveryPending || candidates.Exists(server => server.State == HealthState.Starting);
        var previous = _pool;
        // While startup has checked only one sample server, that server must not get all the clients.
        if (_pool is null && starting && (pool.Servers.IsEmpty || HasOnlySample))
            UseOptimisticPool(eligible);
        else if (pool != _pool)
            _pools.Send(_backend, _pool = pool);

        // A backend that is configured without servers responds through its rules, so it does not count as failed.
        var failed = pool is { Servers.IsEmpty: true, IsPaused: false } && !starting && _backend.NeedsServers;
        var histories = _services.HealthStates.Backends;
        if (!starting || !pool.Servers.IsEmpty)
            histories[_backend.Name] = ServerHistory.CreateNext(histories.GetValueOrDefault(_backend.Name), !failed, _services.Time);
        var report = new HealthMessages.BackendChanged(_backend.Name, failed, [.. candidates.Select(BuildServerRow)])
        {
            History = histories.GetValueOrDefault(_backend.Name),
            UsesSlowServers = usesSlowServers,
            IsDiscoveryPending = _backend.IsDiscoveryPending,
            IsResolving = _addresses.Values.All(host => host.Address is null) && _addresses.Values.Any(host => host.IsPending),
        };
        _pools.WhenApplied(() => Context.Parent.Tell(report));
        _closer.CloseFormerPrimaries(
            [.. candidates.Where(_roles.EndsSessions).Select(server => server.Settings.Name)], _roles.HasGrace);
        _pools.WhenApplied(() => _closer.CloseServersInMaintenance(candidates));
        _pools.WhenApplied(() => _closer.ResetSilentHosts(candidates, server => IsCheckOverridden(server) ? null : ResultOf(server)?.Last));
        CloseBackupSessions(previous, pool, changes.Where(change => !change.IsFirst).Select(change => change.Server.Name));
        changes.ForEach(change => OnServerStateChanged(change.Server, change.IsUp, change.IsFirst));
        TimeSpan?[] delays =
            [_changes.NextStep, _roles.RemainingWait, _roles.RemainingGap, _closer.RemainingGrace, _failed.NextUpdate, _backups.Remaining];
        if (delays.Min() is { } step)
            Timers.StartSingleTimer(nameof(UpdateNow), UpdateNow.Instance, step);
    }

    private void HoldFailedServers(List<ServerCandidate> candidates)
    {
        _failed.Update(_backend, candidates, LastResultOf);
        foreach (var server in _failed.ToHold)
            Context.Parent.Tell(new HealthMessages.HoldServer(_backend.SharesServersOf ?? _backend.Name, server));
    }

    /// <param name="previous">Null after a reload. Only the servers whose health has changed meanwhile have then returned.</param>
    private void CloseBackupSessions(ServerPool? previous, ServerPool pool, IEnumerable<string> changed)
    {
        if (!_backend.Servers.Any(server => server.Health.ShutdownBackupSessions))
            return;
        var used = pool.Servers.Select(server => server.Name);
        var returned = previous is null ? used.Intersect(changed) : used.Except(previous.Servers.Select(server => server.Name));
        _pools.WhenApplied(() => _closer.OnReturned(pool, returned));
    }

    /// <summary>
    /// Treats unchecked servers as up, because clients can reach a new node before its first check result. Sending a client to an unchecked
    /// server may succeed, whereas rejecting the client is a certain failure.
    /// </summary>
    private void UseOptimisticPool(IEnumerable<ServerCandidate> candidates)
    {
        var assumed = candidates.Select(server =>
            BackendRoles.RoleOf(_backend, server.Settings) is null ? UncheckedServers.AssumeUpAsLastResort(server) : server);
        var pool = PoolBuilder.Build(_backend, assumed, _node.Address);
        if (pool != _optimisticPool)
            _pools.SendUnchecked(_optimisticPool = pool);
    }

    /// <summary>Kills sessions and runs notify programs for a state change, after the pool has been updated.</summary>
    private void OnServerStateChanged(ServerSettings server, bool isUp, bool isFirst)
    {
        // Applies to the first check result too, because the server may have received sessions while it was unchecked.
        var backend = _backend;
        if (!isUp)
            _closer.OnMarkedDown(server);

        if (!isFirst || (backend.Notify.First && backend.IsChecked(server)))
        {
            var result = LastResultOf(server);
            _pools.WhenApplied(() => ServerNotifier.Run(_services.Notify, _node.Name, backend, server, isUp, result));
        }
    }

    private void OnAgentStateChanged(HealthMessages.AgentStateChanged changed)
    {
        _admin.SetAgentState(changed);
        Update();
    }

    /// <summary>Returns the server's effective state after its check, agent, slow start and operator overrides.</summary>
    private ServerCandidate CreateCandidate(ServerSettings server)
    {
        var maxConnections = _changes.ApplySlowStart(server, _admin.MaxConnectionsOf(server));
        return new ServerCandidate(
            maxConnections == server.MaxConnections ? server : server with { MaxConnections = maxConnections },
            StateOf(server),
            _addresses[server.Name].Address,
            _admin.StateOf(server),
            _changes.ApplySlowStart(server, _admin.WeightOf(server)))
        {
            CheckCode = IsCheckOverridden(server) ? null : ResultOf(server)?.Last.Code,
            IsOwnLinkDown = ResultOf(server)?.Last.IsOwnLinkDown == true,
            IsSlow = ResultOf(server)?.Last.Late == LateResponse.Passed && _roles.MayUseWhileSlow(_backend, server),
        };
    }

    private void SetOverrides(OverrideTable overrides)
    {
        foreach (var server in _backend.Servers)
        {
            var (before, now) = (_admin.Overrides.StateOf(_backend.Name, server.Name, server.Disabled),
                overrides.StateOf(_backend.Name, server.Name, server.Disabled));
            if (before != now)
                _log.Info("{0}: {1}, was {2}", _backend.Describe(server), now.ToKeyword(), before.ToKeyword());
            if (before == AdminState.Maint && now != AdminState.Maint)
                RecheckIfDown(server);
        }

        _admin.Overrides = overrides;
        Update();
    }

    private void RecheckIfDown(ServerSettings server)
    {
        if (_checks.GetValueOrDefault(server.Name)?.State.ToStableState() == HealthState.Down)
            Context.Parent.Tell(new HealthMessages.ServerReturned(_backend.Name, server.Name));
    }

    // A server without an address is down regardless of its check. Its state is unknown until the first lookup completes.
    private HealthState StateOf(ServerSettings server) =>
        _addresses[server.Name] is { Address: null } host ? host.IsPending ? HealthState.Starting : HealthState.Down
        : IsCheckOverridden(server) ? HealthState.Down
        : ResultOf(server) is { } result ? result.State
        : _backend.IsChecked(server) ? HealthState.Starting : HealthState.Up;

    private HealthMessages.ServerChecked? ResultOf(ServerSettings server) =>
        _checks.TryGetValue(server.Name, out var result) ? _roles.Apply(result) : null;

    private bool IsCheckOverridden(ServerSettings server) =>
        _addresses[server.Name].Address is null || _admin.AgentDownReason(server) is not null;

    private ProbeResult LastResultOf(ServerSettings server)
    {
        if (_addresses[server.Name] is { Address: null, IsPending: false } host)
            return new ProbeResult(ProbeCode.L4CON, host.Failure, TimeSpan.Zero);
        var last = ResultOf(server)?.Last ?? new ProbeResult(ProbeCode.Unknown, "", TimeSpan.Zero);
        return _admin.AgentDownReason(server) is { } reason ? last with { Detail = $"agent: {reason}" } : last;
    }

    private HealthMessages.BackendServer BuildServerRow(ServerCandidate candidate)
    {
        var server = candidate.Settings;
        var check = ResultOf(server);
        var since = _times.Update(server, candidate.State, IsCheckOverridden(server), check?.Since);
        var last = LastResultOf(server) with { IsHeldBack = candidate.IsHeldBack };
        return new HealthMessages.BackendServer(server.Name, server.Address, candidate.Weight, candidate.State, last, since)
        {
            Admin = candidate.Admin,
            MaxConnections = _admin.MaxConnectionsOf(server),
            History = _changes.HistoryOf(server),
            FailedChecks = check?.Failed ?? 0,
        };
    }

    private sealed class UpdateNow : INodeMessage
    {
        public static readonly UpdateNow Instance = new();
    }

    private sealed class AddressesChanged : INodeMessage
    {
        public static readonly AddressesChanged Instance = new();
    }

    private sealed record PeerWaitEnded : INodeMessage;
}
