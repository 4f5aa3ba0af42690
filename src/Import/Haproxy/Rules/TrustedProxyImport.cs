using System.Collections.Immutable;
using System.Text.RegularExpressions;
using HaActors.Import.Haproxy.Syntax;
using HaActors.Net.Traffic.Limits;

namespace HaActors.Import.Haproxy.Rules;

/// <summary>
/// Turns <c>http-request set-src</c> with a header of listed proxies into a group of trusted proxies. A group applies to all frontends and
/// before all rules, so every other use is left to <see cref="TrustedProxyAdvice"/>.
/// </summary>
internal static partial class TrustedProxyImport
{
    /// <summary>Returns the sections without the lines that the group replaces.</summary>
    public static ImmutableArray<HaproxySection> Apply(ImmutableArray<HaproxySection> sections, HoconBlock ha, ImportWarnings warnings)
    {
        var frontends = sections.Where(section => section.IsFrontend && section.IsHttp && !IsIndifferent(section)).ToList();
        var groups = frontends.ConvertAll(TryRead);
        if (groups is not [{ } first, ..] || !groups.TrueForAll(first.Matches) || sections.Any(PassesAddressOn))
            return sections;
        var block = ha.GetOrAddBlock("clients").GetOrAddBlock("proxy-groups").GetOrAddBlock("upstream", first.Line);
        block.SetList("trusted-proxies", first.Senders, first.Line);
        block.Set("header", first.Header);
        block.Set("forwarded-proto", "off");
        warnings.AddDifference(first.Line, $"a request from these proxies without a valid {first.Header} counts as 0.0.0.0, "
            + "whereas HAProxy keeps the proxy's address. The proxies are never banned.");
        foreach (var group in groups)
            group!.Line.Consume();
        return [.. sections.Select(section => frontends.Contains(section) ? WithoutSetSource(section) : section)];
    }

    /// <summary>Returns the header whose last value a sample reads, or null.</summary>
    public static string? FindHeader(string sample) =>
        HeaderSample().Match(sample) is { Success: true } match ? match.Groups[1].Value : null;

    private static HaproxySection WithoutSetSource(HaproxySection section) => section with { Lines = section.Lines.RemoveAll(IsSetSource) };

    private static bool IsSetSource(Statement line) => line.Words is ["http-request", "set-src", ..];

    // Such a frontend only redirects or responds, to all clients alike.
    private static bool IsIndifferent(HaproxySection section) => !section.HasServers && !section.Lines.Any(line =>
        line.Keyword is "default_backend" or "use_backend" || line.Words.Any(SourceWord().IsMatch));

    // HAProxy would pass on the new address, but a node passes on the proxy's.
    private static bool PassesAddressOn(HaproxySection section) => section.IsHttp && section.Lines.SelectMany(line => line.Words)
        .Any(word => word == "usesrc" || word.StartsWith("send-proxy", StringComparison.Ordinal));

    private static Group? TryRead(HaproxySection section)
    {
        if (section.Lines.Where(IsSetSource).ToList() is not [{ HasParseError: false, Words: [_, _, var sample, "if", .. var when] } line]
            || FindHeader(sample) is not { } header)
        {
            return null;
        }

        // The rules of connections still see the proxy, but limits exempt it.
        var earlier = section.LinesOf("http-request").TakeWhile(each => each != line).Concat(section.LinesOf("tcp-request")
            .Where(each => each[1] == "content" || each[2].StartsWith("track-sc", StringComparison.Ordinal) || each[2] == "set-src"));
        var words = earlier.SelectMany(each => each.Words)
            .SelectMany(word => ListAcl(section, word.TrimStart('!')).SelectMany(test => test).Append(word));
        if (words.Any(word => SourceWord().IsMatch(word) || word.Contains(header, StringComparison.OrdinalIgnoreCase)))
            return null;
        var factors = SplitFactors(section, when).Where(tests => !RequiresHeader(tests, header)).ToList();
        return factors is [var only] && TryListSenders(only) is [_, ..] senders ? new Group(line, header, senders) : null;
    }

    private static List<string[]> ListAcl(HaproxySection section, string name) =>
        [.. section.LinesOf("acl").Where(line => line[1] == name).Select(line => line.WordsFrom(2).ToArray())];

    /// <summary>Returns the alternative tests of each ACL in a condition. An operator or a negated name has none.</summary>
    private static IEnumerable<List<string[]>> SplitFactors(HaproxySection section, ImmutableArray<string> words)
    {
        for (var i = 0; i < words.Length; i++)
        {
            var end = words[i] == "{" ? words.IndexOf("}", i) : -1;
            yield return end < 0 ? ListAcl(section, words[i]) : [[.. words[(i + 1)..end]]];
            i = Math.Max(i, end);
        }
    }

    private static bool RequiresHeader(List<string[]> tests, string header) =>
        tests is [[var sample, "-m", "found"]] && header.Equals(FindHeader(sample), StringComparison.OrdinalIgnoreCase);

    /// <summary>Returns null unless the tests list only networks and existing files.</summary>
    private static List<string>? TryListSenders(List<string[]> tests)
    {
        List<string> senders = [];
        foreach (var test in tests)
        {
            if (test is not ["src", _, ..])
                return null;
            for (var i = 1; i < test.Length; i++)
            {
                var isFile = test[i] == "-f" && ++i < test.Length;
                var item = test[Math.Min(i, test.Length - 1)];
                if (isFile ? !(item.StartsWith('/') && File.Exists(item)) : Networks.Parse(item) is null)
                    return null;
                senders.Add(item);
            }
        }

        return senders;
    }

    [GeneratedRegex(@"^(?:req\.)?hdr(?:_ip)?\((?!(?i:forwarded|host)[,)])([A-Za-z0-9-]{1,200})(?:,-1)?\)\z")]
    private static partial Regex HeaderSample();

    [GeneratedRegex(@"\b(src|sc\d?_|track-sc|LOCALHOST|lua\.|send-spoe)|\+src|%(\{[^}]*\})?ci")]
    private static partial Regex SourceWord();

    private sealed record Group(Statement Line, string Header, List<string> Senders)
    {
        public bool Matches(Group? other) =>
            Header.Equals(other?.Header, StringComparison.OrdinalIgnoreCase) && Senders.ToHashSet().SetEquals(other!.Senders);
    }
}
