namespace HaActors.Net.Htaccess;

internal enum TargetKind
{
    Missing,
    File,
    Folder,
}

/// <summary>An .htaccess file on the way to a target.</summary>
/// <param name="Length">The characters of the target's path that name the file's folder, with its slash.</param>
internal sealed record HtaccessLevel(HtaccessFile File, int Length);

/// <summary>A path as Apache sees it after its walk through the folders.</summary>
/// <param name="Root">The application's folder, with a final slash.</param>
/// <param name="Levels">The outer ones come first.</param>
/// <param name="Path">Decoded, below the root, and without a leading slash.</param>
/// <param name="NameEnd">The end of the first name in the path that is no folder, or of the path. The path info follows it.</param>
/// <param name="Url">The decoded path of the URL.</param>
internal sealed record HtaccessTarget(string Root, HtaccessLevel[] Levels, string Path, int NameEnd, TargetKind Kind, string Url)
{
    /// <summary>The request that this file stands in for, or null.</summary>
    public HtaccessTarget? Previous { get; init; }

    /// <summary>What a Files section tests. Empty for a folder with a final slash.</summary>
    public string Name => System.IO.Path.GetFileName(Path[..NameEnd]);

    public string FileName => string.Concat(Root, Path.AsSpan(0, NameEnd));
}
