using System.Runtime.CompilerServices;
using System.Runtime.InteropServices;

namespace HaActors.Net.Native;

/// <summary>
/// A kernel pipe that carries payload from one socket to another without a copy through this process, splice(2). Owned by one
/// thread at a time.
/// </summary>
internal sealed unsafe partial class Pipe : IDisposable
{
    private const int CloseOnExec = 0x80000;    // O_CLOEXEC
    private const int NonBlocking = 0x800;      // O_NONBLOCK
    private const int SetPipeSize = 1031;       // F_SETPIPE_SZ, include/uapi/linux/fcntl.h
    private const uint MovePages = 1;           // SPLICE_F_MOVE, include/linux/splice.h
    private const uint DoNotBlock = 2;          // SPLICE_F_NONBLOCK

    private readonly int _readFd;
    private readonly int _writeFd;

    private Pipe(int readFd, int writeFd) => (_readFd, _writeFd) = (readFd, writeFd);

    /// <summary>Bytes in the pipe.</summary>
    public int Length { get; private set; }

    /// <summary>Creates a pipe, or returns null if no file descriptor is available.</summary>
    /// <param name="capacityBytes">The requested capacity. An unprivileged user above /proc/sys/fs/pipe-user-pages-soft gets less.</param>
    public static Pipe? TryCreate(int capacityBytes)
    {
        var ends = stackalloc int[2];
        if (pipe2(ends, CloseOnExec | NonBlocking) < 0)
            return null;
        _ = fcntl(ends[1], SetPipeSize, capacityBytes);
        return new Pipe(ends[0], ends[1]);
    }

    /// <summary>Moves a socket's received data into the pipe, which must be empty. The return value is that of recv(2).</summary>
    [MethodImpl(MethodImplOptions.NoInlining)]     // see the remarks in OpenSsl.cs
    public int Fill(int socket, int maxBytes)
    {
        var moved = (int)splice(socket, null, _writeFd, null, (nuint)maxBytes, MovePages | DoNotBlock);
        if (moved > 0)
            Length += moved;
        return moved;
    }

    /// <summary>
    /// Puts pages of a file into the empty pipe, or nothing if that fails. May wait for the disk. The pipe keeps the pages in memory, so
    /// <see cref="Drain"/> does not wait.
    /// </summary>
    public void FillFromFile(int file, long offset, int maxBytes) =>
        Length += (int)Math.Max(splice(file, &offset, _writeFd, null, (nuint)maxBytes, 0), 0);

    /// <summary>Moves the pipe's data into a socket. The return value is that of send(2).</summary>
    [MethodImpl(MethodImplOptions.NoInlining)]     // see the remarks in OpenSsl.cs
    public int Drain(int socket)
    {
        var moved = (int)splice(_readFd, null, socket, null, (nuint)Length, MovePages | DoNotBlock);
        if (moved > 0)
            Length -= moved;
        return moved;
    }

    public void Dispose()
    {
        _ = FileDescriptor.Close(_readFd);
        _ = FileDescriptor.Close(_writeFd);
    }

    [LibraryImport(FileDescriptor.Libc)]
    [SuppressGCTransition]
    private static partial int pipe2(int* ends, int flags);

    [LibraryImport(FileDescriptor.Libc)]
    [SuppressGCTransition]
    private static partial int fcntl(int fd, int command, int value);

    // This call does not suppress the GC transition, because it may move a megabyte and would keep the garbage collector waiting too long.
    [LibraryImport(FileDescriptor.Libc)]
    private static partial nint splice(int from, long* fromOffset, int to, long* toOffset, nuint size, uint flags);
}
