using System.Runtime.InteropServices;

namespace HaActors.Net.Native.Sandbox;

/// <summary>Gives up privileges; see credentials(7) and capabilities(7). Capabilities are masks, and belong to a single thread.</summary>
internal static unsafe partial class Credentials
{
    // linux/prctl.h
    private const int SetDumpable = 4;              // PR_SET_DUMPABLE
    private const int SetKeepCapabilities = 8;      // PR_SET_KEEPCAPS
    private const int SetName = 15;                 // PR_SET_NAME
    private const int GetSecureBits = 27;           // PR_GET_SECUREBITS
    private const int SetNoNewPrivileges = 38;      // PR_SET_NO_NEW_PRIVS
    private const int Ambient = 47, Raise = 2;      // PR_CAP_AMBIENT, PR_CAP_AMBIENT_RAISE

    private const uint CapabilityVersion = 0x2008_0522;     // _LINUX_CAPABILITY_VERSION_3

    // SECBIT_NOROOT, SECBIT_NO_SETUID_FIXUP and SECBIT_KEEP_CAPS_LOCKED, linux/securebits.h.
    private const int BitsThatChangeRoot = 0x1 | 0x4 | 0x20;

    /// <summary>Whether this is root with its usual rules: programs get its capabilities, and a change of the user drops them.</summary>
    public static bool IsRoot => Environment.IsPrivilegedProcess && (prctl(GetSecureBits, 0, 0, 0, 0) & BitsThatChangeRoot) == 0;

    /// <summary>No program that the calling thread starts can have more privileges than the thread, even as root or by setuid.</summary>
    public static void ForbidNewPrivileges() => Check(prctl(SetNoNewPrivileges, 1, 0, 0, 0), "PR_SET_NO_NEW_PRIVS");

    /// <summary>Drops all other capabilities of the calling thread, and all ambient ones.</summary>
    public static void LimitCapabilities(ulong kept) => SetCapabilities(kept, inheritable: 0);

    /// <summary>Drops all other capabilities of the calling thread, and passes these on to programs even without root.</summary>
    public static void LimitToAmbientCapabilities(ulong kept)
    {
        SetCapabilities(kept, inheritable: kept);
        for (var number = 0; number < 64; number++)
        {
            if ((kept & (1UL << number)) != 0)
                Check(prctl(Ambient, Raise, number, 0, 0), "PR_CAP_AMBIENT_RAISE");
        }
    }

    /// <summary>
    /// Changes all threads from root to an account without supplementary groups. They lose their capabilities, except that the calling
    /// thread and those that it starts later have <paramref name="kept"/>.
    /// </summary>
    public static void ChangeUser(uint user, uint group, ulong kept)
    {
        Check(prctl(SetKeepCapabilities, 1, 0, 0, 0), "PR_SET_KEEPCAPS");
        // The C library repeats these calls on every thread.
        Check(setgroups(0, null), "setgroups");
        Check(setresgid(group, group, group), "setresgid");
        Check(setresuid(user, user, user), "setresuid");
        LimitCapabilities(kept);
    }

    /// <summary>Denies other processes of the same account access to this one's memory and environment. Also disables core dumps.</summary>
    public static void HideMemory() => Check(prctl(SetDumpable, 0, 0, 0, 0), "PR_SET_DUMPABLE");

    /// <summary>Sets the name of the calling thread. The name of the main thread is that of the process.</summary>
    /// <param name="name">A literal of at most 15 bytes.</param>
    public static void Rename(ReadOnlySpan<byte> name)
    {
        fixed (byte* text = name)
            Check(prctl(SetName, (nint)text, 0, 0, 0), "PR_SET_NAME");
    }

    private static void SetCapabilities(ulong kept, ulong inheritable)
    {
        var header = stackalloc uint[] { CapabilityVersion, 0 };
        // The effective, permitted and inheritable sets: first their lower halves, then the upper ones.
        var sets = stackalloc uint[]
        {
            (uint)kept, (uint)kept, (uint)inheritable, (uint)(kept >> 32), (uint)(kept >> 32), (uint)(inheritable >> 32),
        };
        Check(capset(header, sets), "capset");
    }

    private static void Check(int result, string operation)
    {
        if (result < 0)
            throw new LinuxException(operation, Marshal.GetLastPInvokeError());
    }

    [LibraryImport(FileDescriptor.Libc, SetLastError = true)]
    private static partial int prctl(int option, nint first, nint second, nint third, nint fourth);

    [LibraryImport(FileDescriptor.Libc, SetLastError = true)]
    private static partial int capset(uint* header, uint* sets);

    [LibraryImport(FileDescriptor.Libc, SetLastError = true)]
    private static partial int setgroups(nuint count, uint* groups);

    [LibraryImport(FileDescriptor.Libc, SetLastError = true)]
    private static partial int setresgid(uint real, uint effective, uint saved);

    [LibraryImport(FileDescriptor.Libc, SetLastError = true)]
    private static partial int setresuid(uint real, uint effective, uint saved);
}
