using System.Net;
using System.Net.Sockets;
using HaActors.Net.Common;

namespace HaActors.Net.Tests.Common;

public sealed class ConnectorTests
{
    [Fact]
    public async Task Address_that_drops_packets_does_not_keep_the_next_one_from_connecting()
    {
        IPAddress[] addresses = [IPAddress.Parse("127.0.0.91"), IPAddress.Parse("127.0.0.92")];
        // A listener with a full backlog drops SYN segments.
        using var full = new TcpListener(addresses[0], 0);
        full.Start(backlog: 0);
        var port = ((IPEndPoint)full.LocalEndpoint).Port;
        using var queued = new TcpClient();
        await queued.ConnectAsync(addresses[0], port);
        using var working = new TcpListener(addresses[1], port);
        working.Start();
        using var limit = new CancellationTokenSource(TimeSpan.FromMinutes(1));

        var (socket, address) = await Connector.ConnectToAnyAsync(
            addresses, port, to => new Socket(to.AddressFamily, SocketType.Stream, ProtocolType.Tcp), limit.Token);

        socket.Dispose();
        Assert.Equal(addresses[1], address);
    }
}
