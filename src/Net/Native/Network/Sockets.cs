using System.Runtime.InteropServices;

namespace HaActors.Net.Native.Network;

/// <summary>
/// TCP socket calls. All sockets are non-blocking and close-on-exec. Calls that move data or end a session cannot block and take a few
/// microseconds, so they suppress the GC transition.
/// </summary>
internal static unsafe partial class Sockets
{
    private const int Stream = 1;               // SOCK_STREAM, include/linux/net.h
    private const int NonBlocking = 0x800;      // SOCK_NONBLOCK = O_NONBLOCK
    private const int CloseOnExec = 0x80000;    // SOCK_CLOEXEC = O_CLOEXEC
    private const int NoSignal = 0x4000;        // MSG_NOSIGNAL, include/linux/socket.h
    private const int More = 0x8000;            // MSG_MORE
    private const int ShutdownWrite = 1;        // SHUT_WR

    private const int LevelSocket = 1;          // SOL_SOCKET, include/uapi/asm-generic/socket.h
    private const int ReuseAddress = 2;         // SO_REUSEADDR
    private const int PendingError = 4;         // SO_ERROR
    private const int KeepAliveOption = 9;      // SO_KEEPALIVE
    private const int Linger = 13;              // SO_LINGER
    private const int ReusePort = 15;           // SO_REUSEPORT
    private const int LevelIPv4 = 0;            // SOL_IP, include/uapi/linux/in.h
    private const int FreeBindIPv4 = 15;        // IP_FREEBIND
    private const int LevelIPv6 = 41;           // SOL_IPV6, include/uapi/linux/in6.h
    private const int OnlyIPv6 = 26;            // IPV6_V6ONLY
    private const int FreeBindIPv6 = 78;        // IPV6_FREEBIND
    private const int LevelTcp = 6;             // SOL_TCP
    private const int NoDelay = 1;              // TCP_NODELAY, include/uapi/linux/tcp.h
    private const int DeferAccept = 9;          // TCP_DEFER_ACCEPT
    private const int Info = 11;                // TCP_INFO
    private const int StateEstablished = 1;     // TCP_ESTABLISHED
    private const int StateListen = 10;         // TCP_LISTEN, include/net/tcp_states.h
    private const int QuickAck = 12;            // TCP_QUICKACK
    private const int PeekOnly = 2;             // MSG_PEEK
    private const int TransparentIPv4 = 19;     // IP_TRANSPARENT
    private const int TransparentIPv6 = 75;     // IPV6_TRANSPARENT
    private const int BindAddressNoPort = 24;   // IP_BIND_ADDRESS_NO_PORT
    private const nuint OutQueue = 0x5411;      // SIOCOUTQ = TIOCOUTQ, include/uapi/asm-generic/ioctls.h

    // The requested backlog. The kernel caps it at net.core.somaxconn.
    private const int Backlog = ushort.MaxValue;

    /// <summary>Opens a TCP socket. Returns a negative value and sets errno on failure.</summary>
    public static int Open(ushort family) => socket(family, Stream | NonBlocking | CloseOnExec, 0);

    /// <summary>
    /// Starts a connection. Usually fails with <see cref="Errno.InProgress"/>; the socket later becomes writable or reports an error.
    /// </summary>
    public static int Connect(int fd, in SocketName name)
    {
        fixed (SocketName* address = &name)
            return connect(fd, address, (uint)name.Length);
    }

    /// <summary>Connects to a Unix socket. Completes at once, or fails with <see cref="Errno.Again"/> if its backlog is full.</summary>
    public static int ConnectUnix(int fd, ReadOnlySpan<byte> path)
    {
        Span<byte> name = stackalloc byte[sizeof(ushort) + path.Length];    // struct sockaddr_un
        BitConverter.TryWriteBytes(name, SocketName.FamilyUnix);
        path.CopyTo(name[sizeof(ushort)..]);
        fixed (byte* address = name)
            return connect(fd, address, (uint)name.Length);
    }

    /// <summary>Resets a connection or aborts a connect, so that the socket can connect again (AF_UNSPEC in connect(2)).</summary>
    /// <returns>0, or a negative value with errno set.</returns>
    public static int Disconnect(int fd)
    {
        SocketName unspecified = default;
        return connect(fd, &unspecified, SocketName.Size);
    }

