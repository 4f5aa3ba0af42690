using System.Collections.Immutable;
using System.Globalization;

namespace HaActors.Import.Haproxy.Acls;

/// <summary>Matches a value that is known at import time, as HAProxy would at run time (HAProxy manual, sections 7.1.1 to 7.1.6).</summary>
internal static class ConstantMatcher
{
    /// <summary>Returns null if the result cannot be determined.</summary>
    /// <param name="match">A match method of <c>-m</c>.</param>
    public static bool? Evaluate(string value, string match, ImmutableArray<AclPattern> patterns)
    {
        if (match == "found")
            return true;
        if (match == "bool" || patterns.IsEmpty)
            return value is not ("" or "0" or "false");
        if (match == "int")
        {
            return long.TryParse(value, NumberStyles.AllowLeadingSign, CultureInfo.InvariantCulture, out var number)
                ? MatchesNumber(number, [.. patterns.Select(pattern => pattern.Text)])
                : null;
        }

        return match is "str" or "beg" or "end" or "sub"
            ? patterns.Any(pattern => MatchesText(value, match, pattern))
            : match == "ip" ? patterns.Any(pattern => MatchesAddress(value, pattern.Text)) : null;
    }

    /// <summary>Matches numbers and <c>FIRST:LAST</c> ranges. An operator applies to all values after it.</summary>
    public static bool MatchesNumber(long value, ImmutableArray<string> words)
    {
        var operation = "eq";
        foreach (var word in words)
        {
            if (word is "eq" or "ge" or "gt" or "le" or "lt")
            {
                operation = word;
                continue;
            }

            var ends = word.Split(':');
            var first = ends[0].Length == 0 ? long.MinValue : Parse(ends[0]);
            var last = ends.Length == 1 ? first : ends[1].Length == 0 ? long.MaxValue : Parse(ends[1]);
            if (operation switch
            {
                "ge" => value >= first,
                "gt" => value > first,
                "le" => value <= last,
                "lt" => value < last,
                _ => value >= first && value <= last,
            })
            {
                return true;
            }
        }

        return false;

        static long Parse(string text) =>
            long.TryParse(text, NumberStyles.AllowLeadingSign, CultureInfo.InvariantCulture, out var number) ? number : long.MinValue;
    }

    /// <summary>Returns the matching numbers as <c>NUMBER</c> and <c>FIRST-LAST</c>.</summary>
    public static ImmutableArray<string> FindMatchingRanges(int min, int max, Func<int, bool> matches)
    {
        var ranges = ImmutableArray.CreateBuilder<string>();
        for (var number = min; number <= max; number++)
        {
            var first = number;
            while (number <= max && matches(number))
                number++;
            if (number > first)
                ranges.Add(number - 1 == first ? $"{first}" : $"{first}-{number - 1}");
        }

        return ranges.ToImmutable();
    }

    private static bool MatchesText(string value, string match, AclPattern pattern)
    {
        var comparison = pattern.IgnoresCase ? StringComparison.OrdinalIgnoreCase : StringComparison.Ordinal;
        return match switch
        {
            "str" => value.Equals(pattern.Text, comparison),
            "beg" => value.StartsWith(pattern.Text, comparison),
            "end" => value.EndsWith(pattern.Text, comparison),
            _ => value.Contains(pattern.Text, comparison),
        };
    }

    private static bool MatchesAddress(string value, string network) =>
        ImportNetworks.TryNormalize(network) is { } read && System.Net.IPAddress.TryParse(value, out var address)
        && System.Net.IPNetwork.Parse(read.Contains('/') ? read : $"{read}/{(read.Contains(':') ? 128 : 32)}").Contains(address);
}
