namespace HaActors.Net.Common;

/// <summary>The releases whose workers and join exchange this one does not support. Their stored files still open.</summary>
public static class UnsupportedReleases
{
    /// <summary>Names them in a message.</summary>
    public const string Name = "a release before 0.7";

    /// <summary>The way from such a release to this one.</summary>
    public const string Remedy = "upgrade all nodes one release at a time (Releases in docs/operations/upgrade.md)";

    /// <summary>False for a text that is not a version, and for 0.0, which a file without a version has.</summary>
    public static bool Contains(string? version) => Version.TryParse(version, out var known) && known is { Major: 0, Minor: > 0 and < 7 };
}
