using System.Runtime.InteropServices;

namespace HaActors.Net.Native.Network;

/// <summary>
/// A non-blocking netlink(7) socket, rtnetlink by default. The kernel handles a request during the send, so the reply can be read
/// immediately afterwards. Not thread-safe; bound to the network namespace of the creating thread.
/// </summary>
internal sealed unsafe partial class NetlinkSocket : IDisposable
{
    /// <summary>Group of link changes, RTMGRP_LINK of linux/rtnetlink.h.</summary>
    public const uint LinkGroup = 1;

    /// <summary>Group of IPv4 address changes, RTMGRP_IPV4_IFADDR of linux/rtnetlink.h.</summary>
    public const uint AddressGroup = 0x10;

    private const int Family = 16;              // AF_NETLINK
    private const int Raw = 3;                  // SOCK_RAW
    private const int CloseOnExec = 0x80000;    // SOCK_CLOEXEC
    private const int NonBlocking = 0x800;      // SOCK_NONBLOCK
    private const int Route = 0;                // NETLINK_ROUTE

    /// <summary>Socket queries, NETLINK_SOCK_DIAG of linux/netlink.h.</summary>
    public const int SocketDiagnosis = 4;

    /// <summary>Packet filters, NETLINK_NETFILTER of linux/netlink.h.</summary>
    public const int Netfilter = 12;

    /// <param name="groups">Multicast groups to listen to; 0: none.</param>
    /// <exception cref="LinuxException">No descriptor is left.</exception>
    public NetlinkSocket(uint groups = 0, int protocol = Route)
    {
        Fd = LinuxException.Check(socket(Family, Raw | CloseOnExec | NonBlocking, protocol), "socket(AF_NETLINK)");
        var address = new Address { Family = Family, Groups = groups };
        if (bind(Fd, &address, sizeof(Address)) < 0)
        {
            var failure = LinuxException.FromLastError("bind(AF_NETLINK)");
            Dispose();
            throw failure;
        }
    }

    /// <summary>Opens an rtnetlink socket.</summary>
    /// <returns>Null, with errno, if no file descriptor is available.</returns>
    public static NetlinkSocket? TryOpen(out int errno)
    {
        errno = 0;
        try
        {
            return new NetlinkSocket();
        }
        catch (LinuxException e)
        {
            errno = e.Errno;
            return null;
        }
    }

    public int Fd { get; private set; }

    /// <summary>Whether an arbitrary descriptor is a netlink socket of the given protocol.</summary>
    public static bool HasProtocol(int protocol, int fd)
    {
        const int level = 1, protocolOption = 38, familyOption = 39;      // SOL_SOCKET, SO_PROTOCOL, SO_DOMAIN: asm-generic/socket.h
        return GetOption(familyOption) == Family && GetOption(protocolOption) == protocol;

        int GetOption(int option)
        {
            int answer, size = sizeof(int);
            return getsockopt(fd, level, option, &answer, &size) == 0 ? answer : -1;
        }
    }

    /// <summary>Makes the kernel apply the fields of a dump request as filters.</summary>
    public void EnableDumpFilters()
    {
        const int level = 270, strictCheck = 12;        // SOL_NETLINK, NETLINK_GET_STRICT_CHK
        var on = 1;
        _ = setsockopt(Fd, level, strictCheck, &on, sizeof(int));
    }

    /// <summary>Sends one or more messages to the kernel, which acts on them before this returns.</summary>
    /// <returns>0, or errno.</returns>
    public int Send(ReadOnlySpan<byte> messages)
    {
        fixed (byte* data = messages)
            return send(Fd, data, (nuint)messages.Length, 0) < 0 ? Marshal.GetLastPInvokeError() : 0;
    }

    /// <summary>Reads one datagram.</summary>
    /// <returns>Its length; 0: none is waiting; negative: minus errno (<see cref="Errno.NoBufferSpace"/>: notices were lost).</returns>
    public int Receive(Span<byte> buffer)
    {
        fixed (byte* data = buffer)
        {
            var length = recv(Fd, data, (nuint)buffer.Length, 0);
            if (length >= 0)
                return (int)length;
            var errno = Marshal.GetLastPInvokeError();
            return errno is Errno.Again or Errno.Interrupted ? 0 : -errno;
        }
    }

    public void Dispose()
    {
        if (Fd < 0)
            return;
        _ = FileDescriptor.Close(Fd);
        Fd = -1;
    }

    [LibraryImport(FileDescriptor.Libc)]
    private static partial int socket(int family, int type, int protocol);

    [LibraryImport(FileDescriptor.Libc)]
    private static partial int bind(int fd, void* address, int length);

    [LibraryImport(FileDescriptor.Libc)]
    private static partial int getsockopt(int fd, int level, int option, int* value, int* size);

    [LibraryImport(FileDescriptor.Libc)]
    private static partial int setsockopt(int fd, int level, int option, int* value, int size);

    // This call does not suppress the GC transition, because it takes the kernel's rtnl lock and may block for a moment.
    [LibraryImport(FileDescriptor.Libc, SetLastError = true)]
    private static partial nint send(int fd, void* data, nuint length, int flags);

    [LibraryImport(FileDescriptor.Libc, SetLastError = true)]
    private static partial nint recv(int fd, void* data, nuint length, int flags);

    /// <summary>struct sockaddr_nl, linux/netlink.h.</summary>
    [StructLayout(LayoutKind.Sequential)]
    private struct Address
    {
        public ushort Family;
        public ushort Padding;
        public uint PortId;
        public uint Groups;
    }
}
