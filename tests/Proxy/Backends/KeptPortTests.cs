using System.Net;
using System.Net.Sockets;
using HaActors.Net.Model;
using HaActors.Net.Traffic.Stats;
using HaActors.Tests.Shared;
using static HaActors.Proxy.Tests.ProxyFixture;

namespace HaActors.Proxy.Tests.Backends;

/// <summary>The first server refuses the frontend's port, and the second accepts it.</summary>
public sealed class KeptPortTests : IDisposable
{
    private readonly ProxyFixture _proxy = new(loops: 1);
    private readonly Socket _listener = new(AddressFamily.InterNetwork, SocketType.Stream, ProtocolType.Tcp);

    public KeptPortTests()
    {
        _listener.Bind(Server(2, _proxy.Endpoint.Port).Endpoint);
        _listener.Listen();
    }

    [Fact]
    public void Connection_reaches_the_port_that_the_client_has_used()
    {
        Use(Server(2, mainPort: 21));
        AssertServed();
    }

    [Fact]
    public void Refused_main_port_fails_over()
    {
        Use(Server(1, _proxy.Endpoint.Port), Server(2, _proxy.Endpoint.Port));
        AssertServed();

        Assert.Equal(1, _proxy.Server("s1").ConnectErrors);
    }

    [Fact]
    public void Refused_data_port_is_neither_retried_nor_counted()
    {
        Use(Server(1, mainPort: 21), Server(2, mainPort: 21));
        using var client = new Socket(AddressFamily.InterNetwork, SocketType.Stream, ProtocolType.Tcp);
        // The reset may overtake the end of the connect call.
        _ = Record.Exception(() => client.Connect(_proxy.Endpoint));
        WaitUntil(() => _proxy.OutcomeCount(SessionOutcome.ServerReset) == 1, "the refusal");

        Assert.Equal((0, 0, 0), (_proxy.Www.Refused, _proxy.Server("s1").ConnectErrors, _proxy.Server("s1").Redispatches));
        Assert.Equal(_proxy.Endpoint.Port, Assert.Single(_proxy.Plane.TakeFailures()).KeptPort);
    }

    public void Dispose()
    {
        _proxy.Dispose();
        _listener.Dispose();
    }

    private static PoolServer Server(int number, int mainPort) => new($"s{number}", IPEndPoint.Parse($"127.0.1.{number}:{mainPort}"), 1);

    private void Use(params PoolServer[] servers) => _proxy.Plane.ReplacePool(Pool(0) with
    {
        Balance = BalanceAlgorithm.First,
        Balancing = new() { KeepsPort = true, Failover = new(RetriesConnections: true, RepeatsRequests: true) },
        Servers = [.. servers],
    });

    private void AssertServed()
    {
        using var client = _proxy.Connect();
        client.SendText("data");
        using var server = Accept(_listener);
        server.Expect("data");
    }
}
