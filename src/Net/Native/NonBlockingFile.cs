using System.Runtime.InteropServices;
using Microsoft.Win32.SafeHandles;

namespace HaActors.Net.Native;

/// <summary>Opens files without waiting. The base library blocks for ever if the path is a named pipe without a writer.</summary>
internal static partial class NonBlockingFile
{
    private const int Flags = 0x100 | 0x800 | 0x80000;     // O_RDONLY | O_NOCTTY | O_NONBLOCK | O_CLOEXEC

    public static FileStream OpenRead(string path)
    {
        var descriptor = open(path, Flags);
        if (descriptor >= 0)
            return new FileStream(new SafeFileHandle(descriptor, ownsHandle: true), FileAccess.Read, bufferSize: 0);
        throw Marshal.GetLastPInvokeError() switch
        {
            Errno.NoEntry => new FileNotFoundException(),
            Errno.AccessDenied => new UnauthorizedAccessException(),
            var other => new IOException(Marshal.GetPInvokeErrorMessage(other)),
        };
    }

    [LibraryImport("libc", SetLastError = true, StringMarshalling = StringMarshalling.Utf8)]
    private static partial int open(string path, int flags);
}
