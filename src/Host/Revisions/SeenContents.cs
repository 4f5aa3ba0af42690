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

    /// <summary>Stores the contents that the files need, and deletes all others.</summary>
    public void Update(IReadOnlyList<OriginalFile> files)
    {
        try
        {
            var stored = Directory.Exists(folder) ? Directory.GetFiles(folder) : [];
            foreach (var unused in stored.ExceptBy(files.Select(file => file.Seen), Path.GetFileName))
                File.Delete(unused);
            foreach (var file in files.Where(NeedsCopy).ExceptBy(stored, file => PathOf(file.Digest)))
                write(PathOf(file.Digest), RevisionJson.Encode(new StoredContent(CurrentFormat, file.Read())));
        }
        catch (Exception e) when (RevisionException.IsExpected(e))
        {
            // The next synchronization tries again.
        }
    }

    private static bool NeedsCopy(OriginalFile file) => file.Digest.Length > 0 && file.Digest == file.Seen && file.Kind.HasEntries();

    private string PathOf(string digest) => Path.Combine(folder, digest);

    private sealed record StoredContent(int Format, byte[] Content);
}
