using System.Collections.Immutable;
using System.Net;
using HaActors.Host.Lists;
using HaActors.Net.Certificates;
using HaActors.Net.Mailboxes;
using HaActors.Net.Model;
using HaActors.Net.Native;
using HaActors.Net.Steering.Flows;
using HaActors.Net.Traffic;
using HaActors.Net.Traffic.Limits;
using HaActors.Net.Traffic.Stats;
using HaActors.Proxy.Jwt;
using HaActors.Proxy.Matching;
using HaActors.Proxy.Protocol;
using Microsoft.Extensions.Logging;

namespace HaActors.Host.Worker;

/// <summary>
/// The proxy of a node, which runs in a worker process. The node remembers every setting, so that a new worker continues where the last one
/// ended. While there is no worker, changes are only remembered, and queries find nothing.
/// </summary>
public sealed class WorkerProxy : IDataPlane, IListAccess
{
    /// <summary>How many old workers may be finishing their connections before an upgrade is refused.</summary>
    public const int MaxRetiredWorkers = 32;

    // Each worker numbers its sessions from 1.
    private const long SessionsPerWorker = 1_000_000_000_000;

    private readonly ControlThread _control = new();
    private readonly Lock _logLock = new();
    private readonly ProxyLifecycle _proxy;
    private readonly WorkerLimits _limits;
    private long _openSteps;

    /// <summary>Begins to start the first worker. Requests are queued meanwhile.</summary>
    /// <param name="inherited">The result of <see cref="Detach"/> in the program that this one has replaced.</param>
    public WorkerProxy(WorkerOptions options, ILogger logger, ProxyHandoff? inherited = null)
    {
        _proxy = new ProxyLifecycle(_control, options, inherited, logger);
        _limits = new WorkerLimits(_control, () => Current, _proxy.OldLoad, _proxy.Rates);
        _proxy.Quic.Updated += (failures, ports) =>
        {
            Guard.QuicPorts = ports;
            Http3Checked?.Invoke(failures);
        };
    }

    /// <summary>Raised regularly while HTTP/3 is configured, with a text for each frontend that cannot serve it.</summary>
    public event Action<IReadOnlyDictionary<string, string>>? Http3Checked;

    /// <inheritdoc cref="ControlThread.SilenceChanged"/>
    public event Action<int, bool>? SilenceChanged
    {
        add => _control.SilenceChanged += value;
        remove => _control.SilenceChanged -= value;
    }

    /// <summary>Completes when the first worker is ready, or fails with a <see cref="WorkerStartException"/>.</summary>
    public Task<WorkerStarted> Started => _proxy.Started;

    public IProxyWorker Worker => _proxy;

    public IQuicConnections Quic => _proxy.Quic.Connections;

    /// <summary>Raised regularly while there are old workers, and after the last has ended.</summary>
    public event Action<OldWorkers>? OldWorkersChanged
    {
        add => _proxy.OldLoad.Changed += value;
        remove => _proxy.OldLoad.Changed -= value;
    }

    public event Action? CountersPushed
    {
        add => _proxy.Counters.Pushed += value;
        remove => _proxy.Counters.Pushed -= value;
    }

    /// <inheritdoc cref="CounterState.KeysDemanded"/>
    internal event Action<KeySetDemand>? KeysDemanded
    {
        add => _proxy.Counters.KeysDemanded += value;
        remove => _proxy.Counters.KeysDemanded -= value;
    }

    internal WorkerKeySets KeySets => _proxy.KeySets;

    public DataPlaneCounters Counters => _proxy.Counters.Latest;

    public ProxyConfiguration? Configuration => _proxy.Configuration.Exists ? _proxy.Configuration.Active : null;

    public Task Silence => _control.Silence;

    public ClientGuard Guard => _proxy.Shared.Guard;

    public ILimitRegistry Limits => _limits;

    public TicketKeyRing TicketKeys => _proxy.Shared.TicketKeys;

    public LiveCertificates Certificates => _proxy.Shared.Certificates;

    /// <summary>The process ID of the current worker; null while there is none.</summary>
    public int? WorkerId => _control.Run(() => Current?.Id);

