using System.Runtime.InteropServices;

namespace HaActors.Net.Native;

/// <summary>
/// Makes the kernel close a socket last when this process dies. The kernel closes descriptors one by one and takes about 20 ms per packet
/// socket, which would delay the detection of the crash by peers, clients and the crash guard. The socket also stays open until this object
/// is disposed.
/// </summary>
/// <remarks>
/// Linux 6.18 closes the lowest descriptor first, so one duplicate has a high number. Linux 7.3 starts with the highest, so another
/// duplicate is in a message that is never read (SCM_RIGHTS, unix(7)), which the kernel frees after all descriptors. If either duplicate
/// cannot be made, the socket may just be closed earlier.
/// </remarks>
internal sealed unsafe partial class CloseLastOnExit(int fd) : IDisposable
{
    // The lowest number for the duplicate descriptor. It is higher than any descriptor that a node opens before its first client connects,
    // and below the usual limit of 1024.
    private const int MinCopyDescriptor = 900;

    private int _copy = FileDescriptor.Duplicate(fd, MinCopyDescriptor);
    private int _mailbox = QueueDescriptors([fd]);

    public void Dispose()
    {
        _ = FileDescriptor.Close(Interlocked.Exchange(ref _mailbox, -1));
        _ = FileDescriptor.Close(Interlocked.Exchange(ref _copy, -1));
    }

    /// <summary>Queues descriptors on a new socket, which keeps them open until it is closed.</summary>
    /// <returns>The socket; negative on failure.</returns>
    public static int QueueDescriptors(ReadOnlySpan<int> descriptors)
    {
        const int unix = 1, datagram = 2, closeOnExec = 0x80000;    // AF_UNIX, SOCK_DGRAM, SOCK_CLOEXEC
        const int levelSocket = 1, rights = 1;                      // SOL_SOCKET, SCM_RIGHTS
        var ends = stackalloc int[2];
        if (socketpair(unix, datagram | closeOnExec, 0, ends) < 0)
            return -1;
        foreach (var fd in descriptors)
        {
            var control = new ControlMessage { Length = ControlMessage.Used, Level = levelSocket, Type = rights, Descriptor = fd };
            var message = new Message { Control = &control, ControlLength = ControlMessage.Used };
            _ = sendmsg(ends[0], &message, 0);
        }

        _ = FileDescriptor.Close(ends[0]);
        return ends[1];
    }

    [LibraryImport(FileDescriptor.Libc)]
    private static partial int socketpair(int domain, int type, int protocol, int* ends);

    [LibraryImport(FileDescriptor.Libc)]
    private static partial nint sendmsg(int fd, Message* message, int flags);

    /// <summary>struct cmsghdr of 64-bit Linux, and one descriptor.</summary>
    private struct ControlMessage
    {
        public const int Used = 20;     // CMSG_LEN(sizeof(int))

        public nuint Length;
        public int Level;
        public int Type;
        public int Descriptor;
    }

    /// <summary>struct msghdr of 64-bit Linux, without a name or data.</summary>
    [StructLayout(LayoutKind.Explicit, Size = 56)]
    private struct Message
    {
        [FieldOffset(32)]
        public ControlMessage* Control;

        [FieldOffset(40)]
        public nuint ControlLength;
    }
}
