namespace HaActors.Net.Native;

/// <summary>Replaces files so that a crash or a power cut leaves either the old or the new content.</summary>
public static class AtomicFile
{
    /// <summary>Returns when the new content is on the disk.</summary>
    /// <exception cref="IOException">The old content is unchanged, or the new content may not be durable.</exception>
    /// <exception cref="UnauthorizedAccessException">The folder is not writable.</exception>
    public static void Write(string path, ReadOnlySpan<byte> content)
    {
        var temporary = $"{path}.new";
        using (var file = File.OpenHandle(temporary, FileMode.Create, FileAccess.Write))
        {
            RandomAccess.Write(file, content, 0);
            RandomAccess.FlushToDisk(file);
        }

        File.Move(temporary, path, overwrite: true);

        // The rename is a change of the folder.
        using var folder = FileDescriptor.OpenFolder(Path.GetDirectoryName(Path.GetFullPath(path))!);
        RandomAccess.FlushToDisk(folder);
    }
}
