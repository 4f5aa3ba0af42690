using System.Collections.Concurrent;
using System.Collections.Immutable;
using System.Net;
using HaActors.Net.Certificates;
using HaActors.Net.Model;
using HaActors.Net.Native;
using HaActors.Net.Native.Processes;
using HaActors.Net.Traffic;
using HaActors.Net.Traffic.Limits;
using HaActors.Net.Traffic.Stats;
using HaActors.Net.Wire;
using HaActors.Proxy.Backends;
using HaActors.Proxy.Broker;
using HaActors.Proxy.Cache;
using HaActors.Proxy.Core;
using HaActors.Proxy.Failures;
using HaActors.Proxy.Folders;
using HaActors.Proxy.Frontends;
using HaActors.Proxy.Http;
using HaActors.Proxy.Http2;
using HaActors.Proxy.Http2.FlowControl;
using HaActors.Proxy.Jwt;
using HaActors.Proxy.Limits;
using HaActors.Proxy.Listening;
using HaActors.Proxy.Listings;
using HaActors.Proxy.Log;
using HaActors.Proxy.Relay;
using HaActors.Proxy.Rules;
using HaActors.Proxy.Stick;
using HaActors.Proxy.Supervision;

namespace HaActors.Proxy;

/// <summary>
/// The proxy: a set of event loops, each with its own thread, listening sockets, balancer state and counters. This class runs on its
/// callers' threads. It guards its state with a lock that no loop takes, and posts changes to the loops. The node reaches it through
/// <see cref="IDataPlane"/>, which describes the operations.
/// </summary>
public sealed partial class DataPlane : IDisposable
{
    // Matches HAProxy's rate, "over last elapsed second" (management.txt, section 9.1).
    private static readonly TimeSpan RateInterval = TimeSpan.FromSeconds(1);

    // Kernel statistics are read less often than the rates, because reading one statistics file takes as long as sampling all rates.
    private const int SecondsPerKernelReading = 5;

    private readonly Lock _lock = new();
    private readonly LoopGroup _loops;
    private readonly ResourceBudget _budget;
    private readonly FrontendRegistry _frontends;
    private readonly PoolRegistry _pools;
    private readonly StickTableRegistry _stick = new();
    private readonly CacheRegistry _caches;
    private readonly FileCache _files;
    private readonly ListingStore _listings;
    private readonly ViolationLog _violations = new();
    private readonly CpuMeter _cpu = new();
    private readonly ListenQueueCounters _kernelBaseline = ListenQueueCounters.Read();
    private volatile ListenQueueCounters _kernel = ListenQueueCounters.None;
    private volatile ProcessUsage _process = ProcessUsage.Read();
    private readonly SessionLog? _log;
    private PeriodicThread? _upkeep;
    private long _seconds;
    private LoopWatchdog? _watchdog;
    private Compilation? _compiling;
    private long _readings;
    private bool _disposed;

    /// <param name="loops">The number of traffic threads, 1-64; null for one per processor.</param>
    /// <param name="log">The log for ended sessions, or null. The caller disposes of the log after disposing of the data plane.</param>
    /// <param name="bufferSize">See <see cref="NodeSettings.BufferSize"/>.</param>
    /// <param name="descriptors">The file descriptors shared by clients and the rest of the process; null for the process limit.</param>
    /// <param name="http2MemoryMegabytes">See <see cref="NodeSettings.Http2MemoryMegabytes"/>.</param>
    /// <param name="memory">The memory budget in bytes; null to derive it from the limits of the process.</param>
    /// <param name="broker">Opens static files and Unix sockets for a sandboxed process; null to open them directly.</param>
    /// <exception cref="LinuxException">The process has no descriptors left.</exception>
    public DataPlane(
        int? loops = null,
        SessionLog? log = null,
        int bufferSize = NodeSettings.MinBufferSize,
        int? descriptors = null,
        int http2MemoryMegabytes = NodeSettings.DefaultHttp2MemoryMegabytes,
        long? memory = null,
        BrokerClient? broker = null)
    {
        _log = log;
        var count = loops ?? DefaultLoops;
        ArgumentOutOfRangeException.ThrowIfNotEqual(count, Math.Clamp(count, 1, 64), nameof(loops));
        var maxDescriptors = Math.Min(descriptors ?? int.MaxValue, DescriptorLimit.Read());
        _budget = new ResourceBudget(maxDescriptors, count, memory ?? MemoryLimit.Read().Budget);
        Http2Memory = new WindowAllowance((long)http2MemoryMegabytes << 20, _budget);
        var factory = new LoopFactory(_budget, bufferSize, log)
        {
            Windows = Http2Memory,
            Violations = _violations,
            Certificates = Certificates,
            KeySets = KeySets,
            Faults = Faults,
            Broker = broker,
        };
        _caches = factory.Caches;
        Spool = factory.Spool;
        _files = factory.Files;
        _listings = factory.Listings;
        _scripts = factory.Scripts;
        _loops = new LoopGroup([.. Enumerable.Range(0, count).Select(factory.Create)]);
        _pools = new PoolRegistry(_loops, _caches, _stick, Certificates);
        _frontends = new FrontendRegistry(_loops, _budget, Certificates, factory.Limits);
        Certificates.Changed += RefreshCertificates;
        foreach (var loop in Loops)
        {
            loop.Backends.Get = name => _compiling?.Resolve(name, loop) ?? _pools.Find(name)?.Loops[loop.Index] ?? loop.Backends.None;
            loop.Layers.Add(TicketKeys);
            loop.Start();
        }
    }

