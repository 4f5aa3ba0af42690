using System.Runtime.InteropServices;
using System.Security.Cryptography;
using HaActors.Net.Common;
using HaActors.Net.Native;
using HaActors.Net.Native.Network;
using HaActors.Net.Native.Quic;
using HaActors.Net.Traffic.Stats;
using HaActors.Net.Wire;
using HaActors.Proxy.Core;
using HaActors.Proxy.Frontends;

namespace HaActors.Proxy.Http3;

/// <summary>
/// Reads one UDP socket, passes each datagram to its connection, and admits new ones. A client that cannot be admitted gets no reply. It
/// then repeats its packet, as it would a SYN, or falls back to TCP. Used only on the loop's thread.
/// </summary>
internal sealed class QuicListener : IQuicListener, IEventHandler
{
    /// <summary>The handshakes from unproven addresses that may be unfinished before each new client gets a Retry.</summary>
    public const int MaxUnvalidated = 64;

    private readonly Dictionary<PacketId, QuicSession> _byId = [];
    private readonly Http3LoopState _shared;
    private readonly QuicSocket _socket;
    private readonly InitialQueue _waiting;
    private readonly ulong _token;
    private QuicBind[] _binds = [];
    private Allowance _handshakes = new(MaxUnvalidated, interval: 200);

    // Resets and version lists. After a host loss, all its clients need a reset at once.
    private Allowance _replies = new(burst: 20_000, interval: 1);

    public QuicListener(Http3LoopState shared, QuicSocket socket)
    {
        _shared = shared;
        _socket = socket;
        _waiting = new InitialQueue(Loop, this);
        Sender = new DatagramSender(socket.Fd, shared.Datagrams);
        _token = Loop.Handlers.Add(new EventTarget(this));
        Loop.Epoll.Add(socket.Fd, EpollEvents.In, _token);
    }

    public DatagramSender Sender { get; }

    private EventLoop Loop => _shared.Loop;

    private IEnumerable<QuicSession> Sessions => _shared.Sessions.All.Cast<QuicSession>().Where(session => session.Listener == this);

    public void SetBinds(QuicBind[] binds)
    {
        _binds = binds;
        foreach (var session in Sessions.Where(session => session.Frontend.Runtime != FindFrontend(session.LocalAddress)?.Runtime))
            session.BeginShutdown();
    }

    public void CountConnections(Dictionary<WireAddress, int> counts)
    {
        foreach (var session in Sessions)
            CollectionsMarshal.GetValueRefOrAddDefault(counts, session.LocalAddress, out _)++;
    }

    public void CloseConnections(WireAddress local)
    {
        foreach (var session in Sessions.Where(session => session.LocalAddress == local))
            session.Kill(SessionOutcome.Killed);
    }

    public void Dispose()
    {
        foreach (var session in Sessions)
            session.Kill(SessionOutcome.Killed);
        _waiting.Clear();
        Loop.Handlers.Remove(_token);
        Loop.Epoll.Remove(_socket.Fd);
    }

    public void OnEvent(EpollEvents events)
    {
        var count = _shared.Receiver.Receive(_socket.Fd);
        for (var i = 0; i < count; i++)
        {
            var datagram = _shared.Receiver.Get(i, _socket.Endpoint.Port, out var path);
            Dispatch(datagram, path, hasTurn: false);
        }
    }

    /// <param name="hasTurn">True if the datagram comes from the <see cref="InitialQueue"/>.</param>
    public void Dispatch(ReadOnlySpan<byte> datagram, in DatagramPath path, bool hasTurn)
    {
        QuicSession? session = null;
        try
        {
            if (!QuicPackets.TryReadDestination(datagram, QuicConnectionId.Length, out var id))
                OfferVersion(datagram, path);
            else if (_byId.TryGetValue(id, out session))
                session.Receive(datagram, path);
            else if (!QuicPackets.HasLongHeader(datagram))
                SendReset(id, datagram.Length, path);
            else
                Accept(datagram, path, hasTurn, ref session);
        }
        catch (Exception error)
        {
            Loop.Contain(error, session);
        }
    }

    // Each datagram is contained by itself.
    public void OnFault()
    {
    }

