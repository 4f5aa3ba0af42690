using System.Net;
using System.Net.Sockets;
using HaActors.Net.Model;
using HaActors.Net.Native;
using HaActors.Proxy.Broker;
using HaActors.Tests.Shared;

namespace HaActors.Proxy.Tests.Backends;

/// <summary>The test is the broker, so it determines what has happened to a socket before the loop receives it.</summary>
public sealed class BrokeredConnectionTests : IDisposable
{
    private readonly (int Receiver, int Sender) _queue = UnixSockets.CreatePair(UnixSocketType.SequencedPackets);
    private readonly byte[] _request = new byte[64];
    private readonly ProxyFixture _proxy;
    private readonly Socket _server;
    private readonly Socket _toServer;

    public BrokeredConnectionTests()
    {
        _proxy = new ProxyFixture(loops: 1, broker: new BrokerClient(_queue.Sender));
        var (first, second) = UnixSockets.CreatePair(UnixSocketType.Stream);
        _server = new(new SafeSocketHandle(first, ownsHandle: true)) { ReceiveTimeout = (int)ProxyFixture.TestTimeout.TotalMilliseconds };
        _toServer = new(new SafeSocketHandle(second, ownsHandle: true)) { Blocking = false };
    }

    public void Dispose()
    {
        _proxy.Dispose();
        _server.Dispose();
        _toServer.Dispose();
        FileDescriptor.CloseAll([_queue.Receiver, _queue.Sender]);
    }

    [Fact]
    public void Greeting_and_close_that_precede_the_reply_reach_the_client()
    {
        using var client = Connect(ProxyHeader.None);
        _server.SendText("421 busy");
        _server.Shutdown(SocketShutdown.Send);

        Reply(TakeRequest());

        Assert.Equal("421 busy", client.ReceiveToEnd());
    }

    [Fact]
    public void Proxy_header_precedes_the_data_that_has_waited_for_the_reply()
    {
        using var client = Connect(ProxyHeader.Version1);
        var request = TakeRequest();
        client.SendText("early");
        client.Shutdown(SocketShutdown.Send);

        Reply(request);

        Assert.Matches("^PROXY TCP4 .*\r\nearly$", _server.ReceiveToEnd());
    }

    [Fact]
    public void Request_that_a_broker_has_lost_is_repeated()
    {
        using var client = Connect(ProxyHeader.None);
        client.SendText("early");

        _ = FileDescriptor.Close(TakeRequest());
        Reply(TakeRequest());

        _server.Expect("early");
    }

    [Fact]
    public void Batch_that_a_node_of_release_0_8_rejects_is_repeated_as_a_single_request()
    {
        using var client = Connect(ProxyHeader.None);
        client.SendText("early");
        var batch = TakeRequest();
        Assert.Equal((byte)BrokerRequest.UnixServers, _request[0]);

        UnixSockets.Shutdown(batch);
        _ = FileDescriptor.Close(batch);

        Reply(TakeRequest());
        Assert.Equal((byte)BrokerRequest.UnixServer, _request[0]);
        _server.Expect("early");
    }

    private Socket Connect(ProxyHeader header)
    {
        var server = new PoolServer("s1", new IPEndPoint(IPAddress.Loopback, 0), 100) { Host = "/app.sock", SendProxy = header };
        _proxy.Plane.ReplacePool(new ServerPool("app", BalanceAlgorithm.RoundRobin, [server]));
        _proxy.Plane.RunOnEveryLoop((_, _) => { });
        return _proxy.Connect();
    }

    private int TakeRequest()
    {
        var reply = -1;
        ProxyFixture.WaitUntil(() => UnixSockets.Receive(_queue.Receiver, _request, out reply, waits: false) > 0, "a request arrives");
        return reply;
    }

    private void Reply(int request)
    {
        Assert.Equal(1, UnixSockets.Send(request, [0], (int)_toServer.Handle));
        _ = FileDescriptor.Close(request);
    }
}
