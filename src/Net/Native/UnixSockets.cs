using System.Runtime.InteropServices;

namespace HaActors.Net.Native;

/// <summary>The socket types of include/linux/net.h.</summary>
internal enum UnixSocketType
{
    Stream = 1,
    Datagram = 2,
    SequencedPackets = 5,
}

/// <summary>
/// Connected Unix sockets that carry bytes and descriptors (SCM_RIGHTS, unix(7)). New descriptors are close-on-exec. A failed call returns
/// a negative value and leaves errno in <see cref="Marshal.GetLastPInvokeError"/>.
/// </summary>
internal static unsafe partial class UnixSockets
{
    private const int Family = 1;                           // AF_UNIX
    private const int CloseOnExec = 0x80000;                // SOCK_CLOEXEC
    private const int LevelSocket = 1, Rights = 1;          // SOL_SOCKET, SCM_RIGHTS
    private const int DoNotWait = 0x40;                     // MSG_DONTWAIT, include/linux/socket.h
    private const int NoSignal = 0x4000;                    // MSG_NOSIGNAL
    private const int ReceiveCloseOnExec = 0x4000_0000;     // MSG_CMSG_CLOEXEC

    public static bool TryCreatePair(UnixSocketType type, out int first, out int second)
    {
        var ends = stackalloc int[] { -1, -1 };
        var isCreated = socketpair(Family, (int)type | CloseOnExec, 0, ends) == 0;
        first = ends[0];
        second = ends[1];
        return isCreated;
    }

    /// <exception cref="LinuxException">The process has no descriptors left.</exception>
    public static (int First, int Second) CreatePair(UnixSocketType type) => TryCreatePair(type, out var first, out var second)
        ? (first, second)
        : throw new LinuxException("socketpair", Marshal.GetLastPInvokeError());

    /// <param name="descriptor">The receiver gets a duplicate of it. Negative for none.</param>
    /// <returns>The number of bytes sent.</returns>
    public static int Send(int socket, ReadOnlySpan<byte> bytes, int descriptor = -1, bool waits = true)
    {
        var control = new ControlMessage { Length = ControlMessage.Used, Level = LevelSocket, Type = Rights, Descriptor = descriptor };
        fixed (byte* start = bytes)
        {
            var vector = new Vector { Start = start, Length = (nuint)bytes.Length };
            var message = new Message { Vectors = &vector, VectorCount = 1 };
            if (descriptor >= 0)
            {
                message.Control = &control;
                message.ControlLength = ControlMessage.Used;
            }

            nint sent;
            do
                sent = sendmsg(socket, &message, waits ? NoSignal : NoSignal | DoNotWait);
            while (IsInterrupted(sent));
            return (int)sent;
        }
    }

    /// <param name="descriptor">The descriptor that came with the bytes, or -1. The kernel discards any further ones.</param>
    /// <returns>The number of bytes received; 0 at the end of the stream.</returns>
    public static int Receive(int socket, Span<byte> buffer, out int descriptor, bool waits = true)
    {
        ControlMessage control = default;
        fixed (byte* start = buffer)
        {
            var vector = new Vector { Start = start, Length = (nuint)buffer.Length };
            var message = new Message { Vectors = &vector, VectorCount = 1, Control = &control, ControlLength = ControlMessage.Used };
            nint received;
            do
                received = recvmsg(socket, &message, waits ? ReceiveCloseOnExec : ReceiveCloseOnExec | DoNotWait);
            while (IsInterrupted(received));
            descriptor = received >= 0 && control is { Level: LevelSocket, Type: Rights } ? control.Descriptor : -1;
            return (int)received;
        }
    }

    /// <summary>Like <see cref="Send"/>, with a few descriptors. Does not wait.</summary>
    public static int SendMany(int socket, ReadOnlySpan<byte> bytes, ReadOnlySpan<int> descriptors)
    {
        var length = ControlMessage.LengthFor(descriptors.Length);
        var space = stackalloc ControlMessage[1 + descriptors.Length];
        *space = new ControlMessage { Length = length, Level = LevelSocket, Type = Rights };
        descriptors.CopyTo(new Span<int>(&space->Descriptor, descriptors.Length));
        fixed (byte* start = bytes)
        {
            var vector = new Vector { Start = start, Length = (nuint)bytes.Length };
            var message = new Message { Vectors = &vector, VectorCount = 1, Control = space };
            message.ControlLength = descriptors.IsEmpty ? 0 : length;
            return (int)sendmsg(socket, &message, NoSignal | DoNotWait);
        }
    }

