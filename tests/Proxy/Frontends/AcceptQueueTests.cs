using System.Net;
using System.Net.Sockets;
using HaActors.Net.Native.Network;
using HaActors.Proxy.Frontends;
using HaActors.Proxy.Listening;
using HaActors.Tests.Shared;

namespace HaActors.Proxy.Tests.Frontends;

public sealed class AcceptQueueTests
{
    [Fact]
    public void Full_queue_counter_increases_with_each_sample_taken_while_the_accept_queue_is_full()
    {
        using var listener = new Socket(AddressFamily.InterNetwork, SocketType.Stream, ProtocolType.Tcp);
        listener.Bind(new IPEndPoint(IPAddress.Loopback, 0));
        listener.Listen(1);
        var endpoint = (IPEndPoint)listener.LocalEndPoint!;
        var frontend = new SharedFrontend(1, new SessionLimit());
        Bind[] binds = [new("www", endpoint, [(int)listener.Handle])];
        using var first = Connect(endpoint, listener, 1);
        frontend.SampleRates(binds);
        Assert.Equal(0, frontend.ReadCounters("www", isOpen: true).FullQueues);

        using var second = Connect(endpoint, listener, 2);
        frontend.SampleRates(binds);
        frontend.SampleRates(binds);
        Assert.Equal((2, 1), (frontend.ReadCounters("www", isOpen: true).FullQueues, frontend.ReadCounters("www", isOpen: true).QueueSize));

        using var accepted = listener.Accept();
        frontend.SampleRates(binds);
        Assert.Equal(2, frontend.ReadCounters("www", isOpen: true).FullQueues);
    }

    private static Socket Connect(IPEndPoint endpoint, Socket listener, int waiting)
    {
        var client = new Socket(AddressFamily.InterNetwork, SocketType.Stream, ProtocolType.Tcp);
        client.Connect(endpoint);
        Poll.Until(
            () => Sockets.AcceptQueue((int)listener.Handle) == (waiting, 1), TimeSpan.FromSeconds(30),
            () => $"{waiting} in the queue");
        return client;
    }
}
