namespace HaActors.Embedded.HoconText;

/// <summary>A value as written, before substitutions are resolved.</summary>
internal abstract class Term(TextCursor.Place position)
{
    public TextCursor.Place Position { get; } = position;
}

internal sealed class TextTerm(string text, ScalarKind kind, TextCursor.Place position) : Term(position)
{
    public string Text { get; } = text;
    public ScalarKind Kind { get; } = kind;
}

internal sealed class ArrayTerm(IReadOnlyList<Term> items, TextCursor.Place position) : Term(position)
{
    public IReadOnlyList<Term> Items { get; } = items;
}

/// <summary>${path} or ${?path}. The path is first looked up below <paramref name="prefix"/>, the location of the include.</summary>
internal sealed class SubstitutionTerm(
    IReadOnlyList<string> path, IReadOnlyList<string> prefix, bool optional, string? source, TextCursor.Place position) : Term(position)
{
    public IReadOnlyList<string> Path { get; } = path;
    public IReadOnlyList<string> Prefix { get; } = prefix;
    public bool Optional { get; } = optional;
    public string? Source { get; } = source;
}

/// <summary>Values written side by side: texts join, lists append, objects merge.</summary>
internal class ConcatenationTerm(List<Term> parts, string? source, TextCursor.Place position) : Term(position)
{
    public List<Term> Parts { get; } = parts;

    public string? Source { get; } = source;
}

/// <summary>
/// The previous value of a key, followed by list items that do not refer to that key. Consecutive ones are joined, because each would
/// otherwise cost a level of recursion and a copy of the list.
/// </summary>
internal sealed class AppendTerm(ConcatenationTerm written) : ConcatenationTerm(written.Parts, written.Source, written.Position)
{
    public static AppendTerm? TryCreate(Term value, List<string> path) =>
        value is ConcatenationTerm { Parts: [SubstitutionTerm first, .., ArrayTerm] } written
        && (first.Path.SequenceEqual(path) || first.Prefix.Concat(first.Path).SequenceEqual(path))
        && !written.Parts.Skip(1).Any(part => MayReferTo(part, path[^1]))
            ? new AppendTerm(written)
            : null;

    private static bool MayReferTo(Term term, string key) => term switch
    {
        TextTerm => false,
        SubstitutionTerm substitution => substitution.Path[^1] == key,
        ArrayTerm array => array.Items.Any(item => MayReferTo(item, key)),
        ConcatenationTerm concatenation => concatenation.Parts.Any(part => MayReferTo(part, key)),
        _ => true,
    };
}

internal sealed class ObjectTerm(TextCursor.Place position) : Term(position)
{
    public List<FieldTerm> Fields { get; } = [];

    private readonly Dictionary<string, FieldTerm> _byKey = new(StringComparer.Ordinal);

    public FieldTerm? Get(string key) => _byKey.GetValueOrDefault(key);

    public FieldTerm GetOrAdd(string key)
    {
        if (_byKey.TryGetValue(key, out var field))
            return field;
        field = new FieldTerm(key);
        Fields.Add(field);
        _byKey.Add(key, field);
        return field;
    }
}

/// <summary>
/// A key and all its assigned values that can still affect the result, oldest first. A later value overrides earlier ones unless both are
/// objects, or it is a substitution that refers to them or has no value.
/// </summary>
internal sealed class FieldTerm(string key)
{
    public string Key { get; } = key;
    public List<Term> Layers { get; } = [];

    /// <summary>The layer being evaluated. References from inside it cannot see it or later layers. Used by Resolver only.</summary>
    public int Evaluating { get; set; } = int.MaxValue;

    /// <summary>The final value once known. Used by Resolver only.</summary>
    public Node? Resolved { get; set; }

    public void Assign(Term value)
    {
        if (value is AppendTerm appended && Layers is [.., AppendTerm earlier])
        {
            earlier.Parts.AddRange(appended.Parts.Skip(1));
            return;
        }

        // "b = ${a} { list += x }" becomes two layers, so that the block sees the values of a. The empty object keeps the type check.
        if (value is ConcatenationTerm { Parts: [.. var head, ObjectTerm { Fields.Count: > 0 } block] } joined)
        {
            Layers.Add(new ConcatenationTerm([.. head, new ObjectTerm(block.Position)], joined.Source, joined.Position));
            Layers.Add(block);
            return;
        }

        if (value is ObjectTerm added && Layers.Count > 0 && Layers[^1] is ObjectTerm present)
        {
            foreach (var field in added.Fields)
            {
                foreach (var layer in field.Layers)
                    present.GetOrAdd(field.Key).Assign(layer);
            }
            return;
        }

        if (value is TextTerm or ArrayTerm { Items: [] })
            Layers.Clear();
        Layers.Add(value);
    }
}
