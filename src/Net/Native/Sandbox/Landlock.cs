using System.Runtime.InteropServices;

namespace HaActors.Net.Native.Sandbox;

/// <summary>
/// A ruleset of landlock(7) that denies all file access except reading and executing the added paths. A restricted thread also cannot
/// read the memory or environment of a process outside the restriction, whatever its account.
/// </summary>
internal sealed unsafe partial class Landlock : IDisposable
{
    // The same numbers on all architectures.
    private const nint CreateRuleset = 444, AddRule = 445, RestrictSelf = 446;

    // linux/landlock.h
    private const nint QueryVersion = 1;            // LANDLOCK_CREATE_RULESET_VERSION
    private const nint PathBeneath = 1;             // LANDLOCK_RULE_PATH_BENEATH
    private const ulong Execute = 1, ReadFile = 4, ReadFolder = 8;      // LANDLOCK_ACCESS_FS_*
    private const ulong AbstractSocketsAndSignals = 3;                  // LANDLOCK_SCOPE_*, since version 6

    private const int PathOnly = 0x20_0000 | 0x8_0000;                  // O_PATH | O_CLOEXEC

    private readonly int _ruleset;

    /// <exception cref="LinuxException">The kernel has no Landlock.</exception>
    public Landlock()
    {
        // struct landlock_ruleset_attr. Older kernels accept the later fields if they are zero.
        var attributes = stackalloc ulong[] { (1UL << CountFileRights(Version)) - 1, 0, Version >= 6 ? AbstractSocketsAndSignals : 0 };
        _ruleset = Check(syscall(CreateRuleset, (nint)attributes, 3 * sizeof(ulong), 0, 0), "landlock_create_ruleset");
    }

    /// <summary>The version of the kernel's interface; 0 if Landlock is missing, disabled, or refused by a system call filter.</summary>
    public static int Version { get; } = (int)Math.Max(0, syscall(CreateRuleset, 0, 0, QueryVersion, 0));

    /// <summary>
    /// Allows a file, or everything in a folder. Follows symbolic links, and ignores a path that cannot be opened. The rule does not cover
    /// a file that later replaces this one.
    /// </summary>
    public void AllowReading(string path)
    {
        var fd = open(path, PathOnly, 0);
        if (fd < 0)
            return;
        // The kernel rejects a folder's rights for a file.
        if (!TryAllow(fd, Execute | ReadFile | ReadFolder))
            _ = TryAllow(fd, Execute | ReadFile);
        _ = FileDescriptor.Close(fd);
    }

    /// <summary>Restricts the calling thread, and the threads and programs that it starts. Requires the flag no_new_privs.</summary>
    public void RestrictCurrentThread() => Check(syscall(RestrictSelf, _ruleset, 0, 0, 0), "landlock_restrict_self");

    public void Dispose() => _ = FileDescriptor.Close(_ruleset);

    // Later versions can also deny links between folders, truncation, ioctl on devices, and connections to socket files.
    private static int CountFileRights(int version) => version switch
    {
        1 => 13,
        2 => 14,
        < 5 => 15,
        < 9 => 16,
        _ => 17,
    };

    private static int Check(nint result, string operation) =>
        result >= 0 ? (int)result : throw new LinuxException(operation, Marshal.GetLastPInvokeError());

    private bool TryAllow(int fd, ulong rights)
    {
        var rule = new PathRule { Rights = rights, Descriptor = fd };
        return syscall(AddRule, _ruleset, PathBeneath, (nint)(&rule), 0) == 0;
    }

    [LibraryImport(FileDescriptor.Libc, SetLastError = true)]
    private static partial nint syscall(nint number, nint first, nint second, nint third, nint fourth);

    [LibraryImport(FileDescriptor.Libc, StringMarshalling = StringMarshalling.Utf8)]
    private static partial int open(string path, int flags, uint mode);

    /// <summary>struct landlock_path_beneath_attr.</summary>
    private struct PathRule
    {
        public ulong Rights;
        public int Descriptor;
    }
}
