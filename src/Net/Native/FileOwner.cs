using System.Runtime.InteropServices;
using HaActors.Net.Native.Processes;

namespace HaActors.Net.Native;

/// <summary>File ownership, which .NET does not expose.</summary>
public static unsafe partial class FileOwner
{
    private const int CurrentFolder = -100;         // AT_FDCWD, linux/fcntl.h
    private const uint UserAndGroup = 0x0008 | 0x0010;      // STATX_UID, STATX_GID, linux/stat.h

    /// <summary>The owner and group IDs of a file or folder, following links; null if it does not exist or is inaccessible.</summary>
    public static (uint User, uint Group)? Of(string path)
    {
        // struct statx: mask, block size, attributes, links, user, group; 256 bytes in all, on every architecture.
        var status = stackalloc uint[64];
        return statx(CurrentFolder, path, 0, UserAndGroup, status) == 0 ? (status[5], status[6]) : null;
    }

    /// <summary>Whether there is a socket at a path.</summary>
    public static bool IsSocket(string path)
    {
        const uint type = 0x0001;                   // STATX_TYPE, linux/stat.h
        const uint socket = 0xC000;                 // S_IFSOCK of S_IFMT 0xF000
        var status = stackalloc uint[64];
        return statx(CurrentFolder, path, 0, type, status) == 0 && (status[7] & 0xF000) == socket;
    }

    /// <summary>Changes the group of a file.</summary>
    /// <returns>False if the group does not exist.</returns>
    /// <exception cref="LinuxException">Permission was denied, or the file does not exist.</exception>
    public static bool SetGroup(string path, string group)
    {
        const uint same = uint.MaxValue;
        if (Accounts.FindGroup(group) is not { } id)
            return false;
        LinuxException.Check(chown(path, same, id), $"change the group of {path} to {group}");
        return true;
    }

    /// <summary>Gives a file the owner and group of another.</summary>
    /// <exception cref="UnauthorizedAccessException">This account may not do that.</exception>
    public static void Copy(string from, string to)
    {
        if (Of(from) is { } owner && owner != Of(to) && chown(to, owner.User, owner.Group) != 0)
            throw new UnauthorizedAccessException($"this account cannot keep the owner and group of {from}");
    }

    [LibraryImport(FileDescriptor.Libc, StringMarshalling = StringMarshalling.Utf8)]
    private static partial int chown(string path, uint user, uint group);

    [LibraryImport(FileDescriptor.Libc, StringMarshalling = StringMarshalling.Utf8)]
    private static partial int statx(int folder, string path, int flags, uint mask, uint* status);
}
