using HaActors.Net.Model.Vips;
using static HaActors.Net.Steering.RelayRuleSet;

namespace HaActors.Net.Steering;

/// <summary>
/// The rules of <see cref="RelayScript"/> for a previous owner. It keeps only its existing connections, and sends new flows to the owner.
/// </summary>
internal sealed class DrainRules
{
    /// <summary>Distinguishes a held address from one that has returned to the interface before the rules were updated.</summary>
    public const string IsNotOnInterface = "fib daddr . iif type != local";

    private const string Translated = "translated";
    private const string IsSmallDatagram = "meta l4proto udp meta length <= 1500";

    private readonly RelayRuleSet _rules;
    private readonly RelayPlan _plan;
    private readonly bool _isTracking;

    public DrainRules(RelayRuleSet rules, RelayPlan plan, bool isTracking)
    {
        _rules = rules;
        _plan = plan;
        _isTracking = isTracking;
        var moved = plan.Held.Where(vip => plan.Moved.Contains(vip.Name)).ToArray();
        rules.AddAddressSet("moved", moved);
        rules.AddAddressSet("announced", moved.Where(MovesAtOnce));
    }

    private static string Route => $"ip dscp set {LocalRoutes.ForeignDscp} accept";

    /// <summary>False if a provider or routing daemon needs time to follow. New clients then stay where they arrive.</summary>
    public static bool MovesAtOnce(VipSettings vip) => vip.Provider is null && !vip.Addresses.Any(GatewayNetwork.IsSingleHost);

    public void WriteLink(int n, RelayLink link)
    {
        var ip = _rules.Ip;
        _rules.AddChain($"owner{n}", $"jump all{n}", "drop");
        _rules.AddChain($"fresh{n}", $"iif lo {ip} saddr != @vips goto owner{n}", "iif lo return", $"{ip} daddr != @announced return");
        _rules.AddChain($"moved{n}", $"{Syn} jump fresh{n}", $"{IsSmallDatagram} jump fresh{n}");

        // The owner could not reply to a copy from a container. Its packets must be forwarded, so that they are masqueraded.
        if (_isTracking && _plan.IsForwarding && _rules.IsV4)
        {
            var outside = link.Vips.SelectMany(vip => new[] { link.Interface, vip.Interface, vip.VirtualMac?.Link }).OfType<string>();
            _rules.AddRule($"fresh{n}", $"iifname != {{ {string.Join(", ", outside.Distinct().Select(name => $"\"{name}\""))} }} {Route}");
            _rules.AddRule($"moved{n}", $"iif != lo ct status snat ct direction original {Route}");
        }

        _rules.AddRule($"fresh{n}", $"{IsNotOnInterface} goto owner{n}");
        if (!_isTracking)
            return;

        _rules.AddRule(RelayScript.Untracked, $"{ip} daddr @moved {ip} daddr @link{n} {Syn} {_rules.IsOriginal} goto fresh{n}");
        foreach (var network in GatewayNetwork.FindAll(_plan, link).Where(network => network.Family == _rules.Family))
            WritePortForwards(n, network);
    }

    /// <summary>The owner's replies have a source address that is also local here, which IPv4 would reject.</summary>
    public void WriteReplies()
    {
        if (_rules.IsV4 && _rules.Sets["moved"].Length > 0)
            _rules.AddRule(RelayScript.Input, $"ip saddr @moved iif != lo {Route}");
    }

    // This rule is in place before the move, so that the new owner adopts a connection with its first segment.
    private void WritePortForwards(int n, GatewayNetwork network)
    {
        if (string.Join(", ", _rules.AddressesOf(network.Vips).Distinct()) is not { Length: > 0 } vips)
            return;

        var ip = _rules.Ip;
        var own = _plan.OwnAddresses.Where(network.Prefix.Contains).Select(address => $"ct reply {ip} saddr != {address} ");
        _rules.AddBaseChain(Translated, "filter hook prerouting priority -150");
        _rules.AddRule(
            Translated,
            $"{_rules.Ttl} {RelayTags.QueryTtl} {ip} daddr {{ {vips} }} {NotSyn} ct status & (snat | dnat) == dnat "
            + $"ct reply {ip} saddr {network.Prefix} {string.Concat(own)}goto back{n}");
    }
}
