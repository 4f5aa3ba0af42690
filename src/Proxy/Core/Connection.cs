using System.Runtime.InteropServices;
using HaActors.Net.Native;
using HaActors.Net.Native.Network;
using HaActors.Net.Native.Tls;

namespace HaActors.Proxy.Core;

/// <summary>
/// One socket of a session, to the client or to a server, or a stream in place of a socket. The socket is registered
/// edge-triggered. The flags cache the latest events and call results, so a system call is made only when it can succeed.
/// </summary>
internal class Connection(EventLoop loop)
{
    // So little is only waiting for its acknowledgement: it fits the initial congestion window (RFC 3390).
    private const int MaxBytesInFlight = 4380;

    private const EpollEvents ReadEvents = EpollEvents.In | EpollEvents.Urgent | EpollEvents.ReadHangUp | EpollEvents.EdgeTriggered;

    private const int MaxDiscardReads = 8;

    // To stop watching for writability costs a system call, which a short session would not recover.
    private const int MaxNeedlessEvents = 3;

    private EpollEvents _seenEvents;
    private byte _needlessEvents;
    private bool _watchesWritable;
    private bool _isCorked;        // without TLS: the kernel is holding bytes back to send them with more data or the FIN
    private TlsLayer? _tls;        // null without TLS
    private TlsLayer? _reusedTls;  // created for the first socket with TLS
    private ulong _token;       // valid while the socket is registered
    private IStreamChannel? _stream;
    private Connection? _transport;   // the connection that carries the stream
    private IDatagramTransport? _datagrams;
    private DeferredUncork? _deferredUncork;

    public EventLoop Loop => loop;

    /// <summary>Receives the events of the socket. Set once, by the object that owns the connection.</summary>
    public EventTarget Target { get; init; }

    /// <summary>
    /// The socket descriptor, or -1. For a stream, it is the socket of the underlying connection and is used for address lookups.
    /// </summary>
    public int Fd { get; private set; } = -1;

    /// <summary>True if the connection receives events.</summary>
    public bool IsRegistered { get; private set; }

    /// <summary>True if a read may return data, end of stream or an error.</summary>
    public bool Readable { get; set; }

    /// <summary>
    /// True if a write may succeed. It becomes false when a write would block, and stays false until epoll reports the socket as writable.
    /// </summary>
    public bool Writable { get; private set; }

    /// <summary>
    /// True if end of stream or an error follows the unread data. The caller must then keep reading even after a short read.
    /// </summary>
    public bool HungUp { get; set; }

    /// <summary>True if a short read has reached an orderly end of stream. A read also stops short before urgent data.</summary>
    public bool EndsAfterShortRead => IsPlain && Codec is null
        && (_seenEvents & (EpollEvents.ReadHangUp | EpollEvents.HangUp | EpollEvents.Error | EpollEvents.Urgent)) == EpollEvents.ReadHangUp;

    /// <summary>True if an event reported an error. Data that arrived before it may still be read.</summary>
    public bool IsBroken { get; private set; }

    /// <summary>The loop time in milliseconds when data was last sent or received.</summary>
    public long LastActive { get; set; }

    /// <summary>The bytes in the kernel's send queue at the last call of <see cref="PollSendProgress"/>.</summary>
    public int Undelivered { get; private set; }

    /// <summary>The last value of <see cref="LimitUnsent"/>; 0 if the system's limit applies.</summary>
    public int MaxUnsent { get; private set; }

    /// <summary>True during the TLS handshake, and while a record is partly received or sent.</summary>
    public bool HoldsTlsBuffers => _tls is { HoldsBuffers: true };

    /// <summary>
    /// Like <see cref="LastActive"/>, but includes data that the kernel has sent from a full socket. It serves a slow reader for a long
    /// time without waking the loop. May cost a system call.
    /// </summary>
    public long GetLastProgress() => Fd >= 0 && !Writable && !(_transport ?? this).Writable
        ? Math.Max(LastActive, loop.Now - Sockets.GetTimeSinceSend(Fd))
        : LastActive;

