using System.Collections.Immutable;
using System.Text;

namespace HaActors.Import.Haproxy.Acls;

/// <summary>Imports tests of <c>req.payload(OFFSET,LENGTH)</c> for fixed bytes (HAProxy manual, section 7.3.5).</summary>
internal static class PayloadImport
{
    /// <summary>Returns null unless each pattern stands for one byte sequence at the offset.</summary>
    /// <param name="match">The match method after <c>-m</c>; null for the default.</param>
    public static AclLine? TryTranslate(Sample sample, string? match, ImmutableArray<AclPattern> patterns)
    {
        if (!ushort.TryParse(sample.Fetch[0], out var offset) || !ushort.TryParse(sample.Fetch[1], out var length) || patterns.IsEmpty)
            return null;
        var values = ImmutableArray.CreateBuilder<string>();
        foreach (var (text, ignoresCase) in patterns)
        {
            var isHex = text.Length % 2 == 0 && text.All(char.IsAsciiHexDigit);
            var hex = (sample.Converters, match) switch
            {
                ([], null or "bin") when isHex => text,
                ([], "str" or "beg" or "end" or "sub") when Ascii.IsValid(text) && !(ignoresCase && text.Any(char.IsAsciiLetter)) =>
                    Convert.ToHexString(Encoding.ASCII.GetBytes(text)),
                ([{ Name: "hex" }], "str" or "beg") when isHex && (ignoresCase || !text.Any(char.IsAsciiLetterLower)) => text,
                _ => "",
            };

            // The length 0 stands for all data that has arrived.
            if (hex.Length == 0 || (length == 0 ? match != "beg" : hex.Length != 2 * length))
                return null;
            values.Add(hex.ToLowerInvariant());
        }

        return new AclLine($"payload({offset})", false, values.ToImmutable());
    }
}
