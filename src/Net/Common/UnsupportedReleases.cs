namespace HaActors.Net.Common;

/// <summary>The releases whose nodes and workers cannot run beside this one. Their stored files still open.</summary>
public static class UnsupportedReleases
{
    /// <summary>The oldest release from which a cluster can upgrade to this one.</summary>
    public const string Oldest = "0.13";

    /// <summary>Names them in a message.</summary>
    public const string Name = $"a release before {Oldest}";

    /// <summary>The way from such a release to this one.</summary>
    public const string Remedy = $"upgrade all nodes to {Oldest} (Releases in docs/operations/upgrade.md)";

    /// <summary>False for a text that is not a version, and for 0.0, which a file without a version has.</summary>
    public static bool Contains(string? version) =>
        Version.TryParse(version, out var known) && known is { Major: 0, Minor: > 0 } && known < Version.Parse(Oldest);
}
