using System.Collections.Concurrent;
using System.Net;
using System.Net.Sockets;
using Akka.Actor;
using Akka.Remote.Transport;
using HaActors.Actors.Cluster;
using HaActors.Config.Credentials;
using HaActors.Net.Native.Network;
using AkkaConfig = Akka.Configuration.Config;

namespace HaActors.Host.Peers;

/// <summary>
/// The Akka transport between cluster nodes. It replaces Akka's built-in transport, which has three problems. A restarted node and its peer
/// can ignore each other permanently (see <see cref="PeerConnection"/>). Connecting to a machine with an untrusted certificate terminates
/// the node. Any client of the port can exhaust the file descriptors. Akka creates one instance per actor system, from the type name in its
/// configuration.
/// </summary>
public sealed class PeerTransport : Transport
{
    private const int Backlog = 128;

    /// <summary>
    /// Long enough for the retransmissions of a lost SYN after 1 s and 3 s. It is no longer than that because Akka stalls inbound
    /// connections from a peer while a connect to that peer is pending.
    /// </summary>
    private static readonly TimeSpan ConnectTimeout = TimeSpan.FromSeconds(4);

    /// <summary>
    /// The timeout is generous because the first TLS handshake of a process took 6 s in a test with thirtyfold CPU overload.
    /// </summary>
    private static readonly TimeSpan HandshakeTimeout = TimeSpan.FromSeconds(15);

    /// <summary>Delay before the next accept after running out of file descriptors.</summary>
    private static readonly TimeSpan AcceptRetryDelay = TimeSpan.FromMilliseconds(100);

    /// <summary>
    /// How long a shutdown waits for the connections to close. Those to unreachable peers take seconds and finish in the background,
    /// because a removed node runs no health checks until it has started its next actor system.
    /// </summary>
    private static readonly TimeSpan ShutdownWait = TimeSpan.FromMilliseconds(250);

    private readonly PeerIdentity? _identity;
    private readonly IPEndPoint _endpoint;
    private readonly Socket _listener;
    private readonly PendingHandshakes<Socket> _pendingHandshakes = new();
    private readonly ConcurrentDictionary<Socket, PeerConnection> _connections = [];
    private readonly CancellationTokenSource _end = new();
    private readonly PeerLossNotifier? _lossNotifier;
    private readonly RejectedPeerLog? _rejectedPeers;
    private readonly HangUpMonitor? _hangUps;
    private readonly ClusterPort? _port;
    private readonly JoinSetup? _join;
    private Address _own = Address.AllSystems;

    public PeerTransport(ActorSystem system, AkkaConfig config)
    {
        (System, Config) = (system, config);
        var identity = system.Settings.Setup.Get<PeerIdentitySetup>().Select(setup => setup.Identity);
        _identity = identity.HasValue ? identity.Value : null;
        var lost = system.Settings.Setup.Get<PeerLossNotifier>();
        _lossNotifier = lost.HasValue ? lost.Value : null;
        _hangUps = lost.HasValue ? new HangUpMonitor() : null;
        _rejectedPeers = system.Settings.Setup.Get<RejectedPeerLog>() is { HasValue: true } rejected ? rejected.Value : null;
        _port = system.Settings.Setup.Get<ClusterPort>() is { HasValue: true } port ? port.Value : null;
        _join = system.Settings.Setup.Get<JoinSetup>() is { HasValue: true } join ? join.Value : null;
        SchemeIdentifier = SchemeOf(_identity);
        MaximumPayloadBytes = config.GetByteSize("maximum-frame-size")!.Value;
        _endpoint = new IPEndPoint(IPAddress.Parse(config.GetString("hostname")), config.GetInt("port"));
        _listener = new Socket(_endpoint.AddressFamily, SocketType.Stream, ProtocolType.Tcp);
    }

    public override Task<(Address, TaskCompletionSource<IAssociationEventListener>)> Listen()
    {
        var listener = new TaskCompletionSource<IAssociationEventListener>(TaskCreationOptions.RunContinuationsAsynchronously);
        if (_port is { Needed.IsCompleted: false })
        {
            _own = AddressOf(_endpoint);
            _ = ListenWhenNeededAsync(_port, listener.Task);
            return Task.FromResult((_own, listener));
        }

        try
        {
            Bind();
        }
        catch (SocketException e)
        {
            // Akka handles only a failed task. If this method throws, the start of the actor system waits forever.
            _listener.Dispose();
            return Task.FromException<(Address, TaskCompletionSource<IAssociationEventListener>)>(
                new IOException($"cannot listen on the cluster port {_endpoint}: {e.Message}"));
        }

        _own = AddressOf((IPEndPoint)_listener.LocalEndPoint!);
        _ = AcceptAsync(listener.Task);
        return Task.FromResult((_own, listener));
    }

    public override bool IsResponsibleFor(Address remote) => true;

    public override async Task<AssociationHandle> Associate(Address remoteAddress)
    {
        var peer = new IPEndPoint(IPAddress.Parse(remoteAddress.Host), remoteAddress.Port!.Value);
        var socket = new Socket(peer.AddressFamily, SocketType.Stream, ProtocolType.Tcp);
        try
        {
            using (var timeout = CreateTimeout(ConnectTimeout))
                await socket.ConnectAsync(peer, timeout.Token);
            using (var timeout = CreateTimeout(HandshakeTimeout))
            {
                return Open(
                    socket,
                    _identity is null
                        ? new NetworkStream(socket)
                        : await _identity.AuthenticateAsClientAsync(socket, peer.Address, timeout.Token),
                    remoteAddress,
                    isOutbound: true);
            }
        }
        catch (Exception e)
        {
            socket.Dispose();
            if (e is PeerRejectedException)
                _rejectedPeers?.Report($"{peer.Address}", e.Message, isOutbound: true);
            throw new InvalidAssociationException($"no connection to {peer}: {e.Message}", e);
        }
    }

