using System.Collections.Immutable;

namespace HaActors.Import.Haproxy.Acls;

/// <summary>Imports tests of <c>req.ssl_ver</c>, the version field of a ClientHello (HAProxy manual, section 7.3.5).</summary>
internal static class SslVersionImport
{
    // SSL 2 to TLS 1.3, as they appear on the wire.
    private static readonly int[] Versions = [0x0002, 0x0300, 0x0301, 0x0302, 0x0303, 0x0304];

    /// <summary>Returns null unless the patterns are versions such as <c>3.1</c>, ranges of them or comparisons.</summary>
    public static Formula? TryTranslate(AclPatterns patterns, Statement at)
    {
        var words = patterns.Values.Select(ToNumbers).OfType<string>().ToImmutableArray();
        if (patterns.Match != "found" && (patterns.Match is not null || words.IsEmpty || words.Length < patterns.All.Length))
            return null;
        var versions = Versions.ToLookup(Matches, version => $"{version:x4}");
        var isRecord = Payload("tls-record", 0, ["1403", "1503", "1603", "1703", "ff03"]);

        // A range without an upper end also matches versions that are not defined.
        var hasVersion = Matches(ushort.MaxValue)
            ? Formula.Not(Payload("tls-version", 9, versions[false]))
            : Payload("tls-version", 9, versions[true]);

        // A hello in the format of SSL 2 has two bytes of length, the type 1 and the version (RFC 5246 appendix E.2).
        var isOldHello = Payload("sslv2-hello", 2, versions[true].Select(version => $"01{version}"));
        return Formula.Or(Formula.And(isRecord, hasVersion), Formula.And(Formula.Not(isRecord), isOldHello));

        bool Matches(int version) => patterns.Match == "found" || ConstantMatcher.MatchesNumber(version, words);

        Formula Payload(string name, int offset, IEnumerable<string> values) =>
            values.Any() ? Formula.AclTest.Create(name, [new AclLine($"payload({offset})", false, [.. values])], at) : Formula.False;
    }

    /// <summary>Replaces each MAJOR.MINOR by its value on the wire. Returns null if the word is invalid.</summary>
    private static string? ToNumbers(string word)
    {
        if (word is "eq" or "ge" or "gt" or "le" or "lt")
            return word;
        var ends = Array.ConvertAll(word.Split(':', '-'), end => end.Split('.') switch
        {
            [""] => "",
            [var major] when byte.TryParse(major, out var high) => $"{high << 8}",
            [var major, var minor] when byte.TryParse(major, out var high) && byte.TryParse(minor, out var low) => $"{(high << 8) | low}",
            _ => null,
        });
        return ends.Length > 2 || ends.Contains(null) ? null : string.Join(':', ends);
    }
}
