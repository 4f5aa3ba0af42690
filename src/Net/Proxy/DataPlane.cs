using System.Collections.Concurrent;
using System.Collections.Immutable;
using System.Net;
using HaActors.Net.Certificates;
using HaActors.Net.Model;
using HaActors.Net.Native;
using HaActors.Net.Native.Processes;
using HaActors.Net.Proxy.Backends;
using HaActors.Net.Proxy.Cache;
using HaActors.Net.Proxy.Core;
using HaActors.Net.Proxy.Failures;
using HaActors.Net.Proxy.Frontends;
using HaActors.Net.Proxy.Http;
using HaActors.Net.Proxy.Http2;
using HaActors.Net.Proxy.Http2.FlowControl;
using HaActors.Net.Proxy.Limits;
using HaActors.Net.Proxy.Log;
using HaActors.Net.Proxy.Rules;
using HaActors.Net.Proxy.Stats;
using HaActors.Net.Proxy.Stick;
using HaActors.Net.Proxy.Supervision;
using HaActors.Net.Proxy.Tls;
using HaActors.Net.Proxy.Top;
using HaActors.Net.Proxy.Tracing;

namespace HaActors.Net.Proxy;

/// <summary>
/// The proxy: a set of event loops, each with its own thread, listening sockets, balancer state and counters. This class runs on its
/// callers' threads. It guards its state with a lock that no loop takes, and posts changes to the loops.
/// </summary>
public sealed class DataPlane : IDataPlane
{
    private static readonly TimeSpan ChangeTimeout = TimeSpan.FromSeconds(10);

    // Matches HAProxy's rate, "over last elapsed second" (management.txt, section 9.1).
    private static readonly TimeSpan RateInterval = TimeSpan.FromSeconds(1);

    // Kernel statistics are read less often than the rates, because reading one statistics file takes as long as sampling all rates.
    private static readonly TimeSpan KernelInterval = TimeSpan.FromSeconds(5);

    private readonly Lock _lock = new();
    private readonly EventLoop[] _loops;
    private readonly SessionLimit _sessionLimit = new();
    private readonly ResourceBudget _budget;
    private readonly SortedDictionary<string, SharedFrontend> _frontends = new(StringComparer.Ordinal);
    private readonly SortedDictionary<string, SharedBackend> _backends = new(StringComparer.Ordinal);
    private readonly StickTableRegistry _stick = new();
    private readonly CacheRegistry _caches;
    private readonly ViolationLog _violations = new();
    private readonly Timer _rateTimer;
    private readonly Timer _kernelPollTimer;
    private readonly ListenQueueCounters _kernelBaseline = ListenQueueCounters.Read();
    private volatile ListenQueueCounters _kernel = ListenQueueCounters.None;
    private readonly SessionLog? _log;
    private LoopWatchdog? _watchdog;
    private bool _holdsBinds;
    private bool _disposed;

