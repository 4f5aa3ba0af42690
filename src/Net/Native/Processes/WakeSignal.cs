using System.Runtime.InteropServices;

namespace HaActors.Net.Native.Processes;

/// <summary>
/// A condition variable that is signalled outside its lock, futex(2). A thread that <see cref="Monitor.Pulse"/> wakes on the same processor
/// finds two locks taken, and needs further context switches for each. Thread-safe.
/// </summary>
internal sealed unsafe partial class WakeSignal
{
    private const int WaitPrivate = 128, WakePrivate = 129;     // FUTEX_WAIT_PRIVATE and FUTEX_WAKE_PRIVATE, linux/futex.h
    private const int TimedOut = 110;                           // ETIMEDOUT

    private static readonly int Futex = RuntimeInformation.ProcessArchitecture == Architecture.Arm64 ? 98 : 202;

    private readonly int[] _count = GC.AllocateArray<int>(1, pinned: true);

    /// <summary>The number of signals so far. Read it before testing the condition.</summary>
    public int Count => Volatile.Read(ref _count[0]);

    /// <summary>Waits unless <see cref="Count"/> has changed. May end without a signal.</summary>
    /// <returns>False after the timeout.</returns>
    public bool Wait(int count, int seconds)
    {
        var timeout = stackalloc long[] { seconds, 0 };
        fixed (int* word = _count)
            return syscall(Futex, word, WaitPrivate, count, timeout) == 0 || Marshal.GetLastPInvokeError() != TimedOut;
    }

    public void WakeOne()
    {
        Interlocked.Increment(ref _count[0]);
        fixed (int* word = _count)
            _ = syscall(Futex, word, WakePrivate, 1, null);
    }

    [LibraryImport(FileDescriptor.Libc, SetLastError = true)]
    private static partial nint syscall(nint number, int* word, nint operation, nint value, long* timeout);
}