    /// <summary>Flushes queued data before closing.</summary>
    public override async Task<bool> Shutdown()
    {
        await _end.CancelAsync();
        _listener.Dispose();
        // CleanUpOnCloseAsync logs protocol errors, so they are suppressed here.
        await Task.WhenAll(_connections.Values.Select(connection => connection.CloseAsync())).WaitAsync(ShutdownWait)
            .ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        _hangUps?.Dispose();
        return true;
    }

    internal static string SchemeOf(PeerIdentity? identity) => identity is null ? "tcp" : "ssl.tcp";

    private void Bind()
    {
        _listener.Bind(_endpoint);
        _listener.Listen(Backlog);
        _port?.OnOpened();
    }

    private async Task ListenWhenNeededAsync(ClusterPort port, Task<IAssociationEventListener> listener)
    {
        try
        {
            await port.Needed.WaitAsync(_end.Token);
            Bind();
            await AcceptAsync(listener);
        }
        catch (SocketException e)
        {
            port.OnOpenFailed(e.Message);
        }
        catch (Exception e) when (e is OperationCanceledException or ObjectDisposedException)
        {
            // The actor system has ended. The next one has its own transport.
        }
    }

    private async Task AcceptAsync(Task<IAssociationEventListener> listener)
    {
        var akka = await listener;
        while (!_end.IsCancellationRequested)
        {
            try
            {
                _ = HandleInboundAsync(await _listener.AcceptAsync(_end.Token), akka);
            }
            catch (SocketException)
            {
                await Task.Delay(AcceptRetryDelay);
            }
            catch (Exception e) when (e is OperationCanceledException or ObjectDisposedException)
            {
                return;
            }
        }
    }

    private async Task HandleInboundAsync(Socket socket, IAssociationEventListener akka)
    {
        var address = IPAddress.None;
        try
        {
            var endpoint = (IPEndPoint)socket.RemoteEndPoint!;
            address = endpoint.Address;
            TrackHandshake(socket, address);
            using var timeout = CreateTimeout(HandshakeTimeout);
            var stream = _identity is null
                ? new NetworkStream(socket)
                : await _identity.AuthenticateAsServerAsync(socket, address, _join?.Serve, timeout.Token);
            if (stream is not null)
            {
                _port?.OnPeerConnected(address);
                akka.Notify(new InboundAssociation(Open(socket, stream, AddressOf(endpoint), isOutbound: false)));
                return;
            }
        }
        catch (PeerRejectedException e)
        {
            _rejectedPeers?.Report($"{address}", e.Message, isOutbound: false);
        }
        catch (Exception e) when (e is IOException or SocketException or OperationCanceledException or ObjectDisposedException)
        {
            // Not logged, because such a failure is usually just a port probe.
        }

        _pendingHandshakes.Remove(socket);
        socket.Dispose();
    }

    /// <exception cref="PeerRejectedException">The address has too many pending handshakes.</exception>
    private void TrackHandshake(Socket socket, IPAddress address)
    {
        var (isAdmitted, evicted) = _pendingHandshakes.Admit(address, socket);
        if (evicted is { } silent)
        {
            _rejectedPeers?.Report(
                $"{silent.Address}", "evicted before its handshake, because too many connections were pending", isOutbound: false);
            silent.Connection.Dispose();
        }

        if (!isAdmitted)
        {
            throw new PeerRejectedException($"it has {PendingHandshakes<Socket>.MaxPerAddress} other silent connections (too many pending "
                + "handshakes from this address)");
        }
    }

    private PeerConnection Open(Socket socket, Stream stream, Address remote, bool isOutbound)
    {
        socket.NoDelay = true;
        var connection = new PeerConnection(
            socket, stream, _own, remote, MaximumPayloadBytes, () => OnFirstFrame(socket, remote), () => OnConnectionLost(remote));
        _connections[socket] = connection;
        _ = CleanUpOnCloseAsync(socket, connection, isOutbound);
        return connection;
    }

    /// <summary>A connection counts as a peer once it has sent a frame.</summary>
    private void OnFirstFrame(Socket socket, Address remote)
    {
        _pendingHandshakes.Remove(socket);
        var address = IPAddress.Parse(remote.Host);
        var connection = _connections.GetValueOrDefault(socket);
        _hangUps?.Add(socket, () =>
        {
            // This node's own shutdown of the socket also counts as a hang-up, but the peer may only be stopped.
            if (connection is not { IsAbandoned: true })
                _lossNotifier!.Notify(address);
        });
    }

    private void OnConnectionLost(Address remote) => System.EventStream.Publish(new GossipMessages.ConnectionLost(remote.Host));

    private async Task CleanUpOnCloseAsync(Socket socket, PeerConnection connection, bool isOutbound)
    {
        try
        {
            await connection.Closed;
        }
        catch (PeerRejectedException e)
        {
            _rejectedPeers?.Report(connection.RemoteAddress.Host, e.Message, isOutbound);
        }

        _connections.TryRemove(socket, out _);
        _pendingHandshakes.Remove(socket);
    }

    private CancellationTokenSource CreateTimeout(TimeSpan timeout)
    {
        var source = CancellationTokenSource.CreateLinkedTokenSource(_end.Token);
        source.CancelAfter(timeout);
        return source;
    }

    private Address AddressOf(IPEndPoint endpoint) =>
        new(
            SchemeIdentifier,
            System.Name,
            endpoint.AddressFamily == AddressFamily.InterNetworkV6 ? $"[{endpoint.Address}]" : $"{endpoint.Address}",
            endpoint.Port);
}
