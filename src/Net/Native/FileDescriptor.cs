using System.Runtime.InteropServices;
using Microsoft.Win32.SafeHandles;

namespace HaActors.Net.Native;

/// <summary>
/// Calls that every descriptor has. They and the other raw calls of this folder return what the kernel returned; errno is then in
/// <see cref="Marshal.GetLastSystemError"/> until the thread's next call: the runtime keeps it over a garbage collection.
/// </summary>
internal static unsafe partial class FileDescriptor
{
    /// <summary>The C library; the runtime maps the bare name to the right file on glibc and on musl.</summary>
    public const string Libc = "libc";

    private const int WriteOnly = 0x1;              // O_WRONLY, asm-generic/fcntl.h, as all of these
    private const int Create = 0x40;                // O_CREAT
    private const int Append = 0x400;               // O_APPEND
    private const int CloseOnExec = 0x80000;        // O_CLOEXEC
    private const int OfOwnerAndGroup = 0x1A0;      // rw-r-----, less the umask

    /// <summary>
    /// A file of which every write goes to its end at that moment, also after somebody else truncated it; made if it is missing, for the owner and
    /// readers of the group only: a log has the addresses of clients.
    /// <see cref="FileMode.Append"/> looks for the end once. May take as long as the disk does.
    /// </summary>
    /// <exception cref="IOException">The file cannot be opened; the message has its path and the reason.</exception>
    public static SafeFileHandle OpenToAppend(string path)
    {
        int fd;
        while ((fd = OpenFile(path, WriteOnly | Create | Append | CloseOnExec, OfOwnerAndGroup)) < 0 && Marshal.GetLastPInvokeError() == Errno.Interrupted)
        {
        }

        return fd >= 0 ? new SafeFileHandle(fd, ownsHandle: true) : throw new IOException($"{path}: {Marshal.GetLastPInvokeErrorMessage()}");
    }

    /// <summary>Opens a folder for reading, which .NET refuses to do.</summary>
    /// <exception cref="IOException">The message has the path and the reason.</exception>
    public static SafeFileHandle OpenFolder(string path) => OpenFile(path, CloseOnExec, 0) is var fd and >= 0
        ? new SafeFileHandle(fd, ownsHandle: true)
        : throw new IOException($"{path}: {Marshal.GetLastPInvokeErrorMessage()}");

    /// <summary>Has programs that this process starts not inherit a descriptor, which a library has opened.</summary>
    public static void KeepFromPrograms(int fd)
    {
        const int setFlags = 2, closeOnExec = 1;    // F_SETFD, FD_CLOEXEC
        _ = fcntl(fd, setFlags, closeOnExec);
    }

    /// <returns>Another descriptor of the same, with this number or a higher one; negative: there is none so high.</returns>
    public static int CopyFrom(int fd, int lowest)
    {
        const int copy = 1030;                      // F_DUPFD_CLOEXEC, linux/fcntl.h
        return fcntl(fd, copy, lowest);
    }

    /// <summary>close(2). Never retried: Linux frees the descriptor even when it reports an error.</summary>
    [LibraryImport(Libc, EntryPoint = "close")]
    [SuppressGCTransition]
    public static partial int Close(int fd);

    /// <summary>read(2) on a non-blocking descriptor.</summary>
    [LibraryImport(Libc, EntryPoint = "read")]
    [SuppressGCTransition]
    public static partial nint Read(int fd, void* buffer, nuint count);

    /// <summary>write(2) on a non-blocking descriptor.</summary>
    [LibraryImport(Libc, EntryPoint = "write")]
    [SuppressGCTransition]
    public static partial nint Write(int fd, void* buffer, nuint count);

    [LibraryImport(Libc)]
    private static partial int fcntl(int fd, int command, int flags);

    [LibraryImport(Libc, EntryPoint = "open", StringMarshalling = StringMarshalling.Utf8, SetLastError = true)]
    private static partial int OpenFile(string path, int flags, uint mode);
}
