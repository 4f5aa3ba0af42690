using System.Net;
using System.Net.Sockets;
using System.Text;
using HaActors.Net.Model;
using HaActors.Net.Native;
using HaActors.Net.Traffic.Stats;
using HaActors.Proxy.Tests.Cache;
using HaActors.Tests.Shared;

namespace HaActors.Proxy.Tests.Waiting;

/// <summary>
/// The real proxy with a waiting room, between modelled clients and a server with a fixed number of workers, in virtual time. Like
/// PHP-FPM, the server queues further requests, and finishes those whose connection has closed. Times are in milliseconds. The model runs
/// only during <see cref="Run"/>. Its tests are <see cref="Exclusive"/>: another test's child process would keep closed sockets open until
/// its exec, which takes seconds of virtual time.
/// </summary>
internal sealed class SimulatedSite : IDisposable
{
    private static readonly TimeSpan Hour = TimeSpan.FromHours(1);

    private readonly LoopClock _clock;
    private readonly Epoll _epoll = new(1024);
    private readonly Dictionary<ulong, (Socket Socket, Action<string> Receive)> _readers = [];
    private readonly PriorityQueue<Action, (long Time, long Order)> _events = new();
    private readonly Stack<Socket> _idle = new();
    private readonly HashSet<Socket> _unanswered = [];
    private readonly Queue<(Socket Connection, string Head)> _backlog = new();
    private readonly Socket _listener;
    private readonly byte[] _buffer = new byte[4096];
    private long _order;
    private int _idleWorkers;

    /// <param name="pageTime">The mean time for which a request occupies a worker.</param>
    public SimulatedSite(int workers = 4, int pageTime = 100, int seed = 0, CacheSettings? cache = null)
    {
        Random = new Random(seed);
        PageTime = pageTime;
        _idleWorkers = workers;
        Capacity = workers * 1000.0 / pageTime;
        Proxy = new ProxyFixture(loops: 1, timeouts: new(Hour, Hour, Hour), http: new HttpSettings { KeepAliveTimeout = Hour });
        _listener = Proxy.Listen();
        var route = new RouteSettings(RouteTarget.Servers) { WaitingRoom = new([]), PassScope = "a.test" };
        Pool = ProxyFixture.Pool(workers, _listener) with { Http = new() { Route = route, Cache = cache, Reuse = HttpReuse.Always } };
        Proxy.Plane.ReplacePool(Pool);
        _clock = new LoopClock(Proxy);
    }

    public ProxyFixture Proxy { get; }

    public ServerPool Pool { get; }

    public Random Random { get; }

    public int PageTime { get; }

    /// <summary>Requests per second.</summary>
    public double Capacity { get; }

    public long Now => _clock.Now;

    /// <summary>Like <see cref="PageTime"/>, for the path <c>/slow</c>.</summary>
    public int SlowPageTime { get; init; }

    /// <summary>While it is true, no worker finishes its page.</summary>
    public bool Hangs { get; set; }

    /// <summary>Returns the server's response to a head, or null for the usual page.</summary>
    public Func<string, string?>? Respond { get; set; }

    /// <summary>The most requests that the server has had at once, including those in its own queue.</summary>
    public int MaxOpenRequests { get; private set; }

    /// <summary>The responses to clients that have set a cookie.</summary>
    public int CookiesSet { get; private set; }

    public int ServerStatus { get; set; } = 200;

    /// <summary>The heads that the server has received.</summary>
    public List<string> Received { get; } = [];

    public BackendCounters Counters => Proxy.Plane.ReadCounters().Backends.Single();

    public void Run(long duration) => _clock.Advance(duration, OnTick);

    public void After(long delay, Action action) => _events.Enqueue(action, (Now + delay, _order++));

    /// <summary>Runs an action at random times from now on.</summary>
    /// <param name="rate">Per second.</param>
    public void Repeat(double rate, long duration, Action action)
    {
        for (var at = 0.0; (at -= Math.Log(1 - Random.NextDouble()) * 1000 / rate) < duration;)
            After((long)at, action);
    }

