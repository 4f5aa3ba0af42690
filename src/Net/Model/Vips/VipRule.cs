using System.Collections.Immutable;
using System.Net;

namespace HaActors.Net.Model.Vips;

/// <summary>An item of a VIP's <c>rules</c> (keepalived's virtual_rules, ip-rule(8)).</summary>
/// <param name="From">Its family is that of the rule. It has the length 0 for all sources.</param>
public sealed record VipRule(IpPrefix From) : RoutingEntry
{
    /// <summary>keepalived numbers the rules without a priority downwards from here (vrrp_iprule.c).</summary>
    public const uint FirstDefaultPriority = 16_384;

    public override string Kind => "rule";

    public override bool IsV6 => IsV6Address(From.Address);

    public bool IsInverted { get; init; }

    public IpPrefix? To { get; init; }

    public string? InputDevice { get; init; }

    public string? OutputDevice { get; init; }

    public (uint Value, uint Mask)? Mark { get; init; }

    /// <summary>Null only before <see cref="AssignPriorities"/>.</summary>
    public uint? Priority { get; init; }

    /// <summary>blackhole, unreachable or prohibit; null to look up the table.</summary>
    public string? Action { get; init; }

    public uint? SuppressedPrefixLength { get; init; }

    public override string Text => Join(
        IsInverted ? "not" : null, Option("from", From.Length == 0 && !IsV6 ? "all" : $"{From}"), Option("to", To),
        Option("iif", InputDevice), Option("oif", OutputDevice), Option("fwmark", FormatMark()), Option("priority", Priority),
        Action ?? Option("table", Table), Option("suppress_prefixlength", SuppressedPrefixLength));

    /// <exception cref="FormatException">The message is the broken rule.</exception>
    public static VipRule ParseWords(string text)
    {
        var words = new RoutingWords(text);
        var rule = new VipRule(default(IpPrefix));
        while (words.Next() is { } word)
        {
            rule = word switch
            {
                "not" => rule with { IsInverted = true },
                "from" => rule with { From = words.ToPrefix(words.ReadValue("from")) ?? default },
                "to" => rule with { To = words.ToPrefix(words.ReadValue("to")) },
                "iif" or "dev" => rule with { InputDevice = words.ReadDevice("iif") },
                "oif" => rule with { OutputDevice = words.ReadDevice("oif") },
                "fwmark" => rule with { Mark = words.ReadMark() },
                "priority" or "pref" or "preference" or "order" => rule with { Priority = words.ReadNumber("priority", min: 1) },
                "table" or "lookup" => rule with { Table = words.Once("an action", words.ReadTable()) },
                "blackhole" or "unreachable" or "prohibit" => rule with { Action = words.Once("an action", word) },
                "suppress_prefixlength" => rule with { SuppressedPrefixLength = words.ReadNumber(word, max: 128) },
                _ => throw new FormatException(
                    $"has the unknown word {word}; a rule has not, from, to, iif, oif, fwmark, priority, table and suppress_prefixlength"),
            };
        }

        if (!words.Has("an action"))
            throw new FormatException("needs a table, or one of blackhole, unreachable and prohibit");
        return rule.From.Length == 0 ? rule with { From = words.Everything } : rule;
    }

    /// <summary>
    /// Numbers the rules that have no priority, so that a later one takes precedence, as with ip(8). The kernel would choose a new number
    /// each time, and could then not recognize a rule that it has already.
    /// </summary>
    public static ImmutableArray<VipRule> AssignPriorities(IEnumerable<VipRule> rules)
    {
        var (nextV4, nextV6) = (FirstDefaultPriority, FirstDefaultPriority);
        return [.. rules.Select(rule => rule with { Priority = rule.Priority ?? (rule.IsV6 ? nextV6-- : nextV4--) })];
    }

    public override bool MayMatch(RoutingEntry other) => other is VipRule rule && rule.Priority == Priority;

    /// <summary>True if a packet can match both rules with different results, and no priority says which of them comes first.</summary>
    public bool Competes(VipRule other)
    {
        var isSameResult = (Action, Table, SuppressedPrefixLength) == (other.Action, other.Table, other.SuppressedPrefixLength);
        if (IsV6 != other.IsV6 || Priority != other.Priority || isSameResult)
            return false;
        if (IsInverted != other.IsInverted)
            return IsInverted ? !Covers(other) : !other.Covers(this);
        return IsInverted || Intersects(other);
    }

    /// <summary>True if the rule gives a table to packets that this machine sends from the address, because of that address.</summary>
    public bool SelectsRepliesFrom(IPAddress address)
    {
        if (Action is not null || IsV6 != IsV6Address(address))
            return false;
        var matches = Contains(From, address) && InputDevice is null or "lo" && OutputDevice is null;
        if (IsInverted)
            return !matches || Mark is not null || To is not null;
        return matches && (From.Length > 0 || (To is null && Mark is null));
    }

    private static bool Contains(IpPrefix network, IPAddress address) => new IPNetwork(network.Address, network.Length).Contains(address);

    private static bool Intersects(IpPrefix? first, IpPrefix? second) =>
        first is not { } a || second is not { } b || Contains(a, b.Address) || Contains(b, a.Address);

    private static bool Covers(IpPrefix? wide, IpPrefix? narrow) =>
        wide is not { Length: > 0 } a || (narrow is { } b && a.Length <= b.Length && Contains(a, b.Address));

    private bool Intersects(VipRule other) => Intersects(From, other.From) && Intersects(To, other.To)
        && (InputDevice ?? other.InputDevice) == (other.InputDevice ?? InputDevice)
        && (OutputDevice ?? other.OutputDevice) == (other.OutputDevice ?? OutputDevice)
        && (Mark is not { } a || other.Mark is not { } b || ((a.Value ^ b.Value) & a.Mask & b.Mask) == 0);

    private bool Covers(VipRule other) => Covers(From, other.From) && Covers(To, other.To)
        && (InputDevice ?? other.InputDevice) == other.InputDevice && (OutputDevice ?? other.OutputDevice) == other.OutputDevice
        && (Mark ?? other.Mark) == other.Mark;

    private string? FormatMark() => Mark switch
    {
        (var value, uint.MaxValue) => $"0x{value:x}",
        var (value, mask) => $"0x{value:x}/0x{mask:x}",
        null => null,
    };
}
