using HaActors.Config;
using HaActors.Config.Syntax;

namespace HaActors.Host.Revisions;

/// <summary>The shared keys of a text, each with its value or the items of its list.</summary>
internal sealed class SharedValues(ILookup<string, string> items)
{
    public static readonly SharedValues None = new(Array.Empty<string>().ToLookup(item => item));

    public IEnumerable<string> Keys => items.Select(key => key.Key);

    public static SharedValues Of(ConfigObject root, LocalKeys local)
    {
        var isLocal = local.ForPathsIn(root);
        var shared = WrittenValue.FromTree(root).Where(value => !isLocal(value.Path));
        return new SharedValues(shared.ToLookup(value => value.Path.Split('[')[0], value => value.Value));
    }

    /// <summary>Also true for a block that has keys.</summary>
    public bool Has(string key) => items.Contains(key) || Keys.Any(each => each.StartsWith($"{key}.", StringComparison.Ordinal));

    public bool HasSame(string key, SharedValues other) => items[key].SequenceEqual(other.WrittenAt(key));

    public HashSet<string> ItemsOf(string key) => [.. items[key].Where(item => item is not ("[ ]" or "{ }"))];

    private IEnumerable<string> WrittenAt(string key) => items[key];
}

/// <summary>The difference between two texts. It tells whether a third one contains that change. Pure.</summary>
internal sealed class TextChange(SharedValues before, SharedValues after)
{
    /// <summary>Returns the keys whose change the text lacks. A list may differ in the items that the change left alone.</summary>
    public List<string> ListLost(SharedValues text) =>
    [
        .. before.Keys.Union(after.Keys).Where(key => Changes(key) && !text.HasSame(key, after) && !IsContained(key, text))
            .Order(StringComparer.Ordinal),
    ];

    public bool Changes(string key) => !before.HasSame(key, after);

    /// <summary>Whether the text still has the earlier value or all earlier items, and so seems not to know of the change.</summary>
    public bool IsUnknownTo(SharedValues text, string key) =>
        text.HasSame(key, before) || (before.ItemsOf(key) is { Count: > 0 } earlier && earlier.IsSubsetOf(text.ItemsOf(key)));

    private bool IsContained(string key, SharedValues text)
    {
        if (text.Has(key) != after.Has(key) || (text.HasSame(key, before) && text.Has(key) == before.Has(key)))
            return false;
        var (old, next, items) = (before.ItemsOf(key), after.ItemsOf(key), text.ItemsOf(key));
        return items.IsSupersetOf(next.Except(old)) && !items.Overlaps(old.Except(next));
    }
}
