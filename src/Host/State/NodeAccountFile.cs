using HaActors.Net.Native;

namespace HaActors.Host.State;

/// <summary>Writes a secret that the node has to read, also if root runs the command and the unit sets <c>User=</c>.</summary>
internal static class NodeAccountFile
{
    /// <summary>Replaces the file with one of mode 0600.</summary>
    /// <param name="stateFolder">Its owner is the node's account.</param>
    public static void Write(string path, ReadOnlySpan<byte> content, string stateFolder)
    {
        if (!Environment.IsPrivilegedProcess || FileOwner.Of(stateFolder) is not { User: > 0 })
        {
            AtomicFile.WritePrivate(path, content);
            return;
        }

        var temporary = $"{path}.new";
        File.Delete(temporary);
        const UnixFileMode OwnerOnly = UnixFileMode.UserRead | UnixFileMode.UserWrite;
        var options = new FileStreamOptions { Mode = FileMode.CreateNew, Access = FileAccess.Write, UnixCreateMode = OwnerOnly };
        using (var file = new FileStream(temporary, options))
        {
            // By its descriptor, because the folder's owner could replace the name with a link.
            FileOwner.Copy(stateFolder, $"/proc/self/fd/{file.SafeFileHandle.DangerousGetHandle()}");
            file.Write(content);
            file.Flush(flushToDisk: true);
        }

        File.Move(temporary, path, overwrite: true);
    }
}