    /// <summary>One loop per processor, at most 64.</summary>
    public static int DefaultLoops => Math.Min(Environment.ProcessorCount, 64);

    public ClientGuard Guard => _frontends.Guard;

    public LimitRegistry Limits => _frontends.Limits;

    internal ChangedLists Lists => field ??= new ChangedLists(Loops, RunOnEveryLoop);

    internal DownloadedKeys KeySets { get; } = new();

    internal ClientCounters Clients => new(Limits);

    internal WindowAllowance Http2Memory { get; }

    public TicketKeyRing TicketKeys => _frontends.TicketKeys;

    public LiveCertificates Certificates { get; } = new();

    /// <summary>The exceptions that the loops have contained.</summary>
    public FaultQueue Faults { get; } = new();

    internal EventLoop[] Loops => _loops.All;

    /// <inheritdoc cref="LoopGroup.Run"/>
    internal void RunOnEveryLoop(Action<EventLoop, int> change) => _loops.Run(change);

    /// <summary>Watches the loops until the data plane is disposed. Call it at most once.</summary>
    public void StartWatchdog(IWatchdogListener listener)
    {
        _watchdog = new LoopWatchdog(Loops, listener);
        _watchdog.Start();
    }

    /// <summary>Charges the kernel's socket buffers to the budget, in place of the previous measurement.</summary>
    public void SetSocketBuffers(long bytes) => _budget.SetSocketBuffers(bytes);

    /// <summary>Reads the state of the budget. It takes no lock, so it works while a loop is hung.</summary>
    public ResourceUsage ReadResources() => new()
    {
        MemoryBudget = _budget.Memory,
        MemoryUsed = _budget.OwnMemory,
        MaxSockets = _budget.MaxSockets,
        Sockets = _budget.Sockets,
        Evictions = Loops.Sum(loop => loop.Frontends.Shedder.Evictions),
        RefusedStreams = Loops.Sum(loop => loop.Frontends.Shedder.RefusedStreams),
        AcceptPauses = Loops.Sum(loop => loop.Frontends.Shedder.AcceptPauses),
        InternalErrors = Faults.Total,
    };

    internal void ChangeQuic(Action<QuicRegistry> change) => ChangeUnlessDisposed(() => change(_frontends.Quic));

    public ImmutableArray<QuicCount> CountQuicConnections()
    {
        lock (_lock)
            return _disposed ? [] : _frontends.Quic.CountConnections();
    }

    /// <summary>
    /// Compiles a configuration and switches to it. If compiling fails, nothing changes. <see cref="Listen"/> must follow, to close the
    /// endpoints that are gone.
    /// </summary>
    /// <param name="takeBinds">Called once the configuration has compiled. The data plane then owns the sockets.</param>
    internal void Apply(ProxyConfiguration configuration, Func<BindTable, List<Bind>> takeBinds)
    {
        lock (_lock)
        {
            ObjectDisposedException.ThrowIf(_disposed, this);
            var next = _compiling = new Compilation();
            try
            {
                _pools.Compile(configuration.Pools, next, pool => _frontends.AdmitsAlike(configuration, pool.Site, next));
                _frontends.Compile(configuration, next);
            }
            finally
            {
                _compiling = null;
            }

            var binds = takeBinds(_frontends.Binds);
            // There are no rates to sample before the first configuration.
            _upkeep ??= new PeriodicThread("ha-upkeep", RateInterval, OnSecond);
            List<Action<EventLoop>> changes = [];
            _pools.Activate(configuration.Pools, next, changes);
            next.Commits.ForEach(commit => commit());
            _scripts.Activate(configuration.ListScripts());
            _frontends.Switch(binds, changes);
        }
    }

    /// <inheritdoc cref="FrontendRegistry.Listen"/>
    internal void Listen(Func<BindTable, List<Bind>> takeBinds) => ChangeUnlessDisposed(() =>
    {
        _frontends.Listen(takeBinds(_frontends.Binds));
        Prune();
    });

