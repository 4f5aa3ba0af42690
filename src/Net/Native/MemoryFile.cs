using System.Runtime.CompilerServices;
using System.Runtime.InteropServices;

namespace HaActors.Net.Native;

/// <summary>Files that exist only in memory, memfd_create(2). Sending one never waits for a disk, so an event loop may do it.</summary>
internal static unsafe partial class MemoryFile
{
    private const uint CloseOnExec = 1;     // MFD_CLOEXEC, include/uapi/linux/memfd.h

    /// <summary>Returns the descriptor of an empty file, or a negative value.</summary>
    public static int Create()
    {
        fixed (byte* name = "content\0"u8)
            return memfd_create(name, CloseOnExec);
    }

    /// <summary>Sends a part of a file to a socket. The return value is that of send(2).</summary>
    [MethodImpl(MethodImplOptions.NoInlining)]     // see the remarks in OpenSsl.cs
    public static int Send(int file, int socket, long offset, int count) => (int)sendfile(socket, file, &offset, (nuint)count);

    [LibraryImport(FileDescriptor.Libc)]
    private static partial int memfd_create(byte* name, uint flags);

    [LibraryImport(FileDescriptor.Libc)]
    private static partial nint sendfile(int socket, int file, long* offset, nuint count);
}
