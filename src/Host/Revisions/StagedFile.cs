using HaActors.Net.Native;

namespace HaActors.Host.Revisions;

/// <summary>
/// The next content of an operator's file, written beside it so that a full disk is noticed before anything changes. The file keeps its
/// owner, its mode and the symbolic links to it.
/// </summary>
internal sealed class StagedFile : IDisposable
{
    private const int Busy = 16;        // EBUSY, asm-generic/errno-base.h

    private readonly string _target;
    private readonly string _staged;

    public StagedFile(string path, byte[] content)
    {
        _target = File.ResolveLinkTarget(path, returnFinalTarget: true)?.FullName ?? path;
        // Wildcard includes skip hidden files.
        _staged = Path.Combine(Folder, $".{Path.GetFileName(_target)}.{Environment.ProcessId}.new");
        try
        {
            AtomicFile.WritePrivate(_staged, content);
            FileOwner.Copy(_target, _staged);
            File.SetUnixFileMode(_staged, File.GetUnixFileMode(_target));
        }
        catch (Exception e) when (e is IOException or UnauthorizedAccessException)
        {
            Dispose();
            throw new IOException($"cannot write {path}: {e.Message.Split(" : '")[0].TrimEnd('.')}. Nothing was changed.", e);
        }
    }

    private string Folder => Path.GetDirectoryName(_target)!;

    public void Commit()
    {
        try
        {
            File.Move(_staged, _target, overwrite: true);
        }
        catch (IOException e) when (e.HResult == Busy)
        {
            Overwrite(File.ReadAllBytes(_staged));
        }

        using var folder = FileDescriptor.OpenFolder(Folder);
        RandomAccess.FlushToDisk(folder);
    }

    public void Dispose()
    {
        if (File.Exists(_staged))
            File.Delete(_staged);
    }

    // A file that is mounted into a container cannot be renamed over. Empty lines claim the space first, and leave the old text valid.
    private void Overwrite(byte[] content)
    {
        using var file = File.OpenHandle(_target, FileMode.Open, FileAccess.Write);
        var length = (int)RandomAccess.GetLength(file);
        try
        {
            RandomAccess.Write(file, Enumerable.Repeat((byte)'\n', Math.Max(content.Length - length, 0)).ToArray(), length);
            RandomAccess.FlushToDisk(file);
            RandomAccess.Write(file, content, 0);
            length = content.Length;
        }
        finally
        {
            RandomAccess.SetLength(file, length);
            RandomAccess.FlushToDisk(file);
        }
    }
}