    /// <summary>
    /// Accepts a connection. Returns a negative value and sets errno on failure, to <see cref="Errno.Again"/> if the queue is empty.
    /// </summary>
    /// <param name="source">The client's endpoint.</param>
    public static int Accept(int fd, out SocketName source)
    {
        source = default;
        uint size = SocketName.Size;
        fixed (SocketName* name = &source)
            return accept4(fd, name, &size, NonBlocking | CloseOnExec);
    }

    /// <summary>
    /// The length and capacity of a listening socket's accept queue. When it is full, the kernel does not respond to new connections. The
    /// values are tcpi_unacked and tcpi_sacked of struct tcp_info.
    /// </summary>
    /// <returns>Zeros if the socket is not listening.</returns>
    public static (int Waiting, int Most) AcceptQueue(int fd)
    {
        const int Unacked = 24 / sizeof(int), Sacked = 28 / sizeof(int);
        var info = stackalloc int[Sacked + 1];
        uint size = (Sacked + 1) * sizeof(int);
        return getsockopt(fd, LevelTcp, Info, info, &size) == 0 && *(byte*)info == StateListen ? (info[Unacked], info[Sacked]) : (0, 0);
    }

    /// <summary>Returns the bytes received, 0 at the end of the stream, or a negative value with errno set.</summary>
    public static int Receive(int fd, Span<byte> buffer)
    {
        fixed (byte* start = buffer)
            return (int)recv(fd, start, (nuint)buffer.Length, 0);
    }

    /// <summary>Like <see cref="Receive"/>, without consuming the bytes.</summary>
    public static int Peek(int fd, Span<byte> buffer)
    {
        fixed (byte* start = buffer)
            return (int)recv(fd, start, (nuint)buffer.Length, PeekOnly);
    }

    /// <summary>The milliseconds since the kernel last sent payload: tcpi_last_data_sent. Window probes do not count.</summary>
    public static uint GetTimeSinceSend(int fd)
    {
        const int LastSent = 44 / sizeof(int);
        var info = stackalloc uint[LastSent + 1];
        uint size = (LastSent + 1) * sizeof(int);
        return getsockopt(fd, LevelTcp, Info, info, &size) == 0 ? info[LastSent] : uint.MaxValue;
    }

    /// <summary>The kernel memory in the socket's receive and send queues, in bytes.</summary>
    public static int GetQueuedMemory(int fd)
    {
        const int MemoryInfo = 55, Received = 0, Unsent = 5;    // SO_MEMINFO; SK_MEMINFO_RMEM_ALLOC and _WMEM_QUEUED
        var info = stackalloc int[Unsent + 1];
        uint size = (Unsent + 1) * sizeof(int);
        return getsockopt(fd, LevelSocket, MemoryInfo, info, &size) == 0 ? info[Received] + info[Unsent] : 0;
    }

    /// <summary>Limits the unread bytes, which the kernel otherwise lets grow to several megabytes.</summary>
    public static void LimitUnread(int fd, int bytes)
    {
        const int ReceiveBuffer = 8;        // SO_RCVBUF
        _ = setsockopt(fd, LevelSocket, ReceiveBuffer, &bytes, sizeof(int));
    }

    /// <summary>Limits <see cref="UnsentBytes"/>. The socket becomes writable below half of the limit.</summary>
    public static void LimitUnsent(int fd, int bytes)
    {
        const int UnsentLimit = 25;         // TCP_NOTSENT_LOWAT
        _ = setsockopt(fd, LevelTcp, UnsentLimit, &bytes, sizeof(int));
    }

    /// <summary>The bytes that were written and have not been transmitted yet.</summary>
    public static int UnsentBytes(int fd)
    {
        const int NotSent = 0x894B;         // SIOCOUTQNSD
        int bytes;
        return ioctl(fd, NotSent, &bytes) == 0 ? bytes : 0;
    }

    /// <summary>The local endpoint of a connection.</summary>
    public static SocketName GetLocalName(int fd)
    {
        SocketName name = default;
        uint size = SocketName.Size;
        _ = getsockname(fd, &name, &size);
        return name;
    }

