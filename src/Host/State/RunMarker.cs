using HaActors.Net.Native;

namespace HaActors.Host.State;

/// <summary>
/// An empty file that exists while the node runs, so that the next start can tell a crash from a planned stop. Backups omit empty files.
/// A planned stop can delete it even on a full disk. Thread-safe.
/// </summary>
/// <param name="path">Null if the node has no state folder.</param>
/// <param name="isUpgraded">True if an upgrade started this program.</param>
internal sealed class RunMarker(string? path, bool isUpgraded)
{
    public const string FileName = "running";

    private readonly Lock _lock = new();
    private bool _exists = File.Exists(path);
    private bool _isLeaving;

    /// <summary>True if the previous process ended without a planned stop.</summary>
    public bool WasLeftBehind { get; } = !isUpgraded && File.Exists(path);

    /// <summary>Creates the file unless the node is leaving. Repeated calls retry a failed write.</summary>
    public void Refresh()
    {
        lock (_lock)
            Update();
    }

    /// <summary>Set when a stop or an upgrade begins. The next program may be of a release that would leave the file behind.</summary>
    public void SetLeaving(bool isLeaving)
    {
        lock (_lock)
        {
            _isLeaving = isLeaving;
            Update();
        }
    }

    private void Update()
    {
        var mustExist = !_isLeaving;
        if (path is null || mustExist == _exists)
            return;

        try
        {
            if (mustExist)
                AtomicFile.WritePrivate(path, []);
            else
                File.Delete(path);
            _exists = mustExist;
        }
        catch (Exception error) when (error is IOException or UnauthorizedAccessException)
        {
            // The other state files report an unusable folder.
        }
    }
}
