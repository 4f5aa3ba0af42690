using HaActors.Proxy.Matching;

namespace HaActors.Proxy.Rules;

/// <summary>
/// Skips the rules for other hosts, so that the cost of a request does not grow with the number of sites. It is only a filter: the caller
/// still evaluates the condition of each remaining rule, in order. Lookups allocate nothing.
/// </summary>
internal sealed class HostIndex
{
    // The minimum number of consecutive host rules for which a lookup is used. Evaluating fewer costs about as much as the lookup.
    private const int MinRunLength = 4;

    private static readonly HostIndex None = new([], new ListSlots());

    private readonly ListSlots _lists;

    // The positions of the rules in ascending order, by the hash of each name or domain that they require.
    private readonly Dictionary<ulong, int[]> _positions;

    // For each rule, the position of the next rule without a host condition. If too few host rules follow for a lookup to be worthwhile,
    // the entry is the rule's own position.
    private readonly int[] _runEnds;

    private HostIndex(IEnumerable<CompiledCondition?> conditions, ListSlots lists)
    {
        _lists = lists;
        var hashes =
            conditions.Select(condition => condition?.RequiredHosts?.Select(host => CaselessHash.Compute(host)).ToHashSet()).ToArray();
        _positions = hashes.SelectMany((ofRule, position) => (ofRule ?? []).Select(hash => (Hash: hash, Position: position)))
            .GroupBy(entry => entry.Hash, entry => entry.Position)
            .ToDictionary(group => group.Key, group => group.ToArray());
        _runEnds = new int[hashes.Length];
        var end = hashes.Length;
        for (var i = hashes.Length - 1; i >= 0; i--)
        {
            if (hashes[i] is null)
                end = i;
            // Skip the lookup if the previous rule requires the same hosts, because the lookup would only return this rule.
            var repeatsHost = i > 0 && hashes[i] is { } own && hashes[i - 1]?.SetEquals(own) == true;
            _runEnds[i] = end - i < MinRunLength || repeatsHost ? i : end;
        }
    }

    public static HostIndex Create(CompiledRule[] rules) =>
        rules.Count(rule => rule.When is not null) < MinRunLength ? None : new HostIndex(rules.Select(rule => rule.When), rules[0].Lists);

    /// <summary>
    /// Returns the first position, at or after the given one, whose rule may apply; the number of rules if there is none. Reads the host on
    /// each call, because the previous rule may have changed it.
    /// </summary>
    public int FindNextRule(int position, in MessageView message) =>
        position >= _runEnds.Length || _runEnds[position] == position || _lists.HasChangedHosts || message.Request is null
            ? position
            : SearchByHost(position, message);

    // This method must look up every form of the host that TextCondition.MatchesHeader compares.
    private int SearchByHost(int start, in MessageView message)
    {
        var first = _runEnds[start];
        for (var field = 0; message.TryGetNextHeader("host"u8, ref field, out var value);)
        {
            // Skip no rules if the Host value is a comma-separated list, because hdr(host) also matches each of its items.
            if (value.Contains((byte)','))
                return start;
            first = FirstRuleForHost(value, start, first);
            if (message.Request is not { NormalizesHost: true } request)
                continue;
            var host = request.NormalizeHost(value, out var nameLength);
            if (!host.SequenceEqual(value))
                first = FirstRuleForHost(host, start, first);
            if (nameLength < host.Length)
                first = FirstRuleForHost(host[..nameLength], start, first);
        }

        return first;
    }

    /// <summary>Returns the first rule in a range that requires the host or one of its domains, or the end of the range.</summary>
    private int FirstRuleForHost(ReadOnlySpan<byte> host, int start, int end)
    {
        var hash = CaselessHash.Empty;
        for (var i = host.Length - 1; i >= 0; i--)
        {
            hash = CaselessHash.Prepend(host[i], hash);
            if (host[i] == '.')
                end = FirstRuleWithHash(hash, start, end);
        }

        return FirstRuleWithHash(hash, start, end);
    }

    private int FirstRuleWithHash(ulong hash, int start, int end)
    {
        if (!_positions.TryGetValue(hash, out var positions))
            return end;
        var found = positions.AsSpan().BinarySearch(start);
        var next = found < 0 ? ~found : found;
        return next < positions.Length ? Math.Min(positions[next], end) : end;
    }
}
