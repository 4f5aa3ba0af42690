namespace HaActors.Net.Native;

/// <summary>Replaces files so that a crash or a power cut leaves either the old or the new content.</summary>
public static class AtomicFile
{
    /// <summary>Replaces a file, and returns only after the new content has been flushed to disk.</summary>
    /// <exception cref="IOException">The old content is unchanged, or the new content may not be durable.</exception>
    /// <exception cref="UnauthorizedAccessException">The folder is not writable.</exception>
    public static void Write(string path, ReadOnlySpan<byte> content) =>
        Write(path, content, new FileStreamOptions { Mode = FileMode.Create, Access = FileAccess.Write });

    /// <summary>Replaces a file that holds a secret. The file has mode 0600 from its creation.</summary>
    public static void WritePrivate(string path, ReadOnlySpan<byte> content)
    {
        const UnixFileMode ownerOnly = UnixFileMode.UserRead | UnixFileMode.UserWrite;
        File.Delete($"{path}.new");
        Write(path, content, new FileStreamOptions { Mode = FileMode.CreateNew, Access = FileAccess.Write, UnixCreateMode = ownerOnly });
    }

    private static void Write(string path, ReadOnlySpan<byte> content, FileStreamOptions options)
    {
        var temporary = $"{path}.new";
        var file = new FileStream(temporary, options);
        try
        {
            using (file)
            {
                file.Write(content);
                file.Flush(flushToDisk: true);
            }

            File.Move(temporary, path, overwrite: true);
        }
        catch
        {
            File.Delete(temporary);
            throw;
        }

        // The rename is durable only after the folder has been flushed too.
        using var folder = FileDescriptor.OpenFolder(Path.GetDirectoryName(Path.GetFullPath(path))!);
        RandomAccess.FlushToDisk(folder);
    }
}
