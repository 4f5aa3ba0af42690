using System.Collections.Concurrent;
using System.Collections.Immutable;
using System.Net;
using HaActors.Net.Model;
using HaActors.Net.Native;
using HaActors.Net.Proxy.Http;
using HaActors.Net.Proxy.Http.Rules;
using HaActors.Net.Proxy.Http2;
using HaActors.Net.Proxy.Tls;

namespace HaActors.Net.Proxy;

/// <summary>
/// The proxy: some event loops, each with a thread, listening sockets, round robin and counters of its own. This class runs on its callers'
/// threads; it keeps the books under a lock that no loop ever takes, and posts changes to the loops.
/// </summary>
public sealed class DataPlane : IDataPlane
{
    private static readonly TimeSpan ChangeLimit = TimeSpan.FromSeconds(10);

    // As HAProxy's rate, "over last elapsed second" (management.txt, section 9.1).
    private static readonly TimeSpan RateInterval = TimeSpan.FromSeconds(1);

    // A file of the kernel takes as long to read as all rates together.
    private static readonly TimeSpan KernelInterval = TimeSpan.FromSeconds(5);

    private readonly Lock _lock = new();
    private readonly EventLoop[] _loops;
    private readonly SessionLimit _open = new();
    private readonly DescriptorShares _shares;
    private readonly SortedDictionary<string, FrontendBook> _frontends = new(StringComparer.Ordinal);
    private readonly SortedDictionary<string, BackendBook> _backends = new(StringComparer.Ordinal);
    private readonly StickBook _stick = new();
    private readonly ViolationLog _violations = new();
    private readonly Timer _rates;
    private readonly Timer _kernelLooks;
    private readonly KernelCounts _kernelBefore = KernelCounts.Read();
    private volatile KernelCounts _kernel = KernelCounts.None;
    private readonly SessionLog? _log;
    private bool _holdsBinds;
    private bool _disposed;

    /// <param name="loops">Threads that carry traffic, 1-64; null: one per processor.</param>
    /// <param name="log">Where ended sessions are written; null: nowhere. Disposed of by its owner, after the data plane.</param>
    /// <param name="bufferSize">As <see cref="NodeSettings.BufferSize"/>.</param>
    /// <param name="descriptors">That clients and the rest of the process have to share; null: as many as the process may have.</param>
    /// <param name="http2MemoryMegabytes">As <see cref="NodeSettings.Http2MemoryMegabytes"/>.</param>
    /// <exception cref="LinuxException">The process has no descriptors left.</exception>
    public DataPlane(
        int? loops = null,
        SessionLog? log = null,
        int bufferSize = NodeSettings.LeastBufferSize,
        int? descriptors = null,
        int http2MemoryMegabytes = NodeSettings.DefaultHttp2MemoryMegabytes)
    {
        _log = log;
        var count = loops ?? Math.Min(Environment.ProcessorCount, 64);
        ArgumentOutOfRangeException.ThrowIfNotEqual(count, Math.Clamp(count, 1, 64), nameof(loops));
        _shares = new DescriptorShares(descriptors ?? DescriptorLimit.Read(), count);
        _loops = new EventLoop[count];
        Http2Memory = new MemoryBudget((long)http2MemoryMegabytes << 20, count);
        var rates = new RateBook();
        for (var i = 0; i < count; i++)
            _loops[i] = new EventLoop(i, log, _shares, bufferSize, Http2Memory, _violations) { Rates = rates };
        foreach (var loop in _loops)
            loop.Start();
        _rates = new Timer(_ => SampleRates());
        _kernelLooks = new Timer(_ => _kernel = KernelCounts.Read().Since(_kernelBefore), null, KernelInterval, KernelInterval);
    }

    public ClientGuard Guard { get; } = new();

    internal MemoryBudget Http2Memory { get; }

    public TicketKeyRing TicketKeys { get; } = new();

