using System.Collections.Concurrent;
using System.Net;
using System.Net.Sockets;
using HaActors.Net.Model;
using HaActors.Net.Traffic.Stats;
using HaActors.Proxy.Tests.Cache;
using HaActors.Tests.Shared;

namespace HaActors.Proxy.Tests.Backends.Failover;

/// <summary>A backend with <c>server-failover</c> whose servers s1, s2 … respond with their names unless a test scripts them.</summary>
internal sealed class FailoverSite : IDisposable
{
    private readonly ConcurrentBag<Socket> _sockets = [];

    public FailoverSite(int servers = 2, Func<ServerPool, ServerPool>? configure = null, int loops = 1, bool isHttp = true)
    {
        Proxy = new ProxyFixture(loops, http: isHttp ? new HttpSettings() : null, logSampling: 1);
        Proxy.Plane.OpenFrontend(Proxy.Frontend with { LogFormat = "%s %failover" });
        Servers = [.. Enumerable.Range(1, servers).Select(number => new ScriptedServer($"s{number}"))];
        // With "first", each request starts at s1.
        var pool = new ServerPool("app", BalanceAlgorithm.First, [.. Servers.Select(each => new PoolServer(each.Name, each.Endpoint, 100))])
        {
            Balancing = new() { Failover = new(RetriesConnections: true, RepeatsRequests: true) },
        };
        Use(Pool = configure?.Invoke(pool) ?? pool);
    }

    public ProxyFixture Proxy { get; }

    public ServerPool Pool { get; }

    public ScriptedServer[] Servers { get; }

    public ScriptedServer S1 => Servers[0];

    public ScriptedServer S2 => Servers[1];

    public ServerCounters Counters => Proxy.Server("s1");

    public void Use(ServerPool pool)
    {
        Proxy.Plane.ReplacePool(pool);
        Proxy.Plane.RunOnEveryLoop((_, _) => { });
    }

    /// <summary>Returns the status and the body, such as <c>200 s1</c>.</summary>
    public static string Read(Socket client) => Message.Read(client) is var response ? $"{response.Status} {response.Body}" : "";

    /// <param name="request">The method and the target.</param>
    public Socket Send(string request, string headers = "")
    {
        var client = Proxy.Connect();
        _sockets.Add(client);
        client.SendText($"{request} HTTP/1.1\r\nHost: shop.test\r\n{headers}\r\n");
        return client;
    }

    public string Fetch(string request, string headers = "") => Read(Send(request, headers));

    /// <summary>Lets each server serve a page, so that the page is known to work.</summary>
    public void WarmUp(string request = "GET /")
    {
        Use(Pool with { Balance = BalanceAlgorithm.RoundRobin });
        for (var i = 0; i < 2 * Servers.Length; i++)
        {
            Assert.StartsWith("200", Fetch(request));
            Proxy.NextLogLine();
        }

        Use(Pool);
    }

    /// <summary>How often a request has reached a server.</summary>
    public int Count(string request) => Servers.Sum(server => server.Count(request));

    public void Dispose()
    {
        Proxy.Dispose();
        Array.ForEach(Servers, server => server.Dispose());
        foreach (var socket in _sockets)
            socket.Dispose();
    }
}

/// <summary>An HTTP/1 server with a thread per connection.</summary>
internal sealed class ScriptedServer : IDisposable
{
    /// <summary>The status that makes the server close the connection instead of responding.</summary>
    public const int Close = 0;

    private readonly ConcurrentBag<Socket> _sockets = [];
    private readonly ManualResetEventSlim _released = new();
    private Socket? _listener;

    public ScriptedServer(string name)
    {
        Name = name;
        Start();
    }

    public string Name { get; }

    public IPEndPoint Endpoint { get; } = ProxyFixture.FreePort();

    public ConcurrentQueue<Message> Received { get; } = [];

    public int Connections => _sockets.Count;

    /// <summary>True to close new connections without reading, as a port forwarder does while its application is down.</summary>
    public bool DropsConnections { get; set; }

    /// <summary>Returns the status for a request's method and target.</summary>
    public Func<string, int> Script { get; set; } = _ => 200;

    /// <summary>For a script: blocks until <see cref="Release"/>.</summary>
    public int Hang()
    {
        _released.Wait();
        return 200;
    }

    public void Release() => _released.Set();

    public int Count(string request) => Received.Count(message => RequestOf(message) == request);

    public void Await(string request) => ProxyFixture.WaitUntil(() => Count(request) > 0, $"{request} at {Name}");

    public void Start()
    {
        var listener = _listener = new Socket(AddressFamily.InterNetwork, SocketType.Stream, ProtocolType.Tcp);
        listener.Bind(Endpoint);
        listener.Listen(512);
        RunUntilClosed(() =>
        {
            while (true)
            {
                var client = listener.Accept();
                _sockets.Add(client);
                RunUntilClosed(() => Serve(client));
            }
        });
    }

    public void StopListening() => _listener!.Dispose();

    public void Dispose()
    {
        StopListening();
        foreach (var socket in _sockets)
            socket.Dispose();
        Release();
    }

    private static string RequestOf(Message message) => message.Head[..message.Head.IndexOf(" HTTP/", StringComparison.Ordinal)];

    private static void RunUntilClosed(Action action) => new Thread(() =>
    {
        try
        {
            action();
        }
        catch (Exception error) when (error is SocketException or ObjectDisposedException)
        {
            // The proxy or the test has closed the socket.
        }
    })
    { IsBackground = true }.Start();

    private void Serve(Socket client)
    {
        while (!DropsConnections && Message.TryRead(client) is { } request)
        {
            Received.Enqueue(request);
            if (Script(RequestOf(request)) is not (> Close and var status))
                break;
            var body = request.Head.StartsWith("HEAD", StringComparison.Ordinal) ? "" : Name;
            client.SendText($"HTTP/1.1 {status} X\r\nContent-Length: {body.Length}\r\n\r\n{body}");
        }

        client.Dispose();
    }
}