    /// <param name="done">Receives null if the client has given up.</param>
    public void Send(string request, long timeout, Action<Message?> done)
    {
        var socket = _idle.TryPop(out var idle) ? idle : Connect();
        var isDone = false;
        Read(socket, text =>
        {
            isDone = true;
            var parts = text.Split("\r\n\r\n", 2);
            var response = new Message(parts[0], parts[1]);
            CookiesSet += response["Set-Cookie"] is null ? 0 : 1;
            if (response["Connection"] == "close")
                Close(socket);
            else
                Keep(socket);
            done(response);
        });
        socket.SendText(request);
        After(timeout, () =>
        {
            if (isDone)
                return;
            Close(socket);
            done(null);
        });
    }

    /// <summary>Runs the model until a request has its response.</summary>
    public Message Fetch(string request)
    {
        Message? response = null;
        Send(request, timeout: 60_000, result => response = Assert.IsType<Message>(result));
        while (response is null)
            Run(LoopClock.TickMilliseconds);
        return response;
    }

    public void Dispose()
    {
        foreach (var socket in _readers.Values.Select(reader => reader.Socket).Concat(_idle).Concat(_unanswered))
            socket.Dispose();
        _epoll.Dispose();
        Proxy.Dispose();
    }

    private Socket Connect()
    {
        var socket = new Socket(AddressFamily.InterNetwork, SocketType.Stream, ProtocolType.Tcp);
        socket.Connect(IPAddress.Loopback, Proxy.Endpoint.Port);
        return socket;
    }

    private void Read(Socket socket, Action<string> receive)
    {
        _readers[(ulong)socket.Handle] = (socket, receive);
        _epoll.Add((int)socket.Handle, EpollEvents.In, (ulong)socket.Handle);
    }

    private void StopReading(Socket socket)
    {
        _readers.Remove((ulong)socket.Handle);
        _epoll.Remove((int)socket.Handle);
    }

    private void Keep(Socket socket)
    {
        StopReading(socket);
        _idle.Push(socket);
    }

    private void Close(Socket socket)
    {
        StopReading(socket);
        socket.Abort();
    }

    private void OnTick()
    {
        while (_listener.Poll(0, SelectMode.SelectRead))
        {
            var connection = _listener.Accept();
            Read(connection, head => Serve(connection, head));
        }

        var count = _epoll.Wait(0);
        var ready = Enumerable.Range(0, count).Select(i => _readers[_epoll.TokenAt(i)]).ToList();
        foreach (var (socket, receive) in ready)
            receive(Encoding.Latin1.GetString(_buffer, 0, socket.Receive(_buffer, SocketFlags.None, out _)));
        while (_events.TryPeek(out _, out var due) && due.Time <= Now)
            _events.Dequeue()();
    }

    private void Serve(Socket connection, string head)
    {
        if (head.Length == 0 && _unanswered.Contains(connection))
        {
            StopReading(connection);
        }
        else if (head.Length == 0)
        {
            Close(connection);
        }
        else
        {
            Received.Add(head);
            _unanswered.Add(connection);
            _backlog.Enqueue((connection, head));
            MaxOpenRequests = Math.Max(MaxOpenRequests, _unanswered.Count);
            StartWork();
        }
    }

    private void StartWork()
    {
        if (_idleWorkers == 0 || !_backlog.TryDequeue(out var request))
            return;
        _idleWorkers--;
        var mean = request.Head.StartsWith("GET /slow", StringComparison.Ordinal) ? SlowPageTime : PageTime;
        // The request has taken a tick to arrive, and the response is sent at a tick.
        var duration = (mean * (0.7 + (0.6 * Random.NextDouble()))) - (1.5 * LoopClock.TickMilliseconds);
        After((long)duration, () => FinishWork(request.Connection, request.Head));
    }

    private void FinishWork(Socket connection, string head)
    {
        if (Hangs)
        {
            After(LoopClock.TickMilliseconds, () => FinishWork(connection, head));
            return;
        }

        var lifetime = head.StartsWith("GET /cached", StringComparison.Ordinal) ? "max-age=30" : "private";
        var response = Respond?.Invoke(head) ?? CacheFixture.Response($"Cache-Control: {lifetime}", "the page", ServerStatus);
        connection.Send(Encoding.Latin1.GetBytes(response), SocketFlags.None, out _);
        _unanswered.Remove(connection);
        if (!_readers.ContainsKey((ulong)connection.Handle))
            connection.Dispose();
        _idleWorkers++;
        StartWork();
    }
}
