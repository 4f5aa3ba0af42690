using System.Net;
using HaActors.Net.Model;
using HaActors.Net.Traffic.Limits;

namespace HaActors.Proxy.Matching;

/// <summary>The values of a condition, prepared for matching. Immutable, so all loops share a long list.</summary>
internal sealed class TextValues
{
    // The minimum number of values for which a hash table is used. Comparing fewer costs about as much as a lookup.
    private const int MinHashedValues = 8;

    /// <param name="values">The literal values; unused for regular expressions and addresses.</param>
    public TextValues(HttpCondition.Text test, IEnumerable<byte[]> values)
    {
        Networks = test.Match == HttpMatch.Address ? new AddressRanges(test.Values.Select(value => IPNetwork.Parse(value))) : null;
        Literals = test.Match is HttpMatch.Regex or HttpMatch.Address ? [] : [.. values];
        if (test.Match == HttpMatch.Exact && Literals.Length >= MinHashedValues)
            ByHash = Literals.GroupBy(value => CaselessHash.Compute(value)).ToDictionary(group => group.Key, group => group.ToArray());
    }

    public byte[][] Literals { get; }

    /// <summary>Set for a long list of exact values.</summary>
    public Dictionary<ulong, byte[][]>? ByHash { get; }

    public AddressRanges? Networks { get; }
}
