using System.Runtime.InteropServices;

namespace HaActors.Net.Native.Processes;

/// <summary>Scheduling of the calling thread, sched(7). .NET's own thread priorities have no effect on Linux.</summary>
internal static unsafe partial class RealtimeThread
{
    /// <summary>
    /// The <see cref="TrySetFifo"/> priority for threads whose results clients are waiting for. The redundancy thread has a higher one.
    /// </summary>
    public const int UrgentPriority = 40;

    private const int Ordinary = 0;                     // SCHED_NORMAL, linux/sched.h
    private const int Fifo = 1;                         // SCHED_FIFO
    // SCHED_RESET_ON_FORK: threads and processes started from here get normal scheduling
    private const int ResetOnFork = 0x4000_0000;

    /// <summary>Makes the calling thread run before every ordinary thread of the machine.</summary>
    /// <param name="priority">1-99.</param>
    /// <returns>0, or errno; <see cref="Errno.NotPermitted"/> without CAP_SYS_NICE or an RLIMIT_RTPRIO.</returns>
    public static int TrySetFifo(int priority) =>
        sched_setscheduler(0, Fifo | ResetOnFork, &priority) < 0 ? Marshal.GetLastPInvokeError() : 0;

    /// <summary>
    /// Gives the calling thread the largest CPU share among normal threads. Without CAP_SYS_NICE it keeps the normal share.
    /// </summary>
    public static void TrySetHighPriority()
    {
        const int process = 0, nice = -15;              // PRIO_PROCESS, whose 0 is the calling thread: linux/resource.h, setpriority(2)
        var none = 0;
        // Set the reset-on-fork flag. The thread pool may start a worker from this thread, and that worker must not inherit the high
        // priority.
        _ = sched_setscheduler(0, Ordinary | ResetOnFork, &none);
        _ = setpriority(process, 0, nice);
    }

    [LibraryImport(FileDescriptor.Libc, SetLastError = true)]
    private static partial int setpriority(int which, int who, int nice);

    [LibraryImport(FileDescriptor.Libc, SetLastError = true)]
    private static partial int sched_setscheduler(int thread, int policy, int* parameter);
}