    /// <param name="loops">The number of traffic threads, 1-64; null for one per processor.</param>
    /// <param name="log">The log for ended sessions, or null. The caller disposes of the log after disposing of the data plane.</param>
    /// <param name="bufferSize">See <see cref="NodeSettings.BufferSize"/>.</param>
    /// <param name="descriptors">The file descriptors shared by clients and the rest of the process; null for the process limit.</param>
    /// <param name="http2MemoryMegabytes">See <see cref="NodeSettings.Http2MemoryMegabytes"/>.</param>
    /// <param name="memory">The memory budget in bytes; null to derive it from the limits of the process.</param>
    /// <exception cref="LinuxException">The process has no descriptors left.</exception>
    public DataPlane(
        int? loops = null,
        SessionLog? log = null,
        int bufferSize = NodeSettings.MinBufferSize,
        int? descriptors = null,
        int http2MemoryMegabytes = NodeSettings.DefaultHttp2MemoryMegabytes,
        long? memory = null)
    {
        _log = log;
        var count = loops ?? Math.Min(Environment.ProcessorCount, 64);
        ArgumentOutOfRangeException.ThrowIfNotEqual(count, Math.Clamp(count, 1, 64), nameof(loops));
        var maxDescriptors = Math.Min(descriptors ?? int.MaxValue, DescriptorLimit.Read());
        _budget = new ResourceBudget(maxDescriptors, count, memory ?? MemoryLimit.Read().Budget);
        Http2Memory = new WindowAllowance((long)http2MemoryMegabytes << 20, _budget);
        var factory = new LoopFactory(_budget, bufferSize, log)
        {
            Windows = Http2Memory,
            Violations = _violations,
            Certificates = Certificates,
            Faults = Faults,
        };
        _caches = factory.Caches;
        _loops = [.. Enumerable.Range(0, count).Select(factory.Create)];
        Certificates.Changed += RefreshCertificates;
        foreach (var loop in _loops)
            loop.Start();
        _rateTimer = new Timer(_ => OnSecond());
        _kernelPollTimer =
            new Timer(_ => _kernel = ListenQueueCounters.Read().Since(_kernelBaseline), null, KernelInterval, KernelInterval);
    }

    public ClientGuard Guard { get; } = new();

    internal WindowAllowance Http2Memory { get; }

    public TicketKeyRing TicketKeys { get; } = new();

    public LiveCertificates Certificates { get; } = new();

    /// <summary>The exceptions that the loops have contained.</summary>
    public FaultQueue Faults { get; } = new();

    internal EventLoop[] Loops => _loops;

    /// <summary>Watches the loops until the data plane is disposed. Call it at most once.</summary>
    public void StartWatchdog(IWatchdogListener listener)
    {
        _watchdog = new LoopWatchdog(_loops, listener);
        _watchdog.Start();
    }

    /// <summary>Charges the kernel's socket buffers to the budget, in place of the previous measurement.</summary>
    public void SetSocketBuffers(long bytes) => _budget.SetSocketBuffers(bytes);

    /// <summary>Reads the state of the budget. It takes no lock, so it works while a loop is hung.</summary>
    public ResourceUsage ReadResources() => new()
    {
        MemoryBudget = _budget.Memory,
        MemoryUsed = _budget.UsedMemory,
        MaxSockets = _budget.MaxSockets,
        Sockets = _budget.Sockets,
        Evictions = _loops.Sum(loop => loop.Frontends.Shedder.Evictions),
        RefusedStreams = _loops.Sum(loop => loop.Frontends.Shedder.RefusedStreams),
        AcceptPauses = _loops.Sum(loop => loop.Frontends.Shedder.AcceptPauses),
        InternalErrors = Faults.Total,
    };