    /// <summary>
    /// Binds a socket to a possibly non-local source address (IP_TRANSPARENT, Documentation/networking/tproxy.rst). Responses arrive only
    /// if the servers route them through this node. The port is chosen on connect.
    /// </summary>
    /// <returns>0, or a negative value with errno set.</returns>
    public static int BindToClient(int fd, in SocketName client)
    {
        var on = 1;
        var isIPv6 = client.Family == SocketName.FamilyIPv6;
        if (setsockopt(fd, isIPv6 ? LevelIPv6 : LevelIPv4, isIPv6 ? TransparentIPv6 : TransparentIPv4, &on, sizeof(int)) < 0)
            return -1;
        _ = setsockopt(fd, LevelIPv4, BindAddressNoPort, &on, sizeof(int));
        var name = new SocketName(client.AddressBytes, 0);
        return bind(fd, &name, (uint)name.Length);
    }

    /// <summary>
    /// Makes a listening socket deliver connections only after data arrives or the given seconds have passed; 0 disables it. Do not use it
    /// for protocols in which the server sends first.
    /// </summary>
    public static void SetDeferAccept(int fd, int seconds) => SetOption(fd, LevelTcp, DeferAccept, seconds);

    /// <summary>Sets SO_KEEPALIVE, whose interval is net.ipv4.tcp_keepalive_time. Accepted sockets inherit it from the listener.</summary>
    public static void SetKeepAlive(int fd, bool isOn) => SetOption(fd, LevelSocket, KeepAliveOption, isOn ? 1 : 0);

    /// <summary>
    /// Turns TCP_QUICKACK off (tcp(7)), so that an ACK waits up to 40 ms to be sent along with data. If called before connect, it also
    /// delays the final handshake ACK by up to 200 ms. Accepted sockets inherit the setting from the listener.
    /// </summary>
    public static void DelayAcks(int fd) => SetOption(fd, LevelTcp, QuickAck, 0);

    /// <summary>Sends the pending ACK and the next ones immediately, because the peer may be waiting for them.</summary>
    public static void SetQuickAck(int fd)
    {
        var on = 1;
        // Ignore errors, because a connection that has broken in the meantime has nothing to acknowledge.
        _ = setsockopt(fd, LevelTcp, QuickAck, &on, sizeof(int));
    }

    /// <summary>Returns the bytes sent, or a negative value with errno set.</summary>
    /// <param name="more">Holds the last packet for up to 200 ms, so that more data or the FIN can share it.</param>
    public static int Send(int fd, ReadOnlySpan<byte> buffer, bool more = false)
    {
        fixed (byte* start = buffer)
            return (int)send(fd, start, (nuint)buffer.Length, more ? NoSignal | More : NoSignal);
    }

    /// <summary>Like <see cref="Send"/>, for two buffers in one system call.</summary>
    public static int SendBoth(int fd, ReadOnlySpan<byte> first, ReadOnlySpan<byte> second, bool more)
    {
        fixed (byte* firstStart = first, secondStart = second)
        {
            var vectors = stackalloc UnixSockets.Vector[2];
            vectors[0] = new() { Start = firstStart, Length = (nuint)first.Length };
            vectors[1] = new() { Start = secondStart, Length = (nuint)second.Length };
            var message = new UnixSockets.Message { Vectors = vectors, VectorCount = 2 };
            return (int)sendmsg(fd, &message, more ? NoSignal | More : NoSignal);
        }
    }

    /// <summary>Sends data held back by MSG_MORE. Setting TCP_NODELAY flushes even if it was already set (tcp(7)).</summary>
    public static void Flush(int fd)
    {
        var on = 1;
        _ = setsockopt(fd, LevelTcp, NoDelay, &on, sizeof(int));
    }

    /// <summary>True if no data, close or error is pending on the connection.</summary>
    public static bool IsIdle(int fd)
    {
        byte next;
        return recv(fd, &next, 1, PeekOnly) < 0 && Marshal.GetLastSystemError() == Errno.Again;
    }

    /// <summary>True if a TCP peer's FIN or RST has arrived, even if data before it is unread.</summary>
    public static bool HasPeerClosed(int fd)
    {
        int info;
        uint size = sizeof(int);
        return getsockopt(fd, LevelTcp, Info, &info, &size) == 0 && *(byte*)&info != StateEstablished;
    }

    /// <summary>Shuts down the sending side. Data already sent is still delivered.</summary>
    public static void ShutdownSend(int fd) => _ = shutdown(fd, ShutdownWrite);

    /// <summary>Closes with RST and drops what was not yet sent: SO_LINGER with time 0, socket(7).</summary>
    public static void Abort(int fd)
    {
        var lingerZeroSeconds = BitConverter.IsLittleEndian ? 1L : 1L << 32;   // struct linger { int l_onoff = 1, l_linger = 0; }
        _ = setsockopt(fd, LevelSocket, Linger, &lingerZeroSeconds, sizeof(long));
        _ = FileDescriptor.Close(fd);
    }