    /// <summary>Replaces the usable servers of a backend. The pool's HTTP and TLS settings are ignored.</summary>
    internal void SetServers(ServerPool pool) => ChangeUnlessDisposed(() => _pools.SetServers(pool));

    /// <summary>Empties the response caches for good. Their counters remain.</summary>
    public void CloseCaches() => _caches.CloseAll();

    /// <summary>Counts the sessions and memory of the node's old workers against the limits, in place of the previous figures.</summary>
    /// <param name="servers">By backend.</param>
    public void SetOldLoad(Dictionary<string, long> frontends, ILookup<string, (string Server, long Sessions)> servers, long memory) =>
        ChangeUnlessDisposed(() =>
        {
            _budget.SetOldWorkerMemory(memory);
            _frontends.SetOldSessions(frontends);
            foreach (var (name, shared) in _pools.Shared)
            {
                if (shared.SetOldSessions(servers[name]) && _pools.Find(name) is { } backend)
                    _loops.Post((_, i) => backend.Loops[i].Slots.DispatchWaiting());
            }
        });

    public void SetStopping(bool isStopping) => ChangeUnlessDisposed(() => _loops.Post((loop, _) =>
    {
        loop.Frontends.IsNodeStopping = isStopping;
        if (!isStopping)
            return;
        loop.Frontends.Idle.OnDrain();
        loop.Layers.Get<HeldSlots>().Kill(new SessionFilter());
    }));

    public void SetDrainingAddresses(ImmutableArray<IPAddress> addresses)
    {
        HashSet<WireAddress> draining = [.. addresses.Select(WireAddress.From)];
        ChangeUnlessDisposed(() => _loops.Post((loop, _) =>
        {
            var hasNew = !draining.IsSubsetOf(loop.Frontends.DrainingAddresses);
            loop.Frontends.DrainingAddresses = draining;
            if (hasNew)
                loop.Frontends.Idle.OnDrain();
        }));
    }

    /// <summary>For an old worker, which receives no more pools.</summary>
    public void WatchUnresponsiveServers(KeepAliveChange change) =>
        ChangeUnlessDisposed(() => _loops.Post((loop, _) => loop.Backends.WatchUnresponsiveServers(change)));

    public int KillSessions(SessionFilter filter, SessionOutcome outcome = SessionOutcome.Killed)
    {
        lock (_lock)
        {
            var killed = 0;
            if (!_disposed)
                _loops.Run((loop, _) => Interlocked.Add(ref killed, KillOn(loop)));
            return killed;
        }

        int KillOn(EventLoop loop) => loop.Frontends.KillSessions(filter, outcome) + loop.Layers.Get<HeldSlots>().Kill(filter);
    }

    /// <summary>Sets or removes bans, and closes the connections that they cover.</summary>
    public void SetBans(params ImmutableArray<NetworkBan> bans) => ChangeUnlessDisposed(() =>
    {
        foreach (var ban in bans)
        {
            if (ban.EndUnixMs == BanTable.Lifted)
                Limits.ClearBanCounts(ban.Network);
            Guard.Bans.Set(ban);
        }

        if (bans.Any(ban => ban.EndUnixMs > BanTable.Lifted))
            _loops.Post((loop, _) => loop.Frontends.Bans.OnBansChanged(Guard));
    });

    public void CloseIdleStreams() => ChangeUnlessDisposed(() => _loops.Run((loop, _) => loop.Frontends.CloseIdleStreams()));

    public ImmutableArray<SessionInfo> ListSessions(SessionFilter filter, int max)
    {
        lock (_lock)
        {
            var found = new ConcurrentBag<SessionInfo>();
            if (!_disposed)
                _loops.Run((loop, _) => ListOn(loop));
            return [.. found.OrderBy(session => session.Id).Take(max)];

            void ListOn(EventLoop loop)
            {
                loop.Frontends.ListSessions(filter, max, found);
                loop.Layers.Get<HeldSlots>().List(filter, max, found);
            }
        }
    }

    public IReadOnlyList<StickEntry> TakeStickChanges(int max)
    {
        lock (_lock)
            return _stick.TakeChanges(max);
    }

    public StickPage ReadStickEntries(string? backend, StickCursor from, int max)
    {
        lock (_lock)
            return _stick.Read(backend, from, max);
    }

    public IReadOnlyList<StickEntry> MergeStickEntries(IReadOnlyCollection<StickEntry> entries)
    {
        lock (_lock)
            return _stick.Merge(entries);
    }

    public IReadOnlyList<StickTableInfo> ListStickTables()
    {
        lock (_lock)
            return _stick.Describe();
    }

