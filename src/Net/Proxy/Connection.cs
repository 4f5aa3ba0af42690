using System.Runtime.InteropServices;
using HaActors.Net.Native;
using HaActors.Net.Proxy.Http2;
using HaActors.Net.Proxy.Tls;

namespace HaActors.Net.Proxy;

/// <summary>
/// One socket of a session, to its client or to a server, and what is known of it. It is watched edge-triggered: the flags hold what the last
/// events and the last calls said, so that a call is made only when it can succeed. In place of a socket it may have a stream of HTTP/2.
/// </summary>
internal unsafe class Connection(EventLoop loop, uint token)
{
    private const EpollEvents Reading = EpollEvents.In | EpollEvents.ReadHangUp | EpollEvents.EdgeTriggered;

    private const int TurnsOfDiscarding = 8;

    private bool _watchesRoom;
    private bool _holds;        // the kernel keeps bytes back for the end that is to follow them
    private nint _tls;          // 0: none
    private object? _secrets;   // what it was made with, which must live as long: TlsPeer if we began the handshake
    private Http2Stream? _stream;
    private Connection? _carrier;   // of the stream

    public EventLoop Loop => loop;

    /// <summary>-1: no socket. A stream has that of its connection, to ask it for names.</summary>
    public int Fd { get; private set; } = -1;

    /// <summary>Whether it receives events.</summary>
    public bool IsWatched { get; private set; }

    /// <summary>A read may yield something: bytes, the end, or an error.</summary>
    public bool Readable { get; set; }

    /// <summary>False after a write that found no room, until the next event.</summary>
    public bool Writable { get; private set; }

    /// <summary>The end or an error is somewhere behind the bytes that are still to be read: a short read is not the last one.</summary>
    public bool HungUp { get; set; }

    /// <summary>An event has told of an error; what came before it may still be read.</summary>
    public bool IsBroken { get; private set; }

    /// <summary>The loop's time in milliseconds when bytes last went in or out here.</summary>
    public long LastActive { get; set; }

    /// <summary>Bytes that the kernel still had for the peer at the last <see cref="HasTaken"/>.</summary>
    public int Undelivered { get; private set; }

    /// <param name="connected">False: the socket is still connecting, so it cannot be written to before an event says so.</param>
    public void Attach(int fd, bool connected)
    {
        Fd = fd;
        Readable = Writable = connected;
        HungUp = IsBroken = IsWatched = _watchesRoom = _holds = false;
        LastActive = loop.Now;
        Undelivered = 0;
    }

    /// <summary>Payload is that of a stream.</summary>
    /// <param name="carrier">The connection that has the socket.</param>
    public void Attach(Http2Stream stream, Connection carrier)
    {
        Attach(carrier.Fd, connected: true);
        (_stream, _carrier, IsWatched) = (stream, carrier, true);
    }

    /// <summary>From now on payload is inside TLS, of which the other side has to begin the handshake; false: no memory.</summary>
    public bool AcceptTls(TlsTerminator terminator)
    {
        _tls = terminator.Accept(Fd);
        _secrets = terminator;
        return _tls != 0;
    }

    /// <summary>From now on payload is inside TLS, of which we begin the handshake; false: no memory.</summary>
    public bool ConnectTls(TlsPeer peer)
    {
        _tls = peer.Connect(Fd);
        _secrets = peer;
        return _tls != 0;
    }

    /// <summary>Adds what this side's TLS is to a PROXY header of version 2.</summary>
    /// <returns>The header's new length.</returns>
    public int DescribeTls(Span<byte> header, int length, bool withName) => TlsPreface.Append(header, length, Tls, withName);

    /// <summary>Why the handshake has just broken.</summary>
    public string HandshakeFault => OpenSsl.FaultOf(_tls);

    /// <summary>Whether the connection has just broken because the other side could not agree with us on TLS, and did not only go away.</summary>
    public bool HasMisspoken => _tls != 0 && OpenSsl.HasFault && !OpenSsl.IsComplete(_tls);

    /// <summary>Goes on with the handshake. Reading and writing do so as well; this is for those who want to see its end first.</summary>
    public TlsResult Handshake()
    {
        var result = OpenSsl.Handshake(_tls);
        if (result == TlsResult.WantsWrite)
            AwaitRoom();
        return result;
    }