    /// <inheritdoc cref="WorkerSet.Ids"/>
    public IReadOnlyList<int> WorkerIds => _proxy.Workers.Ids;

    /// <summary>The process ID of the standby broker; null while there is none.</summary>
    public int? StandbyId => _proxy.Standby.Id;

    /// <summary>The number of old workers that still have connections.</summary>
    public int RetiredWorkers => _control.Run(() => _proxy.Workers.Old.Count);

    /// <summary>Increases before and after a configuration is applied, so it is odd meanwhile. Does not wait for the worker.</summary>
    public long OpenSteps => Volatile.Read(ref _openSteps);

    /// <summary>Set it before the first configuration.</summary>
    internal ListOptions ListOptions { set => _proxy.Lists.Options = value; }

    internal GeoIpState GeoIp => _proxy.GeoIp;

    bool IListAccess.HasChanges => _proxy.Lists.HasChanges;

    private WorkerProcess? Current => _proxy.Workers.Current;

    public Task<ImmutableDictionary<string, string>> ApplyAsync(ProxyConfiguration configuration) => _control.RunAsync(() =>
    {
        ObjectDisposedException.ThrowIf(_proxy.IsDisposed, this);
        Interlocked.Increment(ref _openSteps);
        try
        {
            _proxy.Flags.Watch(_proxy.Configuration.Active, configuration);
            return Apply(configuration);
        }
        finally
        {
            _proxy.Flags.Watch(_proxy.Configuration.Active);
            Interlocked.Increment(ref _openSteps);
        }
    });

    /// <summary>Gives the worker the copies of downloaded lists that have changed. No file is read again.</summary>
    public Task UpdateDownloadsAsync() => _control.RunAsync(() =>
    {
        if (!_proxy.IsDisposed && _proxy.Configuration.HasNewCopies)
            Apply(_proxy.Configuration.Active);
    });

    public Task OpenFrontendAsync(string frontend) => _control.RunAsync(() =>
    {
        ObjectDisposedException.ThrowIf(_proxy.IsDisposed, this);
        _proxy.Configuration.Open(frontend, Current);
        OnListenersChanged();
    });

    public Task CloseFrontendAsync(string frontend) => _control.RunAsync(() =>
    {
        _proxy.Configuration.Close(frontend, Current);
        OnListenersChanged();
    });

    public Task ReplacePoolAsync(ServerPool pool) => _control.RunAsync(() =>
    {
        var previous = _proxy.Configuration.Active;
        _proxy.Configuration.SetServers(pool, Current);
        UpdateOldWorkers(previous, pool.Name);
    });

    public void SetStopping(bool isStopping) => _control.Post(() =>
    {
        _proxy.IsStopping = isStopping;
        Current?.Send(new WorkerRequest.SetStopping(isStopping));
    });

    // A new worker has no connections to these addresses, so they are not replayed.
    public void SetDrainingAddresses(ImmutableArray<IPAddress> addresses) =>
        _control.Post(() => Current?.Send(new WorkerRequest.SetDrainingAddresses(addresses)));

    /// <summary>Sets the destination of the access log; null turns it off.</summary>
    /// <exception cref="IOException">The file cannot be opened. The previous destination stays in use.</exception>
    public void ConfigureLog(AccessLog? target)
    {
        lock (_logLock)
        {
            var file = LogState.OpenFile(target);
            var sent = _control.Run(() => _proxy.Log.UseAsync(target, file, _proxy.Workers.All));
            // A silent old worker gets the file when it continues.
            Task.WhenAny(sent, Silence).Unwrap().GetAwaiter().GetResult();
        }
    }

    /// <summary>Masks the addresses in the reports of keys that are over their limits. Null shows them whole.</summary>
    public void MaskLimitHits(AddressMask? mask) => _limits.Mask = mask;

    /// <summary>Opens the log file again, after it was rotated.</summary>
    /// <inheritdoc cref="ConfigureLog" path="/exception"/>
    public void ReopenLog()
    {
        lock (_logLock)
            ConfigureLog(_proxy.Log.Target);
    }

