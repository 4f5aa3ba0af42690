using System.Runtime.InteropServices;

namespace HaActors.Net.Native;

/// <summary>
/// Lets the processes that share a pipe or socket write in turns. It uses POSIX record locks, because those belong to a process, whereas
/// flock(2) belongs to the shared description.
/// </summary>
internal readonly partial struct PipeLock : IDisposable
{
    private const int SetLock = 6;                  // F_SETLK; this and the following are from asm-generic/fcntl.h
    private const short Exclusive = 1;              // F_WRLCK
    private const short Unlocked = 2;               // F_UNLCK

    // A waiter holds the first byte, so a busy writer cannot take the second again before it.
    private const int QueueByte = 0, TurnByte = 1;

    // A stopped or compromised process must not silence the others.
    private const long TimeoutMilliseconds = 5000;

    private readonly int _fd;

    /// <summary>Waits for the turn of this process. Continues without it after a timeout, or if the descriptor has no locks.</summary>
    public PipeLock(int fd)
    {
        _fd = fd;
        var deadline = Environment.TickCount64 + TimeoutMilliseconds;
        Acquire(QueueByte, deadline);
        Acquire(TurnByte, deadline);
        _ = Set(Unlocked, QueueByte);
    }

    public void Dispose() => _ = Set(Unlocked, TurnByte);

    private void Acquire(int offset, long deadline)
    {
        while (Set(Exclusive, offset) < 0 && Marshal.GetLastPInvokeError() == Errno.Again && Environment.TickCount64 < deadline)
            Thread.Sleep(1);
    }

    private int Set(short type, int offset) => fcntl(_fd, SetLock, new RecordLock(type, Whence: 0, offset, Length: 1, Process: 0));

    [LibraryImport(FileDescriptor.Libc, SetLastError = true)]
    private static partial int fcntl(int fd, int command, in RecordLock range);

    // struct flock
    private readonly record struct RecordLock(short Type, short Whence, long Start, long Length, int Process);
}