    /// <param name="connected">False if the socket is still connecting. It is then not writable until an event arrives.</param>
    public void Attach(int fd, bool connected)
    {
        Reset(fd, connected);
        loop.Memory.Budget.AddSockets(1);
        this.ShrinkSocketBuffers();
    }

    /// <summary>Attaches a stream in place of a socket.</summary>
    /// <param name="transport">The connection that owns the socket.</param>
    public void Attach(IStreamChannel stream, Connection transport)
    {
        Reset(transport.Fd, connected: true);
        (_stream, _transport, IsRegistered) = (stream, transport, true);
        _datagrams = transport._datagrams;
    }

    /// <summary>Attaches a transport that only carries streams. Neither it nor its streams have an <see cref="Fd"/>.</summary>
    public void Attach(IDatagramTransport transport)
    {
        Reset(-1, connected: true);
        _datagrams = transport;
    }

    /// <summary>The local endpoint. May cost a system call.</summary>
    public SocketName LocalName => _datagrams?.LocalName ?? Sockets.GetLocalName(Fd);

    /// <summary>Starts TLS. Returns false if out of memory.</summary>
    public bool TryStartTls(ITlsContext context)
    {
        _reusedTls ??= new TlsLayer(this);
        if (!_reusedTls.TryBegin(context))
            return false;
        _tls = _reusedTls;
        return true;
    }

    /// <summary>The milliseconds for which the proxy has delayed the handshake. They count towards no timeout of the client.</summary>
    public long HandshakeWait => _tls?.HandshakeWait ?? 0;

    /// <summary>The reason for the handshake failure that has just occurred.</summary>
    public string HandshakeError => OpenSsl.DescribeHandshakeError(Tls);

    /// <summary>True if the connection has just failed because TLS negotiation failed, rather than because the peer disconnected.</summary>
    public bool TlsHandshakeFailed => _tls is not null && OpenSsl.HasProtocolError && !OpenSsl.IsHandshakeComplete(_tls.Handle);

    /// <summary>
    /// Continues the TLS handshake. Reads and writes also advance the handshake; call this method when the handshake must complete before
    /// any data is transferred.
    /// </summary>
    public TlsResult Handshake() => _tls!.Handshake();

    /// <summary>
    /// Registers the socket with epoll. Writability is watched only after a write would block, which saves one event per session.
    /// </summary>
    /// <returns>False if the system cannot register another socket.</returns>
    public bool TryRegister()
    {
        IsRegistered = true;
        _watchesWritable = !Writable;
        _token = loop.Handlers.Add(Target);
        return loop.Epoll.TryAdd(Fd, _watchesWritable ? ReadEvents | EpollEvents.Out : ReadEvents, _token);
    }

    /// <summary>Updates the flags from an epoll event.</summary>
    public void OnEvents(EpollEvents events)
    {
        const EpollEvents end = EpollEvents.ReadHangUp | EpollEvents.HangUp | EpollEvents.Error;
        _seenEvents |= events;
        // A segment that arrives just before a read leaves an event behind, which epoll discards unless it watches for writability.
        if (events == EpollEvents.Out && Writable && _watchesWritable && ++_needlessEvents == MaxNeedlessEvents)
            StopWatchingWritable();
        if ((events & (EpollEvents.In | end)) != 0)
            Readable = true;
        if ((events & (EpollEvents.Out | EpollEvents.HangUp | EpollEvents.Error)) != 0)
            Writable = true;
        if ((events & end) != 0)
            HungUp = true;
        if ((events & EpollEvents.Error) != 0)
            IsBroken = true;
        if (_tls is null)
            return;
        // With TLS, a read may be waiting for writability and a write for readability.
        Readable = Writable = true;
        _tls.OnEvent();
    }