    public void OpenFrontend(FrontendSettings frontend)
    {
        lock (_lock)
        {
            ObjectDisposedException.ThrowIf(_disposed, this);
            _frontends.TryGetValue(frontend.Name, out var known);
            var shared = known ?? new SharedFrontend(frontend.Name, _loops.Length, _sessionLimit);
            // Load TLS before opening anything, so an unusable certificate changes nothing.
            var tls = frontend.Tls is null
                ? null
                : new TlsTerminator(frontend.Name, frontend.Tls, TicketKeys, Certificates, shared.Loops[0].Tls);
            // Built off the loop threads, because compiling hundreds of regular expressions would stall traffic.
            HttpFrontend?[] http = [.. _loops.Select(loop => frontend.Http is null ? null : new HttpFrontend(frontend.Http, loop))];
            ConnectionRules?[] rules = [.. _loops.Select(loop => ConnectionRules.Create(frontend, loop.Rules))];
            var added = OpenMissingBinds(frontend);
            // A reload may give one frontend's port to another frontend. The listening sockets are then moved, so that their accept queues
            // and pending handshakes survive.
            var taken = (from former in _frontends.Values
                         where former != shared
                         from endpoint in former.Binds.Keys.Intersect(frontend.Binds)
                         select (Former: former, Endpoint: endpoint, Sockets: former.Binds[endpoint])).ToList();
            var tables = Guard.UpdateLimits(frontend.Name, frontend.Limits);
            ClientLimits[] limits = [.. _loops.Select(loop => new ClientLimits(Guard, tables, frontend.Http is not null, loop))];
            // There are no rates to sample before the first frontend opens.
            if (_frontends.Count == 0)
                _rateTimer.Change(RateInterval, RateInterval);
            _frontends[frontend.Name] = shared;
            shared.Settings = frontend;

            RunOnEveryLoop((loop, i) =>
            {
                var local = shared.Loops[i];
                local.Apply(frontend, loop, tls, http[i], rules[i], limits[i]);
                foreach (var sockets in added.Values)
                    loop.Frontends.AddListener(local, sockets[i]);
                foreach (var (former, _, sockets) in taken)
                    loop.Frontends.MoveListener(former.Loops[i], local, sockets[i]);
            });
            foreach (var (former, endpoint, sockets) in taken)
            {
                former.Binds.Remove(endpoint);
                shared.Binds[endpoint] = sockets;
            }

            if (!_holdsBinds)
                CloseRemovedBinds(shared);
            foreach (var socket in shared.Binds.Values.SelectMany(sockets => sockets))
                ListenSockets.ApplySettings(socket, frontend);
            foreach ((var endpoint, var sockets) in added)
                shared.Binds[endpoint] = sockets;
            UpdateGuardedPorts();
        }
    }

    /// <summary>
    /// Closes the frontend's listeners. Connections that are already queued are served. The ports are free when the call returns.
    /// </summary>
    public void CloseFrontend(string frontend)
    {
        lock (_lock)
        {
            if (_disposed || !_frontends.TryGetValue(frontend, out var shared))
                return;
            CloseBinds(shared, [.. shared.Binds.Keys]);
            UpdateGuardedPorts();
        }
    }

    public void HoldBinds()
    {
        lock (_lock)
            _holdsBinds = true;
    }

    public void ReleaseBinds()
    {
        lock (_lock)
        {
            if (_disposed || !_holdsBinds)
                return;
            _holdsBinds = false;
            foreach (var shared in _frontends.Values)
                CloseRemovedBinds(shared);
            UpdateGuardedPorts();
        }
    }

    public void ReplacePool(ServerPool pool)
    {
        lock (_lock)
        {
            ObjectDisposedException.ThrowIf(_disposed, this);
            if (!_backends.TryGetValue(pool.Name, out var shared))
                _backends[pool.Name] = shared = new SharedBackend(pool.Name, [.. _loops]);
            shared.PoolWithCertificate = pool.Tls?.Certificate is null ? null : pool;
            if (pool.Tls is { Certificate: { } certificate } tls)
                pool = pool with { Tls = tls with { Certificate = Certificates.Resolve(certificate) } };
            var plan = shared.CreatePlan(pool, _stick.UpdateTable(pool.Name, pool.Balancing.Stick));
            _caches.Configure(pool.Name, pool.Http.Cache);
            // Do not wait for the loops to apply the new pool. It is acceptable that a connection arriving meanwhile uses a server of the
            // previous pool.
            PostToEveryLoop((loop, _) => loop.Backends.Get(pool.Name).ReplacePool(plan));
        }
    }

    public void SetStopping(bool isStopping)
    {
        lock (_lock)
        {
            if (_disposed)
                return;
            foreach (var loop in _loops)
                loop.Post(each => each.Frontends.IsNodeStopping = isStopping);
        }
    }

    public int KillSessions(SessionFilter filter, SessionOutcome outcome = SessionOutcome.Killed)
    {
        lock (_lock)
        {
            var killed = 0;
            if (!_disposed)
                RunOnEveryLoop((loop, _) => Interlocked.Add(ref killed, loop.Frontends.KillSessions(filter, outcome)));
            return killed;
        }
    }