    /// <summary>Starts to receive events. Room is watched for only once it is missing, which spares an event per session.</summary>
    /// <returns>False if the system has no room for one more watch.</returns>
    public bool Watch()
    {
        IsWatched = true;
        _watchesRoom = !Writable;
        return loop.Epoll.TryAdd(Fd, _watchesRoom ? Reading | EpollEvents.Out : Reading, token);
    }

    /// <summary>Takes in an event.</summary>
    public void Note(EpollEvents events)
    {
        const EpollEvents end = EpollEvents.ReadHangUp | EpollEvents.HangUp | EpollEvents.Error;
        if ((events & (EpollEvents.In | end)) != 0)
            Readable = true;
        if ((events & (EpollEvents.Out | EpollEvents.HangUp | EpollEvents.Error)) != 0)
            Writable = true;
        if ((events & end) != 0)
            HungUp = true;
        if ((events & EpollEvents.Error) != 0)
            IsBroken = true;
        // Inside TLS a read may have waited for room, and a write for bytes.
        if (_tls != 0)
            Readable = Writable = true;
    }

    /// <summary>Whether payload is on the wire as it is in memory, so that splice may carry it.</summary>
    public bool IsPlain => _tls == 0 && _stream is null;

    /// <summary>Whether nobody else can read it on the wire.</summary>
    public bool IsSecure => Tls != 0;

    /// <summary>The TLS handshake has selected HTTP/2 by ALPN.</summary>
    public bool HasNegotiatedHttp2 => _tls != 0 && OpenSsl.SelectedProtocol(_tls).SequenceEqual("h2"u8);

    /// <summary>How the client was authenticated in the TLS handshake; null without TLS.</summary>
    public ClientAuthPolicy? ClientAuth => ((_carrier ?? this)._secrets as TlsTerminator)?.PolicyOf(Tls);

    /// <summary>It carries one request, and ends with it.</summary>
    public bool IsStream => _stream is not null;

    /// <summary>Null if the connection is a socket of its own.</summary>
    public Http2Stream? Stream => _stream;

    private nint Tls => _carrier is null ? _tls : _carrier._tls;

    /// <summary>Bytes received, 0 at the end of the stream, negative: errno says why. All payload comes through here or is spliced.</summary>
    public int Receive(byte* buffer, int size)
    {
        if (!IsPlain)
            return _stream is null ? ReceiveTls(buffer, size) : ReceiveStream(_stream, buffer, size);
        var got = Sockets.Receive(Fd, buffer, size);
        // A stream socket that gives less than asked for is empty (epoll(7), Q9), unless its end is waiting behind the bytes.
        if (got < size && !(got > 0 && HungUp))
            Readable = false;
        if (got > 0)
            LastActive = loop.Now;
        return got;
    }

    /// <summary>Bytes taken, negative: errno says why. All payload leaves through here or is spliced.</summary>
    /// <param name="last">The end of sending is about to follow: it leaves in one packet with the bytes, and the peer wakes once and not twice.
    /// If it does not follow, <see cref="SendHeld"/> has to.</param>
    public int Send(byte* buffer, int size, bool last = false)
    {
        if (!IsPlain)
            return _stream is null ? SendTls(buffer, size) : SendStream(_stream, buffer, size, last);
        var sent = Sockets.Send(Fd, buffer, size, last);
        _holds = last;
        if (sent > 0)
            LastActive = loop.Now;
        return sent;
    }

    /// <summary>The end does not follow what was sent as the last: lets it leave.</summary>
    public void SendHeld()
    {
        if (!_holds)
            return;
        _holds = false;
        Sockets.SendHeld(Fd);
    }

    /// <summary>Reads what there is, a part at a time, and forgets it; true: the other side has ended, or is broken.</summary>
    public bool Discard()
    {
        for (var turn = 0; Readable && turn < TurnsOfDiscarding; turn++)
        {
            var got = Receive(loop.Memory.Input, loop.Memory.BufferSize);
            if (got == 0 || (got < 0 && !WouldBlock()))
                return true;
        }

        return false;
    }

