namespace HaActors.Host.Revisions;

/// <summary>
/// The content of this machine's password files and lists before their next change, in files that are named by their digests. A content
/// that cannot be written or read counts as unknown.
/// </summary>
internal sealed class SeenContents(string folder, Action<string, byte[]> write)
{
    private const int CurrentFormat = 1;

    public byte[]? Find(string digest)
    {
        try
        {
            var stored = RevisionJson.Decode<StoredContent>(File.ReadAllBytes(PathOf(digest)), digest);
            return stored.Format == CurrentFormat && ConfigBundle.IdOf(stored.Content) == digest ? stored.Content : null;
        }
        catch (Exception e) when (RevisionException.IsExpected(e))
        {
            return null;
        }
    }

    /// <summary>Stores the present contents, and deletes those that are no longer needed.</summary>
    /// <param name="needed">Digests.</param>
    public void Update(IEnumerable<string> needed, IEnumerable<(string Digest, Func<byte[]> Read)> present)
    {
        try
        {
            var stored = Directory.Exists(folder) ? Directory.GetFiles(folder) : [];
            foreach (var unused in stored.ExceptBy(needed, Path.GetFileName))
                File.Delete(unused);
            foreach (var file in present.ExceptBy(stored, file => PathOf(file.Digest)))
                write(PathOf(file.Digest), RevisionJson.Encode(new StoredContent(CurrentFormat, file.Read())));
        }
        catch (Exception e) when (RevisionException.IsExpected(e))
        {
            // The next synchronization tries again.
        }
    }

    private string PathOf(string digest) => Path.Combine(folder, digest);

    private sealed record StoredContent(int Format, byte[] Content);
}
