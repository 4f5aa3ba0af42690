using System.Runtime.InteropServices;
using Microsoft.Win32.SafeHandles;

namespace HaActors.Net.Native.Sandbox;

/// <summary>The content of a file that an environment variable names to a native library, such as SSL_CERT_FILE.</summary>
internal sealed partial class EnvironmentFile(string variable, string path, byte[] content)
{
    private const int Readable = 4;                 // R_OK

    /// <returns>Null if the variable is not set or the file cannot be read.</returns>
    public static EnvironmentFile? Read(string variable)
    {
        if (Environment.GetEnvironmentVariable(variable) is not { } path || !File.Exists(path) || access(path, Readable) != 0)
            return null;
        return new EnvironmentFile(variable, path, File.ReadAllBytes(path));
    }

    /// <summary>If the process can no longer read the file, points the variable at a copy in memory.</summary>
    public void KeepReadable()
    {
        if (access(path, Readable) == 0)
            return;
        var fd = memfd_create(variable, 0);
        if (fd < 0)
            throw new LinuxException("memfd_create", Marshal.GetLastPInvokeError());
        using var copy = new SafeFileHandle(fd, ownsHandle: false);
        RandomAccess.Write(copy, content, 0);
        // Environment.SetEnvironmentVariable would change only the runtime's own copy.
        _ = setenv(variable, $"/proc/self/fd/{fd}", 1);
    }

    [LibraryImport(FileDescriptor.Libc, StringMarshalling = StringMarshalling.Utf8)]
    private static partial int access(string path, int mode);

    [LibraryImport(FileDescriptor.Libc, StringMarshalling = StringMarshalling.Utf8, SetLastError = true)]
    private static partial int memfd_create(string name, uint flags);

    [LibraryImport(FileDescriptor.Libc, StringMarshalling = StringMarshalling.Utf8)]
    private static partial int setenv(string name, string value, int overwrite);
}
