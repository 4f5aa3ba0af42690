using System.Runtime.InteropServices;

namespace HaActors.Net.Native.Network;

/// <summary>Builds classic BPF filters (include/uapi/linux/filter.h), with which the kernel drops unwanted packets for a socket.</summary>
internal static unsafe partial class SocketFilter
{
    private const int LevelSocket = 1;          // SOL_SOCKET, include/uapi/asm-generic/socket.h
    private const int AttachFilter = 26;        // SO_ATTACH_FILTER

    /// <summary>Loads the byte at an offset.</summary>
    public static Instruction LoadByte(uint offset) => new() { Code = 0x30, Value = offset };

    /// <summary>Loads two bytes, in network order.</summary>
    public static Instruction LoadShort(uint offset) => new() { Code = 0x28, Value = offset };

    /// <summary>Skips a number of instructions, depending on whether the loaded value equals the given one.</summary>
    public static Instruction JumpIfEqual(uint value, byte equal, byte other) =>
        new() { Code = 0x15, IfTrue = equal, IfFalse = other, Value = value };

    public static Instruction Accept() => new() { Code = 0x06, Value = uint.MaxValue };

    public static Instruction Drop() => new() { Code = 0x06 };

    /// <exception cref="LinuxException">The kernel refused it.</exception>
    public static void Attach(int fd, ReadOnlySpan<Instruction> program)
    {
        fixed (Instruction* start = program)
        {
            var filter = new Filter { Length = (ushort)program.Length, Program = start };
            _ = LinuxException.Check(
                setsockopt(fd, LevelSocket, AttachFilter, &filter, (uint)sizeof(Filter)), "setsockopt(SO_ATTACH_FILTER)");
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