    /// <summary>True if the payload is sent unchanged, so splice can move it.</summary>
    public bool IsPlain => _tls is null && _stream is null;

    /// <summary>True if each write is encrypted and sent at once, so that large writes are cheaper.</summary>
    public bool Encrypts => _tls is not null;

    /// <summary>True if the connection, or the transport of a stream, uses TLS.</summary>
    public bool IsSecure => Tls != 0;

    /// <summary>The server name that the client sent in its TLS handshake, or empty.</summary>
    public ReadOnlySpan<byte> TlsServerName => IsSecure ? OpenSsl.RequestedServerName(Tls) : default;

    /// <summary>The name of the negotiated TLS version, or empty.</summary>
    public ReadOnlySpan<byte> TlsProtocol => IsSecure ? PeerCertificate.GetTlsVersion(Tls) : default;

    /// <summary>The name of the negotiated TLS cipher, or empty.</summary>
    public ReadOnlySpan<byte> TlsCipher => IsSecure ? PeerCertificate.GetCipherName(Tls) : default;

    /// <summary>The protocol that the TLS handshake has selected by ALPN, or empty.</summary>
    public ReadOnlySpan<byte> NegotiatedProtocol => _tls is not null ? OpenSsl.SelectedProtocol(_tls.Handle) : default;

    /// <summary>The TLS configuration of the connection, or of the transport of a stream; null without TLS.</summary>
    public ITlsContext? TlsContext => (_transport ?? this)._tls?.Context ?? _datagrams?.TlsContext;

    /// <summary>True for a stream, which carries a single request.</summary>
    public bool IsStream => _stream is not null;

    /// <summary>The stream that this connection represents; null if the connection has its own socket.</summary>
    public IStreamChannel? Channel => _stream;

    /// <summary>Null if the payload is not wrapped in records.</summary>
    public ISocketCodec? Codec { get; protected set; }

    /// <summary>OpenSSL's connection, which for a stream is that of the transport; 0 without TLS.</summary>
    public nint Tls => (_transport ?? this)._tls?.Handle ?? _datagrams?.Tls ?? 0;

    /// <summary>Reads payload. All payload that is not spliced passes through here.</summary>
    /// <returns>The bytes received, 0 at end of stream, or a negative value with errno set.</returns>
    public int Receive(Span<byte> buffer) => Codec is null ? ReceiveEncoded(buffer) : Codec.Receive(buffer);

    /// <summary>Stops reading, and makes epoll report the unread data again.</summary>
    public void DeferRead()
    {
        Readable = false;
        _watchesWritable = true;
        loop.Epoll.Modify(Fd, ReadEvents | EpollEvents.Out, _token);
    }

    /// <summary>Like <see cref="Receive"/>, but without the <see cref="Codec"/>.</summary>
    public int ReceiveEncoded(Span<byte> buffer)
    {
        loop.Memory.FaultInjector?.Invoke();
        if (!IsPlain)
            return _stream is null ? _tls!.Receive(buffer) : ReceiveStream(_stream, buffer);
        var received = Sockets.Receive(Fd, buffer);
        // A short read means that a stream socket is drained (epoll(7), Q9), unless end of stream follows the data.
        if (received < buffer.Length && !(received > 0 && HungUp))
            Readable = false;
        if (received > 0)
            LastActive = loop.Now;
        return received;
    }

    /// <summary>Writes payload.</summary>
    /// <param name="last">
    /// True if a shutdown follows. The FIN then shares a packet with the data and the peer wakes only once. If no shutdown follows, the
    /// caller must call <see cref="Uncork"/>.
    /// </param>
    /// <param name="more">
    /// True if more data follows at once and may share a packet. If no data follows after all, the caller must call <see cref="Uncork"/>.
    /// </param>
    /// <returns>The bytes accepted, or a negative value with errno set. The next call must begin with all of the rest.</returns>
    public int Send(ReadOnlySpan<byte> buffer, bool last = false, bool more = false)
    {
        loop.Memory.FaultInjector?.Invoke();
        if (!IsPlain)
            return _stream is null ? _tls!.Send(buffer, last || more) : SendStream(_stream, buffer, last);
        _isCorked = last || more;
        var sent = Sockets.Send(Fd, buffer, _isCorked);
        if (sent > 0)
            LastActive = loop.Now;
        return sent;
    }

