using System.Collections.Immutable;
using System.Text;
using HaActors.Proxy.Backends;
using HaActors.Proxy.Preface;

namespace HaActors.Proxy.Frontends;

/// <summary>Maps TLS server names to backends: an exact name first, then the longest <c>*.domain</c>. Lookups allocate nothing.</summary>
internal sealed class ServerNameTable
{
    private readonly Dictionary<string, LoopBackend> _names = new(StringComparer.OrdinalIgnoreCase);
    private readonly Dictionary<string, LoopBackend>.AlternateLookup<ReadOnlySpan<char>> _lookup;

    /// <param name="backends">The backend for each server name. A name is either exact or a wildcard of the form <c>*.domain</c>.</param>
    public ServerNameTable(ImmutableArray<(string Name, LoopBackend Backend)> backends)
    {
        foreach ((var name, var backend) in backends)
            _names[name] = backend;
        _lookup = _names.GetAlternateLookup<ReadOnlySpan<char>>();
    }

    public LoopBackend? Find(ReadOnlySpan<byte> name)
    {
        name = name.TrimEnd((byte)'.');
        if (name.IsEmpty || name.Length > ClientHello.MaxNameLength)
            return null;
        Span<char> text = stackalloc char[name.Length + 1];
        var length = Encoding.ASCII.GetChars(name, text[1..]);
        if (_lookup.TryGetValue(text.Slice(1, length), out var backend))
            return backend;
        for (var dot = text[1..].IndexOf('.'); dot >= 0;)
        {
            // Builds the wildcard "*.suffix" in place, by briefly replacing the character before the dot.
            var pattern = text[dot..];
            var kept = pattern[0];
            pattern[0] = '*';
            var found = _lookup.TryGetValue(pattern, out backend);
            pattern[0] = kept;
            if (found)
                return backend;
            var next = text[(dot + 2)..].IndexOf('.');
            dot = next < 0 ? -1 : dot + 1 + next;
        }

        return null;
    }
}
