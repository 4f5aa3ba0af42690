using System.Collections.Concurrent;
using System.Text;
using HaActors.Net.Model;
using HaActors.Net.Native;

namespace HaActors.Net.Folders;

/// <summary>What a visitor would get from a folder.</summary>
/// <param name="Text">The start of the file.</param>
internal sealed record FolderPage(int Status, string Text = "")
{
    /// <summary>If PHP must produce the page: the real path of the root, and the script's path below it with a leading slash.</summary>
    public (string Root, string Name)? Script { get; init; }

    /// <summary>True if the script is the folder's fallback, because no file has the path.</summary>
    public bool IsFallback { get; init; }
}

/// <summary>Looks up pages for the monitors of sites. A hung lookup is shared, so that it occupies one thread. Thread-safe.</summary>
internal sealed class FolderPages(int maxBytes)
{
    private readonly ConcurrentDictionary<FileLookup, Task<FolderPage>> _pending = [];

    /// <param name="path">Not decoded, and without a query.</param>
    public async Task<FolderPage> FindAsync(StaticFolder folder, string path, CancellationToken cancel)
    {
        var lookup = FileLookup.ForPath(folder, path);
        foreach (var ended in _pending.Where(each => each.Value.IsCompleted))
            _pending.TryRemove(ended);
        return await _pending.GetOrAdd(lookup, _ => DiskThreads.RunAsync(() => Read(lookup))).WaitAsync(cancel).ConfigureAwait(false);
    }

    private FolderPage Read(FileLookup lookup)
    {
        var found = lookup.Open();
        if (found.Match == FileMatch.Listing)
            found = FolderLister.Run(lookup, out _);
        using var file = found.File;
        var status = found.Match switch
        {
            FileMatch.None => 404,
            FileMatch.Forbidden => 403,
            FileMatch.Unreadable => 503,
            _ => 200,
        };
        if (found.ScriptRoot is { } root)
        {
            var name = $"/{lookup.NameOf(found.Match).TrimStart('/')}";
            return new(status) { Script = (Encoding.UTF8.GetString(root), name), IsFallback = found.Match == FileMatch.Fallback };
        }

        if (file is null)
            return new(status);
        var start = new byte[Math.Min(maxBytes, RandomAccess.GetLength(file))];
        return new(status, Encoding.UTF8.GetString(start, 0, PathCalls.Read(file, start, 0)));
    }
}
