using System.Runtime.InteropServices;
using HaActors.Net.Native;
using HaActors.Net.Proxy.Http2;
using HaActors.Net.Proxy.Tls;

namespace HaActors.Net.Proxy;

/// <summary>How far a connection to a server came.</summary>
internal enum ConnectResult
{
    /// <summary>An event will tell more.</summary>
    Pending,

    /// <summary>It may be spoken on.</summary>
    Connected,

    /// <summary>The server refused, or there is no way to it.</summary>
    Refused,

    /// <summary>The server could not agree with us on TLS.</summary>
    HandshakeFailed,

    /// <summary>This node has no socket or memory for it, or no socket that may speak from the client's address: no fault of the server.</summary>
    NoResources,

    /// <summary>All ports of this node are in use for connections to that very server: no fault of it, and another one may still be had.</summary>
    NoPort,
}

/// <summary>
/// A connection to a server: used by one <see cref="Exchange"/> at a time, and between two requests kept for its client
/// (<see cref="ConnectionReuse"/>) or idle (<see cref="IdleConnections"/>). One of HTTP/2 carries others, each of which runs over a stream and has a user.
/// The object serves one connection after another.
/// </summary>
/// <param name="index">Place in <see cref="EventLoop.ServerConnections"/>.</param>
internal sealed class ServerConnection(EventLoop loop, int index) : Connection(loop, EventLoop.Token(TokenKind.Server, index)), IStreamUser
{
    private LoopServer? _server;
    private Exchange? _user;
    private int _generation;
    private bool _isKept;       // between two requests of its only client
    private bool _isSecuring;
    private ServerStreams? _streams;    // that it carries
    private Http2Stream? _own;          // made for the first one that it runs over

    /// <summary>Requests that it has carried before this one.</summary>
    public int Uses { get; private set; }

    /// <summary>It belongs to one client: the server has been told who that is, sees its address, or knows it by a handshake.</summary>
    public bool IsPrivate { get; private set; }

    /// <summary>Its client is to come back to the server over it: the two have shaken hands on this connection (NTLM, Negotiate).</summary>
    public bool Binds { get; private set; }

    public LoopServer Server => _server!;

    /// <summary>Whether another request may follow on it, as far as the connection itself is concerned.</summary>
    // Bytes or an end that nobody has asked for: the next answer could not be told from them.
    public bool MayGoOn => !IsStream && !HungUp && _server!.InPool && _generation == _server.Generation && (!Readable || IsQuiet());

    /// <summary>As <see cref="Http2Stream.IsDenied"/>.</summary>
    public bool IsDenied => IsStream && _own!.IsDenied;

    /// <summary>As <see cref="Http2Stream.WasRefused"/>.</summary>
    public bool WasRefused => IsStream && _own!.WasRefused;

    /// <summary>It lies idle, and carries no stream.</summary>
    public bool IsResting { get; private set; }

    /// <summary>For the list of idle ones.</summary>
    internal LinkedListNode<ServerConnection> IdlePlace => field ??= new LinkedListNode<ServerConnection>(this);

    /// <summary>Starts to connect, and to receive events. The user has to close it whatever comes of it.</summary>
    /// <param name="client">Whose address the server sees if its backend wants that.</param>
    public ConnectResult Connect(LoopServer server, Exchange user, in SocketName client)
    {
        (_server, _user, _generation) = (server, user, server.Generation);
        (Uses, IsPrivate, Binds, _isSecuring, _isKept) = (0, server.IsPrivate, false, false, false);
        var fd = Sockets.Open(server.Address.Family);
        if (fd < 0)
            return ConnectResult.NoResources;
        Attach(fd, connected: false);
        Sockets.SendAtOnce(fd);
        // What the client says first goes with the handshake's last packet (HAProxy: tcp-smart-connect).
        if (server.Tls is null)
            Sockets.DelayAcks(fd);
        if (server.Backend.Settings.Balancing.KeepsAlive)
            Sockets.KeepAlive(fd, true);
        if (server.Backend.Settings.Balancing.SourceClient && Sockets.BindToClient(fd, client) < 0)
            return ConnectResult.NoResources;
        return (Sockets.Connect(fd, server.Address) < 0 ? Marshal.GetLastSystemError() : 0) switch
        {
            0 or Errno.InProgress => Watch() ? ConnectResult.Pending : ConnectResult.NoResources,
            // The kernel says either (connect(2)); HAProxy's "no free ports".
            Errno.AddressNotAvailable or Errno.Again => ConnectResult.NoPort,
            var error => Errno.IsShortage(error) ? ConnectResult.NoResources : ConnectResult.Refused,
        };
    }

    /// <summary>The server speaks HTTP/2: this connection carries streams from now on.</summary>
    /// <returns>The one over the first of them.</returns>
    public ServerConnection Share(Exchange user)
    {
        _user = null;
        _streams = Loop.Streams.RentServer();
        _streams.Begin(this);
        if (!IsPrivate)
            _server!.Streams.Add(_streams);
        return Open(user, uses: 0);
    }

    /// <summary>Begins one more stream.</summary>
    /// <param name="uses">Requests that the connection has carried before, if that matters.</param>
    public ServerConnection Open(Exchange user, int uses)
    {
        if (IsResting)
            _server!.Idle.Remove(this);
        IsResting = false;
        var connection = Loop.ServerConnections.Rent();
        connection.Begin(this, user, uses);
        return connection;
    }