    public async Task<int> KillSessionsAsync(SessionFilter filter, SessionOutcome outcome = SessionOutcome.Killed)
    {
        var counts = await AskAllAsync(worker => worker.CallOr(0, new WorkerRequest.KillSessions(Translate(filter, worker), outcome)));
        return (int)counts.Sum(count => (long)count);
    }

    public Task CloseIdleStreamsAsync() =>
        AskAllAsync(worker => worker.CallOr(false, new WorkerRequest.CloseIdleStreams()));

    public async Task<int> SetPlacementAsync(PlacementOrder? order)
    {
        var closed = await _control.RunAsync(() => _proxy.Placement.SetAsync(order)).Unwrap();
        // This ends, because only a placement marks deliveries, and the worker ends a marked one within the move and message limits of
        // LmtpLimits. A worker that does not reply counts as 0.
        while (await _control.RunAsync(_proxy.Placement.CountMovedDeliveriesAsync).Unwrap() > 0)
            await Task.Delay(PlacementState.PollInterval);
        return closed;
    }

    public Task<int> CountMisplacedAsync(PlacementOrder order) => _control.RunAsync(() => _proxy.Placement.CountAsync(order)).Unwrap();

    public async Task<ImmutableArray<SessionInfo>> ListSessionsAsync(SessionFilter filter, int max)
    {
        var lists = await AskAllAsync(worker => worker.CallOr([], new WorkerRequest.ListSessions(Translate(filter, worker), max))
            .Select(session => session with { Id = session.Id + (worker.Generation * SessionsPerWorker) }));
        return [.. lists.SelectMany(list => list).OrderBy(session => session.Id).Take(max)];
    }

    public async Task<ImmutableArray<StickEntry>> TakeStickChangesAsync(int max) =>
        _proxy.Configuration.HasStickTables ? await CallAsync([], new WorkerRequest.TakeStickChanges(max)) : [];

    public Task<StickPage> ReadStickEntriesAsync(string? backend, StickCursor from, int max) =>
        CallAsync(new StickPage([], null), new WorkerRequest.ReadStickEntries(backend, from, max));

    public Task<ImmutableArray<StickEntry>> MergeStickEntriesAsync(IReadOnlyCollection<StickEntry> entries)
    {
        ImmutableArray<StickEntry> all = [.. entries];
        return CallAsync(all, new WorkerRequest.MergeStickEntries(all));
    }

    public Task<T> AskAsync<T>(ProxyQuery<T> query) => _control.RunAsync(() =>
    {
        if (Current is not null && query is ProxyQuery.ClearTable clear)
            _proxy.Rates.Clear(clear);
        return Current is null ? query.CreateFallback() : Current.Ask(query);
    });

    Task<T> IListAccess.RunAsync<T>(Func<RuntimeLists, T> job) => _control.RunAsync(() => job(_proxy.Lists));

    // The previous worker keeps its cache if an upgrade fails.
    public Task<int> PurgeCacheAsync(CachePurge purge) =>
        _control.RunAsync(() => (Current ?? _proxy.Workers.FindResumable())?.CallOr(0, new WorkerRequest.PurgeCache(purge)) ?? 0);

    public Task ResetPeaksAsync() => _control.RunAsync(_proxy.Workers.ResetPeaksAsync).Unwrap();

    public Task RefreshCountersAsync() => _control.RunAsync(_proxy.Counters.Refresh);

    public Task PingAsync() => CallAsync(false, new WorkerRequest.Ping());

    public Task<SettleOutcome> SettleAsync() => _control.RunAsync(() =>
    {
        Current?.CallOr(false, new WorkerRequest.Ping());
        _proxy.Counters.Refresh();
        return _proxy.Workers.Old.Count == 0 ? SettleOutcome.Settled : SettleOutcome.MayLag;
    });

    /// <summary>Returns the budget and the internal errors that the worker has pushed since the last call; null without a report.</summary>
    public ProxyHealth? TakeHealth() => _proxy.Counters.TakeHealth();

