using System.Collections.Immutable;
using HaActors.Config.Routing;
using HaActors.Proxy.Matching;

namespace HaActors.Import.Haproxy.Acls;

/// <summary>One entry of <c>acls</c> in the output: a criterion, an optional <c>-i</c>, and values of which one must match.</summary>
/// <param name="Criterion">For example <c>path-beg</c> or <c>hdr(host)</c>.</param>
internal sealed record AclLine(string Criterion, bool IgnoreCase, ImmutableArray<string> Values)
{
    private static readonly string[] NoWords = [];

    private static readonly string[] MatchSuffixes = ["-beg", "-end", "-sub", "-reg", "-dir", "-dom"];

    /// <summary>The match method; empty for an exact match.</summary>
    public string MatchSuffix =>
        MatchSuffixes.FirstOrDefault(kind => Criterion.Split('(', ',')[0].EndsWith(kind, StringComparison.Ordinal)) ?? "";

    /// <summary>The part of the request that is tested, such as <c>path</c> or <c>hdr(name)</c>.</summary>
    public string Subject => MatchSuffix.Length == 0 ? Criterion : Criterion.Replace(MatchSuffix, "");

    /// <summary>True if the line tests the first HTTP request of a connection in mode tcp.</summary>
    public bool ReadsFirstRequest => Criterion.StartsWith(ConditionTable.FirstRequestPrefix, StringComparison.Ordinal);

    /// <summary>True if the line tests data that a frontend in mode tcp forwards to the server.</summary>
    public bool ReadsContent => ReadsFirstRequest || Criterion.Split('(')[0] is "payload" or "req-http";

    /// <summary>True if the line makes a frontend in mode tcp wait for the client's first data.</summary>
    public bool WaitsForData => ReadsContent || Subject.Split(',')[0] is "sni" or "alpn" or "ssl-hello" or "req-content";

    // HAProxy compares a text with the words "gt" and "100", where a node would compare numbers.
    private bool NeedsTextMatch => MatchSuffix.Length == 0 && NumberComparison.IsComparison(Values)
        && Criterion.Split('(', ',')[0].Split('-', '.')[^1] is not ("val" or "int" or "rate" or "conns" or "method");

    public override string ToString() => string.Join(
        ' ', [Criterion, .. IgnoreCase ? ["-i"] : NoWords, .. NeedsTextMatch ? ["-m", "str"] : NoWords, .. Values.Select(RuleText.Quote)]);

    /// <summary>
    /// True if no request can match both lines. Headers other than Host may repeat, so tests on them never exclude each other.
    /// </summary>
    public bool Excludes(AclLine other) =>
        Values is not ["-f" or "-M", ..]
        && other.Values is not ["-f" or "-M", ..]
        && Subject == other.Subject
        && Subject is "path" or "method" or "hdr(host)"
        && Values.All(one => other.Values.All(two => AreDisjoint(one, two, other)));

    private bool AreDisjoint(string one, string two, AclLine other)
    {
        var comparison = IgnoreCase || other.IgnoreCase ? StringComparison.OrdinalIgnoreCase : StringComparison.Ordinal;
        return (MatchSuffix, other.MatchSuffix) switch
        {
            ("", "") => !one.Equals(two, comparison),
            ("", "-beg") => !one.StartsWith(two, comparison),
            ("-beg", "") => !two.StartsWith(one, comparison),
            ("", "-end") => !one.EndsWith(two, comparison),
            ("-end", "") => !two.EndsWith(one, comparison),
            ("-beg", "-beg") => !one.StartsWith(two, comparison) && !two.StartsWith(one, comparison),
            ("-end", "-end") => !one.EndsWith(two, comparison) && !two.EndsWith(one, comparison),
            _ => false,
        };
    }
}

/// <summary>An ACL in the output: a list of lines of which one must match.</summary>
/// <param name="Name">The name in the HAProxy file, or one generated from the criterion.</param>
/// <param name="At">The source statement of each line.</param>
internal sealed record ImportedAcl(string Name, ImmutableArray<AclLine> Lines, ImmutableArray<Statement> At)
{
    /// <summary>A comparison key that is equal for ACLs with the same tests.</summary>
    public string Key { get; } = string.Join('\n', Lines);

    public bool Excludes(ImportedAcl other) => Lines.All(one => other.Lines.All(one.Excludes));

    /// <summary>Generates a name for an anonymous ACL, such as <c>path-beg-blog</c> or <c>host-www-example-com</c>.</summary>
    public static string NameFor(AclLine line)
    {
        var criterion = line.Criterion.Replace("fhdr", "").Replace("hdr", "").Trim('-', '(', ')').Replace('(', '-').Replace(")", "");
        if (ImportSecrets.IsSecretName(criterion))
            return criterion;
        var name = $"{criterion}-{string.Join('-', line.Values.Take(3))}";
        var words =
            string.Concat(name.Select(c => char.IsAsciiLetterOrDigit(c) ? c : '-')).Split('-', StringSplitOptions.RemoveEmptyEntries);
        var text = string.Join('-', words);
        return text.Length > 40 ? text[..40].TrimEnd('-') : text;
    }
}
