using System.Net;
using System.Net.Sockets;
using Akka.Actor;
using Akka.Actor.Setup;
using Akka.Configuration;
using Akka.Remote.Transport;
using HaActors.Config.Credentials;
using HaActors.Host.Peers;
using HaActors.Tests.Shared;

namespace HaActors.Host.Tests.Peers;

/// <summary>Two actor systems that communicate over loopback through the node transport.</summary>
public sealed class PeerTransportTests : IAsyncDisposable
{
    private static readonly TimeSpan TestTimeout = TimeSpan.FromSeconds(60);

    private readonly List<ActorSystem> _systems = [];

    [Fact]
    public async Task Nodes_that_connect_simultaneously_reach_each_other()
    {
        for (var i = 0; i < 20; i++)
        {
            var (a, b) = (Start(Key()), Start(Key()));
            await Task.WhenAll(AskAsync(a, b, "from a"), AskAsync(b, a, "from b"));
            await Task.WhenAll(a.Terminate(), b.Terminate());
        }
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public async Task Large_message_arrives_intact(bool hasKey)
    {
        var (a, b) = (Start(hasKey ? Key() : null), Start(hasKey ? Key() : null));
        var text = string.Concat(Enumerable.Range(0, 15_000).Select(i => $"{i} "));
        await AskAsync(a, b, text);
    }

    [Fact]
    public async Task Node_keeps_working_after_contacting_a_peer_with_a_different_cluster_key()
    {
        var (a, b, other) = (Start(Key()), Start(Key()), Start(Key('B')));
        await Assert.ThrowsAsync<AskTimeoutException>(() => Echo(a, other).Ask<string>("?", TimeSpan.FromSeconds(1)));
        await AskAsync(a, b, "still here");
    }

    [Fact]
    public async Task Pending_handshakes_are_limited_per_address_and_a_peer_can_still_connect()
    {
        var node = Start(Key());
        var clients = new List<Socket>();
        try
        {
            for (var i = 0; i < PendingHandshakes<object>.MaxPerAddress * 10; i++)
            {
                clients.Add(new Socket(AddressFamily.InterNetwork, SocketType.Stream, ProtocolType.Tcp));
                clients[^1].Bind(new IPEndPoint(IPAddress.Parse("127.0.0.2"), 0));
                await clients[^1].ConnectAsync(IPAddress.Loopback, AddressOf(node).Port!.Value);
            }

            Poll.Until(
                () => clients.Count(IsOpen) == PendingHandshakes<object>.MaxPerAddress, TestTimeout,
                () => $"{clients.Count(IsOpen)} are open");
            await AskAsync(Start(Key()), node, "here");
        }
        finally
        {
            clients.ForEach(client => client.Dispose());
        }
    }

    [Fact]
    public async Task Data_from_an_unauthenticated_peer_does_not_disturb_shutdown()
    {
        var (transport, listener, port) = await ListenAsync(Start(identity: null));
        using var client = new Socket(AddressFamily.InterNetwork, SocketType.Stream, ProtocolType.Tcp);
        await client.ConnectAsync(IPAddress.Loopback, port);
        (await listener.Associated.Task.WaitAsync(TestTimeout)).ReadHandlerSource.SetResult(new InboundListener());

        var end = transport.Shutdown();
        await client.SendAsync("GET / HTTP/1.1\r\n\r\n"u8.ToArray());

        Assert.True(await end.WaitAsync(TestTimeout));
    }

    /// <summary>Closes the connection as the kernel does for a killed process.</summary>
    [Fact]
    public async Task Peer_that_disconnects_abruptly_is_reported_immediately()
    {
        var lost = new TaskCompletionSource<IPAddress>(TaskCreationOptions.RunContinuationsAsynchronously);
        var (transport, listener, port) = await ListenAsync(Start(identity: null, new PeerLossNotifier(lost.SetResult)));
        using var peer = new TcpClient();
        await peer.ConnectAsync(IPAddress.Loopback, port);
        (await listener.Associated.Task.WaitAsync(TestTimeout)).ReadHandlerSource.SetResult(listener);

        byte[] heartbeat = [4, 0, 0, 0, 0x12, 2, 0x08, 3];
        await peer.GetStream().WriteAsync(heartbeat);
        peer.Close();

        Assert.Equal(IPAddress.Loopback, await lost.Task.WaitAsync(TestTimeout));
        await transport.Shutdown();
    }

    [Fact]
    public async Task Stopped_peer_whose_connection_this_node_closes_is_not_reported_as_ended()
    {
        var lost = new TaskCompletionSource<IPAddress>(TaskCreationOptions.RunContinuationsAsynchronously);
        var (transport, listener, port) = await ListenAsync(Start(identity: null, new PeerLossNotifier(lost.SetResult)));
        using var peer = new TcpClient();
        await peer.ConnectAsync(IPAddress.Loopback, port);
        byte[] heartbeat = [4, 0, 0, 0, 0x12, 2, 0x08, 3];
        await peer.GetStream().WriteAsync(heartbeat);
        var connection = (PeerConnection)await listener.Associated.Task.WaitAsync(TestTimeout);
        connection.ReadHandlerSource.SetResult(listener);

        await connection.CloseAsync().WaitAsync(TestTimeout);
        await transport.Shutdown();

        Assert.False(lost.Task.IsCompleted);
    }

    public async ValueTask DisposeAsync() => await Task.WhenAll(_systems.Select(system => system.Terminate()));

    /// <summary>Starts a transport with no Akka remoting on top, so nothing replies.</summary>
    private static async Task<(PeerTransport Transport, InboundListener Visit, int Port)> ListenAsync(ActorSystem system)
    {
        var transport =
            new PeerTransport(system, ConfigurationFactory.ParseString("hostname = \"127.0.0.1\", port = 0, maximum-frame-size = 1000b"));
        var (address, akka) = await transport.Listen();
        var listener = new InboundListener();
        akka.SetResult(listener);
        return (transport, listener, address.Port!.Value);
    }

    private static bool IsOpen(Socket client) => !client.Poll(0, SelectMode.SelectRead);

    private static async Task AskAsync(ActorSystem from, ActorSystem to, string text) =>
        Assert.Equal(text, await Echo(from, to).Ask<string>(text, TestTimeout));

    private static ActorSelection Echo(ActorSystem from, ActorSystem to) =>
        from.ActorSelection(new RootActorPath(AddressOf(to)) / "user" / "echo");

    private static Address AddressOf(ActorSystem system) => ((ExtendedActorSystem)system).Provider.DefaultAddress;

    private static PeerIdentity Key(char secret = 'A') =>
        ClusterKey.Parse("test", $"haactors-cluster-key-1:{new string(secret, 42)}A")!.CreateIdentity();

    private ActorSystem Start(PeerIdentity? identity, PeerLossNotifier? lost = null)
    {
        var setup = ActorSystemSetup.Create(BootstrapSetup.Create().WithConfig(ConfigurationFactory.ParseString("""
            akka {
              loglevel = OFF
              stdout-loglevel = OFF
              actor.provider = remote
              coordinated-shutdown.run-by-clr-shutdown-hook = off
              remote.dot-netty.tcp { transport-class = "HaActors.Host.Peers.PeerTransport, haactors", hostname = "127.0.0.1", port = 0 }
            }
            """)));
        setup = identity is null ? setup : setup.And(new PeerIdentitySetup(identity));
        var system = ActorSystem.Create("ha", lost is null ? setup : setup.And(lost));
        system.ActorOf(Props.Create(() => new EchoActor()), "echo");
        _systems.Add(system);
        return system;
    }

    private sealed class EchoActor : ReceiveActor
    {
        public EchoActor() => ReceiveAny(message => Sender.Tell(message));
    }

    private sealed class InboundListener : IAssociationEventListener, IHandleEventListener
    {
        public TaskCompletionSource<AssociationHandle> Associated { get; } = new(TaskCreationOptions.RunContinuationsAsynchronously);

        public void Notify(IAssociationEvent ev) => Associated.SetResult(((InboundAssociation)ev).Association);

        public void Notify(IHandleEvent ev)
        {
        }
    }
}
