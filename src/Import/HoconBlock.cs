using System.Text;
using HaActors.Config.Syntax;

namespace HaActors.Import;

/// <summary>
/// Builds a HOCON block. Keys keep the order in which they were first set, and setting a key again replaces its value. A value can record
/// the input line that it came from. A value that records none inherits the line of the enclosing block.
/// </summary>
internal sealed class HoconBlock
{
    /// <summary>A block of plain values is written on one line if it fits in this length.</summary>
    private const int MaxLineLength = 140;

    private readonly OrderedDictionary<string, HoconField> _fields = [];

    public bool IsEmpty => _fields.Count == 0;

    /// <summary>Sets a number, a duration, a word or a flag, written without quotes where HOCON allows it.</summary>
    public void Set(string key, string value, Statement? at = null) => SetField(key, IsBare(value) ? value : HoconText.Quote(value), at);

    /// <summary>Sets a string, which is always quoted.</summary>
    public void SetQuoted(string key, string value, Statement? at = null) => SetField(key, HoconText.Quote(value), at);

    public void SetList(string key, IEnumerable<string> values, Statement? at = null) =>
        SetField(key, values.Select(value => new HoconItem(value, at)).ToList(), at);

    public void SetList(string key, IEnumerable<HoconItem> items) => SetField(key, items.ToList(), null);

    /// <summary>Returns the nested block with this name, creating it if necessary.</summary>
    public HoconBlock GetOrAddBlock(string key, Statement? at = null)
    {
        if (Find(key)?.Value is HoconBlock known)
            return known;
        var block = new HoconBlock();
        SetField(key, block, at);
        return block;
    }

    /// <summary>Returns the value of a key as it will be written; empty if the key is missing or holds a list or block.</summary>
    public string GetValue(string key) => Find(key)?.Value as string ?? "";

    /// <summary>Adds an existing block under this name, unless the block is null.</summary>
    public void Add(string key, HoconBlock? block)
    {
        if (block is not null)
            SetField(key, block, null);
    }

    /// <summary>Copies the given keys to another block, skipping those that this block does not have.</summary>
    public void CopyTo(HoconBlock other, params string[] keys)
    {
        foreach (var field in _fields.Values.Where(field => keys.Contains(field.Key)))
            other.SetField(field.Key, field.Value, field.At);
    }

    public IEnumerable<string> Keys => [.. _fields.Keys];

    /// <summary>The path of the block that this one copies and overrides; null if it stands alone.</summary>
    public string? BasePath { get; set; }

    /// <summary>The fields of a nested block; empty if there is no such block.</summary>
    public List<HoconField> EntriesOf(string key) => [.. Find(key)?.Block?._fields.Values ?? Enumerable.Empty<HoconField>()];

    public HoconField? Find(string key) => _fields.GetValueOrDefault(key);

    public void Comment(string key, string text) => Find(key)?.Comments.Add($"# {text}");

    public void InsertBefore(string next, string key, HoconBlock block) =>
        _fields.Insert(_fields.IndexOf(next), key, new HoconField(key, block, null));

    public void Remove(string key) => _fields.Remove(key);

    /// <summary>Returns all keys and list items. Conditions come after the rules that use them.</summary>
    public IEnumerable<HoconPlace> ListPlaces() => _fields.Values.OrderBy(field => field.Key == "acls")
        .SelectMany(field => (field.Block?.ListPlaces() ?? GetItems(field.Key)).Prepend(field));

    /// <summary>Returns the items of a list; empty if there is no such list.</summary>
    public IReadOnlyList<HoconItem> GetItems(string key) => Find(key)?.Value as List<HoconItem> ?? [];

    public bool Has(string key) => _fields.ContainsKey(key);