    /// <summary>
    /// Describes the workers and descriptors for the next program. The workers continue alone, and all other calls wait until
    /// <see cref="Reattach"/> or <see cref="Dispose"/>. So call it right before the process executes that program.
    /// </summary>
    public ProxyHandoff Detach() => _proxy.Detach();

    /// <summary>Continues after <see cref="Detach"/>.</summary>
    public void Reattach() => _proxy.Reattach();

    /// <summary>
    /// Gives the settings to a worker, which then accepts clients. Until this call, a proxy that has inherited workers only remembers its
    /// settings, so an upgrade that fails leaves no trace in the traffic. Call it when the frontends are open.
    /// </summary>
    /// <returns>Null on success, otherwise the reason.</returns>
    public string? TakeOver() => _control.Run(_proxy.TakeOver);

    /// <summary>Makes the workers of the previous program stop accepting. Call it after <see cref="TakeOver"/>.</summary>
    public void RetireInherited() => _control.Run(_proxy.RetireInherited);

    /// <summary>Limits the time that some old workers have for their connections. An earlier limit stays.</summary>
    /// <param name="ids">Process IDs. Those of other processes are ignored.</param>
    /// <returns>The number of old workers among them.</returns>
    public Task<int> LimitOldWorkersAsync(IReadOnlyList<int> ids, TimeSpan time) =>
        _control.RunAsync(() => _proxy.Workers.LimitOld(ids, time));

    /// <summary>Closes the listeners and stops all workers, which resets their sessions.</summary>
    public void Dispose()
    {
        _proxy.Reattach();
        _proxy.Workers.BeginClosing();
        _control.Run(_proxy.Dispose);
        _control.Dispose();
    }

    private static SessionFilter Translate(SessionFilter filter, WorkerProcess worker) =>
        filter with { Id = filter.Id - (worker.Generation * SessionsPerWorker) };

    private Task<T> CallAsync<T>(T fallback, WorkerRequest<T> request) =>
        _control.RunAsync(() => Current is null ? fallback : Current.CallOr(fallback, request));

    private Task<T[]> AskAllAsync<T>(Func<WorkerProcess, T> job) => _control.RunAsync(() => _proxy.Workers.AskAllAsync(job)).Unwrap();

    private ImmutableDictionary<string, string> Apply(ProxyConfiguration next)
    {
        _proxy.ReplaceEndedWorker();
        if (Current is { HasTransparentSockets: false } && next.Pools.Values.FirstOrDefault(one => one.Balancing.SourceClient) is { } pool)
            ReplaceWorkerFor(pool);
        var previous = _proxy.Configuration.Active;
        var failures = GeoIp.Apply(next.Clients.GeoIp, () => _proxy.Configuration.Apply(next, Current));
        _limits.SetSettings(next);
        if (_proxy.Configuration.Exemptions is var clients && !new SettingsComparer().AreEqual(Guard.Lists, clients))
            Guard.ApplyLists(clients);
        foreach (var backend in next.Pools.Keys)
            UpdateOldWorkers(previous, backend);
        _proxy.Placement.CloseUnrouted(next);
        OnListenersChanged();
        return failures;
    }

    private void OnListenersChanged()
    {
        Guard.Ports = _proxy.Listeners.Binds.Ports;
        _proxy.Quic.Update();
    }

    private void UpdateOldWorkers(ProxyConfiguration previous, string backend)
    {
        if (_proxy.Configuration.Active.Pools.TryGetValue(backend, out var pool)
            && KeepAliveChange.Between(previous.Pools.GetValueOrDefault(backend)?.Unresponsive ?? [], pool) is { } change)
        {
            _proxy.Workers.SendToOld(change);
        }
    }

    // A worker cannot regain a capability.
    private void ReplaceWorkerFor(ServerPool pool)
    {
        try
        {
            _proxy.StartWorker(isTransparent: true);
            _proxy.RetireOld();
        }
        catch (WorkerStartException error)
        {
            throw new ListenException($"ha.backends.{pool.Name}.source-client: {error.Message}", Errno.Invalid);
        }
    }
}
