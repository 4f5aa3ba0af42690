using System.Globalization;
using System.IO.Enumeration;
using System.Text.RegularExpressions;
using HaActors.Net.Link.Nftables;

namespace HaActors.Net.Forwarding.Diagnosis;

/// <summary>
/// Finds a chain of the machine's packet filter that drops every new connection on a path. It understands only the common matches and
/// assumes that any other rule may apply, so it can miss a drop. <see cref="PathCounters"/> detects the missed drops once clients arrive.
/// This class has no side effects.
/// </summary>
internal sealed partial class PacketFilter
{
    private const int MaxDepth = 16;    // NFT_JUMP_STACK_SIZE

    private readonly Dictionary<(string Table, string Name), Chain> _chains = [];

    /// <param name="listing">The output of <c>nft list ruleset</c>.</param>
    public PacketFilter(string listing)
    {
        (string? Table, Chain? Chain) current = default;
        foreach (var line in listing.Split('\n'))
        {
            if (line.Split(' ') is ["table", var family, var table, ..])
                current = (table.StartsWith(Nft.TablePrefix, StringComparison.Ordinal) ? null : $"{family} {table}", null);
            else if (line.StartsWith("\tflags dormant", StringComparison.Ordinal))
                current = default;
            else if (line.Split(' ') is ["\tchain", var name, ..] && current.Table is not null)
                current.Chain = _chains[(current.Table, name)] = new Chain(current.Table, name);
            else if (line == "\t}")
                current.Chain = null;
            else if (current.Chain is { } chain && HookRegex().Match(line) is { Success: true } hook)
                (chain.Hook, chain.DropsByPolicy) = (hook.Groups[1].Value, hook.Groups[2].Value == "drop");
            else
                current.Chain?.Rules.Add(IgnoredStatementRegex().Replace(line, "").Trim());
        }
    }

    private enum Outcome
    {
        MayAccept,
        Drops,
        MayReturn,
    }

    /// <summary>The base chain that drops the connections, as "FAMILY TABLE" and its name; null if there is none.</summary>
    public (string Table, string Chain)? FindDrop(PacketPath path)
    {
        var outcomes = new Dictionary<Chain, Outcome>();
        var found = _chains.Values.FirstOrDefault(chain =>
            chain.Hook == path.Hook && chain.Table.Split(' ')[0] is var family && (family == "inet" || family == (path.IsV4 ? "ip" : "ip6"))
            && Evaluate(chain, depth: 0) is var outcome
            && (outcome == Outcome.Drops || (outcome == Outcome.MayReturn && chain.DropsByPolicy)));
        return found is null ? null : (found.Table, found.Name);

        Outcome Evaluate(Chain chain, int depth) => outcomes.TryGetValue(chain, out var known)
            ? known
            : outcomes[chain] = depth > MaxDepth ? Outcome.MayAccept : Walk(chain, depth);

        Outcome Walk(Chain chain, int depth)
        {
            var mayReturn = false;
            foreach (var rule in chain.Rules.Where(rule => MayMatch(rule, path)))
            {
                var verdict = VerdictRegex().Match(rule);
                var (word, isUnconditional) = (verdict.Groups["word"].Value, verdict.Index == 0);
                Outcome? outcome = word switch
                {
                    "accept" or "queue" or "vmap" => Outcome.MayAccept,
                    "drop" or "reject" => Outcome.Drops,
                    "return" => Outcome.MayReturn,
                    _ => _chains.TryGetValue((chain.Table, verdict.Groups["target"].Value), out var target)
                        ? Evaluate(target, depth + 1)
                        : null,
                };
                if (outcome == Outcome.MayAccept)
                    return Outcome.MayAccept;
                if (outcome is null || (word == "jump" && outcome == Outcome.MayReturn))
                    continue;
                mayReturn |= outcome == Outcome.MayReturn;
                if (isUnconditional)
                    return mayReturn ? Outcome.MayReturn : Outcome.Drops;
            }

            return Outcome.MayReturn;
        }
    }

    private static bool MayMatch(string rule, PacketPath path) =>
        !IcmpRegex().IsMatch(rule) && ConditionRegex().Matches(rule).All(condition =>
        {
            var values = condition.Groups["values"].Value.Split(['{', '}', ',', ' ', '"'], StringSplitOptions.RemoveEmptyEntries);
            return condition.Groups["key"].Value switch
            {
                "ct state" or "ct state vmap" => values.Contains("new") || values.Contains("dnat"),
                "iif" or "iifname" => values.Any(pattern => path.Inputs.Any(input => MatchesName(pattern, input))),
                "oif" or "oifname" =>
                    values.Any(pattern => path.Output is null ? !Topology.IsGuestNetwork(pattern) : MatchesName(pattern, path.Output)),
                _ => values.Any(range => MayContain(range, path.Port)),
            };
        });

    private static bool MatchesName(string pattern, string name) =>
        FileSystemName.MatchesSimpleExpression(pattern, name, ignoreCase: false);

    private static bool MayContain(string range, int port) =>
        !int.TryParse(range.Split('-')[0], CultureInfo.InvariantCulture, out var first)
        || !int.TryParse(range.Split('-')[^1], CultureInfo.InvariantCulture, out var last)
        || (first <= port && port <= last);

    [GeneratedRegex(@"^\t\ttype \w+ hook (\w+) .*policy (\w+);")]
    private static partial Regex HookRegex();

    /// <summary>Statements that are neither a match nor a verdict.</summary>
    [GeneratedRegex("""\bcomment "[^"]*"|(?<!\S)counter(?!\S)|(?<!\S)log( prefix "[^"]*")?( level \w+)?(?!\S)""")]
    private static partial Regex IgnoredStatementRegex();

    [GeneratedRegex(@"(?<!\S)(?:(?<word>accept|queue|vmap|drop|reject|return)(?!\S)|(?<word>jump|goto) (?<target>\S+))")]
    private static partial Regex VerdictRegex();

    [GeneratedRegex(@"(?<!with )\bicmp(v6)? type |\b(l4proto|protocol|nexthdr) (icmp|ipv6-icmp|icmpv6|igmp)\b")]
    private static partial Regex IcmpRegex();

    /// <summary>Equality with a literal value or an anonymous set. Negations, named sets and concatenations are left out.</summary>
    [GeneratedRegex("""
        (?<!\S|\.\ )(?:
            (?<key>ct\ state(?:\ vmap)?)\ (?<values>\{[^}]*\}|(?!vmap)[a-z,]+(?!\S))
          | (?<key>[io]if(?:name)?)\ (?<values>\{[^}]*\}|"[^"]*")
          | (?:tcp|udp|th)\ (?<key>dport)\ (?<values>\{[^}]*\}|[\d-]+))
        """, RegexOptions.IgnorePatternWhitespace)]
    private static partial Regex ConditionRegex();

    private sealed class Chain(string table, string name)
    {
        public string Table => table;

        public string Name => name;

        public string? Hook { get; set; }

        public bool DropsByPolicy { get; set; }

        public List<string> Rules { get; } = [];
    }
}
