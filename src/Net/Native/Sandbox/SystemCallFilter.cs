using System.Runtime.InteropServices;

namespace HaActors.Net.Native.Sandbox;

/// <summary>
/// An allow list of system calls, seccomp(2). An unlisted call fails with ENOSYS, so that libraries fall back to an older one, as glibc
/// does from clone3 to clone. A listed call with other arguments fails with EPERM.
/// </summary>
internal static unsafe partial class SystemCallFilter
{
    // linux/bpf_common.h
    private const ushort Load = 0x20;               // BPF_LD | BPF_W | BPF_ABS
    private const ushort And = 0x54;                // BPF_ALU | BPF_AND | BPF_K
    private const ushort JumpIfEqual = 0x15;        // BPF_JMP | BPF_JEQ | BPF_K
    private const ushort Return = 0x06;             // BPF_RET | BPF_K

    // linux/seccomp.h
    private const uint NumberOffset = 0, ArchitectureOffset = 4, ArgumentsOffset = 16;      // struct seccomp_data, little-endian
    private const uint Allow = 0x7fff_0000;         // SECCOMP_RET_ALLOW
    private const uint Fail = 0x0005_0000;          // SECCOMP_RET_ERRNO
    private const int SetFilter = 1;                // SECCOMP_SET_MODE_FILTER
    private const int QueryAction = 2;              // SECCOMP_GET_ACTION_AVAIL
    private const int AllThreads = 1;               // SECCOMP_FILTER_FLAG_TSYNC

    // SECCOMP_FILTER_FLAG_SPEC_ALLOW. Before Linux 5.16, a filter otherwise turns on speculation mitigations that slow all code.
    private const int KeepSpeculation = 4;

    private const uint NotImplemented = 38;         // ENOSYS
    private const uint AuditX64 = 0xc000_003e, AuditArm64 = 0xc000_00b7;        // AUDIT_ARCH_*, linux/audit.h

    private static readonly SystemCall Seccomp = new("seccomp", 317, 277);

    /// <summary>False on other architectures, and if the kernel, an emulator or an outer filter refuses seccomp(2).</summary>
    public static bool IsAvailable
    {
        get
        {
            var action = Fail;
            return Current is Architecture.X64 or Architecture.Arm64 && syscall(SeccompNumber, QueryAction, 0, &action) == 0;
        }
    }

    private static Architecture Current => RuntimeInformation.ProcessArchitecture;

    private static nint SeccompNumber => (nint)Seccomp.GetNumber(Current)!.Value;

    /// <summary>Restricts all threads of the process for good. Requires the flag no_new_privs.</summary>
    /// <exception cref="LinuxException">The kernel rejected the filter.</exception>
    public static void Install(IEnumerable<SystemCall> allowed)
    {
        var instructions = Compile(allowed, Current);
        fixed (Instruction* first = instructions)
        {
            var program = new Program { Length = (ushort)instructions.Length, First = first };
            // A positive result is the ID of a thread that could not take the filter.
            var result = syscall(SeccompNumber, SetFilter, AllThreads | KeepSpeculation, &program);
            if (result != 0)
                throw new LinuxException("seccomp", result < 0 ? Marshal.GetLastPInvokeError() : Errno.NoProcess);
        }
    }

    /// <remarks>Since Linux 5.11, the kernel does not run the program for calls that it allows with any arguments.</remarks>
    internal static Instruction[] Compile(IEnumerable<SystemCall> allowed, Architecture architecture)
    {
        // A process can also enter the kernel through the 32-bit interface, whose calls have other numbers.
        List<Instruction> program =
        [
            new(Load, ArchitectureOffset),
            new(JumpIfEqual, architecture == Architecture.X64 ? AuditX64 : AuditArm64, SkipIfTrue: 1),
            new(Return, Fail | NotImplemented),
            new(Load, NumberOffset),
        ];
        foreach (var call in allowed)
        {
            if (call.GetNumber(architecture) is not { } number)
                continue;
            var verdict = CompileVerdict(call);
            program.Add(new Instruction(JumpIfEqual, number, SkipIfFalse: checked((byte)verdict.Count)));
            program.AddRange(verdict);
        }

        program.Add(new Instruction(Return, Fail | NotImplemented));
        return [.. program];
    }

    private static List<Instruction> CompileVerdict(SystemCall call)
    {
        const int instructionsPerTest = 3;
        List<Instruction> verdict = [];
        foreach (var tests in call.Forms)
        {
            var remaining = tests.Length;
            foreach (var test in tests)
            {
                remaining--;
                verdict.Add(new Instruction(Load, ArgumentsOffset + (uint)(test.Index * sizeof(ulong))));
                verdict.Add(new Instruction(And, test.Mask));
                verdict.Add(new Instruction(JumpIfEqual, test.Value, SkipIfFalse: (byte)((remaining * instructionsPerTest) + 1)));
            }

            verdict.Add(new Instruction(Return, Allow));
        }

        verdict.Add(new Instruction(Return, call.Forms.Count == 0 ? Allow : Fail | Errno.NotPermitted));
        return verdict;
    }

    [LibraryImport(FileDescriptor.Libc, SetLastError = true)]
    private static partial nint syscall(nint number, nint operation, nint flags, void* argument);

    /// <summary>struct sock_filter, linux/filter.h.</summary>
    [StructLayout(LayoutKind.Explicit, Size = 8)]
    internal readonly record struct Instruction(
        [field: FieldOffset(0)] ushort Code,
        [field: FieldOffset(4)] uint Operand,
        [field: FieldOffset(2)] byte SkipIfTrue = 0,
        [field: FieldOffset(3)] byte SkipIfFalse = 0);

    /// <summary>struct sock_fprog.</summary>
    private struct Program
    {
        public ushort Length;
        public Instruction* First;
    }
}