    /// <summary>
    /// Looks whether nothing has arrived: neither bytes nor the end nor an error. What has is lost. A splice does not say whether it took all
    /// that there was, so afterwards one has to look.
    /// </summary>
    public bool IsQuiet()
    {
        if (_stream is not null)
            return !_stream.IsReadable;
        byte next;
        return Receive(&next, 1) < 0 && WouldBlock();
    }

    /// <summary>Says that no more will be sent; what was sent before still arrives.</summary>
    public void EndSending()
    {
        if (_stream is not null)
        {
            _stream.EndSending();
            return;
        }

        if (_tls != 0)
            OpenSsl.EndSending(_tls);
        Sockets.EndSending(Fd);
        _holds = false;
    }

    /// <summary>After a failed read or write: true if it only came too early.</summary>
    public static bool WouldBlock() => Marshal.GetLastSystemError() == Errno.Again;

    /// <summary>
    /// Looks whether the peer has taken something since the last look. The kernel may have megabytes for a slow one, which is busy with them
    /// long after the last write.
    /// </summary>
    public bool HasTaken()
    {
        // What a stream has been given is among that of others.
        if (_stream is not null)
            return false;
        var before = Undelivered;
        Undelivered = Sockets.Undelivered(Fd);
        return Undelivered != before;
    }

    /// <summary>There was no room: writes wait for an event.</summary>
    public void AwaitRoom()
    {
        Writable = false;
        _stream?.Await();
        if (!IsWatched || _watchesRoom || _stream is not null)
            return;
        _watchesRoom = true;
        loop.Epoll.Modify(Fd, Reading | EpollEvents.Out, token);
    }

    public void Close(bool abort)
    {
        if (Fd < 0)
            return;
        if (_stream is { } stream)
        {
            (_stream, _carrier, Fd) = (null, null, -1);
            stream.Close(abort);
            return;
        }

        if (_tls != 0)
        {
            // Without close_notify the other side knows that something is missing.
            if (!abort)
                OpenSsl.EndSending(_tls);
            (_secrets as TlsPeer)?.Keep(_tls);
            OpenSsl.Free(_tls);
            (_tls, _secrets) = (0, null);
        }

        // A reset would drop what was held.
        if (abort)
            SendHeld();
        if (abort)
            Sockets.Abort(Fd);
        else
            _ = FileDescriptor.Close(Fd);
        Fd = -1;
    }

    /// <summary>Has the kernel acknowledge at once what has come: the other side may hold the rest back until then (Nagle's algorithm).</summary>
    public void AckAtOnce()
    {
        if (_stream is null)
            Sockets.AckAtOnce(Fd);
    }

    private int ReceiveStream(Http2Stream stream, byte* buffer, int size)
    {
        var got = stream.Receive(buffer, size);
        Readable = stream.IsReadable;
        if (got > 0)
            LastActive = loop.Now;
        return got;
    }

    private int SendStream(Http2Stream stream, byte* buffer, int size, bool last)
    {
        var sent = stream.Send(buffer, size, last);
        if (sent > 0)
            LastActive = loop.Now;
        return sent;
    }

    private int ReceiveTls(byte* buffer, int size)
    {
        var result = OpenSsl.Read(_tls, buffer, size, out var got);
        if (result == TlsResult.Done)
        {
            // More may be decrypted already, of which epoll knows nothing: only a read that finds nothing says that there is nothing.
            LastActive = loop.Now;
            return got;
        }

        Readable = false;
        if (result == TlsResult.WantsWrite)
            AwaitRoom();
        return result == TlsResult.Ended ? 0 : Fail(result);
    }

    // OpenSSL takes one record in a call, whatever room the socket has; our callers take a short send for a full socket.
    private int SendTls(byte* buffer, int size)
    {
        var all = 0;
        while (all < size)
        {
            var result = OpenSsl.Write(_tls, buffer + all, size - all, out var sent);
            if (result is TlsResult.WantsRead or TlsResult.WantsWrite && all > 0)
                break;
            if (result != TlsResult.Done)
                return Fail(result);
            all += sent;
        }

        LastActive = loop.Now;
        return all;
    }

    private static int Fail(TlsResult result)
    {
        Marshal.SetLastSystemError(result is TlsResult.WantsRead or TlsResult.WantsWrite ? Errno.Again : Errno.ConnectionReset);
        return -1;
    }
}