    /// <summary>The last stream has ended.</summary>
    /// <param name="mayGoOn">The server would take more.</param>
    public void Rest(bool mayGoOn)
    {
        if (mayGoOn && !IsPrivate && !_server!.Backend.Settings.Http.ServerClose && !HungUp && _server.InPool && _generation == _server.Generation
            && _server.Idle.Count < _server.Backend.Settings.Http.MaxIdle && Loop.KeepsIdle)
        {
            LastActive = Loop.Now;
            IsResting = true;
            _server.Idle.Add(this);
        }
        else
        {
            Close();
        }
    }

    void IStreamUser.OnStream(EpollEvents events)
    {
        // As if the server had closed an idle connection in that moment: the request may go elsewhere.
        if (_own!.WasRefused && Uses == 0)
            Uses = 1;
        OnEvent(events);
    }

    private void Begin(ServerConnection carrier, Exchange user, int uses)
    {
        (_server, _user, _generation) = (carrier._server, user, carrier._generation);
        (Uses, IsPrivate, Binds, _isSecuring, _isKept) = (uses, false, false, false, false);
        _own ??= new Http2Stream(Loop.Streams.Memory, this);
        Attach(_own, carrier);
        carrier._streams!.Open(_own);
    }

    private bool HasFailed(EpollEvents events) => (events & (EpollEvents.Error | EpollEvents.HangUp)) != 0 && Sockets.TakeError(Fd) != 0;

    /// <summary>Begins the handshake of TLS, or goes on with it.</summary>
    private ConnectResult Secure(TlsPeer peer)
    {
        if (!_isSecuring && !ConnectTls(peer))
            return ConnectResult.NoResources;
        _isSecuring = true;
        switch (Handshake())
        {
            case TlsResult.Done:
                return ConnectResult.Connected;
            case TlsResult.Ended or TlsResult.Broken:
                _server!.Misspoke(HandshakeFault);
                return ConnectResult.HandshakeFailed;
            default:
                return ConnectResult.Pending;
        }
    }

    /// <summary>
    /// The answer is not here as a whole: the server may hold the rest back until we have acknowledged what is (Nagle's algorithm). On later
    /// requests the kernel waits in any case.
    /// </summary>
    public void AwaitRest()
    {
        if (Uses == 0)
            AckAtOnce();
    }

    /// <summary>The server wants to know the client by this connection: nobody else may use it.</summary>
    public void Bind() => IsPrivate = Binds = true;

    /// <summary>Carries another request.</summary>
    public void Use(Exchange user)
    {
        (_user, _isKept) = (user, false);
        Uses++;
        LastActive = Loop.Now;
    }

    /// <summary>Leaves it to its client's next request; false: it cannot carry another.</summary>
    public bool TryKeep() => _isKept = MayGoOn;

    /// <summary>Leaves it to anybody's next request, if it can carry another.</summary>
    public void Release()
    {
        if (_server!.Idle.Count < _server.Backend.Settings.Http.MaxIdle && Loop.KeepsIdle && MayGoOn)
        {
            _user = null;
            LastActive = Loop.Now;
            _server.Idle.Add(this);
        }
        else
        {
            Close();
        }
    }

    public void OnEvent(EpollEvents events)
    {
        if (Fd < 0)
            return;
        Note(events);
        if (_streams is not null)
        {
            _streams.Move();
            return;
        }

        if (_user is not { } user || _isKept)
        {
            LookIdle();
            return;
        }

        if (user.State == ExchangeState.Connecting)
        {
            // Who the client is comes before TLS, as HAProxy does it: the header is for whoever takes the connection.
            var isTaken = _isSecuring || (!HasFailed(events) && user.Session.Introduction.Tell(_server!, Fd, user.Session.Client));
            user.GoOn(!isTaken ? ConnectResult.Refused : _server!.Tls is { } peer ? Secure(peer) : ConnectResult.Connected);
        }

        user.Owner.Move();
    }

    /// <summary>Gives the connection up if something has happened on it between two requests.</summary>
    private void LookIdle()
    {
        // Inside TLS, events are no payload yet: a server may send session tickets at any time (RFC 8446 section 4.6.1). A look takes
        // what has come, and with it a close_notify: what is not quiet then must not be used again.
        var isQuiet = IsPlain ? !Readable && !HungUp : !HungUp && IsQuiet();
        if (isQuiet)
            return;
        if (_user is not null)
            _user.Reuse!.Drop();
        else
            Close();
    }

    /// <summary>
    /// Ends the connection, used or idle: with RST unless the server has ended its side, as a port of ours would be in TIME_WAIT for a
    /// minute otherwise.
    /// </summary>
    public void Close() => End(abort: !HungUp && !(IsStream && _own!.HasEnded));

    /// <summary>Ends the connection of a session that is over.</summary>
    public void End(bool abort)
    {
        // One that is used may have got no socket.
        if (_user is null && Fd < 0)
            return;
        if (_user is null && (_streams is null || IsResting))
            _server!.Idle.Remove(this);
        IsResting = false;
        if (_streams is { } streams)
        {
            _streams = null;
            _server!.Streams.Remove(streams);
            streams.End();
            Loop.Streams.Return(streams);
        }

        Close(abort);
        (_user, _isKept) = (null, false);
        Loop.ServerConnections.Return(this);
    }
}