    /// <summary>Like <see cref="Send"/>, for a head and content that are not adjacent. Requires <see cref="IsPlain"/>.</summary>
    public int SendBoth(ReadOnlySpan<byte> head, ReadOnlySpan<byte> content, bool more)
    {
        loop.Memory.FaultInjector?.Invoke();
        _isCorked = more;
        var sent = Sockets.SendBoth(Fd, head, content, more);
        if (sent > 0)
            LastActive = loop.Now;
        return sent;
    }

    /// <summary>Like <see cref="SendBoth"/>, for content in a file that no disk holds. The kernel sends it without a copy.</summary>
    public int SendFile(ReadOnlySpan<byte> head, int file, long offset, int count)
    {
        var sentOfHead = head.IsEmpty ? 0 : Send(head, more: true);
        if (sentOfHead < head.Length)
            return sentOfHead;
        return sentOfHead + Math.Max(OnSpliced(MemoryFile.Send(file, Fd, offset, count), count), 0);
    }

    /// <summary>Like <see cref="Send"/>, for the content of a pipe. Requires <see cref="IsPlain"/>.</summary>
    public int SendPipe(Pipe pipe)
    {
        var count = pipe.Length;
        return OnSpliced(pipe.Drain(Fd), count);
    }

    /// <summary>
    /// Flushes data that the kernel holds after a send with MSG_MORE, if the expected next send or shutdown did not happen.
    /// </summary>
    public void Uncork()
    {
        _tls?.Uncork();
        if (!_isCorked)
            return;
        _isCorked = false;
        Sockets.Flush(Fd);
    }

    /// <summary>Calls <see cref="Uncork"/> at the end of this loop iteration.</summary>
    public void ScheduleUncork() => (_deferredUncork ??= new DeferredUncork(this)).Schedule();

    /// <summary>
    /// Reads and discards a bounded amount of the available data. Returns true if the peer has closed or the connection has failed.
    /// </summary>
    public bool DiscardInput(out int count)
    {
        count = 0;
        for (var turn = 0; Readable && turn < MaxDiscardReads; turn++)
        {
            var received = Receive(loop.Memory.Input);
            if (received == 0 || (received < 0 && !WouldBlock()))
                return true;
            count += Math.Max(received, 0);
        }

        return false;
    }

    /// <summary>
    /// Returns true if no data, end of stream or error is pending. The probe consumes what it finds. It is needed after a splice, because
    /// splice does not report whether it drained the socket.
    /// </summary>
    public bool ProbeIdle()
    {
        if (_stream is not null)
            return !_stream.IsReadable;
        byte next = 0;
        return Receive(new Span<byte>(ref next)) < 0 && WouldBlock();
    }

    /// <summary>Shuts down the sending direction. Data that was already sent is still delivered.</summary>
    public void ShutdownSend()
    {
        if (_stream is not null)
        {
            _stream.ShutdownSend();
            return;
        }

        if (_tls is not null)
            _tls.ShutdownSend();
        else
            Sockets.ShutdownSend(Fd);
        _isCorked = false;
    }

    /// <summary>After a failed read or write, returns true if the error was EAGAIN.</summary>
    public static bool WouldBlock() => Marshal.GetLastSystemError() == Errno.Again;

    /// <summary>
    /// Returns true if the peer has accepted data since the last call. The kernel may buffer megabytes for a slow peer, so the peer may
    /// still be reading long after the last write.
    /// </summary>
    public bool PollSendProgress()
    {
        // A stream shares the socket's send queue with other streams, so the queue length does not show the progress of this
        // stream.
        if (_stream is not null)
            return false;
        var before = Undelivered;
        Undelivered = Sockets.UnacknowledgedBytes(Fd);
        return Undelivered != before;
    }

