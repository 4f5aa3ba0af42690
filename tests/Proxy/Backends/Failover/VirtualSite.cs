using System.Globalization;
using System.Net.Sockets;
using System.Text;
using HaActors.Net.Model;
using HaActors.Net.Traffic.Stats;
using HaActors.Tests.Shared;

namespace HaActors.Proxy.Tests.Backends.Failover;

/// <summary>The real proxy between modelled clients and servers s1, s2 …, all in virtual time. Times are milliseconds.</summary>
internal sealed class VirtualSite : IDisposable
{
    private readonly ProxyFixture _proxy;
    private readonly LoopClock _clock;
    private readonly List<(Visit Visit, Socket Socket, long Deadline)> _waiting = [];

    /// <param name="workers">The number of workers of each server.</param>
    public VirtualSite(params int[] workers)
        : this(pool => pool, workers)
    {
    }

    public VirtualSite(Func<ServerPool, ServerPool> configure, params int[] workers)
    {
        var timeout = TimeSpan.FromMinutes(5);
        _proxy = new ProxyFixture(loops: 1, timeouts: new(timeout, timeout, timeout), http: new HttpSettings());
        _clock = new LoopClock(_proxy);
        var listeners = Array.ConvertAll(workers, _ => _proxy.Listen());
        Array.ForEach(listeners, listener => listener.NoDelay = true);
        Servers = [.. workers.Select((count, i) => new VirtualServer($"s{i + 1}", listeners[i], count, Visits))];
        _proxy.Plane.ReplacePool(configure(ProxyFixture.Pool(0, listeners) with
        {
            Balancing = new() { Failover = new(RetriesConnections: true, RepeatsRequests: true) },
            Http = new() { Cookie = new CookieSettings("S") },
        }));
    }

    public VirtualServer[] Servers { get; }

    public List<Visit> Visits { get; } = [];

    public long Suspicions => Servers.Sum(server => _proxy.Server(server.Name).Suspicions);

    public ServerFault? SuspicionOf(string server) => _proxy.Server(server).Suspicion;

    /// <summary>Sends a request per interval, without waiting for responses.</summary>
    public List<Visit> Send(int count, int interval, Func<Visit> create)
    {
        var first = Visits.Count;
        var start = _clock.Now;
        _clock.Advance(count * interval, () =>
        {
            if ((_clock.Now - start) % interval == 0)
                Begin(create());
            Tick();
        });
        return Visits[first..];
    }

    public void Wait(int milliseconds) => _clock.Advance(milliseconds, Tick);

    /// <summary>Returns null if nothing has arrived, and no words after a close. Every message fits in one segment.</summary>
    public static string[]? TryReadWords(Socket socket)
    {
        if (!socket.Poll(0, SelectMode.SelectRead))
            return null;
        Span<byte> buffer = stackalloc byte[1024];
        var length = socket.Receive(buffer, SocketFlags.None, out _);
        return Encoding.ASCII.GetString(buffer[..length]).Split(' ', StringSplitOptions.RemoveEmptyEntries);
    }

    public void Dispose()
    {
        _proxy.Dispose();
        _waiting.ForEach(each => each.Socket.Dispose());
        Array.ForEach(Servers, server => server.Dispose());
    }

    private void Begin(Visit visit)
    {
        var socket = _proxy.Connect();
        var cookie = visit.Home is null ? "" : $"Cookie: S={visit.Home}\r\n";
        socket.SendText($"{visit.Method} /{Visits.Count} HTTP/1.1\r\nHost: a\r\n{cookie}{visit.Fields}\r\n");
        Visits.Add(visit);
        _waiting.Add((visit, socket, _clock.Now + visit.Timeout));
    }

    private void Tick()
    {
        foreach (var server in Servers)
            server.Tick(_clock.Now);
        _waiting.RemoveAll(each =>
        {
            if (each.Visit.EarlyHead is null && TryReadWords(each.Socket) is [_, var status, ..])
                each.Visit.Status = int.Parse(status, CultureInfo.InvariantCulture);
            else if (_clock.Now < each.Deadline)
                return false;
            each.Socket.Abort();
            return true;
        });
    }
}

