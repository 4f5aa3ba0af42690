using System.Runtime.InteropServices;

namespace HaActors.Net.Native;

/// <summary>Random bytes for keys, from getrandom(2). .NET's own generator loads OpenSSL, which a node without TLS does not need.</summary>
internal static unsafe partial class KernelRandom
{
    // Up to this size the call returns all bytes and is not interrupted by signals.
    private const int MaxLength = 256;

    /// <exception cref="LinuxException">The kernel refused the call.</exception>
    public static byte[] GetBytes(int length)
    {
        ArgumentOutOfRangeException.ThrowIfGreaterThan(length, MaxLength);
        var bytes = new byte[length];
        fixed (byte* start = bytes)
            return getrandom(start, (nuint)length, 0) == length ? bytes : throw LinuxException.FromLastError("getrandom");
    }

    [LibraryImport(FileDescriptor.Libc)]
    private static partial nint getrandom(byte* buffer, nuint length, uint flags);
}
