using Akka.Actor;
using Akka.Event;
using HaActors.Actors.Health;
using HaActors.Actors.Messages;
using HaActors.Net.Health;
using HaActors.Net.Model;
using HaActors.Net.Names;
using HaActors.Net.Proxy;

namespace HaActors.Actors.Traffic;

/// <summary>
/// One backend: keeps the state of its servers and gives the data plane the pool that follows from it. Created by the traffic
/// supervisor, one per backend. Stopping it leaves the last pool in force.
/// </summary>
public sealed class BackendActor : ReceiveActor, IWithTimers
{
    // For checks that only took another time than before: an update looks at all servers, so that large backends wait longer for it.
    private static readonly TimeSpan ShortestDurations = TimeSpan.FromSeconds(5);
    private static readonly TimeSpan DurationsPerServer = TimeSpan.FromSeconds(0.1);

    // The first good verdicts on a large backend come one by one. Each update would make a pool of the few that are known, and a report to every peer.
    private static readonly TimeSpan FirstVerdictsWait = TimeSpan.FromMilliseconds(300);

    // A session that begins on a backup stays there, so backups wait this long for the first checks of the active servers.
    private static readonly TimeSpan BackupWait = TimeSpan.FromSeconds(2);

    private readonly ILoggingAdapter _log = Context.GetLogger();
    private readonly BackendSettings _backend;
    private readonly NodeSettings _node;
    private readonly TrafficServices _services;
    private readonly Dictionary<string, HostAddress> _addresses = [];
    private readonly ServerChanges _changes;
    private readonly ServerAdmin _admin;
    private readonly ServerTimes _times;
    private readonly bool _isNew;
    private readonly Dictionary<string, HealthMessages.ServerChecked> _checks = [];
    private IDisposable? _names;
    private ServerPool? _pool;
    private ServerPool? _unjudged;
    private bool _updateWaits;
    private bool _durationsWait;

    public BackendActor(BackendSettings backend, NodeSettings node, TrafficServices services, bool isNew)
    {
        (_backend, _node, _services, _isNew) = (backend, node, services, isNew);
        (_changes, _admin) = (new ServerChanges(backend, services.Verdicts, services.Time), new ServerAdmin(backend, services));
        _times = new ServerTimes(backend, services.Verdicts, services.Time);

        Receive<HealthMessages.ServerChecked>(Checked);
        Receive<OverrideTable>(SetOverrides);
        Receive<AddressesChanged>(_ => TakeAddresses());
        Receive<HealthMessages.AgentSaid>(AgentSaid);
        Receive<UpdateNow>(_ => Update());
    }

    public ITimerScheduler Timers { get; set; } = null!;

    private bool HasOnlySample => _checks.Count == 1 && _checks.Values.Single().IsSample;

    /// <param name="node">This node, for <see cref="BackendSettings.PreferLocal"/>.</param>
    /// <param name="isNew">The data plane has no pool of it from an actor system before this one.</param>
    public static Props Props(BackendSettings backend, NodeSettings node, TrafficServices services, bool isNew = false) =>
        Akka.Actor.Props.Create(() => new BackendActor(backend, node, services, isNew));

    protected override void PreStart()
    {
        var self = Self;
        _names = _services.Names.Follow(_backend.Servers.Select(server => server.Lookup), () => self.Tell(AddressesChanged.Instance));
        foreach (var server in _backend.Servers)
        {
            _addresses[server.Name] = _services.Names.Find(server.Lookup);
            if (_backend.IsChecked(server) && _services.Verdicts.Recall(_backend.Name, server) is { } known)
                _checks[server.Name] = known;
        }

        if (_backend.Servers.Any(server => server.Backup))
            Timers.StartSingleTimer(nameof(BackupWait), UpdateNow.Instance, BackupWait);
        Update();
    }

    protected override void PostStop() => _names?.Dispose();

