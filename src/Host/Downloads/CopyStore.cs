using HaActors.Host.Revisions;
using HaActors.Net.Files;
using HaActors.Net.Native;

namespace HaActors.Host.Downloads;

/// <summary>
/// The copies of downloaded lists, outside the revisions. <c>ID.list</c> has a line of JSON and then the content, so a backup has both
/// or neither. <c>ID.json</c> has what changes with each download. A damaged file counts as missing. Thread-safe.
/// </summary>
/// <param name="stateFolder">Null to keep the copies only in memory.</param>
internal sealed class CopyStore(string? stateFolder)
{
    public const string FolderName = "lists";

    /// <summary>The limits on the copies that the configuration no longer names, which are kept for a rollback.</summary>
    public const int MaxUnused = 64, MaxUnusedBytes = 256 << 20;

    private const int Format = 1;
    private const int MaxHeaderBytes = 16 << 10;

    private readonly Lock _lock = new();
    private readonly string? _folder = stateFolder is null ? null : Path.Combine(stateFolder, FolderName);
    private readonly Dictionary<string, Entry> _entries = [];

    public ListState Find(string id) => Read(id).State;

    /// <summary>Returns the state with the content of its copy. That is the same instance until the content changes.</summary>
    public (ListState State, byte[]? Content) Read(string id)
    {
        lock (_lock)
        {
            var entry = Open(id);
            return (entry.State, entry.Content);
        }
    }

    /// <summary>Returns why the copy is only in memory, or null.</summary>
    public string? FindWriteError(string id)
    {
        lock (_lock)
            return Open(id).WriteError;
    }

    /// <summary>Keeps the newer copy and the newer attempt.</summary>
    /// <param name="content">That of the copy. Without it, a copy with another digest is ignored.</param>
    public void Merge(ListState other, byte[]? content = null)
    {
        lock (_lock)
        {
            var entry = Open(other.Id);
            var (state, isSame) = (entry.State, entry.State.Copy?.Digest == other.Copy?.Digest);
            if (other.Attempt?.Version > (state.Attempt?.Version ?? 0))
                state = state with { Attempt = other.Attempt };
            if (IsNewer(other.Copy, state.Copy) && (isSame || content is not null))
                state = state with { Copy = other.Copy };
            if (state == entry.State)
                return;
            var hasNewContent = state.Copy?.Digest != entry.State.Copy?.Digest;
            var next = new Entry(state, hasNewContent ? content : entry.Content);
            _entries[other.Id] = next with { WriteError = Write(next, hasNewContent || entry.WriteError is not null) };
        }
    }

    /// <summary>Orders all copies, so that the nodes agree even if two have downloaded in the same millisecond.</summary>
    public static bool IsNewer(ListCopy? copy, ListCopy? than)
    {
        if (copy is null || than is null)
            return copy is not null;
        return copy.Version == than.Version ? string.CompareOrdinal(copy.Digest, than.Digest) > 0 : copy.Version > than.Version;
    }

    /// <summary>Frees the memory of the unused copies, and deletes the oldest ones above the limits.</summary>
    public void Prune(IReadOnlySet<string> used)
    {
        lock (_lock)
        {
            var unused = _entries.ExceptBy(used, each => each.Key).OrderByDescending(each => each.Value.State.Attempt?.Version);
            foreach (var (id, _) in unused.Skip(_folder is null ? MaxUnused : 0).ToList())
                _entries.Remove(id);
            try
            {
                DeleteOldest(used);
            }
            catch (Exception error) when (error is IOException or UnauthorizedAccessException)
            {
                // The next write reports the disk.
            }
        }
    }

    private static ListState? Decode(byte[] json, string id) =>
        RevisionJson.Decode<Stored>(json, "the list") is { Format: Format } stored && stored.State.Id == id ? stored.State : null;

    private static T? TryRead<T>(Func<T?> read)
        where T : class
    {
        try
        {
            return read();
        }
        catch (Exception error) when (error is InputFileException or RevisionException)
        {
            return null;
        }
    }

    private void DeleteOldest(IReadOnlySet<string> used)
    {
        if (!Directory.Exists(_folder))
            return;
        var unused = from file in new DirectoryInfo(_folder).GetFiles()
                     group file by file.Name.Split('.')[0] into list
                     where !used.Contains(list.Key)
                     orderby list.Max(file => file.LastWriteTimeUtc) descending
                     select list;
        long bytes = 0;
        foreach (var (index, files) in unused.Index())
        {
            bytes += files.Sum(file => file.Length);
            foreach (var file in index >= MaxUnused || bytes > MaxUnusedBytes ? files : Enumerable.Empty<FileInfo>())
                file.Delete();
        }
    }

    private Entry Open(string id)
    {
        if (_entries.TryGetValue(id, out var known))
            return known;
        // A peer may ask for any ID.
        if (_folder is null || id.Length != 32 || !id.All(char.IsAsciiHexDigitLower))
            return new Entry(new ListState(id), null);
        var entry = TryRead(() => ReadCopy(id)) ?? new Entry(new ListState(id), null);
        if (TryRead(() => Decode(InputFile.ReadBytes(PathOf(id, "json"), MaxHeaderBytes), id)) is { } latest
            && latest.Copy?.Digest == entry.State.Copy?.Digest)
        {
            entry = entry with { State = latest };
        }

        return entry.State.Copy is null ? entry : _entries[id] = entry;
    }

    private Entry? ReadCopy(string id)
    {
        var file = InputFile.ReadBytes(PathOf(id, "list"), InputFile.MaxBytes + MaxHeaderBytes);
        var start = Array.IndexOf(file, (byte)'\n') + 1;
        var (state, content) = (Decode(file[..start], id), file[start..]);
        return state?.Copy?.Digest == ListContent.DigestOf(content) ? new Entry(state, content) : null;
    }

    /// <returns>Null on success, otherwise the reason.</returns>
    private string? Write(Entry entry, bool withContent)
    {
        // Nothing about a list without a copy is worth keeping: a start tries again at once.
        if (_folder is null || entry.Content is null)
            return null;
        try
        {
            Directory.CreateDirectory(_folder, UnixFileMode.UserRead | UnixFileMode.UserWrite | UnixFileMode.UserExecute);
            var header = RevisionJson.Encode(new Stored(Format, entry.State));
            if (withContent)
                AtomicFile.WritePrivate(PathOf(entry.State.Id, "list"), (byte[])[.. header, (byte)'\n', .. entry.Content]);
            AtomicFile.WritePrivate(PathOf(entry.State.Id, "json"), header);
            return null;
        }
        catch (Exception error) when (error is IOException or UnauthorizedAccessException)
        {
            return error.Message;
        }
    }

    private string PathOf(string id, string extension) => Path.Combine(_folder!, $"{id}.{extension}");

    private sealed record Entry(ListState State, byte[]? Content, string? WriteError = null);

    private sealed record Stored(int Format, ListState State);
}