    public void OpenFrontend(FrontendSettings frontend)
    {
        lock (_lock)
        {
            ObjectDisposedException.ThrowIf(_disposed, this);
            _frontends.TryGetValue(frontend.Name, out var known);
            var book = known ?? new FrontendBook(frontend.Name, _loops.Length, _open);
            // Before anything is opened: a certificate that cannot be used leaves all as it was.
            var tls = frontend.Tls is null ? null : new TlsTerminator(frontend.Name, frontend.Tls, TicketKeys);
            // Not on the loops' threads: hundreds of regular expressions would hold up their traffic.
            HttpFrontend?[] http = [.. _loops.Select(loop => frontend.Http is null ? null : new HttpFrontend(frontend.Http, loop))];
            ConnectionRules?[] rules = [.. _loops.Select(loop => ConnectionRules.Of(frontend, loop))];
            var added = OpenMissing(frontend);
            // A reload may give one frontend's port to another. The sockets move with their queues and pending handshakes.
            var taken = (from former in _frontends.Values
                         where former != book
                         from endpoint in former.Binds.Keys.Intersect(frontend.Binds)
                         select (Former: former, Endpoint: endpoint, Sockets: former.Binds[endpoint])).ToList();
            var tables = Guard.Renew(frontend.Name, frontend.Limits);
            ClientLimits[] limits = [.. _loops.Select(loop => new ClientLimits(Guard, tables, frontend.Http is not null, loop))];
            // Nothing has a rate before.
            if (_frontends.Count == 0)
                _rates.Change(RateInterval, RateInterval);
            _frontends[frontend.Name] = book;
            book.Settings = frontend;

            OnEveryLoop((loop, i) =>
            {
                var local = book.Loops[i];
                local.Apply(frontend, loop, tls, http[i], rules[i], limits[i]);
                foreach (var sockets in added.Values)
                    loop.Listen(local, sockets[i]);
                foreach (var (former, _, sockets) in taken)
                    loop.MoveListener(former.Loops[i], local, sockets[i]);
            });
            foreach (var (former, endpoint, sockets) in taken)
            {
                former.Binds.Remove(endpoint);
                book.Binds[endpoint] = sockets;
            }

            if (!_holdsBinds)
                CloseSurplus(book);
            foreach (var socket in book.Binds.Values.SelectMany(sockets => sockets))
                ListenSockets.Adapt(socket, frontend);
            foreach ((var endpoint, var sockets) in added)
                book.Binds[endpoint] = sockets;
            NotePorts();
        }
    }

    /// <summary>As the interface says. Connections that are queued already are served; when it returns, the ports are free.</summary>
    public void CloseFrontend(string frontend)
    {
        lock (_lock)
        {
            if (_disposed || !_frontends.TryGetValue(frontend, out var book))
                return;
            CloseBinds(book, [.. book.Binds.Keys]);
            NotePorts();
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
            foreach (var book in _frontends.Values)
                CloseSurplus(book);
            NotePorts();
        }
    }

    public void ReplacePool(ServerPool pool)
    {
        lock (_lock)
        {
            ObjectDisposedException.ThrowIf(_disposed, this);
            if (!_backends.TryGetValue(pool.Name, out var book))
                _backends[pool.Name] = book = new BackendBook(pool.Name, [.. _loops]);
            var plan = book.Plan(pool, _stick.Renew(pool.Name, pool.Balancing.Stick));
            // No need to wait: a connection that comes in between may still go to a server of the former pool.
            PostToEveryLoop((loop, _) => loop.Backend(pool.Name).Replace(plan));
        }
    }

    public void SetStopping(bool isStopping)
    {
        lock (_lock)
        {
            if (_disposed)
                return;
            foreach (var loop in _loops)
                loop.Post(each => each.IsNodeStopping = isStopping);
        }
    }

    public int KillSessions(SessionFilter which, SessionOutcome outcome = SessionOutcome.Killed)
    {
        lock (_lock)
        {
            var killed = 0;
            if (!_disposed)
                OnEveryLoop((loop, _) => Interlocked.Add(ref killed, loop.Kill(which, outcome)));
            return killed;
        }
    }

    public ImmutableArray<SessionInfo> Sessions(SessionFilter which, int most)
    {
        lock (_lock)
        {
            var found = new ConcurrentBag<SessionInfo>();
            if (!_disposed)
                OnEveryLoop((loop, _) => loop.List(which, most, found));
            return [.. found.OrderBy(session => session.Id).Take(most)];
        }
    }

