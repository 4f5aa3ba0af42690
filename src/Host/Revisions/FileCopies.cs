using System.Text.RegularExpressions;
using HaActors.Config;
using HaActors.Net.Native;

namespace HaActors.Host.Revisions;

/// <summary>
/// The unpacked files of revisions, with one subfolder per file set. A set that cannot be written to the state folder goes to a temporary
/// folder. Thread-safe.
/// </summary>
internal sealed partial class FileCopies(string folder, Action<string, byte[]> write) : IDisposable
{
    /// <summary>systemd provides this folder in memory, so it has room when the disk is full, and cleans it after a crash.</summary>
    private const string RuntimeVariable = "RUNTIME_DIRECTORY";

    private readonly Lock _lock = new();
    private readonly string _temporary = Path.Combine(
        Environment.GetEnvironmentVariable(RuntimeVariable) is { Length: > 0 } runtime ? runtime.Split(':')[0] : Path.GetTempPath(),
        $"haactors-{Guid.NewGuid():N}");

    /// <summary>Replaces the paths of copies in an error message with those of the files that the operator has to correct.</summary>
    public static string ShowOriginalPaths(string message) => SetFolder().Replace(message, "");

    /// <summary>Returns the folder that holds the files, each below its original path.</summary>
    public string Unpack(string set, BundledFile[] files)
    {
        var temporary = Path.Combine(_temporary, set);
        lock (_lock)
        {
            try
            {
                // A set never moves back, because the active configuration refers to its files.
                if (!Directory.Exists(temporary))
                    return WriteMissing(Path.Combine(folder, set), files, write);
            }
            catch (Exception e) when (RevisionException.IsExpected(e))
            {
                Directory.CreateDirectory(_temporary, UnixFileMode.UserRead | UnixFileMode.UserWrite | UnixFileMode.UserExecute);
            }

            return WriteMissing(temporary, files, WriteTemporary);
        }
    }

    /// <summary>Deletes the sets that contain none of the given files.</summary>
    public void Prune(IReadOnlyList<CopiedFile> inUse)
    {
        lock (_lock)
        {
            var sets = new[] { folder, _temporary }.Where(Directory.Exists).SelectMany(Directory.GetDirectories);
            foreach (var set in sets.Except(inUse.Select(file => file.Copy[..^file.Original.Length])))
                Directory.Delete(set, recursive: true);
        }
    }

    public void Dispose()
    {
        if (Directory.Exists(_temporary))
            Directory.Delete(_temporary, recursive: true);
    }

    [GeneratedRegex(@"/[^\s""(]*/[0-9a-f]{64}(?=/)")]
    private static partial Regex SetFolder();

    private static string WriteMissing(string target, BundledFile[] files, Action<string, byte[]> write)
    {
        foreach (var file in files)
        {
            var copy = target + Path.GetFullPath(file.Path, "/");
            if (!File.Exists(copy) || !File.ReadAllBytes(copy).AsSpan().SequenceEqual(file.Content))
                write(copy, file.Content);
        }

        return target;
    }

    private static void WriteTemporary(string path, byte[] content)
    {
        Directory.CreateDirectory(Path.GetDirectoryName(path)!);
        AtomicFile.WritePrivate(path, content);
    }
}
