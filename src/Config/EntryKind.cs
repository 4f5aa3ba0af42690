using HaActors.Config.Syntax;

namespace HaActors.Config;

/// <summary>A kind of block that the operator names, such as a VIP or a site.</summary>
/// <param name="key">The key of the block that holds the entries.</param>
/// <param name="parents">Patterns of the blocks that can have this key.</param>
internal sealed class EntryKind(string key, params string[] parents)
{
    public string Key => key;

    /// <summary>The patterns of the entries' paths.</summary>
    public KeyPattern[] Locations { get; } = [.. parents.Select(parent => new KeyPattern($"{parent}.{key}.*"))];

    /// <summary>The key of the block in <c>ha</c> that supplies missing keys. Null if there is none.</summary>
    public string? DefaultsKey { get; init; }

    /// <summary>
    /// True if an entry that <c>config apply</c> brings to a node whose own file lacks it keeps the revision's values of local keys.
    /// Otherwise those keys have their defaults.
    /// </summary>
    public bool IsCopiedWhole { get; init; }

    /// <summary>True if a second block of the same name may override a key, with a note instead of an error.</summary>
    public bool AllowsDuplicates { get; init; }

    /// <summary>If one of these keys is local, a node's own file can define an entry that the revision lacks.</summary>
    public string[] DefiningKeys { get; init; } = [];

    /// <summary>If set, all other keys of an entry are secrets, so that a secret under a wrong key is hidden too.</summary>
    public string[]? PublicKeys { get; init; }

    /// <summary>Returns the number of names in the path of the entry that contains this path, or 0 if there is none.</summary>
    public int DepthIn(ReadOnlySpan<string> path)
    {
        foreach (var location in Locations)
        {
            if (location.Covers(path))
                return location.Length;
        }

        return 0;
    }

    public IEnumerable<string[]> FindEntries(ConfigObject root) => Locations.SelectMany(location => location.FindBlocks(root));

    public override string ToString() => key;
}