    public ImmutableArray<SessionInfo> ListSessions(SessionFilter filter, int max)
    {
        lock (_lock)
        {
            var found = new ConcurrentBag<SessionInfo>();
            if (!_disposed)
                RunOnEveryLoop((loop, _) => loop.Frontends.ListSessions(filter, max, found));
            return [.. found.OrderBy(session => session.Id).Take(max)];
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

    public int PurgeCache(CachePurge purge) => _caches.Purge(purge);

    public ImmutableArray<FailureCount> TakeFailures()
    {
        lock (_lock)
        {
            if (_disposed || _loops.All(loop => loop.Frontends.Failures.IsEmpty))
                return [];
            FailureRecorder[] recorders = [.. _loops.Select(_ => new FailureRecorder())];
            RunOnEveryLoop((loop, i) => (loop.Frontends.Failures, recorders[i]) = (recorders[i], loop.Frontends.Failures));
            return [.. recorders.SelectMany(recorder => recorder.Read())];
        }
    }

    public TopSample TakeTopSample()
    {
        lock (_lock)
        {
            if (_disposed)
                return TopSample.Empty;
            var samples = _loops.Select(loop => loop.Messages.Top.Take()).ToList();
            foreach (var loop in _loops.Where(loop => loop.Messages.Top.HasRequests))
                loop.Post(each => each.Messages.Top.Publish());
            return new([.. samples.SelectMany(sample => sample.Paths)], [.. samples.SelectMany(sample => sample.Clients)]);
        }
    }

    public ImmutableArray<RouteStep> TraceRoute(RouteQuery query)
    {
        lock (_lock)
        {
            if (_disposed || !_frontends.TryGetValue(query.Frontend, out var shared))
                return [new RouteStep("result", $"The connection is refused, because frontend {query.Frontend} is not open.")];
            // Run the trace as a task, so that an exception reaches the caller instead of stopping the event loop.
            var trace = new Task<ImmutableArray<RouteStep>>(new RouteTracer(_loops[0], shared.Loops[0], query).Trace);
            _loops[0].Post(_ => trace.RunSynchronously(TaskScheduler.Default));
            return trace.WaitAsync(ChangeTimeout).GetAwaiter().GetResult();
        }
    }

    public void ResetPeaks()
    {
        lock (_lock)
        {
            foreach (var shared in _frontends.Values)
                shared.ResetPeaks();
            // Reset on each loop's own thread, because only that loop may write to its counter cells.
            RunOnEveryLoop((_, i) =>
            {
                foreach (var shared in _backends.Values)
                    shared.ResetPeaks(i);
            });
        }
    }

    public DataPlaneCounters ReadCounters()
    {
        lock (_lock)
        {
            return new DataPlaneCounters(
                [.. _frontends.Select(entry => entry.Value.ReadCounters(entry.Key))],
                [.. _backends.Select(entry => entry.Value.ReadCounters(_caches.ReadCounters(entry.Key)))])
            {
                LostLogLines = _log?.Dropped ?? 0,
                Places = _sessionLimit.MaxSessions,
                Descriptors = _budget.Descriptors,
                Kernel = _kernel,
                Memory = MemoryLoad.Read(),
                Resources = ReadResources(),
                Http2Violations = _violations.Read(),
                Pipes = _loops.Sum(loop => loop.Memory.HeldPipes),
            };
        }
    }

    /// <summary>Counts the buffers and pipes that sessions currently hold. Both are 0 when there are no sessions.</summary>
    internal (int Buffers, int Pipes) GetHeldResources()
    {
        (var buffers, var pipes) = (0, 0);
        RunOnEveryLoop((loop, _) =>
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
            _rateTimer.Dispose();
            _kernelPollTimer.Dispose();
            foreach (var loop in _loops)
                loop.Stop();
        }
    }

    private void UpdateGuardedPorts()
    {
        Guard.Ports = [.. _frontends.Values.SelectMany(shared => shared.Binds.Keys).Select(endpoint => endpoint.Port)];
        _budget.Listeners = _loops.Length * _frontends.Values.Sum(each => each.Binds.Count);
        _sessionLimit.MaxSessions = _budget.MaxSessions(_budget.Listeners);
    }

    private void OnSecond()
    {
        SampleRates();
        _caches.Shrink();
    }

    private void SampleRates()
    {
        lock (_lock)
        {
            foreach (var shared in _frontends.Values)
                shared.SampleRates();
            foreach (var shared in _backends.Values)
                shared.SampleRates();
        }
    }

    private Dictionary<IPEndPoint, int[]> OpenMissingBinds(FrontendSettings frontend)
    {
        var opened = new Dictionary<IPEndPoint, int[]>();
        var own = _frontends.Values.SelectMany(each => each.Binds.Keys).ToList();
        try
        {
            foreach (var endpoint in frontend.Binds.Except(own).ToList())
            {
                opened.Add(endpoint, ListenSockets.Open(frontend, endpoint, _loops.Length, own.Any(endpoint.Overlaps)));
                own.Add(endpoint);
            }

            return opened;
        }
        catch (ListenException)
        {
            foreach (var socket in opened.Values.SelectMany(sockets => sockets))
                _ = FileDescriptor.Close(socket);
            throw;
        }
    }

    private void CloseRemovedBinds(SharedFrontend shared) => CloseBinds(shared, [.. shared.Binds.Keys.Except(shared.Settings!.Binds)]);

    private void CloseBinds(SharedFrontend shared, ImmutableArray<IPEndPoint> endpoints)
    {
        if (endpoints.IsEmpty)
            return;
        RunOnEveryLoop((loop, i) =>
        {
            foreach (var endpoint in endpoints)
                loop.Frontends.RemoveListener(shared.Loops[i], shared.Binds[endpoint][i]);
        });
        foreach (var endpoint in endpoints)
            shared.Binds.Remove(endpoint);
    }

    /// <summary>
    /// Runs a change on every loop and waits until all have applied it. This takes one iteration of each loop, a few microseconds.
    /// </summary>
    internal void RunOnEveryLoop(Action<EventLoop, int> change)
    {
        // The countdown is never disposed, because an event loop may still signal it after the wait has timed out.
        var done = new CountdownEvent(_loops.Length);
        Exception? failure = null;
        PostToEveryLoop((loop, i) =>
        {
            try
            {
                change(loop, i);
            }
            catch (Exception error)
            {
                failure = error;
                loop.Contain(error);
            }

            done.Signal();
        });
        if (!done.Wait(ChangeTimeout))
            throw new TimeoutException($"an event loop did not apply a change within {ChangeTimeout.TotalSeconds} s");
        if (failure is not null)
            throw new InvalidOperationException($"an event loop could not apply a change: {failure.Message}", failure);
    }

    /// <summary>Loads renewed certificates for use in new handshakes. Listeners and open connections are not affected.</summary>
    private void RefreshCertificates()
    {
        lock (_lock)
        {
            if (_disposed)
                return;
            foreach (var shared in _frontends.Values)
            {
                if (shared.Settings?.Tls is null || shared.Loops[0].Tls is not { } previous || !previous.IsOutdated())
                    continue;
                var renewed = previous.Renew();
                RunOnEveryLoop((_, i) => shared.Loops[i].Tls = renewed);
            }

            foreach (var pool in _backends.Values.Select(shared => shared.PoolWithCertificate).OfType<ServerPool>())
                ReplacePool(pool);
        }
    }

    private void PostToEveryLoop(Action<EventLoop, int> change)
    {
        for (var i = 0; i < _loops.Length; i++)
        {
            var index = i;
            _loops[i].Post(loop => change(loop, index));
        }
    }
}
