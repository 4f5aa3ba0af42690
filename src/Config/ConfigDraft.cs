namespace HaActors.Config;

/// <summary>A file that is read in place of one file of a configuration. Includes stay relative to the replaced file.</summary>
/// <param name="Replaces">The full path of the main file or of an included one.</param>
internal sealed record ConfigDraft(string File, string Replaces)
{
    /// <summary>The content, if the node may be unable to read <see cref="File"/>. Otherwise null.</summary>
    public byte[]? Content { get; init; }
}
