using System.Text;

namespace HaActors.Proxy.Rules;

/// <summary>The backends or routes among which a computed name selects, on one loop. A lookup allocates nothing.</summary>
internal sealed class BackendNames(IEnumerable<(string Name, IRuleBackend Backend)> entries)
{
    // That of any name in the configuration.
    private const int MaxLength = 63;

    private readonly Dictionary<string, IRuleBackend>.AlternateLookup<ReadOnlySpan<char>> _byName =
        entries.ToDictionary(StringComparer.Ordinal).GetAlternateLookup<ReadOnlySpan<char>>();

    /// <summary>Returns null for an unknown name.</summary>
    public IRuleBackend? Find(ReadOnlySpan<byte> name)
    {
        Span<char> text = stackalloc char[MaxLength];
        return name.Length <= MaxLength && _byName.TryGetValue(text[..Encoding.Latin1.GetChars(name, text)], out var found) ? found : null;
    }
}
