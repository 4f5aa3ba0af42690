using HaActors.Config.Syntax;

namespace HaActors.Config;

/// <summary>A path in which <c>*</c> stands for any one name. Paths are lists of names, because a site's name contains dots.</summary>
internal sealed class KeyPattern(string text)
{
    private readonly string[] _names = text.Split('.');

    public int Length => _names.Length;

    /// <summary>True if the path matches, or lies below one that does.</summary>
    public bool Covers(ReadOnlySpan<string> path)
    {
        if (path.Length < _names.Length)
            return false;
        for (var i = 0; i < _names.Length; i++)
        {
            if (_names[i] != "*" && _names[i] != path[i])
                return false;
        }

        return true;
    }

    /// <summary>
    /// Like <see cref="Covers"/>, but the pattern may also spell out a name that has dots, as in <c>ha.sites.shop.example.com.to</c>.
    /// </summary>
    public bool CoversSpelledOut(ReadOnlySpan<string> path) => CoversSpelledOut(_names, path);

    /// <summary>Returns the paths of the matching blocks.</summary>
    public IEnumerable<string[]> FindBlocks(ConfigObject root) => FindBlocks(root, []);

    public override string ToString() => text;

    private static bool CoversSpelledOut(ReadOnlySpan<string> names, ReadOnlySpan<string> path)
    {
        if (names.IsEmpty || path.IsEmpty)
            return names.IsEmpty;
        if ((names[0] == "*" || names[0] == path[0]) && CoversSpelledOut(names[1..], path[1..]))
            return true;
        if (!path[0].Contains('.'))
            return false;
        var labels = path[0].Split('.');
        if (labels.Length > names.Length)
            return false;

        // A star may stand for one label only if a key follows. Otherwise ha.sites.*.to would cover all keys of the site "example.to".
        for (var i = 0; i < labels.Length; i++)
        {
            if (names[i] != labels[i] && (names[i] != "*" || labels.Length == names.Length))
                return false;
        }

        return CoversSpelledOut(names[labels.Length..], path[1..]);
    }

    private IEnumerable<string[]> FindBlocks(ConfigObject block, string[] path) => path.Length == _names.Length
        ? [path]
        : block.Fields.Where(field => _names[path.Length] == "*" || _names[path.Length] == field.Key)
            .SelectMany(field => field.Value is ConfigObject inner ? FindBlocks(inner, [.. path, field.Key]) : []);
}