/// <summary>One request of a <see cref="VirtualSite"/>.</summary>
internal sealed class Visit
{
    public string Method { get; init; } = "GET";

    /// <summary>The server in the client's cookie.</summary>
    public string? Home { get; init; }

    /// <summary>More header lines of the request.</summary>
    public string Fields { get; init; } = "";

    /// <summary>The header lines of a head that is sent before the work. The client then stays until its timeout.</summary>
    public string? EarlyHead { get; init; }

    /// <summary>How long the request occupies a worker.</summary>
    public int Work { get; init; } = 40;

    /// <summary>How long it then waits without a worker, as a long poll does.</summary>
    public int Delay { get; init; }

    /// <summary>When the client gives up.</summary>
    public int Timeout { get; init; } = 10_000;

    /// <summary>The servers that have received it.</summary>
    public List<string> Runs { get; } = [];

    /// <summary>0 without a response.</summary>
    public int Status { get; set; }
}

/// <summary>Runs requests and probes in order of arrival, even if their connection has closed.</summary>
internal sealed class VirtualServer(string name, Socket listener, int workers, List<Visit> visits) : IDisposable
{
    private readonly long[] _freeAt = new long[workers];
    private readonly List<Socket> _idle = [];
    private readonly PriorityQueue<Socket, long> _responses = new();
    private readonly HashSet<Socket> _begun = [];

    public string Name => name;

    public bool IsFrozen { get; set; }

    /// <summary>True to respond only to probes.</summary>
    public bool HangsOnPages { get; set; }

    /// <summary>Any status but 200 is sent at once.</summary>
    public int Status { get; set; } = 200;

    /// <summary>Multiplies the work of each request.</summary>
    public int Slowness { get; set; } = 1;

    public int Probes { get; private set; }

    public void Tick(long now)
    {
        if (IsFrozen)
            return;
        while (listener.Poll(0, SelectMode.SelectRead))
            _idle.Add(listener.Accept());
        _idle.RemoveAll(socket => TryReceive(socket, now));
        while (_responses.TryPeek(out var socket, out var due) && due <= now)
        {
            var rest = _begun.Remove(socket) ? "0\r\n\r\n" : $"HTTP/1.1 {Status} X\r\nContent-Length: 0\r\n\r\n";
            socket.Send(Encoding.ASCII.GetBytes(rest), SocketFlags.None, out _);
            _idle.Add(_responses.Dequeue());
        }
    }

    public void Dispose()
    {
        foreach (var socket in _idle.Concat(_responses.UnorderedItems.Select(each => each.Element)))
            socket.Dispose();
    }

    private bool TryReceive(Socket socket, long now)
    {
        switch (VirtualSite.TryReadWords(socket))
        {
            case null:
                return false;
            case ["HEAD", ..]:
                Probes++;
                _responses.Enqueue(socket, Schedule(new Visit { Work = 0 }, now));
                break;
            case [_, var target, ..]:
                var visit = visits[int.Parse(target[1..], CultureInfo.InvariantCulture)];
                visit.Runs.Add(name);
                if (visit.EarlyHead is { } fields && _begun.Add(socket))
                    socket.SendText($"HTTP/1.1 200 OK\r\n{fields}\r\nTransfer-Encoding: chunked\r\n\r\n");
                _responses.Enqueue(socket, HangsOnPages ? long.MaxValue : Schedule(visit, now));
                break;
            default:
                socket.Dispose();
                break;
        }

        return true;
    }

    private long Schedule(Visit visit, long now)
    {
        if (Status != 200)
            return now;
        Array.Sort(_freeAt);
        _freeAt[0] = Math.Max(_freeAt[0], now) + (visit.Work * Slowness);
        return _freeAt[0] + visit.Delay;
    }
}
