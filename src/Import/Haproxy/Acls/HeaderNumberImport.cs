using System.Collections.Immutable;
using System.Globalization;
using HaActors.Proxy.Matching;

namespace HaActors.Import.Haproxy.Acls;

/// <summary>Translates comparisons of <c>hdr_val</c>, and of texts with <c>-m int</c> (HAProxy manual, section 7.1.2).</summary>
internal static class HeaderNumberImport
{
    /// <summary>Returns one line for each pattern; null if one is negative or too large.</summary>
    /// <param name="words">Numbers and ranges. An operator applies to all numbers after it.</param>
    public static ImmutableArray<AclLine>? TryTranslate(string criterion, ImmutableArray<string> words)
    {
        List<AclLine> lines = [];
        var operation = "eq";
        foreach (var word in words)
        {
            if (word is "eq" or "ge" or "gt" or "le" or "lt")
                operation = word;
            else if (TranslatePattern(operation, word) is { } values)
                lines.Add(new AclLine(criterion, false, values));
            else
                return null;
        }

        return lines.Count > 0 ? [.. lines] : null;
    }

    private static ImmutableArray<string>? TranslatePattern(string operation, string word) => word.Split(':') switch
    {
        [var number] when IsNumber(number) => [operation, number],
        _ when operation != "eq" => null,
        [var first, ""] when IsNumber(first) => ["ge", first],
        ["", var last] when IsNumber(last) => ["le", last],
        [var first, var last] when IsNumber(first) && IsNumber(last) => [$"{first}-{last}"],
        _ => null,
    };

    private static bool IsNumber(string text) =>
        long.TryParse(text, NumberStyles.None, CultureInfo.InvariantCulture, out var number) && number < LeadingNumber.Max;
}
