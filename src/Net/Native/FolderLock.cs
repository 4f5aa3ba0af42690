using System.Runtime.InteropServices;
using Microsoft.Win32.SafeHandles;

namespace HaActors.Net.Native;

/// <summary>Marks a folder as in use with flock(2). The mark needs no file, and ends with the process.</summary>
public static partial class FolderLock
{
    private const int Shared = 1;           // LOCK_SH; this and the following are from asm-generic/fcntl.h
    private const int Exclusive = 2;        // LOCK_EX
    private const int NoWait = 4;           // LOCK_NB

    /// <summary>Marks the folder until the result is disposed. Returns null if the folder cannot be opened.</summary>
    public static IDisposable? Hold(string path)
    {
        var folder = TryOpen(path);
        if (folder is not null)
            _ = flock(folder, Shared | NoWait);
        return folder;
    }

    public static bool IsHeld(string path)
    {
        using var folder = TryOpen(path);
        return folder is not null && flock(folder, Exclusive | NoWait) != 0 && Marshal.GetLastPInvokeError() == Errno.Again;
    }

    private static SafeFileHandle? TryOpen(string path)
    {
        try
        {
            return FileDescriptor.OpenFolder(path);
        }
        catch (IOException)
        {
            return null;
        }
    }

    [LibraryImport(FileDescriptor.Libc, SetLastError = true)]
    private static partial int flock(SafeFileHandle file, int operation);
}