    private void TakeAddresses()
    {
        foreach (var server in _backend.Servers)
        {
            var (before, now) = (_addresses[server.Name], _services.Names.Find(server.Lookup));
            _addresses[server.Name] = now;
            if (now.Failure.Length > 0 && before.Failure.Length == 0)
                _log.Warning("{0}/{1}: {2}{3}", _backend.Name, server.Name, now.Failure, now.Address is null ? "" : $"; {now.Address} stays in use");
            else if (now is { Failure.Length: 0, Address: { } address } && (before.Failure.Length > 0 || !address.Equals(before.Address)))
                _log.Info("{0}/{1}: {2} is {3}", _backend.Name, server.Name, server.Host, now.Address);
        }

        Update();
    }

    private void Checked(HealthMessages.ServerChecked result)
    {
        var before = _checks.GetValueOrDefault(result.Server);
        _checks[result.Server] = result;
        if (before is not null && result == before with { Last = before.Last with { Duration = result.Last.Duration } })
        {
            if (!_durationsWait)
            {
                _durationsWait = true;
                var interval = DurationsPerServer * _backend.Servers.Length;
                Timers.StartSingleTimer(nameof(_durationsWait), UpdateNow.Instance, interval > ShortestDurations ? interval : ShortestDurations);
            }

            return;
        }

        if (before is null && !result.IsSample && !FirstVerdicts.IsNamed(result.State, _backend.Servers.Length) && _checks.Count < _backend.Servers.Length)
        {
            if (!Timers.IsTimerActive(nameof(FirstVerdictsWait)))
                Timers.StartSingleTimer(nameof(FirstVerdictsWait), UpdateNow.Instance, FirstVerdictsWait);
            return;
        }

        // What else waits in the mailbox is taken along: many servers change together, and each update looks at all of them.
        if (!_updateWaits)
        {
            _updateWaits = true;
            Self.Tell(UpdateNow.Instance);
        }
    }

    private void Update()
    {
        _updateWaits = _durationsWait = false;
        Timers.Cancel(nameof(FirstVerdictsWait));
        var changes = _changes.After(StateOf, _admin.StateOf);
        var candidates = _backend.Servers.Select(Candidate).ToList();
        var eligible = candidates.ConvertAll(UncheckedServers.AsConfigured);
        if (_pool is null && Timers.IsTimerActive(nameof(BackupWait)) && UncheckedServers.AwaitsActive(eligible))
            eligible.RemoveAll(server => server.Settings.Backup);
        var pool = PoolRules.PoolOf(_backend, eligible, _node.Address);
        var starting = candidates.Exists(server => server.State == HealthState.Starting);
        // Until a first verdict nothing is known: the data plane, which outlives the actor system, keeps the pool that it has.
        // Nor does a sample get the clients of all the others.
        var undecided = _pool is null && starting && (pool.Servers.IsEmpty || HasOnlySample);
        if (undecided && _isNew)
            UseUnjudged(eligible);
        if (!undecided && pool != _pool)
        {
            try
            {
                _services.DataPlane.ReplacePool(pool);
                LogUse(pool);
                _pool = pool;
            }
            catch (ListenException e)
            {
                // It was good when the configuration was read; the next change of a server tries again.
                _log.Error("{0}: {1}; its former servers stay in use", _backend.Name, e.Message);
            }
        }

        // One without servers answers by its rules.
        var failed = pool.Servers.IsEmpty && !starting && !_backend.Servers.IsEmpty;
        var histories = _services.Verdicts.Backends;
        if (!starting || !pool.Servers.IsEmpty)
            histories[_backend.Name] = ServerHistory.After(histories.GetValueOrDefault(_backend.Name), !failed, _services.Time);
        Context.Parent.Tell(new HealthMessages.BackendChanged(_backend.Name, failed, [.. candidates.Select(Row)])
        {
            History = histories.GetValueOrDefault(_backend.Name),
        });
        changes.ForEach(change => Follow(change.Server, change.IsUp, change.IsFirst));
        if (_changes.NextStep is { } step)
            Timers.StartSingleTimer(nameof(UpdateNow), UpdateNow.Instance, step);
    }

    /// <summary>
    /// The first clients of a node that has just started come before the first verdict. A server that nobody has judged may work; a refusal never does.
    /// </summary>
    private void UseUnjudged(IEnumerable<ServerCandidate> candidates)
    {
        var pool = PoolRules.PoolOf(_backend, candidates.Select(UncheckedServers.AsLastResort), _node.Address);
        if (pool == _unjudged)
            return;
        try
        {
            _services.DataPlane.ReplacePool(_unjudged = pool);
        }
        catch (ListenException)
        {
            // The first verdict tries again, and says so.
        }
    }

