namespace HaActors.Config;

/// <summary>A file that a configuration from <c>config apply</c> refers to, and the stored copy that this node uses in its place.</summary>
internal sealed record CopiedFile(string Original, string Copy)
{
    /// <summary>
    /// True if the original file was edited on this machine after the copy was stored. An original that is older than the copy is ignored,
    /// because the copy supersedes it.
    /// </summary>
    public bool IsOutdated()
    {
        var (original, copy) = (new FileInfo(Original), new FileInfo(Copy));
        try
        {
            original = original.ResolveLinkTarget(returnFinalTarget: true) as FileInfo ?? original;
            return original.LastWriteTimeUtc >= copy.LastWriteTimeUtc
                && (original.Length != copy.Length || !File.ReadAllBytes(Original).SequenceEqual(File.ReadAllBytes(Copy)));
        }
        catch (Exception e) when (e is IOException or UnauthorizedAccessException)
        {
            // A missing original is normal: usually only the node on which "config apply" was run has it.
            return false;
        }
    }
}
