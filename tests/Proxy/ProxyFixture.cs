using System.Collections.Immutable;
using System.Net;
using System.Net.Sockets;
using HaActors.Net.Model;
using HaActors.Net.Model.Tls;
using HaActors.Net.Traffic.Stats;
using HaActors.Proxy.Broker;
using HaActors.Proxy.Log;
using HaActors.Proxy.Tests.Core;
using HaActors.Tests.Shared;

namespace HaActors.Proxy.Tests;

/// <summary>A data plane with one frontend "www" and one backend "app" on loopback, and the servers of its pool.</summary>
internal sealed class ProxyFixture : IDisposable
{
    /// <summary>The timeout of every wait in these tests. Only a failing test waits that long.</summary>
    public static readonly TimeSpan TestTimeout = TimeSpan.FromSeconds(30);

    private static readonly TrafficTimeouts Relaxed = new(TimeSpan.FromSeconds(20), TimeSpan.FromSeconds(20), TimeSpan.FromSeconds(20));

    private readonly List<Socket> _listeners = [];
    private readonly CapturingLogSink _lines = new();
    private readonly SessionLog? _log;

    /// <param name="logSampling">Logs every n-th successful session and all failed ones; 0 turns logging off.</param>
    public ProxyFixture(
        int loops = 2,
        int maxConnections = 10_000,
        TrafficTimeouts? timeouts = null,
        HttpSettings? http = null,
        TlsBindSettings? tls = null,
        int logSampling = 0,
        int bufferSize = NodeSettings.MinBufferSize,
        int? descriptors = null,
        long? memory = null,
        BrokerClient? broker = null)
    {
        _log = logSampling > 0 ? new SessionLog(_lines, logSampling) : null;
        Plane = new DataPlane(loops, _log, bufferSize, descriptors, memory: memory, broker: broker);
        Endpoint = FreePort();
        Frontend = new FrontendSettings("www", [Endpoint], "app", maxConnections, timeouts ?? Relaxed) { Http = http, Tls = tls };
        Plane.OpenFrontend(Frontend);
    }

    public DataPlane Plane { get; }

    public FrontendSettings Frontend { get; }

    public IPEndPoint Endpoint { get; }

    public FrontendCounters Www => Plane.ReadCounters().Frontends.Single(each => each.Frontend == "www");

    public string NextLogLine() => _lines.Next();

    public long OutcomeCount(SessionOutcome outcome) => Www.Outcomes[(int)outcome];

    public ServerCounters Server(string name) => Plane.ReadCounters().Servers.Single(each => each.Server == name);

    public static IPEndPoint FreePort() => TestPorts.NextEndpoint();

    /// <summary>Creates a listening test server, which is disposed with the fixture.</summary>
    public Socket Listen()
    {
        var listener = new Socket(AddressFamily.InterNetwork, SocketType.Stream, ProtocolType.Tcp);
        // Use a reserved port, so that no other listener takes it after a test closes this one.
        listener.Bind(FreePort());
        listener.Listen(4096);
        _listeners.Add(listener);
        return listener;
    }

    /// <summary>A pool of servers s1, s2 … with weight 100.</summary>
    /// <param name="maxConnections">The limit per server; 0 for no limit.</param>
    public static ServerPool Pool(int maxConnections, params Socket[] listeners) =>
        new("app", BalanceAlgorithm.RoundRobin, Servers(maxConnections, [.. listeners.Select(each => (IPEndPoint)each.LocalEndPoint!)]));

    /// <summary>Replaces the pool with servers s1, s2 … of weight 100.</summary>
    public void UseServers(params IPEndPoint[] servers) =>
        Plane.ReplacePool(new ServerPool("app", BalanceAlgorithm.RoundRobin, Servers(0, servers)));

    public void UseServers(params Socket[] listeners) => UseServers([.. listeners.Select(each => (IPEndPoint)each.LocalEndPoint!)]);

    public Socket Connect()
    {
        var client = new Socket(SocketType.Stream, ProtocolType.Tcp)
        {
            ReceiveTimeout = (int)TestTimeout.TotalMilliseconds,
            SendTimeout = (int)TestTimeout.TotalMilliseconds,
        };
        client.Connect(Endpoint);
        return client;
    }

    public static Socket Accept(Socket listener)
    {
        Assert.True(listener.Poll(TestTimeout, SelectMode.SelectRead), "nothing connected");
        var server = listener.Accept();
        server.ReceiveTimeout = server.SendTimeout = (int)TestTimeout.TotalMilliseconds;
        return server;
    }

    /// <summary>Waits for a condition. The loops update their counters only after sending the last byte.</summary>
    public static void WaitUntil(Func<bool> condition, string description) => Poll.Until(condition, TestTimeout, description);

    public void Dispose()
    {
        Plane.Dispose();
        _log?.Dispose();
        foreach (var listener in _listeners)
            listener.Dispose();

        // The loops contain exceptions, so a test would not notice them otherwise.
        if (Plane.Faults.Take().Find(error => error is not InjectedFault) is { } fault)
            Assert.Fail($"an event loop has thrown: {fault}");
        Assert.All(Plane.Loops, loop => Assert.Equal((0, 0), (loop.Memory.HeldBuffers, loop.Memory.Charged)));
        Assert.Equal(0, Plane.ReadResources().Sockets);
    }

    private static ImmutableArray<PoolServer> Servers(int maxConnections, IPEndPoint[] servers) =>
        [.. servers.Select((each, i) => new PoolServer($"s{i + 1}", each, 100) { MaxConnections = maxConnections })];
}
