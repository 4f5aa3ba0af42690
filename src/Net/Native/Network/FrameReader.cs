using System.Buffers.Binary;
using System.Numerics;
using System.Runtime.InteropServices;

namespace HaActors.Net.Native.Network;

/// <summary>
/// Receives Ethernet frames of one type on one interface, packet(7). The kernel filters out other types, so a busy interface adds no cost.
/// Frames arrive through a shared memory ring (PACKET_RX_RING), so polling needs no system call. Not thread-safe; bound to the network
/// namespace of the creating thread.
/// </summary>
internal sealed unsafe partial class FrameReader : IDisposable
{
    private const ushort Family = 17;           // AF_PACKET
    private const int LevelPacket = 263;        // SOL_PACKET, include/linux/socket.h
    private const int AddMembership = 1;        // PACKET_ADD_MEMBERSHIP; this and the following are from include/uapi/linux/if_packet.h
    private const int ReceiveRing = 5;          // PACKET_RX_RING
    private const int RingVersion = 10;         // PACKET_VERSION
    private const int Version2 = 1;             // TPACKET_V2
    private const uint StatusKernel = 0;            // TP_STATUS_KERNEL
    private const int MaxSlotHeaderSize = 80;          // struct tpacket2_hdr, struct sockaddr_ll and padding before each frame
    private const int ReadWrite = 3;            // PROT_READ | PROT_WRITE, asm-generic/mman-common.h
    private const int Shared = 1;               // MAP_SHARED, linux/mman.h
    private const long MicrosecondsPerSecond = 1_000_000;
    private const long NanosecondsPerMicrosecond = 1000;

    // When the ring is full, new frames are dropped.
    private const int Slots = 1024;

    private readonly int _interface;
    private readonly int _slotSize;
    private readonly CloseLastOnExit _late;
    private int _fd;
    private byte* _ring;
    private int _next;

    /// <param name="size">The maximum frame length in bytes. Longer frames are truncated.</param>
    /// <exception cref="LinuxException">CAP_NET_RAW is missing, or the interface no longer exists.</exception>
    public FrameReader(int interfaceIndex, ushort etherType, int size)
    {
        _interface = interfaceIndex;
        _slotSize = (int)BitOperations.RoundUpToPowerOf2((uint)(MaxSlotHeaderSize + size));
        _fd = RawSocket.Open(Family, 0);
        _late = new CloseLastOnExit(_fd);
        try
        {
            CreateRing();
            var name = new PacketSocket.LinkLayerAddress
            {
                Family = Family,
                Protocol = BinaryPrimitives.ReverseEndianness(etherType),
                Interface = interfaceIndex,
            };
            _ = LinuxException.Check(bind(_fd, &name, (uint)sizeof(PacketSocket.LinkLayerAddress)), "bind(AF_PACKET)");
        }
        catch (LinuxException)
        {
            Dispose();
            throw;
        }
    }

    private int RingSize => Slots * _slotSize;

    /// <summary>Makes the NIC receive frames for a six-byte multicast address.</summary>
    /// <exception cref="LinuxException">The interface no longer exists.</exception>
    public void JoinMulticastGroup(ReadOnlySpan<byte> group)
    {
        var membership = new Membership { Interface = _interface, Length = (ushort)group.Length };
        group.CopyTo(new Span<byte>(membership.Address, 8));
        SetOption(AddMembership, &membership, sizeof(Membership));
    }

    /// <summary>Accepts only frames with this value, in network order, at this offset.</summary>
    /// <exception cref="LinuxException">The kernel rejected the filter.</exception>
    public void SetFilter(uint offset, ushort value) => SocketFilter.Attach(
        _fd,
        [SocketFilter.LoadShort(offset), SocketFilter.JumpIfEqual(value, equal: 0, other: 1), SocketFilter.Accept(), SocketFilter.Drop()]);

    /// <summary>Reads one frame.</summary>
    /// <param name="age">
    /// Microseconds since it arrived. The kernel uses wall-clock timestamps, so the value is wrong, and may be negative, if the clock was
    /// set in between. Check it against a monotonic clock.
    /// </param>
    /// <returns>The frame length, or 0 if none is queued.</returns>
    public int Receive(Span<byte> frame, out long age)
    {
        age = 0;
        if (_ring == null)
            return 0;
        var slot = (RingFrameHeader*)(_ring + (nint)_next * _slotSize);
        if (Volatile.Read(ref slot->Status) == StatusKernel)
            return 0;
        var length = Math.Min((int)slot->Length, frame.Length);
        new ReadOnlySpan<byte>((byte*)slot + slot->Start, length).CopyTo(frame);
        age = (DateTime.UtcNow - DateTime.UnixEpoch).Ticks / TimeSpan.TicksPerMicrosecond
            - (slot->Seconds * MicrosecondsPerSecond + slot->Nanoseconds / NanosecondsPerMicrosecond);
        Volatile.Write(ref slot->Status, StatusKernel);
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

    private void CreateRing()
    {
        var version = Version2;
        SetOption(RingVersion, &version, sizeof(int));
        // The kernel requires whole pages that hold whole slots.
        var block = Math.Max(Environment.SystemPageSize, _slotSize);
        var ring = new RingRequest
        {
            BlockSize = (uint)block,
            BlockCount = (uint)(RingSize / block),
            SlotSize = (uint)_slotSize,
            SlotCount = Slots
        };
        SetOption(ReceiveRing, &ring, sizeof(RingRequest));
        var memory = mmap(null, (nuint)RingSize, ReadWrite, Shared, _fd, 0);
        if (memory == -1)
            throw LinuxException.FromLastError("mmap(AF_PACKET)");
        _ring = (byte*)memory;
    }

    private void SetOption(int option, void* value, int size) =>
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
    private struct RingRequest
    {
        public uint BlockSize;
        public uint BlockCount;
        public uint SlotSize;
        public uint SlotCount;
    }

    /// <summary>struct tpacket2_hdr: the slot's owner, and the frame's length, offset and arrival time.</summary>
    [StructLayout(LayoutKind.Explicit)]
    private struct RingFrameHeader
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
