using System.Globalization;
using System.Runtime.InteropServices;
using Microsoft.Win32.SafeHandles;
using static HaActors.Net.Native.Processes.SignalDisposition;

namespace HaActors.Net.Native.Processes;

/// <summary>The system calls that replace the program of this process.</summary>
internal static unsafe partial class ProcessImage
{
    private const int Block = 0, Unblock = 1, SetMask = 2;      // SIG_BLOCK, SIG_UNBLOCK, SIG_SETMASK
    private const int SignalSetWords = 16;                      // sigset_t

    // Signal n is bit n - 1.
    private const ulong OperatorSignals = (1 << Hangup | 1 << Interrupt | 1 << User1 | 1 << Terminate) >> 1;

    /// <summary>Creates a file that has no name and exists only in memory.</summary>
    /// <exception cref="LinuxException">No descriptor or memory is available.</exception>
    public static SafeFileHandle CreateMemoryFile(string label)
    {
        const uint closeOnExec = 1;     // MFD_CLOEXEC
        var fd = memfd_create(label, closeOnExec);
        return fd >= 0 ? new SafeFileHandle(fd, ownsHandle: true) : throw new LinuxException("memfd_create", Marshal.GetLastPInvokeError());
    }

    /// <summary>
    /// Calls execve(2). The program inherits only the standard streams and the given descriptors. It starts with an operator's signals
    /// blocked, because they would end it before it has handlers, and they stay pending until <see cref="UnblockSignals"/>.
    /// </summary>
    /// <param name="isCancelled">Called at the last moment. The method returns if the result is true.</param>
    /// <exception cref="LinuxException">The program cannot be executed.</exception>
    public static void Replace(string[] command, string[] environment, IReadOnlySet<int> descriptors, Func<bool> isCancelled)
    {
        // Libraries open some descriptors without O_CLOEXEC, such as libpcap's raw socket.
        foreach (var open in Directory.GetFileSystemEntries("/proc/self/fd"))
        {
            if (int.Parse(Path.GetFileName(open), CultureInfo.InvariantCulture) is > 2 and var fd)
                FileDescriptor.SetCloseOnExec(fd);
        }

        var previousMask = stackalloc ulong[SignalSetWords];
        var arguments = SpawnCalls.ToNativeStrings(command);
        var variables = SpawnCalls.ToNativeStrings(environment);
        ChangeMask(Block, previousMask);
        try
        {
            foreach (var fd in descriptors)
                FileDescriptor.KeepOnExec(fd);
            if (!isCancelled() && execve(arguments[0], arguments, variables) < 0)
                throw new LinuxException(command[0], Marshal.GetLastPInvokeError());
        }
        finally
        {
            foreach (var fd in descriptors)
                FileDescriptor.SetCloseOnExec(fd);
            _ = sigprocmask(SetMask, previousMask, null);
            SpawnCalls.Free(arguments);
            SpawnCalls.Free(variables);
        }
    }

    /// <summary>Lets the calling thread receive the signals that <see cref="Replace"/> has blocked. That thread must not end.</summary>
    public static void UnblockSignals() => ChangeMask(Unblock, null);

    private static void ChangeMask(int how, ulong* previous)
    {
        var signals = stackalloc ulong[SignalSetWords];
        new Span<ulong>(signals, SignalSetWords).Clear();
        signals[0] = OperatorSignals;
        _ = sigprocmask(how, signals, previous);
    }

    [LibraryImport(FileDescriptor.Libc, SetLastError = true)]
    private static partial int execve(nint path, nint* arguments, nint* environment);

    [LibraryImport(FileDescriptor.Libc, StringMarshalling = StringMarshalling.Utf8, SetLastError = true)]
    private static partial int memfd_create(string name, uint flags);

    // sigprocmask(2) affects only the calling thread on Linux. Unlike pthread_sigmask, it is in libc before glibc 2.32 too.
    [LibraryImport(FileDescriptor.Libc)]
    private static partial int sigprocmask(int how, ulong* signals, ulong* previous);
}
