using HaActors.Embedded.HoconText;

namespace Hocon;

/// <summary>Keys and their fields, in the order of the text. Enumerate it to see which keys were written.</summary>
public class HoconObject : Dictionary<string, HoconField>
{
    internal HoconObject(ObjectNode node, HoconPath path) : base(node.Fields.Count, StringComparer.Ordinal)
    {
        Path = path;
        foreach (var (key, value) in node.Fields)
        {
            var below = new HoconPath((string[])[.. path, key]);
            Add(key, new HoconField(below, new HoconValue(value, below)));
        }
    }

    /// <summary>True if the object has no keys.</summary>
    public bool IsEmpty => Count == 0;

    /// <summary>The path from the root, or from the enclosing list element, to this object.</summary>
    public HoconPath Path { get; }

    public HoconType Type => HoconType.Object;

    /// <exception cref="HoconException">There is no such key.</exception>
    public HoconField GetField(string key) =>
        TryGetField(key, out var field) ? field : throw new HoconException($"there is no key '{key}' in '{Path}'");

    public bool TryGetField(string key, out HoconField result) => TryGetValue(key, out result!);
}
