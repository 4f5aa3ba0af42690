using System.Net.Sockets;
using HaActors.Net.Model;
using HaActors.Net.Traffic.Stats;
using HaActors.Tests.Shared;

namespace HaActors.Proxy.Tests.Http;

/// <summary>
/// An HTTP frontend whose servers are sockets controlled by the test, which can check the exact bytes they receive. Disposing it closes all
/// connections.
/// </summary>
internal sealed class HttpProxyFixture : IDisposable
{
    public const string Get = "GET / HTTP/1.1\r\nHost: a\r\n\r\n";

    /// <summary>A request that must not be retried.</summary>
    public const string Post = "POST / HTTP/1.1\r\nHost: a\r\nContent-Length: 2\r\n\r\nhi";

    public const string Ok = "HTTP/1.1 200 OK\r\nContent-Length: 2\r\n\r\nok";

    private readonly ProxyFixture _plane;
    private readonly List<Socket> _sockets = [];

    /// <param name="pool">The backend's HTTP settings.</param>
    /// <param name="maxConnections">The limit per server; 0 for no limit.</param>
    public HttpProxyFixture(
        HttpSettings? http = null,
        HttpPoolSettings? pool = null,
        TrafficTimeouts? timeouts = null,
        int servers = 1,
        StickSettings? stick = null,
        BalanceAlgorithm balance = BalanceAlgorithm.RoundRobin,
        int maxConnections = 0,
        int bufferSize = NodeSettings.MinBufferSize)
    {
        _plane = new ProxyFixture(loops: 1, timeouts: timeouts, http: http ?? new HttpSettings(), logSampling: 1, bufferSize: bufferSize);
        Listeners = [.. Enumerable.Range(0, servers).Select(_ => _plane.Listen())];
        Pool = ProxyFixture.Pool(maxConnections, Listeners) with
        {
            Balancing = new() { Stick = stick, QueueTimeout = ProxyFixture.TestTimeout },
            Http = pool ?? new HttpPoolSettings(),
            Balance = balance,
        };
        Plane.ReplacePool(Pool);
    }

    public Socket[] Listeners { get; }

    public DataPlane Plane => _plane.Plane;

    public FrontendSettings Frontend => _plane.Frontend;

    public ServerPool Pool { get; }

    public FrontendCounters Www => _plane.Www;

    public ServerCounters S1 => _plane.Server("s1");

    /// <summary>The number of sessions in backend and server queues.</summary>
    public long Waiting =>
        Plane.ReadCounters().Backends.Sum(backend => backend.Waiting) + Plane.ReadCounters().Servers.Sum(server => server.Waiting);

    /// <summary>Sets whether the node is stopping. Every loop has seen the change when this returns.</summary>
    public void SetStopping(bool isStopping)
    {
        Plane.SetStopping(isStopping);
        Plane.RunOnEveryLoop((_, _) => { });
    }

    public Socket Connect() => Keep(_plane.Connect());

    /// <summary>Accepts the next connection to a server.</summary>
    /// <param name="server">An index into <see cref="Listeners"/>.</param>
    public Socket Accept(int server = 0) => Keep(ProxyFixture.Accept(Listeners[server]));

    /// <summary>Connects a client and waits until its request has reached the first server on a new connection.</summary>
    public (Socket Client, Socket Server) StartRequest(string request = Get)
    {
        var client = Connect();
        client.SendText(request);
        var server = Accept();
        server.Expect(request);
        return (client, server);
    }

    /// <summary>Completes one request and response. The client and server connections stay open.</summary>
    public (Socket Client, Socket Server) CompleteRequest()
    {
        (var client, var server) = StartRequest();
        server.SendText(Ok);
        client.Expect(Ok);
        NextLogLine();
        return (client, server);
    }

    public string NextLogLine() => _plane.NextLogLine();

    public void AssertOutcome(SessionOutcome outcome) =>
        ProxyFixture.WaitUntil(() => _plane.OutcomeCount(outcome) == 1, $"the outcome {outcome}");

    /// <summary>Asserts that one session ended with this outcome and that the next log line has this termination code.</summary>
    /// <returns>The log line.</returns>
    public string AssertOutcome(SessionOutcome outcome, string code)
    {
        AssertOutcome(outcome);
        var line = NextLogLine();
        Assert.Contains($" - - {code}-- ", line);
        return line;
    }

    public void Dispose()
    {
        _plane.Dispose();
        _sockets.ForEach(socket => socket.Dispose());
    }

    private Socket Keep(Socket socket)
    {
        _sockets.Add(socket);
        return socket;
    }
}