    /// <summary>Creates an ID that leads to this socket.</summary>
    public PacketId CreateId(in SocketName local, Span<byte> resetToken)
    {
        Span<byte> bytes = stackalloc byte[QuicConnectionId.Length];
        RandomNumberGenerator.Fill(bytes);
        var secret = _socket.StampId(bytes);
        var id = new PacketId(bytes);
        if (!resetToken.IsEmpty)
            QuicTokens.WriteReset(resetToken, secret, local, id);
        return id;
    }

    public void Register(in PacketId id, QuicSession session) => _byId.Add(id, session);

    public void Unregister(in PacketId id) => _byId.Remove(id);

    /// <summary>Called when a client without a Retry token has completed its handshake.</summary>
    public void OnValidated() => _handshakes.Refund();

    private void Accept(ReadOnlySpan<byte> datagram, in DatagramPath path, bool hasTurn, ref QuicSession? session)
    {
        var frontend = FindFrontend(WireAddress.Read(path.Local.AddressBytes));
        if (frontend is not { Http: not null, Tls: not null } || !QuicPackets.TryReadInitial(datagram, out var initial))
            return;
        if (frontend.Limits.Guard.IsBanned(path.Remote.AddressBytes))
        {
            frontend.CountDeniedConnection();
            return;
        }

        initial.Original = QuicTokens.ReadRetry(initial.Token, path.Remote, initial.Destination, Loop.Now);
        var isValidated = initial.Original is not null;
        if (!isValidated && (_shared.IsMemoryShort || frontend.IsHalfFull || !_waiting.IsEmpty || !_handshakes.TryTake(Loop.Now)))
        {
            SendRetry(initial, path);
            return;
        }

        // The other clients need no turn, because only a few of them are admitted at once.
        if (isValidated && !hasTurn && !Loop.Handshakes.TryTakeTurn())
        {
            _waiting.Add(datagram, path);
            return;
        }

        if (!TryAcquireSlot(frontend))
            return;
        frontend.Counters.Add(FrontendCounter.Accepted, 1);
        session = (QuicSession)_shared.Sessions.Rent();
        if (session.TryStart(this, frontend, initial, path) && session.Receive(datagram, path) == QuicState.NeedsRetry)
            SendRetry(initial, path);
    }

    private LoopFrontend? FindFrontend(WireAddress local)
    {
        foreach (var bind in _binds)
        {
            if (bind.HasAddress(local))
                return bind.Frontend;
        }

        return null;
    }

    private bool TryAcquireSlot(LoopFrontend frontend)
    {
        frontend.Pending.EvictionCandidate(frontend.MaxConnections, Loop.Now)?.Kill(SessionOutcome.Evicted);
        Loop.Frontends.Idle.MakeRoom(frontend);
        if (frontend.IsNodeFull)
            Loop.Frontends.Shedder.OnNodeFull(waitingClients: 1);
        if (!Loop.Frontends.Shedder.TryAdmitClient(frontend))
            return false;
        if (frontend.TryAcquireSlot())
            return true;
        frontend.CountSlotWait();
        return false;
    }

    // Not limited, because honest clients depend on it during a flood. It is a tenth of the size of the client's datagram.
    private void SendRetry(in InitialPacket initial, in DatagramPath path)
    {
        Span<byte> token = stackalloc byte[QuicTokens.MaxRetryLength];
        var id = CreateId(path.Local, resetToken: default);
        var length = QuicTokens.WriteRetry(token, path.Remote, initial.Destination, id, Loop.Now);
        Sender.Send(QuicPackets.WriteRetry(Sender.Next, initial, id, token[..length]), path);
    }

    private void OfferVersion(ReadOnlySpan<byte> datagram, in DatagramPath path)
    {
        if (QuicPackets.WriteVersionNegotiation(Sender.Next, datagram) is > 0 and var length && _replies.TryTake(Loop.Now))
            Sender.Send(length, path);
    }

    /// <summary>An unknown ID reaches this socket only if its connection, worker or node has ended.</summary>
    private void SendReset(in PacketId id, int receivedLength, in DatagramPath path)
    {
        var secret = _socket.FindResetSecret(id.Bytes);
        if (secret.IsEmpty || !_replies.TryTake(Loop.Now))
            return;
        Span<byte> token = stackalloc byte[QuicPackets.ResetTokenLength];
        QuicTokens.WriteReset(token, secret, path.Local, id);
        Sender.Send(QuicPackets.WriteReset(Sender.Next, token, receivedLength), path);
    }
}
