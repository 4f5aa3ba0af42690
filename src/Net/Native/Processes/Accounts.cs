using System.Collections.Concurrent;
using System.Runtime.InteropServices;

namespace HaActors.Net.Native.Processes;

/// <summary>Accounts of this machine.</summary>
internal static unsafe partial class Accounts
{
    private const int Range = 34;                   // ERANGE

    // With these results an entry does not exist: 0, EPERM, ENOENT, ESRCH and EBADF (getpwnam_r(3)).
    private static readonly int[] NotFound = [0, 1, 2, 3, 9];

    private static readonly ConcurrentDictionary<string, (string Name, uint First, uint Second)> LastFound = [];

    /// <summary>The user ID and primary group of an account, from any configured account source; null if it does not exist.</summary>
    public static (uint User, uint Group)? Find(string name) =>
        Lookup($"user {name}", (entry, buffer, size, found) => getpwnam_r(name, entry, buffer, size, found)) is var (_, user, group)
            ? (user, group)
            : null;

    /// <summary>The name of the account with a user ID; null if there is none.</summary>
    public static string? FindName(uint user) =>
        Lookup($"id {user}", (entry, buffer, size, found) => getpwuid_r(user, entry, buffer, size, found))?.Name;

    /// <summary>The ID of a group; null if it does not exist.</summary>
    public static uint? FindGroup(string name) =>
        Lookup($"group {name}", (entry, buffer, size, found) => getgrnam_r(name, entry, buffer, size, found))?.First;

    /// <summary>The groups that list an account as a member, and <paramref name="primary"/>.</summary>
    public static uint[] ListGroups(string name, uint primary)
    {
        var count = 0;
        _ = getgrouplist(name, primary, null, &count);
        var groups = new uint[count];
        fixed (uint* list = groups)
            return getgrouplist(name, primary, list, &count) < 0 ? [primary] : groups[..count];
    }

    /// <summary>Returns the result of a lookup. If a directory service has failed, the entry that it last returned stands.</summary>
    internal static (string Name, uint First, uint Second)? Remember(string key, int error, (string, uint, uint)? entry)
    {
        if (entry is { } current)
            return LastFound[key] = current;
        if (NotFound.Contains(error))
            LastFound.TryRemove(key, out _);
        return LastFound.TryGetValue(key, out var last) ? last : null;
    }

    /// <summary>
    /// Returns the name and the two numbers after the password in struct passwd or struct group, whose layouts are the same on glibc and
    /// musl. For a group only the first number is valid.
    /// </summary>
    private static (string Name, uint First, uint Second)? Lookup(string key, LookupFunction call)
    {
        var entry = stackalloc byte[128];
        for (var size = 1024; size <= 1024 * 1024; size *= 4)
        {
            fixed (byte* buffer = new byte[size])
            {
                nint found;
                var error = call(entry, buffer, (nuint)size, &found);
                if (error == Range)
                    continue;
                var ids = (uint*)(entry + (2 * sizeof(nint)));
                return Remember(key, error, error == 0 && found != 0 ? (Marshal.PtrToStringUTF8(*(nint*)entry)!, ids[0], ids[1]) : null);
            }
        }

        return null;
    }

    private delegate int LookupFunction(byte* entry, byte* buffer, nuint size, nint* found);

    [LibraryImport(FileDescriptor.Libc)]
    private static partial int getpwuid_r(uint user, byte* entry, byte* buffer, nuint size, nint* found);

    [LibraryImport(FileDescriptor.Libc, StringMarshalling = StringMarshalling.Utf8)]
    private static partial int getgrouplist(string name, uint primary, uint* groups, int* count);

    [LibraryImport(FileDescriptor.Libc, StringMarshalling = StringMarshalling.Utf8)]
    private static partial int getgrnam_r(string name, byte* entry, byte* buffer, nuint size, nint* found);

    [LibraryImport(FileDescriptor.Libc, StringMarshalling = StringMarshalling.Utf8)]
    private static partial int getpwnam_r(string name, byte* entry, byte* buffer, nuint size, nint* found);
}
