using System.Security.Cryptography;
using HaActors.Config;
using HaActors.Host.State;
using HaActors.Net.Native;

namespace HaActors.Host.Revisions;

/// <summary>
/// The revisions on this node's disk: <c>history.json</c>, <c>bundles/ID</c>, and the unpacked files in <c>files/SET/PATH</c>. Only the
/// node's account can enter the folder, because bundles hold private keys. One writer at a time; any thread may read.
/// </summary>
internal sealed class RevisionStore(string folder)
{
    private const UnixFileMode OwnerReadWrite = UnixFileMode.UserRead | UnixFileMode.UserWrite;

    private RevisionHistory? _history;

    /// <exception cref="RevisionException">The stored history is unreadable.</exception>
    public RevisionHistory History => LazyInitializer.EnsureInitialized(ref _history, ReadHistory);

    private string HistoryFile => Path.Combine(folder, "history.json");

    /// <summary>
    /// Returns null if the node has no state folder. Each cluster name has its own store, so a node that moves to another cluster does not
    /// bring its revisions along.
    /// </summary>
    public static RevisionStore? OpenInStateFolder(string cluster) =>
        StateFolder.PathOf($"config-{cluster}") is { } path ? new(path) : null;

    public void Save(RevisionHistory history)
    {
        Write(HistoryFile, RevisionJson.Encode(history));
        Volatile.Write(ref _history, history);
    }

    public void AddBundle(byte[] bundle) => Write(PathOf("bundles", ConfigBundle.IdOf(bundle)), bundle);

    /// <summary>Whether the bundle is stored and undamaged.</summary>
    public bool HasBundle(string id)
    {
        if (!File.Exists(PathOf("bundles", id)))
            return false;
        using var bundle = OpenBundle(id);
        return Convert.ToHexStringLower(SHA256.HashData(bundle)) == id;
    }

    public Stream OpenBundle(string id) => File.OpenRead(PathOf("bundles", id));

    /// <summary>Writes out the files of a bundle, unless they are intact already. Returns null for the empty id.</summary>
    public ConfigOverlay? Unpack(string id)
    {
        if (id.Length == 0)
            return null;
        var path = PathOf("bundles", id);
        var bundle = HasBundle(id) ? RevisionJson.Decode<ConfigBundle>(File.ReadAllBytes(path), path) : null;
        if (bundle is not { Format: ConfigBundle.CurrentFormat })
            throw RevisionJson.CreateUnreadableError(path);

        foreach (var (set, file) in bundle.FileSets.SelectMany(set => set.Value, (set, file) => (set.Key, file)))
        {
            var copy = PathOf("files", set) + Path.GetFullPath(file.Path, "/");
            if (!File.Exists(copy) || !File.ReadAllBytes(copy).AsSpan().SequenceEqual(file.Content))
                Write(copy, file.Content);
        }

        return bundle.ToOverlay(id, set => PathOf("files", set));
    }

    /// <summary>Deletes the bundles that are not in the history, and the unpacked files that are not in use.</summary>
    /// <param name="running">The id of the bundle that the node runs.</param>
    public void Prune(string running)
    {
        IEnumerable<string> inUse = running.Length == 0
            ? []
            : RevisionJson.Decode<ConfigBundle>(File.ReadAllBytes(PathOf("bundles", running)), running).FileSets.Keys;
        foreach (var bundle in ListEntries("bundles").ExceptBy(History.Bundles.Append(running), Path.GetFileName))
            File.Delete(bundle);
        foreach (var set in ListEntries("files").ExceptBy(inUse, Path.GetFileName))
            Directory.Delete(set, recursive: true);
    }

    private string[] ListEntries(string kind) =>
        Path.Combine(folder, kind) is var path && Directory.Exists(path) ? Directory.GetFileSystemEntries(path) : [];

    private RevisionHistory ReadHistory()
    {
        if (!File.Exists(HistoryFile))
            return RevisionHistory.Empty;
        var history = RevisionJson.Decode<RevisionHistory>(File.ReadAllBytes(HistoryFile), HistoryFile);
        return history.Format == RevisionHistory.CurrentFormat ? history : throw RevisionJson.CreateUnreadableError(HistoryFile);
    }

    private string PathOf(string kind, string id) => id.Length == 2 * SHA256.HashSizeInBytes && id.All(char.IsAsciiHexDigitLower)
        ? Path.Combine(folder, kind, id)
        : throw RevisionJson.CreateUnreadableError("the id of a revision");

    private void Write(string path, byte[] content)
    {
        Directory.CreateDirectory(folder, OwnerReadWrite | UnixFileMode.UserExecute);
        Directory.CreateDirectory(Path.GetDirectoryName(path)!);
        AtomicFile.Write(path, content);
        File.SetUnixFileMode(path, OwnerReadWrite);
    }
}
