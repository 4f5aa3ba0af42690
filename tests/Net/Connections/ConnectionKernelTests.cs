using System.Net;
using System.Net.Sockets;
using HaActors.Net.Connections;
using HaActors.Net.Link;
using HaActors.Net.Wire;

namespace HaActors.Net.Tests.Connections;

public sealed class ConnectionKernelTests
{
    [Theory]
    [InlineData("127.0.0.1")]
    [InlineData("::1")]
    public void Sockets_of_both_families_are_listed_while_they_can_send(string text)
    {
        var address = IPAddress.Parse(text);
        Assert.SkipUnless(LocalAddresses.ReadAll(includeLoopback: true).Contains(WireAddress.From(address)), $"needs the address {text}");
        using var listener = new TcpListener(address, 0);
        listener.Start();
        var endpoint = (IPEndPoint)listener.LocalEndpoint;
        using var client = new TcpClient(address.AddressFamily);
        client.Connect(endpoint);
        using var server = listener.AcceptSocket();

        Assert.Contains(new ConnectionKernel().ListSockets(), IsServer);
        server.Shutdown(SocketShutdown.Send);
        Assert.DoesNotContain(new ConnectionKernel().ListSockets(), IsServer);

        bool IsServer(ClientConnection each) => each.Vip.Address == WireAddress.From(address) && each.Vip.Port == endpoint.Port;
    }
}
