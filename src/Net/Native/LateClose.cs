using System.Runtime.InteropServices;

namespace HaActors.Net.Native;

/// <summary>
/// Has the kernel close a socket last when this process dies. It closes one descriptor after the other, and takes some 20 ms for a packet socket: peers,
/// clients and the crash guard would hear of the death that much later for each. The socket stays open until this is disposed, too.
/// </summary>
/// <remarks>
/// Linux 6.18 closes from the lowest number up, so a copy has a high one. Linux 7.3 begins with the highest, so another copy lies in a message that is
/// never read (SCM_RIGHTS, unix(7)): the kernel comes to it only after all descriptors. What cannot be had costs nothing but that time.
/// </remarks>
internal sealed unsafe partial class LateClose(int fd) : IDisposable
{
    // Above what a node has open before its first client, and within the usual limit of 1024.
    private const int High = 900;

    private int _copy = FileDescriptor.CopyFrom(fd, High);
    private int _mailbox = Post(fd);

    public void Dispose()
    {
        _ = FileDescriptor.Close(Interlocked.Exchange(ref _mailbox, -1));
        _ = FileDescriptor.Close(Interlocked.Exchange(ref _copy, -1));
    }

    /// <returns>A socket at which the message waits; negative: there is none.</returns>
    private static int Post(int fd)
    {
        const int unix = 1, datagram = 2, closeOnExec = 0x80000;    // AF_UNIX, SOCK_DGRAM, SOCK_CLOEXEC
        const int levelSocket = 1, rights = 1;                      // SOL_SOCKET, SCM_RIGHTS
        var ends = stackalloc int[2];
        if (socketpair(unix, datagram | closeOnExec, 0, ends) < 0)
            return -1;
        var control = new Control { Length = Control.Used, Level = levelSocket, Type = rights, Descriptor = fd };
        var message = new Message { Control = &control, ControlLength = Control.Used };
        _ = sendmsg(ends[0], &message, 0);
        _ = FileDescriptor.Close(ends[0]);
        return ends[1];
    }

    [LibraryImport(FileDescriptor.Libc)]
    private static partial int socketpair(int domain, int type, int protocol, int* ends);

    [LibraryImport(FileDescriptor.Libc)]
    private static partial nint sendmsg(int fd, Message* message, int flags);

    /// <summary>struct cmsghdr of 64-bit Linux, and one descriptor.</summary>
    private struct Control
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
        public Control* Control;

        [FieldOffset(40)]
        public nuint ControlLength;
    }
}
