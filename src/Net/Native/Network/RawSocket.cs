using System.Runtime.InteropServices;
using System.Text;

namespace HaActors.Net.Native.Network;

/// <summary>
/// A raw socket for one IP protocol on one interface, raw(7) and ipv6(7). It sends packets with caller-written headers, using the kernel's
/// routes and neighbour table. It is never read, but while it is open the kernel does not reject such packets with ICMP. Not thread-safe;
/// bound to the network namespace of the creating thread.
/// </summary>
internal sealed unsafe partial class RawSocket : IDisposable
{
    private const int Raw = 3;                  // SOCK_RAW
    private const int NonBlocking = 0x800;      // SOCK_NONBLOCK
    private const int CloseOnExec = 0x80000;    // SOCK_CLOEXEC
    private const int LevelSocket = 1;          // SOL_SOCKET, include/uapi/asm-generic/socket.h
    private const int ReceiveBuffer = 8;        // SO_RCVBUF
    private const int QueuePriority = 12;       // SO_PRIORITY
    private const int BindToDevice = 25;        // SO_BINDTODEVICE
    // TC_PRIO_CONTROL, include/uapi/linux/pkt_sched.h. On these sockets the IP header's TOS does not select the transmit queue.
    private const int Control = 7;
    private const int LevelIPv4 = 0;            // SOL_IP, include/uapi/linux/in.h
    private const int HeaderIncludedIPv4 = 3;   // IP_HDRINCL
    private const int LevelIPv6 = 41;           // SOL_IPV6, include/uapi/linux/in6.h
    private const int HeaderIncludedIPv6 = 36;  // IPV6_HDRINCL

    private int _fd;

    /// <exception cref="LinuxException">CAP_NET_RAW is missing, or the system does not have this family.</exception>
    public RawSocket(bool v6, byte protocol, string interfaceName)
    {
        _fd = Open(v6 ? SocketName.FamilyIPv6 : SocketName.FamilyIPv4, protocol);
        try
        {
            var one = 1;
            var smallest = 0;   // the kernel raises it to its minimum
            SetOption(_fd, v6 ? LevelIPv6 : LevelIPv4, v6 ? HeaderIncludedIPv6 : HeaderIncludedIPv4, &one, sizeof(int));
            SetOption(_fd, LevelSocket, ReceiveBuffer, &smallest, sizeof(int));
            var name = Encoding.UTF8.GetBytes(interfaceName + '\0');
            fixed (byte* device = name)
                SetOption(_fd, LevelSocket, BindToDevice, device, name.Length);
        }
        catch (LinuxException)
        {
            Dispose();
            throw;
        }
    }

    /// <summary>
    /// Opens a non-blocking raw socket whose packets bypass the queue of a saturated link. Adverts delayed by payload traffic would make
    /// peers declare this node dead.
    /// </summary>
    /// <param name="family">An address family or AF_PACKET.</param>
    /// <exception cref="LinuxException">CAP_NET_RAW or CAP_NET_ADMIN is missing, or the system does not support this family.</exception>
    public static int Open(ushort family, int protocol)
    {
        var fd = LinuxException.Check(socket(family, Raw | NonBlocking | CloseOnExec, protocol), "socket(SOCK_RAW)");
        try
        {
            var control = Control;
            SetOption(fd, LevelSocket, QueuePriority, &control, sizeof(int));
            return fd;
        }
        catch (LinuxException)
        {
            _ = FileDescriptor.Close(fd);
            throw;
        }
    }

    /// <summary>Sends one packet, including its IP header, without blocking. The kernel queues it during neighbour resolution.</summary>
    /// <param name="destination">4 or 16 bytes in network order.</param>
    /// <returns>False if there is no route or the queue is full.</returns>
    public bool Send(ReadOnlySpan<byte> packet, ReadOnlySpan<byte> destination)
    {
        var name = new SocketName(destination, 0);
        fixed (byte* data = packet)
            return sendto(_fd, data, (nuint)packet.Length, 0, &name, (uint)name.Length) >= 0;
    }

    public void Dispose()
    {
        if (_fd < 0)
            return;
        _ = FileDescriptor.Close(_fd);
        _fd = -1;
    }

    private static void SetOption(int fd, int level, int option, void* value, int size) =>
        _ = LinuxException.Check(setsockopt(fd, level, option, value, (uint)size), "setsockopt(SOCK_RAW)");

    [LibraryImport(FileDescriptor.Libc)]
    private static partial int socket(int family, int type, int protocol);

    [LibraryImport(FileDescriptor.Libc)]
    private static partial int setsockopt(int fd, int level, int option, void* value, uint size);

    // The call runs the driver, so it must not suppress the GC transition.
    [LibraryImport(FileDescriptor.Libc)]
    private static partial nint sendto(int fd, void* data, nuint length, int flags, void* name, uint size);
}