    /// <summary>Bytes that were sent and have not been acknowledged by the other side, tcp(7).</summary>
    public static int UnacknowledgedBytes(int fd)
    {
        int bytes;
        return ioctl(fd, OutQueue, &bytes) == 0 ? bytes : 0;
    }

    /// <summary>Reads and clears the error of a failed connect; 0 for none.</summary>
    public static int GetAndClearError(int fd)
    {
        int error;
        uint size = sizeof(int);
        return getsockopt(fd, LevelSocket, PendingError, &error, &size) == 0 ? error : Marshal.GetLastSystemError();
    }

    /// <summary>Sets TCP_NODELAY, so that small writes are sent immediately. Accepted sockets inherit it from the listener.</summary>
    public static void SetNoDelay(int fd) => SetOption(fd, LevelTcp, NoDelay, 1);

    /// <summary>
    /// Binds a socket. The address need not be on this host yet (IP_FREEBIND). An IPv6 socket accepts only IPv6, so that <c>*:80</c> and
    /// <c>[::]:80</c> are independent binds.
    /// </summary>
    /// <param name="shared">Whether other sockets of the same user may bind the same port and share its connections (SO_REUSEPORT).</param>
    /// <returns>0, or a negative value with errno set.</returns>
    public static int Bind(int fd, in SocketName name, bool shared)
    {
        var isIPv6 = name.Family == SocketName.FamilyIPv6;
        if (isIPv6)
            SetOption(fd, LevelIPv6, OnlyIPv6, 1);
        SetOption(fd, isIPv6 ? LevelIPv6 : LevelIPv4, isIPv6 ? FreeBindIPv6 : FreeBindIPv4, 1);
        SetOption(fd, LevelSocket, ReuseAddress, 1);
        if (shared)
            SetOption(fd, LevelSocket, ReusePort, 1);
        fixed (SocketName* address = &name)
            return bind(fd, address, (uint)name.Length);
    }

    /// <summary>Starts listening. Returns 0, or a negative value with errno set.</summary>
    public static int Listen(int fd) => listen(fd, Backlog);

    private static void SetOption(int fd, int level, int option, int value) =>
        _ = LinuxException.Check(setsockopt(fd, level, option, &value, sizeof(int)), "setsockopt");

    [LibraryImport(FileDescriptor.Libc)]
    [SuppressGCTransition]
    private static partial int socket(int family, int type, int protocol);

    [LibraryImport(FileDescriptor.Libc)]
    [SuppressGCTransition]
    private static partial int connect(int fd, void* name, uint size);

    [LibraryImport(FileDescriptor.Libc)]
    [SuppressGCTransition]
    private static partial int accept4(int fd, void* name, void* size, int flags);

    [LibraryImport(FileDescriptor.Libc)]
    [SuppressGCTransition]
    private static partial nint recv(int fd, byte* buffer, nuint size, int flags);

    [LibraryImport(FileDescriptor.Libc)]
    [SuppressGCTransition]
    private static partial nint send(int fd, byte* buffer, nuint size, int flags);

    [LibraryImport(FileDescriptor.Libc)]
    [SuppressGCTransition]
    private static partial nint sendmsg(int fd, UnixSockets.Message* message, int flags);

    [LibraryImport(FileDescriptor.Libc)]
    [SuppressGCTransition]
    private static partial int shutdown(int fd, int how);

    [LibraryImport(FileDescriptor.Libc)]
    [SuppressGCTransition]
    private static partial int getsockopt(int fd, int level, int option, void* value, uint* size);

    [LibraryImport(FileDescriptor.Libc)]
    [SuppressGCTransition]
    private static partial int setsockopt(int fd, int level, int option, void* value, uint size);

    [LibraryImport(FileDescriptor.Libc)]
    [SuppressGCTransition]
    private static partial int ioctl(int fd, nuint request, int* value);

    [LibraryImport(FileDescriptor.Libc)]
    [SuppressGCTransition]
    private static partial int getsockname(int fd, void* name, uint* size);

    [LibraryImport(FileDescriptor.Libc)]
    [SuppressGCTransition]
    private static partial int bind(int fd, void* name, uint size);

    [LibraryImport(FileDescriptor.Libc)]
    [SuppressGCTransition]
    private static partial int listen(int fd, int backlog);
}