    /// <summary>Returns true if the kernel is still delivering a response, or has been since the last call.</summary>
    /// <param name="stallTimeout">The milliseconds for which the peer may accept nothing.</param>
    public bool PollDelivery(long stallTimeout)
    {
        var wasDelivering = Undelivered > MaxBytesInFlight;
        var hasProgressed = PollSendProgress();
        if (!wasDelivering && Undelivered <= MaxBytesInFlight)
            return false;
        if (hasProgressed)
            LastActive = loop.Now;
        return hasProgressed || loop.Now < LastActive + stallTimeout;
    }

    /// <summary>Suspends writes until the next event, after a write that would block.</summary>
    public void WaitForWritable()
    {
        Writable = false;
        _stream?.WaitForWritable();
        if (!IsRegistered || _watchesWritable || _stream is not null)
            return;
        _watchesWritable = true;
        loop.Epoll.Modify(Fd, ReadEvents | EpollEvents.Out, _token);
    }

    /// <inheritdoc cref="Sockets.LimitUnsent"/>
    public void LimitUnsent(int bytes) => Sockets.LimitUnsent(Fd, MaxUnsent = bytes);

    /// <summary>Like <see cref="WaitForWritable"/>, when no write has failed. The kernel then reports room only after a poll.</summary>
    public void RequestWritableEvent()
    {
        _watchesWritable = false;
        WaitForWritable();
    }

    public void Close(bool abort)
    {
        if (Fd < 0 && _stream is null)
            return;
        if (_stream is { } stream)
        {
            (_stream, _transport, Fd) = (null, null, -1);
            _datagrams = null;
            stream.Close(abort);
            return;
        }

        Codec?.Release();
        Codec = null;
        // A reset would drop the corked data. Omitting close_notify signals truncation to the peer.
        if (abort)
            Uncork();
        else
            _tls?.ShutdownSend();
        _tls?.End();
        _tls = null;
        if (IsRegistered)
            loop.Handlers.Remove(_token);
        if (abort)
            Sockets.Abort(Fd);
        else
            _ = FileDescriptor.Close(Fd);
        Fd = -1;
        loop.Memory.Budget.AddSockets(-1);
    }

    /// <summary>
    /// Makes the kernel acknowledge received data immediately. The peer may be holding back the rest until then (Nagle's algorithm).
    /// </summary>
    public void QuickAck()
    {
        if (_stream is null)
            Sockets.SetQuickAck(Fd);
    }

    private int OnSpliced(int sent, int requested)
    {
        if (sent == requested)
            _isCorked = false;
        if (sent > 0)
            LastActive = loop.Now;
        return sent;
    }

    private void StopWatchingWritable()
    {
        _needlessEvents = 0;
        _watchesWritable = false;
        loop.Epoll.Modify(Fd, ReadEvents, _token);
    }

    protected void Reset(int fd, bool connected)
    {
        Fd = fd;
        Readable = Writable = connected;
        HungUp = IsBroken = IsRegistered = _watchesWritable = _isCorked = false;
        LastActive = loop.Now;
        Undelivered = MaxUnsent = _needlessEvents = 0;
        _seenEvents = EpollEvents.None;
    }

    private int ReceiveStream(IStreamChannel stream, Span<byte> buffer)
    {
        var received = stream.Receive(buffer);
        Readable = stream.IsReadable;
        if (received > 0)
            LastActive = loop.Now;
        return received;
    }

    private int SendStream(IStreamChannel stream, ReadOnlySpan<byte> buffer, bool last)
    {
        var sent = stream.Send(buffer, last);
        if (sent > 0)
            LastActive = loop.Now;
        return sent;
    }
}
