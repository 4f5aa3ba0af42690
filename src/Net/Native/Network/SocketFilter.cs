using System.Runtime.InteropServices;

namespace HaActors.Net.Native.Network;

/// <summary>Builds classic BPF filters (include/uapi/linux/filter.h), with which the kernel drops packets or selects a socket.</summary>
internal static unsafe partial class SocketFilter
{
    private const int LevelSocket = 1;          // SOL_SOCKET, include/uapi/asm-generic/socket.h
    private const int AttachFilter = 26;        // SO_ATTACH_FILTER
    private const int AttachGroupFilter = 51;   // SO_ATTACH_REUSEPORT_CBPF

    /// <summary>Loads the byte at an offset.</summary>
    public static Instruction LoadByte(uint offset) => new() { Code = 0x30, Value = offset };

    /// <summary>Loads two bytes, in network order.</summary>
    public static Instruction LoadShort(uint offset) => new() { Code = 0x28, Value = offset };

    /// <summary>Skips a number of instructions, depending on whether the loaded value equals the given one.</summary>
    public static Instruction JumpIfEqual(uint value, byte equal, byte other) =>
        new() { Code = 0x15, IfTrue = equal, IfFalse = other, Value = value };

    /// <summary>Like <see cref="JumpIfEqual"/>, for whether the loaded value has any of the bits.</summary>
    public static Instruction JumpIfAnySet(uint bits, byte set, byte clear) =>
        new() { Code = 0x45, IfTrue = set, IfFalse = clear, Value = bits };

    /// <summary>Sets the position from which the offsets of indexed loads count.</summary>
    public static Instruction SetIndex(uint position) => new() { Code = 0x01, Value = position };

    public static Instruction SetIndexToLoaded() => new() { Code = 0x07 };

    public static Instruction LoadConstant(uint value) => new() { Code = 0x00, Value = value };

    /// <summary>
    /// Searches from the loaded position for the netlink attribute whose type is the index, and loads its position or 0 (SKF_AD_NLATTR).
    /// </summary>
    public static Instruction FindNetlinkAttribute() => LoadByte(0xFFFF_F00C);

    public static Instruction LoadIndexedShort(uint offset) => new() { Code = 0x48, Value = offset };

    public static Instruction LoadIndexedWord(uint offset) => new() { Code = 0x40, Value = offset };

    public static Instruction Add(uint value) => new() { Code = 0x04, Value = value };

    public static Instruction Divide(uint value) => new() { Code = 0x34, Value = value };

    public static Instruction Modulo(uint value) => new() { Code = 0x94, Value = value };

    public static Instruction ReturnLoaded() => new() { Code = 0x16 };

    public static Instruction Accept() => new() { Code = 0x06, Value = uint.MaxValue };

    public static Instruction Drop() => new() { Code = 0x06 };

    /// <exception cref="LinuxException">The kernel refused it.</exception>
    public static void Attach(int fd, ReadOnlySpan<Instruction> program) => Attach(fd, AttachFilter, "SO_ATTACH_FILTER", program);

    /// <summary>Sets the program that reads a datagram's payload and returns a position in the socket's SO_REUSEPORT group.</summary>
    /// <exception cref="LinuxException">The kernel refused it.</exception>
    public static void AttachToGroup(int fd, ReadOnlySpan<Instruction> program) =>
        Attach(fd, AttachGroupFilter, "SO_ATTACH_REUSEPORT_CBPF", program);

    private static void Attach(int fd, int option, string name, ReadOnlySpan<Instruction> program)
    {
        fixed (Instruction* start = program)
        {
            var filter = new Filter { Length = (ushort)program.Length, Program = start };
            _ = LinuxException.Check(setsockopt(fd, LevelSocket, option, &filter, (uint)sizeof(Filter)), $"setsockopt({name})");
        }
    }

    [LibraryImport(FileDescriptor.Libc, SetLastError = true)]
    private static partial int setsockopt(int fd, int level, int option, void* value, uint size);

    /// <summary>struct sock_filter.</summary>
    public struct Instruction
    {
        public ushort Code;
        public byte IfTrue;
        public byte IfFalse;
        public uint Value;
    }

    /// <summary>struct sock_fprog.</summary>
    private struct Filter
    {
        public ushort Length;
        public Instruction* Program;
    }
}