    internal bool ClearTable(ProxyQuery.ClearTable query)
    {
        Clients.Clear(query);
        if (query.Backend is not { } backend)
            return true;
        lock (_lock)
        {
            if (query.ClearsAll)
                _stick.Remove(backend, text: null);
            foreach (var key in query.Keys)
                _stick.Remove(backend, key);
            return true;
        }
    }

    internal SpoolSpace Spool { get; }

    public int PurgeCache(CachePurge purge) => _caches.Purge(purge);

    public ImmutableArray<FailureCount> TakeFailures()
    {
        lock (_lock)
        {
            if (_disposed || Loops.All(loop => loop.Frontends.Failures.IsEmpty))
                return [];
            FailureRecorder[] recorders = [.. Loops.Select(_ => new FailureRecorder())];
            _loops.Run((loop, i) => (loop.Frontends.Failures, recorders[i]) = (recorders[i], loop.Frontends.Failures));
            return [.. recorders.SelectMany(recorder => recorder.Read())];
        }
    }

    public TopSample TakeTopSample()
    {
        lock (_lock)
        {
            if (_disposed)
                return TopSample.Empty;
            var samples = Loops.Select(loop => loop.Messages.Top.Take()).ToList();
            foreach (var loop in Loops.Where(loop => loop.Messages.Top.HasRequests))
                loop.Post(each => each.Messages.Top.Publish());
            return new([.. samples.SelectMany(sample => sample.Paths)], [.. samples.SelectMany(sample => sample.Clients)]);
        }
    }

    public void ResetPeaks()
    {
        lock (_lock)
        {
            _frontends.ResetPeaks();
            // Reset on each loop's own thread, because only that loop may write to its counter cells.
            _loops.Run((_, i) =>
            {
                foreach (var shared in _pools.Shared.Values)
                    shared.ResetPeaks(i);
            });
        }
    }

    public DataPlaneCounters ReadCounters()
    {
        lock (_lock)
        {
            return new DataPlaneCounters(
                _frontends.ReadCounters(),
                [.. _pools.Shared.Select(entry => entry.Value.ReadCounters(_caches.ReadCounters(entry.Key)))])
            {
                Sequence = ++_readings,
                LostLogLines = _log?.Dropped ?? 0,
                Places = _frontends.MaxSessions,
                Descriptors = _budget.Descriptors,
                Loops = Loops.Length,
                BusyPercent = _cpu.Percent / Loops.Length,
                IsStopping = Loops[0].Frontends.IsNodeStopping,
                Kernel = _kernel,
                Process = _process,
                Memory = MemoryLoad.Read(),
                Resources = ReadResources(),
                Http2Violations = _violations.Read(),
                OverdueListings = _listings.FindOverdue(),
                Scripts = _scripts.ReadCounters(),
                Pipes = Loops.Sum(loop => loop.Memory.HeldPipes),
            };
        }
    }

    /// <summary>Counts the buffers and pipes that sessions currently hold. Both are 0 when there are no sessions.</summary>
    internal (int Buffers, int Pipes) GetHeldResources()
    {
        (var buffers, var pipes) = (0, 0);
        _loops.Run((loop, _) =>
        {
            Interlocked.Add(ref buffers, loop.Memory.HeldBuffers);
            Interlocked.Add(ref pipes, loop.Memory.HeldPipes);
        });
        return (buffers, pipes);
    }

    /// <summary>
    /// Resets every session and closes every listener. For a graceful shutdown, first close the frontends and wait for their sessions to
    /// end.
    /// </summary>
    public void Dispose()
    {
        lock (_lock)
        {
            if (_disposed)
                return;
            _disposed = true;
            _watchdog?.Dispose();
            _upkeep?.Dispose();
            foreach (var loop in Loops)
                loop.Stop();
        }
    }

    private void ChangeUnlessDisposed(Action change)
    {
        lock (_lock)
        {
            if (!_disposed)
                change();
        }
    }

    private void OnSecond()
    {
        SampleRates();
        _cpu.Sample();
        _caches.Copies.Sweep(Environment.TickCount64);
        _caches.Shrink();
        _files.Sweep(Environment.TickCount64);
        _listings.Sweep(Environment.TickCount64);
        if (++_seconds % SecondsPerKernelReading != 0)
            return;
        _kernel = ListenQueueCounters.Read().Since(_kernelBaseline);
        _process = ProcessUsage.Read();
    }

    private void SampleRates()
    {
        lock (_lock)
        {
            Prune();
            _frontends.SampleRates();
            foreach (var shared in _pools.Shared.Values)
                shared.SampleRates();
        }
    }

    private void Prune()
    {
        _frontends.Prune();
        _pools.Prune();
    }

    private void RefreshCertificates() => ChangeUnlessDisposed(() =>
    {
        _frontends.RefreshCertificates();
        _pools.RefreshCertificates();
    });
}
