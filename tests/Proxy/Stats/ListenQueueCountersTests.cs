using System.Net;
using System.Net.Sockets;
using HaActors.Net.Traffic.Stats;

namespace HaActors.Proxy.Tests.Stats;

public sealed class ListenQueueCountersTests
{
    [Fact]
    public void Values_are_parsed_by_column_name()
    {
        string[] lines =
        [
            "TcpExt: SyncookiesSent TCPReqQFullDoCookies TCPReqQFullDrop TCPRetransFail",
            "TcpExt: 1 2 3 4",
            "IpExt: InNoRoutes",
            "IpExt: 5",
        ];

        Assert.Equal(new ListenQueueCounters(2, 3), ListenQueueCounters.Parse(lines));
        Assert.Equal(ListenQueueCounters.None, ListenQueueCounters.Parse(["TcpExt: SyncookiesSent", "TcpExt: 1"]));
        Assert.Equal(ListenQueueCounters.None, ListenQueueCounters.Parse([]));
    }

    [Fact]
    public void SYN_queue_overflows_are_counted()
    {
        const int tcp = 6, deferAccept = 9;     // SOL_TCP, TCP_DEFER_ACCEPT
        using var listener = new Socket(AddressFamily.InterNetwork, SocketType.Stream, ProtocolType.Tcp);
        listener.SetRawSocketOption(tcp, deferAccept, BitConverter.GetBytes(30));
        listener.Bind(new IPEndPoint(IPAddress.Loopback, 0));
        listener.Listen(1);
        var before = ListenQueueCounters.Read();

        // The kernel keeps these connections half-open until they send data.
        var clients = Enumerable.Range(0, 4).Select(_ => new Socket(SocketType.Stream, ProtocolType.Tcp) { Blocking = false }).ToList();
        foreach (var client in clients)
            Assert.Throws<SocketException>(() => client.Connect(listener.LocalEndPoint!));

        ProxyFixture.WaitUntil(
            () => ListenQueueCounters.Read().Since(before) is { Cookies: > 0 } or { Drops: > 0 }, "the kernel to count them");
        clients.ForEach(client => client.Dispose());
    }
}
