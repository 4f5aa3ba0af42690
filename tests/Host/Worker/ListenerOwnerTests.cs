using System.Net;
using System.Net.Sockets;
using HaActors.Host.Worker;
using HaActors.Net.Model;
using HaActors.Net.Native;
using HaActors.Proxy.Listening;
using HaActors.Tests.Shared;

namespace HaActors.Host.Tests.Worker;

public sealed class ListenerOwnerTests
{
    private const uint Worker = 998;

    private static readonly FrontendSettings Frontend = new("www", [], "app", 1, new TrafficTimeouts(default, default, default));

    [Fact]
    public void Other_program_of_root_cannot_share_a_port()
    {
        Needs.NetworkNamespaces();
        var endpoint = new IPEndPoint(IPAddress.Loopback, TestPorts.Next());
        var sockets = ListenSockets.Open(Frontend, endpoint, loops: 2, isOwn: false, ListenerAccount.For(endpoint));

        Assert.Throws<SocketException>(() => ListenShared(endpoint));
        FileDescriptor.CloseAll(sockets);
    }

    [Fact]
    public void Inherited_listener_of_root_shares_its_port_with_the_node_only()
    {
        Needs.NetworkNamespaces();
        var endpoint = new IPEndPoint(IPAddress.Loopback, TestPorts.Next());
        using var inherited = ListenShared(endpoint);
        var descriptor = (int)inherited.Handle;
        FileDescriptor.CloseAll(ListenSockets.Open(Frontend, endpoint, loops: 1, isOwn: true, Worker, descriptor));

        ListenSockets.SetOwner([new Bind("www", endpoint, [descriptor])], _ => Worker);

        Assert.Throws<SocketException>(() => ListenShared(endpoint));
        FileDescriptor.CloseAll(ListenSockets.Open(Frontend, endpoint, loops: 1, isOwn: true, Worker, descriptor));
    }

    [Theory]
    [InlineData("haactors_worker", 8080, Worker)]
    [InlineData("nobody", 443, Worker)]
    [InlineData("nobody", 8080, 65535)]
    public void Listener_belongs_to_the_worker_unless_other_programs_could_share_it(string account, int port, uint expected) =>
        Assert.Equal(expected, ListenerAccount.Choose(account, Worker, port));

    // On Linux, .NET's ReuseAddress also sets SO_REUSEPORT.
    private static Socket ListenShared(IPEndPoint endpoint)
    {
        var socket = new Socket(AddressFamily.InterNetwork, SocketType.Stream, ProtocolType.Tcp);
        socket.SetSocketOption(SocketOptionLevel.Socket, SocketOptionName.ReuseAddress, true);
        socket.Bind(endpoint);
        socket.Listen();
        return socket;
    }
}
