using System.Runtime.InteropServices;

namespace HaActors.Net.Native.Processes;

/// <summary>
/// The time slice of the calling thread, sched_setattr(2). Since Linux 6.12, a thread that wakes up preempts threads with longer slices,
/// without getting a larger share of the processor (Documentation/scheduler/sched-eevdf.rst). Earlier kernels ignore the request.
/// </summary>
internal static unsafe partial class TimeSlice
{
    private const uint Ordinary = 0;        // SCHED_NORMAL, linux/sched.h
    private const ulong ResetOnFork = 1;    // SCHED_FLAG_RESET_ON_FORK

    // The requested time slice. The kernel's default slice is at least 700 µs.
    private const ulong ShortNanoseconds = 500_000;

    // sched_setattr and sched_getattr, which glibc wraps only since 2.41: asm/unistd_64.h and asm-generic/unistd.h.
    private static readonly (nint Set, nint Get)? Calls = RuntimeInformation.ProcessArchitecture switch
    {
        Architecture.X64 => (314, 315),
        Architecture.Arm64 => (274, 275),
        _ => null,
    };

    /// <summary>Requests a short slice and keeps the nice value. Needs no privileges. A failure leaves the default slice.</summary>
    public static void TryShorten()
    {
        SchedAttributes attributes = default;
        if (Calls is not { } calls || syscall(calls.Get, 0, &attributes, sizeof(SchedAttributes), 0) < 0 || attributes.Policy != Ordinary)
            return;
        // The runtime may start its JIT compiler thread from this thread, and the compiler must not inherit the short slice.
        (attributes.Flags, attributes.Runtime) = (ResetOnFork, ShortNanoseconds);
        _ = syscall(calls.Set, 0, &attributes, 0, 0);
    }

    [LibraryImport(FileDescriptor.Libc)]
    private static partial nint syscall(nint number, nint thread, SchedAttributes* attributes, nint sizeOrFlags, nint flags);

    /// <summary>The first version of struct sched_attr, linux/sched/types.h. The kernel fills in the other fields.</summary>
    [StructLayout(LayoutKind.Explicit, Size = 48)]
    private struct SchedAttributes
    {
        [FieldOffset(4)]
        public uint Policy;

        [FieldOffset(8)]
        public ulong Flags;

        [FieldOffset(24)]
        public ulong Runtime;
    }
}