    /// <summary>Removes the value or list item at a path. If the key does not exist, removes the innermost enclosing block.</summary>
    /// <param name="path">The keys; the last may end with an item index.</param>
    /// <param name="named">
    /// If the path is a whole list, the item that contains this word is removed. If no item contains the word, the enclosing block is
    /// removed.
    /// </param>
    /// <returns>The removed path and its source line; null if not even the first key exists.</returns>
    public (string Path, Statement? At)? Remove(ReadOnlySpan<string> path, string? named)
    {
        var (key, index) = path[0].Split('[') is [var name, var number] ? (name, int.Parse(number.TrimEnd(']'))) : (path[0], -1);
        if (Find(key) is not { } found)
            return null;
        if (found.Value is HoconBlock block && path.Length > 1 && block.Remove(path[1..], named) is { } inner)
            return ($"{key}.{inner.Path}", inner.At ?? found.At);
        if (found.Value is List<HoconItem> items)
        {
            if (index < 0)
                index = items.FindIndex(item => item.Mentions(named));
            if (index < 0 || index >= items.Count)
                return null;
            var removed = items[index];
            items.RemoveAt(index);
            return ($"{key}[{index}]", removed.At ?? found.At);
        }

        _fields.Remove(key);
        return (key, found.At);
    }

    public override string ToString()
    {
        var text = new StringBuilder();
        Write(text, 0);
        return text.ToString();
    }

    private void SetField(string key, object value, Statement? at) => _fields[key] = new HoconField(key, value, at);

    private void Write(StringBuilder text, int depth)
    {
        var indent = new string(' ', depth * 2);
        foreach (var (key, field) in _fields)
        {
            var value = field.Value;
            text.AppendJoin("", field.Comments.Select(comment => $"{indent}{comment}\n"));
            text.Append(indent).Append(IsBare(key) ? key : HoconText.Quote(key));
            if (field.Block?.BasePath is { } basePath)
                text.Append($" = ${{{basePath}}}");
            switch (value)
            {
                case HoconBlock block when block.TryFormatInline() is { } line && indent.Length + key.Length + line.Length < MaxLineLength:
                    text.Append(' ').Append(line).Append('\n');
                    break;
                case HoconBlock block:
                    text.Append(" {\n");
                    block.Write(text, depth + 1);
                    text.Append(indent).Append("}\n");
                    break;
                case List<HoconItem> items when items.Exists(item => item.Comments.Count > 0) || (key.EndsWith("rules") && items.Count > 2)
                    || indent.Length + key.Length + items.Sum(item => item.ToString().Length + 2) > MaxLineLength:
                    var lines = items.SelectMany(item => item.Comments.Append($"{item}"));
                    text.Append(" = [\n").AppendJoin("", lines.Select(each => $"{indent}  {each}\n")).Append(indent).Append("]\n");
                    break;
                default:
                    text.Append(" = ").Append(field.Text).Append('\n');
                    break;
            }
        }
    }

    /// <summary>Returns null if the block contains a comment, or if it contains another block and is not a copy.</summary>
    private string? TryFormatInline()
    {
        var isNested = BasePath is null && _fields.Values.Any(field => field.Block is not null);
        return isNested || ListPlaces().Any(place => place.Comments.Count > 0) ? null : FormatInline();
    }

    private string FormatInline()
    {
        var fields = _fields.Values.Select(
            field => field.Block is { } inner ? $"{field.Key} {inner.FormatInline()}" : $"{field.Key} = {field.Text}");
        return IsEmpty ? "{ }" : $"{{ {string.Join(", ", fields)} }}";
    }

    private static bool IsBare(string value) => value.Length > 0 && value.All(c => char.IsAsciiLetterOrDigit(c) || c is '-' or '_');
}

/// <summary>A key or a list item of the output, with its input line and the comment lines above it.</summary>
internal abstract record HoconPlace(Statement? At)
{
    public List<string> Comments { get; } = [];
}

/// <param name="Value">A formatted string, a list of items, or a block.</param>
internal sealed record HoconField(string Key, object Value, Statement? At) : HoconPlace(At)
{
    public HoconBlock? Block => Value as HoconBlock;

    public string Text => Value is List<HoconItem> items ? $"[{string.Join(", ", items)}]" : $"{Value}";
}

/// <summary>A list item and its input line. The line is null if the item has the same input line as its list.</summary>
internal sealed record HoconItem(string Value, Statement? At) : HoconPlace(At)
{
    /// <summary>True if the value equals the word or contains it.</summary>
    public bool Mentions(string? word) => Value == word || Value.Split(' ').Contains(word);

    public override string ToString() => HoconText.Quote(Value);
}
