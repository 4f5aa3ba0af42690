using System.Globalization;
using System.Runtime.InteropServices;

namespace HaActors.Net.Native.Processes;

/// <summary>
/// Locks the process's mappings in memory with mlock2(2), so that no thread waits for the disk under memory pressure. Pages are locked as
/// they are first used (MLOCK_ONFAULT); none is read in advance.
/// </summary>
internal static unsafe partial class MemoryLock
{
    private const uint OnFault = 1;                     // MLOCK_ONFAULT, linux/mman.h
    private const int MaxAttempts = 5;

    /// <summary>
    /// Locks every readable mapping: code, stacks and the committed managed heap. Unlike mlockall(2), it does not lock reserved ranges or
    /// future mappings. If future mappings were locked, creating them would fail without CAP_IPC_LOCK. Thread-safe.
    /// </summary>
    /// <returns>0, or the errno of a failed mapping: EPERM or ENOMEM without CAP_IPC_LOCK or a large RLIMIT_MEMLOCK.</returns>
    public static int TryLock()
    {
        // Locking also fails with ENOMEM if another thread shrank or removed a mapping after it was listed. Such a failure does not recur
        // on a retry.
        var errno = 0;
        for (var attempt = 0; attempt < MaxAttempts; attempt++)
        {
            errno = 0;
            foreach (var (start, length) in Mappings(File.ReadLines("/proc/self/maps")).ToList())
            {
                if (mlock2((void*)start, (nuint)length, OnFault) < 0)
                    errno = Marshal.GetLastPInvokeError();
            }

            if (errno == 0)
                break;
        }

        return errno;
    }

    /// <summary>The mappings of proc_pid_maps(5) that are to be locked.</summary>
    internal static IEnumerable<(ulong Start, ulong Length)> Mappings(IEnumerable<string> lines)
    {
        foreach (var line in lines)
        {
            // "start-end rwxp offset device inode name"; the kernel's own pages have names in brackets that begin with v.
            var fields = line.Split(' ', 6, StringSplitOptions.RemoveEmptyEntries);
            if (fields is not [var range, ['r', ..], ..] || line.Contains("[v", StringComparison.Ordinal))
                continue;
            var dash = range.IndexOf('-');
            var start = ulong.Parse(range.AsSpan(0, dash), NumberStyles.HexNumber, CultureInfo.InvariantCulture);
            yield return (start, ulong.Parse(range.AsSpan(dash + 1), NumberStyles.HexNumber, CultureInfo.InvariantCulture) - start);
        }
    }

    [LibraryImport(FileDescriptor.Libc, SetLastError = true)]
    private static partial int mlock2(void* address, nuint length, uint flags);
}
