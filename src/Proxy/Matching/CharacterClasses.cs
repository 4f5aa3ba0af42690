namespace HaActors.Proxy.Matching;

/// <summary>Numbers the groups of characters that no set of an expression tells apart. Immutable.</summary>
internal sealed class CharacterClasses
{
    // The ranges of characters beyond Latin-1, and their classes.
    private readonly int[] _starts;
    private readonly byte[] _classes;

    private CharacterClasses(int[] starts, byte[] classes, List<int> examples)
    {
        var wide = Array.IndexOf(starts, CharacterSet.ByteValues);
        for (var i = 0; i < wide; i++)
            OfBytes.AsSpan(starts[i]..starts[i + 1]).Fill(classes[i]);
        _starts = starts[wide..];
        _classes = classes[wide..];
        Examples = [.. examples];
    }

    public byte[] OfBytes { get; } = new byte[CharacterSet.ByteValues];

    /// <summary>One character of each class.</summary>
    public int[] Examples { get; }

    /// <summary>Returns null if there are more than 256 classes.</summary>
    public static CharacterClasses? TryCreate(CharacterSet[] sets)
    {
        int[] starts = [.. sets.SelectMany(set => set.Boundaries).Append(0).Append(CharacterSet.ByteValues).Distinct().Order()];
        var classes = new byte[starts.Length];
        var known = new Dictionary<string, byte>().GetAlternateLookup<ReadOnlySpan<char>>();
        var memberships = new char[sets.Length];
        List<int> examples = [];
        for (var range = 0; range < starts.Length; range++)
        {
            for (var i = 0; i < sets.Length; i++)
                memberships[i] = sets[i].Contains(starts[range]) ? '1' : '0';
            if (known.TryAdd(memberships, (byte)examples.Count))
                examples.Add(starts[range]);
            classes[range] = known[memberships];
        }

        return examples.Count <= CharacterSet.ByteValues ? new CharacterClasses(starts, classes, examples) : null;
    }

    public int Of(char character)
    {
        if (character < CharacterSet.ByteValues)
            return OfBytes[character];
        var index = Array.BinarySearch(_starts, (int)character);
        return _classes[index < 0 ? ~index - 1 : index];
    }
}
