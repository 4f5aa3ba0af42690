using System.Net;
using HaActors.Net.Model;
using HaActors.Net.Traffic.Limits;

namespace HaActors.Proxy.Matching;

/// <summary>The values of a condition, prepared for matching. Immutable, so all loops share a long list.</summary>
internal sealed class TextValues
{
    // The minimum number of values for which a table is used. Comparing fewer costs about as much as a lookup.
    private const int MinIndexedValues = 8;

    // The vectorized search for one case-sensitive substring reads a text about this many times faster than the table does.
    private const int MinIndexedSubstrings = 48;

    /// <param name="values">The literal values; unused for regular expressions, addresses and numbers.</param>
    public TextValues(HttpCondition.Text test, IEnumerable<byte[]> values)
    {
        Networks = test.Match == HttpMatch.Address ? new AddressRanges(test.Values.Select(value => IPNetwork.Parse(value))) : null;
        Expressions = test.Match == HttpMatch.Regex ? new PatternList(test.Values, test.IgnoreCase) : null;
        Numbers = test.Match is HttpMatch.Number or HttpMatch.Integer ? new NumberComparison(test) : null;
        Literals = test.Match is HttpMatch.Regex or HttpMatch.Address || Numbers is not null ? [] : [.. values];
        if (test.Match is HttpMatch.Directory or HttpMatch.Domain)
        {
            // As in HAProxy, delimiters at the ends of a value are ignored, and a value that has nothing else never matches.
            var words = Literals.Select(value => value.AsSpan().Trim(DelimitersOf(test.Match)).ToArray());
            Literals = [.. words.Where(word => word.Length > 0)];
            Words = new AffixTable(Literals, test.IgnoreCase);
        }

        if (Literals.Length < MinIndexedValues)
            return;
        if (test.Match == HttpMatch.Exact)
            ByHash = Literals.GroupBy(value => CaselessHash.Compute(value)).ToDictionary(group => group.Key, group => group.ToArray());
        else if (test.Match is HttpMatch.Begin or HttpMatch.End)
            Affixes = new AffixTable(Literals, test.IgnoreCase, isSuffix: test.Match == HttpMatch.End);
        else if (test.Match == HttpMatch.Contains && (test.IgnoreCase || Literals.Length >= MinIndexedSubstrings))
            Substrings = new SubstringTable(Literals, test.IgnoreCase);
    }

    public byte[][] Literals { get; }

    /// <summary>Set for a long list of exact values.</summary>
    public Dictionary<ulong, byte[][]>? ByHash { get; }

    /// <summary>Set for a long list of prefixes or suffixes.</summary>
    public AffixTable? Affixes { get; }

    /// <summary>Set for a long list of substrings.</summary>
    public SubstringTable? Substrings { get; }

    /// <summary>Set for values that must lie between delimiters.</summary>
    public AffixTable? Words { get; }

    public PatternList? Expressions { get; }

    public AddressRanges? Networks { get; }

    public NumberComparison? Numbers { get; }

    public static ReadOnlySpan<byte> DelimitersOf(HttpMatch match) => match == HttpMatch.Domain ? "/?.:"u8 : "/?"u8;
}