    /// <summary>Like <see cref="Receive"/>, with a few descriptors. Does not wait.</summary>
    /// <param name="count">The number of descriptors. The last ones are missing if the process has reached its limit.</param>
    public static int ReceiveMany(int socket, Span<byte> buffer, Span<int> descriptors, out int count)
    {
        var space = stackalloc ControlMessage[1 + descriptors.Length];
        *space = default;
        fixed (byte* start = buffer)
        {
            var vector = new Vector { Start = start, Length = (nuint)buffer.Length };
            var message = new Message { Vectors = &vector, VectorCount = 1, Control = space };
            message.ControlLength = ControlMessage.LengthFor(descriptors.Length);
            var received = (int)recvmsg(socket, &message, ReceiveCloseOnExec | DoNotWait);
            var hasRights = received >= 0 && *space is { Level: LevelSocket, Type: Rights };
            count = hasRights ? (int)(space->Length - ControlMessage.LengthFor(0)) / sizeof(int) : 0;
            new Span<int>(&space->Descriptor, count).CopyTo(descriptors);
            return received;
        }
    }

    /// <summary>Ends both directions, which wakes the threads that wait on the socket.</summary>
    public static void Shutdown(int socket)
    {
        const int both = 2;     // SHUT_RDWR
        _ = shutdown(socket, both);
    }

    /// <summary>Lets more messages wait for the receiver. Without CAP_NET_ADMIN, net.core.wmem_max caps the size.</summary>
    public static void SetSendBuffer(int socket, int bytes)
    {
        const int sendBuffer = 7, forceSendBuffer = 32;     // SO_SNDBUF, SO_SNDBUFFORCE
        if (setsockopt(socket, LevelSocket, forceSendBuffer, &bytes, sizeof(int)) < 0)
            _ = setsockopt(socket, LevelSocket, sendBuffer, &bytes, sizeof(int));
    }

    /// <summary>Makes <see cref="Receive"/> fail after it has waited this long.</summary>
    public static void SetReceiveTimeout(int socket, int seconds)
    {
        const int receiveTimeout = 20;      // SO_RCVTIMEO, with a struct timeval
        var time = stackalloc long[] { seconds, 0 };
        _ = setsockopt(socket, LevelSocket, receiveTimeout, time, 2 * sizeof(long));
    }

    private static bool IsInterrupted(nint result) => result < 0 && Marshal.GetLastPInvokeError() == Errno.Interrupted;

    [LibraryImport(FileDescriptor.Libc, SetLastError = true)]
    private static partial int socketpair(int domain, int type, int protocol, int* ends);

    [LibraryImport(FileDescriptor.Libc, SetLastError = true)]
    private static partial nint sendmsg(int fd, Message* message, int flags);

    [LibraryImport(FileDescriptor.Libc, SetLastError = true)]
    private static partial nint recvmsg(int fd, Message* message, int flags);

    [LibraryImport(FileDescriptor.Libc)]
    private static partial int shutdown(int fd, int how);

    [LibraryImport(FileDescriptor.Libc)]
    private static partial int setsockopt(int fd, int level, int option, void* value, uint size);

    /// <summary>struct cmsghdr of 64-bit Linux, and one descriptor.</summary>
    internal struct ControlMessage
    {
        public const int Used = 20;     // CMSG_LEN(sizeof(int))

        public nuint Length;
        public int Level;
        public int Type;
        public int Descriptor;

        public static nuint LengthFor(int descriptors) => (nuint)(Used + ((descriptors - 1) * sizeof(int)));
    }

    /// <summary>struct iovec.</summary>
    internal struct Vector
    {
        public byte* Start;
        public nuint Length;
    }

    /// <summary>struct msghdr of 64-bit Linux, without a name.</summary>
    [StructLayout(LayoutKind.Explicit, Size = 56)]
    internal struct Message
    {
        [FieldOffset(16)]
        public Vector* Vectors;

        [FieldOffset(24)]
        public nuint VectorCount;

        [FieldOffset(32)]
        public ControlMessage* Control;

        [FieldOffset(40)]
        public nuint ControlLength;
    }
}
