using HaActors.Net.Model;
using HaActors.Net.Traffic;

namespace HaActors.Proxy.Matching;

/// <summary>The content that has replaced a map file at run time. One thread changes it; all loops read it without locks.</summary>
internal sealed class MapSlot
{
    // One table per process, because templates are parsed without access to a data plane.
    private static readonly SlotTable<MapSlot> Slots = new();

    private readonly ListSwitch.Slot<Part[]> _parts = new();

    public static MapSlot Of(string file) => Slots.Get(file);

    public static void Change(MapChange change, ListSwitch at) => Slots.Hold(change.File).Apply(change, at);

    /// <summary>Gives all other maps the content of their files again.</summary>
    public static void Retain(IEnumerable<string> files, ListSwitch at) => Slots.Retain(files).ForEach(slot => slot._parts.Set(null, at));

    /// <summary>Returns the value for a text, or null.</summary>
    /// <param name="original">The content of the file.</param>
    public byte[]? Find(TextMap original, ReadOnlySpan<byte> text)
    {
        if (_parts.Value is not { } parts)
            return original.Find(text, out _);
        byte[]? best = null;
        var longest = -1;
        foreach (var part in parts)
        {
            // While a configuration is being replaced, a rule may search the map in a way that the other configuration does not.
            if (part.ByMatch[(int)original.Match] is not { } map)
                return original.Find(text, out _);
            if (map.Find(text, out var length) is not { } value || length <= longest)
                continue;
            if (original.Match is not (HttpMatch.Begin or HttpMatch.Address))
                return value;
            (best, longest) = (value, length);
        }

        return best;
    }

    private void Apply(MapChange change, ListSwitch at)
    {
        var earlier = change.IsWhole ? [] : _parts.Next ?? [];
        var kept = earlier.ExceptBy(change.Parts.Select(part => part.Id), part => part.Id);
        _parts.Set([.. kept.Concat(change.Parts.Where(part => !part.Entries.IsEmpty).Select(Compile)).OrderBy(part => part.Id)], at);

        Part Compile(MapPart part)
        {
            var byMatch = new TextMap?[(int)HttpMatch.Address + 1];
            foreach (var match in change.Matches)
                byMatch[(int)match] = new TextMap(part.Entries, match);
            return new Part(part.Id, byMatch);
        }
    }

    private sealed record Part(int Id, TextMap?[] ByMatch);
}
