using HaActors.Net.Native;
using Microsoft.Win32.SafeHandles;

namespace HaActors.Net.Folders;

/// <summary>Creates the files that hold bodies. They have no name, so the kernel frees them when their process ends.</summary>
internal static class TemporaryFile
{
    /// <summary>The variable in which systemd names the state folder.</summary>
    public const string FolderVariable = "STATE_DIRECTORY";

    // Unlike /tmp, this is not kept in memory.
    private const string DefaultFolder = "/var/tmp";

    /// <summary>Returns null if the folder cannot be written. May block.</summary>
    public static SafeFileHandle? Create() => PathCalls.CreateUnnamed(
        Environment.GetEnvironmentVariable(FolderVariable) is { Length: > 0 } folders ? folders.Split(':')[0] : DefaultFolder);
}
