using System.Collections.Immutable;
using HaActors.Net.Model.Vips;

namespace HaActors.Import.Keepalived;

/// <summary>
/// What keepalived makes of the routes and rules of a whole file (vrrp_iproute.c, vrrp_iprule.c). It skips a line with an unknown word,
/// even if ip(8) knows it. It numbers the rules without a priority downwards in the file's order, across all instances and the static
/// rules, with one counter for each family.
/// </summary>
internal sealed class RoutingLines
{
    private static readonly HashSet<string> Flags = Split(
        "inet inet6 no_track unicast local broadcast anycast multicast blackhole unreachable prohibit throw nat xresolve");

    private static readonly HashSet<string> RouteFlags = [.. Flags, .. Split("onlink add prepend append default default6 all any")];

    private static readonly HashSet<string> RouteOptions = Split(
        "src as via gw from to tos dsfield table protocol scope metric priority preference dev oif expires mtu lock hoplimit advmss rtt "
        + "rttvar reordering window cwnd ssthresh realms rto_min initcwnd initrwnd features quickack congctl pref ttl-propagate "
        + "fastopen_no_cookie or nexthop weight track_group vrf");

    private static readonly HashSet<string> RuleFlags = [.. Flags, .. Split("not nop l3mdev")];

    private static readonly HashSet<string> RuleOptions = Split(
        "from to table lookup preference order priority tos dsfield fwmark realms suppress_prefixlength sup_pl suppress_ifgroup sup_group "
        + "dev iif oif tunnel-id uidrange protocol ipproto sport dport track_group type goto");

    private readonly Dictionary<Statement, uint> _priorities = new(ReferenceEqualityComparer.Instance);

    public RoutingLines(ImmutableArray<KeepalivedBlock> blocks)
    {
        var (nextV4, nextV6) = (VipRule.FirstDefaultPriority, VipRule.FirstDefaultPriority);
        var rules = blocks.SelectMany(block => block.Keyword == "vrrp_instance" ? block.Inner : [block])
            .Where(block => block.Keyword is "virtual_rules" or "static_rules").SelectMany(block => block.Inner, (_, line) => line.Head);
        foreach (var rule in rules.Where(rule => FindUnknownWord(rule, isRoute: false) is null))
        {
            var isV6 = rule.Words.Any(word => word is "inet6" or "default6" || word.Contains(':'));
            if (!rule.Words.Intersect(["priority", "preference", "order"]).Any())
                _priorities[rule] = isV6 ? nextV6-- : nextV4--;
        }
    }

    /// <summary>Returns the word for which keepalived skips the line, or null.</summary>
    public static string? FindUnknownWord(Statement line, bool isRoute)
    {
        var (flags, options) = isRoute ? (RouteFlags, RouteOptions) : (RuleFlags, RuleOptions);
        var isValue = false;

        // An encapsulation has words of its own.
        foreach (var word in line.Words.TakeWhile(word => word != "encap"))
        {
            var isAddressOrNumber = word.AsSpan().ContainsAny('.', ':') || word.Any(char.IsAsciiDigit);
            if (!isValue && !isAddressOrNumber && !flags.Contains(word) && !options.Contains(word))
                return word;
            isValue = options.Contains(word);
        }

        return null;
    }

    /// <summary>Returns the words that give a rule the priority that keepalived chooses. Empty if the line has its own.</summary>
    public string[] PriorityOf(Statement rule) => _priorities.TryGetValue(rule, out var priority) ? ["priority", $"{priority}"] : [];

    private static HashSet<string> Split(string words) => [.. words.Split(' ')];
}
