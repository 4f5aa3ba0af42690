using System.Buffers.Binary;
using System.Numerics;
using System.Runtime.InteropServices;

namespace HaActors.Net.Native;

/// <summary>
/// Receives whole Ethernet frames of one type on one interface, packet(7): the kernel hands it no others, so that a busy interface costs it nothing. They
/// come through a ring of memory that is shared with the kernel (PACKET_RX_RING), so that a look at it is no system call. One thread at a time. Belongs to
/// the network namespace of the thread that makes it.
/// </summary>
internal sealed unsafe partial class FrameReader : IDisposable
{
    private const ushort Family = 17;           // AF_PACKET
    private const int LevelPacket = 263;        // SOL_PACKET, include/linux/socket.h
    private const int AddMembership = 1;        // PACKET_ADD_MEMBERSHIP, include/uapi/linux/if_packet.h, as all that follow
    private const int ReceiveRing = 5;          // PACKET_RX_RING
    private const int RingVersion = 10;         // PACKET_VERSION
    private const int Version2 = 1;             // TPACKET_V2
    private const uint OfKernel = 0;            // TP_STATUS_KERNEL
    private const int MostBefore = 80;          // what precedes a frame in its slot: struct tpacket2_hdr, struct sockaddr_ll and the gaps between them
    private const int ReadWrite = 3;            // PROT_READ | PROT_WRITE, asm-generic/mman-common.h
    private const int Shared = 1;               // MAP_SHARED, linux/mman.h
    private const long MicrosecondsPerSecond = 1_000_000;
    private const long NanosecondsPerMicrosecond = 1000;

    // When all are taken, the newest frames are dropped.
    private const int Slots = 1024;

    private readonly int _interface;
    private readonly int _slotSize;
    private readonly LateClose _late;
    private int _fd;
    private byte* _ring;
    private int _next;

    /// <param name="size">Longest frame, bytes; more is cut off.</param>
    /// <exception cref="LinuxException">CAP_NET_RAW is missing, or the interface has gone.</exception>
    public FrameReader(int interfaceIndex, ushort etherType, int size)
    {
        _interface = interfaceIndex;
        _slotSize = (int)BitOperations.RoundUpToPowerOf2((uint)(MostBefore + size));
        _fd = RawSocket.Open(Family, 0);
        _late = new LateClose(_fd);
        try
        {
            MakeRing();
            var name = new PacketSocket.LinkName { Family = Family, Protocol = BinaryPrimitives.ReverseEndianness(etherType), Interface = interfaceIndex };
            _ = LinuxException.Check(bind(_fd, &name, (uint)sizeof(PacketSocket.LinkName)), "bind(AF_PACKET)");
        }
        catch (LinuxException)
        {
            Dispose();
            throw;
        }
    }

    private int RingSize => Slots * _slotSize;

    /// <summary>Has the network card take frames to a group address, six bytes.</summary>
    /// <exception cref="LinuxException">The interface has gone.</exception>
    public void Join(ReadOnlySpan<byte> group)
    {
        var membership = new Membership { Interface = _interface, Length = (ushort)group.Length };
        group.CopyTo(new Span<byte>(membership.Address, 8));
        Set(AddMembership, &membership, sizeof(Membership));
    }

    /// <summary>Has the kernel hand over only frames with this number, in network order, at this place.</summary>
    /// <exception cref="LinuxException">The kernel refused the filter.</exception>
    public void Accept(uint offset, ushort value) => SocketFilter.Attach(
        _fd, [SocketFilter.LoadShort(offset), SocketFilter.SkipIf(value, equal: 0, other: 1), SocketFilter.Take(), SocketFilter.Drop()]);

    /// <summary>Reads one frame.</summary>
    /// <param name="age">
    /// How long ago it came, microseconds. The kernel stamps frames by the clock of day, so that a number is wrong, and may be negative, if that was set
    /// meanwhile: hold it against a clock that never steps.
    /// </param>
    /// <returns>Its length; 0: none is there.</returns>
    public int Receive(Span<byte> frame, out long age)
    {
        age = 0;
        if (_ring == null)
            return 0;
        var slot = (Header*)(_ring + (nint)_next * _slotSize);
        if (Volatile.Read(ref slot->Status) == OfKernel)
            return 0;
        var length = Math.Min((int)slot->Length, frame.Length);
        new ReadOnlySpan<byte>((byte*)slot + slot->Start, length).CopyTo(frame);
        age = (DateTime.UtcNow - DateTime.UnixEpoch).Ticks / TimeSpan.TicksPerMicrosecond - (slot->Seconds * MicrosecondsPerSecond + slot->Nanoseconds / NanosecondsPerMicrosecond);
        Volatile.Write(ref slot->Status, OfKernel);
        _next = (_next + 1) % Slots;
        return length;
    }

    public void Dispose()
    {
        if (_fd < 0)
            return;
        if (_ring != null)
            _ = munmap(_ring, (nuint)RingSize);
        _ring = null;
        _late.Dispose();
        _ = FileDescriptor.Close(_fd);
        _fd = -1;
    }

    private void MakeRing()
    {
        var version = Version2;
        Set(RingVersion, &version, sizeof(int));
        // The kernel wants whole pages that hold whole slots.
        var block = Math.Max(Environment.SystemPageSize, _slotSize);
        var ring = new Ring { BlockSize = (uint)block, BlockCount = (uint)(RingSize / block), SlotSize = (uint)_slotSize, SlotCount = Slots };
        Set(ReceiveRing, &ring, sizeof(Ring));
        var memory = mmap(null, (nuint)RingSize, ReadWrite, Shared, _fd, 0);
        if (memory == -1)
            throw LinuxException.Last("mmap(AF_PACKET)");
        _ring = (byte*)memory;
    }

    private void Set(int option, void* value, int size) =>
        _ = LinuxException.Check(setsockopt(_fd, LevelPacket, option, value, (uint)size), "setsockopt(AF_PACKET)");

    [LibraryImport(FileDescriptor.Libc, SetLastError = true)]
    private static partial int bind(int fd, void* name, uint size);

    [LibraryImport(FileDescriptor.Libc, SetLastError = true)]
    private static partial int setsockopt(int fd, int level, int option, void* value, uint size);

    [LibraryImport(FileDescriptor.Libc, SetLastError = true)]
    private static partial nint mmap(void* at, nuint length, int protection, int flags, int fd, nint offset);

    [LibraryImport(FileDescriptor.Libc)]
    private static partial int munmap(void* at, nuint length);

    /// <summary>struct tpacket_req.</summary>
    private struct Ring
    {
        public uint BlockSize;
        public uint BlockCount;
        public uint SlotSize;
        public uint SlotCount;
    }

    /// <summary>struct tpacket2_hdr: whose the slot is, length and place of the frame, when it came.</summary>
    [StructLayout(LayoutKind.Explicit)]
    private struct Header
    {
        [FieldOffset(0)]
        public uint Status;

        [FieldOffset(8)]
        public uint Length;

        [FieldOffset(12)]
        public ushort Start;

        [FieldOffset(16)]
        public uint Seconds;

        [FieldOffset(20)]
        public uint Nanoseconds;
    }

    /// <summary>struct packet_mreq; type 0 is PACKET_MR_MULTICAST.</summary>
    private struct Membership
    {
        public int Interface;
        public ushort Type;
        public ushort Length;
        public fixed byte Address[8];
    }
}