    public IReadOnlyList<StickEntry> TakeStickChanges(int most)
    {
        lock (_lock)
            return _stick.TakeChanges(most);
    }

    public StickPage ReadStick(string? backend, StickCursor from, int most)
    {
        lock (_lock)
            return _stick.Read(backend, from, most);
    }

    public IReadOnlyList<StickEntry> MergeStick(IReadOnlyCollection<StickEntry> entries)
    {
        lock (_lock)
            return _stick.Merge(entries);
    }

    public IReadOnlyList<StickTableInfo> StickTables()
    {
        lock (_lock)
            return _stick.Describe();
    }

    public void ForgetMost()
    {
        lock (_lock)
        {
            foreach (var book in _frontends.Values)
                book.ForgetMost();
            // The cells belong to the loops.
            OnEveryLoop((_, i) =>
            {
                foreach (var book in _backends.Values)
                    book.ForgetMost(i);
            });
        }
    }

    public DataPlaneCounters Read()
    {
        lock (_lock)
        {
            return new DataPlaneCounters(
                [.. _frontends.Select(entry => entry.Value.Read(entry.Key))],
                [.. _backends.Values.Select(book => book.Read())])
            {
                LostLogLines = _log?.Dropped ?? 0,
                Places = _open.Places,
                Descriptors = _shares.Most,
                Kernel = _kernel,
                Memory = MemoryLoad.Read(),
                Http2Violations = _violations.Read(),
                Pipes = _loops.Sum(loop => loop.Memory.HeldPipes),
            };
        }
    }

    /// <summary>What sessions hold of the loops' memory now: nothing when there are none.</summary>
    internal (int Buffers, int Pipes) Held()
    {
        (var buffers, var pipes) = (0, 0);
        OnEveryLoop((loop, _) =>
        {
            Interlocked.Add(ref buffers, loop.Memory.HeldBuffers + loop.Streams.Memory.HeldBlocks + loop.Streams.Memory.HeldSegments);
            Interlocked.Add(ref pipes, loop.Memory.HeldPipes);
        });
        return (buffers, pipes);
    }

    /// <summary>Resets every session and closes every listener. Close frontends and let sessions end first where that matters.</summary>
    public void Dispose()
    {
        lock (_lock)
        {
            if (_disposed)
                return;
            _disposed = true;
            _rates.Dispose();
            _kernelLooks.Dispose();
            foreach (var loop in _loops)
                loop.Stop();
        }
    }

    private void NotePorts()
    {
        Guard.Ports = [.. _frontends.Values.SelectMany(book => book.Binds.Keys).Select(endpoint => endpoint.Port)];
        _open.Places = _shares.Sessions(listeners: _loops.Length * _frontends.Values.Sum(each => each.Binds.Count));
    }

    private void SampleRates()
    {
        lock (_lock)
        {
            foreach (var book in _frontends.Values)
                book.Sample();
            foreach (var book in _backends.Values)
                book.Sample();
        }
    }

    private Dictionary<IPEndPoint, int[]> OpenMissing(FrontendSettings frontend)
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

    private void CloseSurplus(FrontendBook book) => CloseBinds(book, [.. book.Binds.Keys.Except(book.Settings!.Binds)]);

    private void CloseBinds(FrontendBook book, ImmutableArray<IPEndPoint> endpoints)
    {
        if (endpoints.IsEmpty)
            return;
        OnEveryLoop((loop, i) =>
        {
            foreach (var endpoint in endpoints)
                loop.Unlisten(book.Loops[i], book.Binds[endpoint][i]);
        });
        foreach (var endpoint in endpoints)
            book.Binds.Remove(endpoint);
    }

    /// <summary>Runs a change on every loop and returns when it is in force on all of them: a few microseconds, a turn of each loop.</summary>
    internal void OnEveryLoop(Action<EventLoop, int> change)
    {
        // Not disposed of: a loop that comes too late still signals it.
        var done = new CountdownEvent(_loops.Length);
        PostToEveryLoop((loop, i) =>
        {
            change(loop, i);
            done.Signal();
        });
        if (!done.Wait(ChangeLimit))
            throw new TimeoutException($"a traffic loop did not take a change within {ChangeLimit.TotalSeconds} s");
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
