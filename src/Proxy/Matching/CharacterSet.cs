using System.Collections.Concurrent;
using System.Text.RegularExpressions;

namespace HaActors.Proxy.Matching;

/// <summary>The characters that a class, an escape or a literal character accepts. .NET's engine determines them. Immutable.</summary>
internal sealed class CharacterSet
{
    public const int ByteValues = 256;

    private const int MaxKnown = 4096;

    // The most characters that differ only in case: k, K and the Kelvin sign.
    private const int MaxCases = 3;

    private static readonly ConcurrentDictionary<(string Token, PatternOptions Options), CharacterSet> Known = [];

    private CharacterSet(string token, PatternOptions options)
    {
        var casing = options.HasFlag(PatternOptions.IgnoreCase) ? RegexOptions.IgnoreCase : RegexOptions.None;
        var alphabet = options.HasFlag(PatternOptions.Unicode) ? Unicode : Latin1;
        List<int> boundaries = [];
        List<char> first = [];
        foreach (var range in new Regex($"(?:{token})+", RegexOptions.CultureInvariant | casing).EnumerateMatches(alphabet))
        {
            if (range.Length > 0)
                boundaries.AddRange(range.Index, range.Index + range.Length);
            first.AddRange(alphabet.AsSpan(range.Index, Math.Min(range.Length, MaxCases + 1)));
        }

        Boundaries = [.. boundaries];
        Bytes = [.. Latin1.Select(character => Search(character))];
        if (first.Count is > 0 and <= MaxCases && first.TrueForAll(character => Fold(character) == Fold(first[0])))
            Literal = Fold(first[0]);
    }

    /// <summary>The start and the exclusive end of each range, in ascending order.</summary>
    public int[] Boundaries { get; }

    /// <summary>Indexed by byte value: true if the set contains it.</summary>
    public bool[] Bytes { get; }

    /// <summary>The result of <see cref="Fold"/>, if it is the same for all members; otherwise null.</summary>
    public byte? Literal { get; }

    private static string Latin1 => field ??= CreateAlphabet(ByteValues);

    private static string Unicode => field ??= CreateAlphabet(char.MaxValue + 1);

    /// <exception cref="ArgumentException">The token is invalid.</exception>
    public static CharacterSet Of(string token, PatternOptions options)
    {
        if (Known.TryGetValue((token, options), out var known))
            return known;
        if (Known.Count >= MaxKnown)
            Known.Clear();
        return Known[(token, options)] = new CharacterSet(token, options);
    }

    /// <summary>Reduces a character to the byte under which a search for literals finds it.</summary>
    public static byte Fold(char character) =>
        AffixTable.ToLowerAscii((byte)(character < ByteValues ? character : char.ToLowerInvariant(character)));

    public bool Contains(int character) => character < ByteValues ? Bytes[character] : Search(character);

    private static string CreateAlphabet(int count) => new([.. Enumerable.Range(0, count).Select(code => (char)code)]);

    private bool Search(int character)
    {
        var index = Array.BinarySearch(Boundaries, character);
        return (index < 0 ? ~index : index + 1) % 2 == 1;
    }
}
