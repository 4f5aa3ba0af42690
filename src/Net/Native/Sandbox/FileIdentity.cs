using System.Runtime.InteropServices;

namespace HaActors.Net.Native.Sandbox;

/// <summary>The IDs by which the kernel decides a thread's access to files; see setfsuid(2).</summary>
/// <param name="Groups">The supplementary groups.</param>
internal sealed unsafe partial record FileIdentity(uint User, uint Group, uint[] Groups)
{
    private const uint Unchanged = uint.MaxValue;

    /// <summary>The identity of the process.</summary>
    public static FileIdentity Own { get; } = ReadOwn();

    /// <summary>
    /// Gives the calling thread this identity. An account other than root also suspends the thread's capabilities for files. Needs root.
    /// </summary>
    /// <returns>False if that was refused. The thread may then have some of the IDs.</returns>
    public bool TryAssume()
    {
        // The C library's setgroups would change every thread.
        var setGroups = RuntimeInformation.ProcessArchitecture == Architecture.Arm64 ? 159 : 116;
        fixed (uint* groups = Groups)
        {
            if (syscall(setGroups, Groups.Length, groups) != 0)
                return false;
        }

        // These calls report no errors, but return the previous ID.
        _ = setfsgid(Group);
        _ = setfsuid(User);
        return setfsgid(Unchanged) == Group && setfsuid(Unchanged) == User;
    }

    private static FileIdentity ReadOwn()
    {
        var groups = new uint[Math.Max(getgroups(0, null), 0)];
        fixed (uint* list = groups)
            _ = getgroups(groups.Length, list);
        return new FileIdentity(geteuid(), getegid(), groups);
    }

    [LibraryImport(FileDescriptor.Libc)]
    private static partial nint syscall(nint number, nint count, uint* groups);

    [LibraryImport(FileDescriptor.Libc)]
    private static partial uint setfsuid(uint user);

    [LibraryImport(FileDescriptor.Libc)]
    private static partial uint setfsgid(uint group);

    [LibraryImport(FileDescriptor.Libc)]
    private static partial uint geteuid();

    [LibraryImport(FileDescriptor.Libc)]
    private static partial uint getegid();

    [LibraryImport(FileDescriptor.Libc)]
    private static partial int getgroups(int count, uint* groups);
}
