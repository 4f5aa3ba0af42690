using System.Collections.Immutable;
using System.Net;
using HaActors.Net.Certificates;
using HaActors.Net.Model;
using HaActors.Net.Native;
using HaActors.Net.Traffic;
using HaActors.Net.Traffic.Limits;
using HaActors.Net.Traffic.Stats;
using HaActors.Proxy.Protocol;
using Microsoft.Extensions.Logging;

namespace HaActors.Host.Worker;

/// <summary>
/// The proxy of a node, which runs in a worker process. The node remembers every setting, so that a new worker continues where the last one
/// ended. While there is no worker, changes are only remembered, and queries find nothing.
/// </summary>
public sealed class WorkerProxy : IDataPlane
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
    private volatile DataPlaneCounters _lastCounters = new([], []);

    /// <summary>Begins to start the first worker. Calls wait for it.</summary>
    /// <param name="inherited">The result of <see cref="Detach"/> in the program that this one has replaced.</param>
    public WorkerProxy(WorkerOptions options, ILogger logger, ProxyHandoff? inherited = null)
    {
        _proxy = new ProxyLifecycle(_control, options, inherited, logger);
        _limits = new WorkerLimits(_control, () => Current, _proxy.OldLoad);
    }

    /// <inheritdoc cref="ControlThread.SilenceChanged"/>
    public event Action<int, bool>? SilenceChanged
    {
        add => _control.SilenceChanged += value;
        remove => _control.SilenceChanged -= value;
    }

    /// <summary>Completes when the first worker is ready, or fails with a <see cref="WorkerStartException"/>.</summary>
    public Task<WorkerStarted> Started => _proxy.Started;

    public IProxyWorker Worker => _proxy;

    /// <summary>Raised regularly while there are old workers, and after the last has ended.</summary>
    public event Action<OldWorkers>? OldWorkersChanged
    {
        add => _proxy.OldLoad.Changed += value;
        remove => _proxy.OldLoad.Changed -= value;
    }

    public ClientGuard Guard => _proxy.Shared.Guard;

    public ILimitRegistry Limits => _limits;

    public TicketKeyRing TicketKeys => _proxy.Shared.TicketKeys;

    public LiveCertificates Certificates => _proxy.Shared.Certificates;

    /// <summary>The process ID of the current worker; null while there is none.</summary>
    public int? WorkerId => _control.Run(() => Current?.Id);

    /// <summary>The process ID of the standby broker; null while there is none.</summary>
    public int? StandbyId => _proxy.Standby.Id;

    /// <summary>The number of old workers that still have connections.</summary>
    public int RetiredWorkers => _control.Run(() => _proxy.Workers.Old.Count);

    /// <summary>Increases when a frontend begins and ends to open, so it is odd meanwhile. Does not wait for the worker.</summary>
    public long OpenSteps => Volatile.Read(ref _openSteps);

    private WorkerProcess? Current => _proxy.Workers.Current;

    public void OpenFrontend(FrontendSettings frontend) => ChangeFrontends(frontends =>
    {
        ObjectDisposedException.ThrowIf(_proxy.IsDisposed, this);
        Interlocked.Increment(ref _openSteps);
        try
        {
            frontends.OpenFrontend(frontend, Current);
            _limits.SetSettings(frontend);
        }
        finally
        {
            Interlocked.Increment(ref _openSteps);
        }
    });

    public void CloseFrontend(string frontend) => ChangeFrontends(frontends => frontends.CloseFrontend(frontend, Current));

    public void BeginRevision() => ChangeFrontends(frontends =>
    {
        frontends.BeginRevision();
        _proxy.Pools.BeginRevision();
        Current?.Send(new WorkerRequest.BeginRevision());
    });

    public void CommitRevision() => ChangeFrontends(frontends =>
    {
        frontends.CommitRevision();
        _proxy.Pools.CommitRevision();
        Current?.Send(new WorkerRequest.CommitRevision());
    });

    public void ReplacePool(ServerPool pool) => _control.Run(() =>
    {
        if (pool.Balancing.SourceClient && Current is { HasTransparentSockets: false })
            ReplaceWorkerFor(pool);
        var isNew = !_proxy.Pools.Contains(pool.Name);
        _proxy.Pools.Replace(pool, Current);
        if (isNew && pool.Balancing.Stick is not null && Current is not null)
            _proxy.Workers.CopyStickEntries(Current, pool.Name);
    });

    public void SetStopping(bool isStopping) => _control.Run(() =>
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
            _control.Run(() => _proxy.Log.Use(target, file, _proxy.Workers.All));
        }
    }

    /// <summary>Opens the log file again, after it was rotated.</summary>
    /// <inheritdoc cref="ConfigureLog" path="/exception"/>
    public void ReopenLog()
    {
        lock (_logLock)
            ConfigureLog(_proxy.Log.Target);
    }

    public int KillSessions(SessionFilter filter, SessionOutcome outcome = SessionOutcome.Killed) => _control.Run(() =>
        (int)_proxy.Workers.All.Sum(worker => (long)worker.CallOr(0, new WorkerRequest.KillSessions(Translate(filter, worker), outcome))));

    public ImmutableArray<SessionInfo> ListSessions(SessionFilter filter, int max) => _control.Run(() =>
    {
        var sessions = from worker in _proxy.Workers.All
                       from session in worker.CallOr([], new WorkerRequest.ListSessions(Translate(filter, worker), max))
                       select session with { Id = session.Id + (worker.Generation * SessionsPerWorker) };
        return sessions.OrderBy(session => session.Id).Take(max).ToImmutableArray();
    });

    public IReadOnlyList<StickEntry> TakeStickChanges(int max) =>
        _proxy.Pools.HasStickTables ? Call([], new WorkerRequest.TakeStickChanges(max)) : [];

    // An empty page would pass for the end of the tables, so this waits for a silent worker.
    public StickPage ReadStickEntries(string? backend, StickCursor from, int max) => _control.Run(() =>
        Current?.CallOr(new StickPage([], null), new WorkerRequest.ReadStickEntries(backend, from, max)) ?? new StickPage([], null));

    public IReadOnlyList<StickEntry> MergeStickEntries(IReadOnlyCollection<StickEntry> entries)
    {
        ImmutableArray<StickEntry> all = [.. entries];
        return Call(all, new WorkerRequest.MergeStickEntries(all));
    }

    public IReadOnlyList<StickTableInfo> ListStickTables() => Call([], new WorkerRequest.ListStickTables());

    // The previous worker keeps its cache if an upgrade fails.
    public int PurgeCache(CachePurge purge) =>
        _control.Run(() => (Current ?? _proxy.Workers.FindResumable())?.CallOr(0, new WorkerRequest.PurgeCache(purge)) ?? 0);

    public ImmutableArray<FailureCount> TakeFailures() => Call([], new WorkerRequest.TakeFailures());

    public TopSample TakeTopSample() => Call(TopSample.Empty, new WorkerRequest.TakeTopSample());

    public ImmutableArray<RouteStep> TraceRoute(RouteQuery query) => Call(
        [new RouteStep("result", "The worker has not answered. The node's log has the reason.")], new WorkerRequest.TraceRoute(query));

    public void ResetPeaks() => _control.Run(_proxy.Workers.ResetPeaks);

    /// <summary>While a worker is silent, returns the last counters again.</summary>
    public DataPlaneCounters ReadCounters() => _control.Query(() =>
    {
        var counters = _proxy.Workers.ReadCounters();
        HashSet<string> open = [.. _proxy.Frontends.Open, .. _proxy.Workers.InheritedFrontends];
        return _lastCounters = counters with
        {
            Frontends = [.. counters.Frontends.Select(each => each with { IsOpen = open.Contains(each.Frontend) })],
        };
    }, _lastCounters);

    /// <summary>Reads the budget and takes the internal errors of the current worker; null while there is none.</summary>
    public ProxyHealth? ReadHealth() => Call<ProxyHealth>(null!, new WorkerRequest.ReadHealth());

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

    /// <summary>Closes the listeners and stops all workers, which resets their sessions.</summary>
    public void Dispose()
    {
        _proxy.Reattach();
        _control.Run(_proxy.Dispose);
        _control.Dispose();
    }

    private static SessionFilter Translate(SessionFilter filter, WorkerProcess worker) =>
        filter with { Id = filter.Id - (worker.Generation * SessionsPerWorker) };

    private T Call<T>(T fallback, WorkerRequest<T> request) =>
        _control.Query(() => Current is null ? fallback : Current.CallOr(fallback, request), fallback, request.TakenData);

    private void ChangeFrontends(Action<FrontendState> change) => _control.Run(() =>
    {
        change(_proxy.Frontends);
        Guard.Ports = _proxy.Frontends.Ports;
    });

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
