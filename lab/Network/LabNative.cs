using System.Buffers.Binary;
using System.ComponentModel;
using System.Net.Sockets;
using System.Runtime.InteropServices;

namespace HaActors.Lab.Network;

/// <summary>System calls that .NET does not expose, for network namespaces and signals.</summary>
internal static partial class LabNative
{
    private const int CloneNewNet = 0x40000000;     // linux/sched.h CLONE_NEWNET
    private const ushort AfPacket = 17;             // bits/socket.h AF_PACKET
    private const int SockRaw = 3;                  // bits/socket_type.h SOCK_RAW
    private const ushort EthernetArp = 0x0806;      // linux/if_ether.h ETH_P_ARP
    public const int SigHangUp = 1;                 // asm-generic/signal.h
    public const int SigTerm = 15;
    public const int SigKill = 9;
    public const int SigStop = 19;
    public const int SigContinue = 18;

    /// <summary>Moves only the calling thread into an <c>ip netns</c> namespace. The thread should stay there until it ends.</summary>
    public static void EnterNamespace(string name)
    {
        using var handle = File.OpenHandle($"/run/netns/{name}");
        if (setns(handle, CloneNewNet) != 0)
            throw new LabException($"cannot enter network namespace {name}: {new Win32Exception(Marshal.GetLastPInvokeError()).Message}");
    }

    /// <summary>Sends a signal; a process that has ended already is not an error.</summary>
    public static void Signal(int process, int signal) => _ = kill(process, signal);

    /// <summary>
    /// Schedules the calling thread ahead of normal threads but below a node's redundancy thread. Has no effect if the process may not use
    /// real-time scheduling.
    /// </summary>
    public static void SetRealTimePriority() => _ = sched_setscheduler(0, 1, 40);      // SCHED_FIFO, linux/sched.h

    /// <summary>Makes the calling thread yield to all normal threads.</summary>
    public static void SetLowestPriority() => _ = setpriority(0, 0, 19);     // PRIO_PROCESS, bits/resource.h

    /// <summary>Sleeps with sub-millisecond precision. For such short times .NET's sleep only yields, which keeps a CPU busy.</summary>
    public static void Sleep(TimeSpan time)
    {
        var duration = new TimeSpec
        {
            Seconds = (long)time.TotalSeconds,
            Nanoseconds = time.Ticks % TimeSpan.TicksPerSecond * TimeSpan.NanosecondsPerTick,
        };
        _ = nanosleep(in duration, 0);
    }

    /// <summary>A packet(7) socket for ARP frames of one interface of the calling thread's namespace.</summary>
    public static Socket OpenArpSocket(string networkInterface)
    {
        var fd = socket(AfPacket, SockRaw, BinaryPrimitives.ReverseEndianness(EthernetArp));
        if (fd < 0)
            throw new LabException($"cannot open a packet socket: {new Win32Exception(Marshal.GetLastPInvokeError()).Message}");

        var opened = new Socket(new SafeSocketHandle(fd, ownsHandle: true));
        var address = new LinkLayerAddress
        {
            Family = AfPacket,
            Protocol = BinaryPrimitives.ReverseEndianness(EthernetArp),
            InterfaceIndex = if_nametoindex(networkInterface),
        };
        return bind(fd, in address, Marshal.SizeOf<LinkLayerAddress>()) == 0
            ? opened
            : throw new LabException($"cannot bind to {networkInterface}: {new Win32Exception(Marshal.GetLastPInvokeError()).Message}");
    }

    [LibraryImport("libc", SetLastError = true)]
    private static partial int socket(int domain, int type, int protocol);

    [LibraryImport("libc", SetLastError = true)]
    private static partial int bind(int fd, in LinkLayerAddress address, int length);

    [LibraryImport("libc", StringMarshalling = StringMarshalling.Utf8)]
    private static partial int if_nametoindex(string name);

    [LibraryImport("libc", SetLastError = true)]
    private static partial int setns(SafeHandle fd, int nstype);

    [LibraryImport("libc", SetLastError = true)]
    private static partial int kill(int pid, int signal);

    [LibraryImport("libc")]
    private static partial int nanosleep(in TimeSpec duration, nint left);

    [LibraryImport("libc")]
    private static partial int setpriority(int which, int who, int priority);

    [LibraryImport("libc")]
    private static partial int sched_setscheduler(int thread, int policy, in int priority);
}

/// <summary>struct timespec of 64-bit systems.</summary>
[StructLayout(LayoutKind.Sequential)]
internal struct TimeSpec
{
    public long Seconds;
    public long Nanoseconds;
}

/// <summary>linux/if_packet.h struct sockaddr_ll.</summary>
[StructLayout(LayoutKind.Sequential)]
internal struct LinkLayerAddress
{
    public ushort Family;
    public ushort Protocol;
    public int InterfaceIndex;
    public ushort HardwareType;
    public byte PacketType;
    public byte AddressLength;
    public ulong Address;
}