    /// <summary>What a change leads to, once the pool is as it should be.</summary>
    private void Follow(ServerSettings server, bool isUp, bool isFirst)
    {
        // Also after the first check: the server may have received sessions while it was unchecked.
        if (!isUp && server.Health.ShutdownSessions)
            _services.DataPlane.KillSessions(new SessionFilter(Backend: _backend.Name, Server: server.Name), SessionOutcome.ServerDown);

        if (!isFirst || (_backend.Notify.First && _backend.IsChecked(server)))
            ServerPrograms.Run(_services.Notify, _node.Name, _backend, server, isUp, LastOf(server));
    }

    private void AgentSaid(HealthMessages.AgentSaid said)
    {
        _admin.Heard(said);
        Update();
    }

    /// <summary>A server as check, agent, slow start and operators leave it.</summary>
    private ServerCandidate Candidate(ServerSettings server)
    {
        var most = _changes.Grown(server, _admin.MaxConnectionsOf(server));
        return new ServerCandidate(
            most == server.MaxConnections ? server : server with { MaxConnections = most },
            StateOf(server),
            _addresses[server.Name].Address,
            _admin.StateOf(server),
            _changes.Grown(server, _admin.WeightOf(server)));
    }

    // A change of weights alone is no news.
    private void LogUse(ServerPool pool)
    {
        if (_backend.Servers.IsEmpty)
            return;
        if (pool.Servers.IsEmpty && _pool is not { Servers.IsEmpty: true })
            _log.Warning("Backend {0} has no usable server", _backend.Name);
        else if (_pool is null || !_pool.Servers.Select(server => server.Name).SequenceEqual(pool.Servers.Select(server => server.Name)))
            _log.Info("Backend {0} uses {1}", _backend.Name, string.Join(' ', pool.Servers.Select(server => server.Name)));
    }

    private void SetOverrides(OverrideTable overrides)
    {
        foreach (var server in _backend.Servers)
        {
            var (before, now) = (_admin.Overrides.StateOf(_backend.Name, server.Name, server.Disabled), overrides.StateOf(_backend.Name, server.Name, server.Disabled));
            if (before != now)
                _log.Info("{0}/{1}: {2}, was {3}", _backend.Name, server.Name, now.Word(), before.Word());
        }

        _admin.Overrides = overrides;
        Update();
    }

    // Without an address there is nothing to use, whatever a check finds elsewhere; and before the first lookup has ended, nothing is known.
    private HealthState StateOf(ServerSettings server) =>
        _addresses[server.Name] is { Address: null } host ? host.IsAwaited ? HealthState.Starting : HealthState.Down
        : IsOverruled(server) ? HealthState.Down
        : _checks.TryGetValue(server.Name, out var result) ? result.State
        : _backend.IsChecked(server) ? HealthState.Starting : HealthState.Up;

    private bool IsOverruled(ServerSettings server) => _addresses[server.Name].Address is null || _admin.DownBy(server) is not null;

    private ProbeResult LastOf(ServerSettings server)
    {
        if (_addresses[server.Name] is { Address: null, IsAwaited: false } host)
            return new ProbeResult(ProbeCode.L4CON, host.Failure, TimeSpan.Zero);
        var last = _checks.TryGetValue(server.Name, out var result) ? result.Last : new ProbeResult(ProbeCode.Unknown, "", TimeSpan.Zero);
        return _admin.DownBy(server) is { } reason ? last with { Detail = $"agent: {reason}" } : last;
    }

    private HealthMessages.BackendServer Row(ServerCandidate candidate)
    {
        var server = candidate.Settings;
        var check = _checks.GetValueOrDefault(server.Name);
        var since = _times.After(server, candidate.State, IsOverruled(server), check?.Since);
        return new HealthMessages.BackendServer(server.Name, server.Address, candidate.Weight, candidate.State, LastOf(server), since)
        {
            Admin = candidate.Admin,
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
}
