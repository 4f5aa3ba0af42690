using static HaActors.Net.Steering.RelayRuleSet;

namespace HaActors.Net.Steering;

/// <summary>
/// The rules of <see cref="RelayScript"/> for peers that may have connections but cannot return a segment. The local kernel gets the
/// segment, because it may complete a SYN cookie or belong to a program without sockets. If the kernel replies with a reset, that is
/// dropped, and the absent peers get copies of the flow from then on.
/// </summary>
internal sealed class SilenceRules
{
    private const string Output = "relay_out";

    private readonly RelayRuleSet _rules;
    private readonly RelayPlan _plan;
    private readonly bool _isTracking;

    public SilenceRules(RelayRuleSet rules, RelayPlan plan, bool isTracking)
    {
        _rules = rules;
        _plan = plan;
        _isTracking = isTracking;
        if (!plan.Links.Any(link => link.HasAbsentPeer))
            return;

        // Before connection tracking, which must not see the reset either.
        rules.AddBaseChain(Output, "filter hook output priority -310");
        rules.AddFlowSet("refused", "10s");
    }

    private string FlowOfReply => $"{_rules.Ip} daddr . tcp dport . {_rules.Ip} saddr . tcp sport";

    public void WriteLink(int n, RelayLink link)
    {
        var ip = _rules.Ip;
        _rules.AddChain($"tagged{n}", $"meta priority {RelayTags.Recognized} accept");
        _rules.AddChain($"direct{n}");
        WriteCopies(n, link);
        if (!link.HasAbsentPeer)
            return;

        _rules.AddRule($"tagged{n}", $"meta priority {RelayTags.Stateless} accept");
        _rules.AddChain(
            $"direct{n}",
            $"jump tagged{n}",
            $"{_rules.IsOriginal} {NotSyn} {_rules.Flow} @refused limit rate {RelayScript.MaxNewFlows} jump absent{n}");

        // Only the reset of an unknown segment lacks the ACK flag. A closed port and an aborted socket still reset their clients.
        _rules.AddRule(Output, $"tcp flags & (rst | ack) == rst {ip} saddr @link{n} goto refuse{n}");
        WriteRefusals(n, link);
        if (_isTracking)
            WriteTranslations(n, link);
    }

    private void WriteRefusals(int n, RelayLink link)
    {
        var waiting = WaitingClients.SetName(n);
        var binds = _rules.MatchBinds(_plan.HttpBinds, "saddr", "tcp sport").ToList();
        if (link.HoldsWebClients && binds.Count > 0)
            _rules.AddFlowSet(waiting, WaitingClients.Timeout);
        var action = link.HoldsWebClients ? $"update @{waiting} {{ {FlowOfReply} }}" : "accept";
        _rules.AddChain($"refuse{n}", [.. binds.Select(bind => $"{bind} {action}"), $"update @refused {{ {FlowOfReply} }}", "drop"]);
    }

    /// <summary>A present peer passes a copy on to the nodes that only it can reach.</summary>
    private void WriteCopies(int n, RelayLink link)
    {
        var absent = link.Peers.Where(peer => peer.IsAbsent && peer != RelayPeer.Unheard).ToArray();
        _rules.AddChain($"absent{n}", absent.Select(peer => _rules.CopyTo(link, peer)));
        if (absent.Any(peer => peer.State == RelayPeerState.Indirect))
        {
            foreach (var peer in link.Present)
                _rules.AddRule($"absent{n}", _rules.CopyTo(link, peer, RelayTags.OnwardTtl));
        }

        _rules.AddRule($"absent{n}", "meta priority set none");
        _rules.AddChain($"onward{n}");
        var senders = string.Join(", ", link.Peers.Select(peer => peer.Mac));
        foreach (var peer in link.Present)
            _rules.AddRule($"onward{n}", $"ether saddr {{ {senders} }} ether saddr != {peer.Mac} {_rules.CopyTo(link, peer)}");
        _rules.AddRule($"onward{n}", "drop");
    }

    /// <summary>A DNAT rule must not adopt the flow, because its server would reset it. A gateway's port forwards are exempt.</summary>
    private void WriteTranslations(int n, RelayLink link)
    {
        var ip = _rules.Ip;
        _rules.AddRule(RelayScript.Untracked, $"{ip} daddr @link{n} {NotSyn} update @refused {{ {_rules.Flow} }}");
        _rules.AddRule(RelayScript.Input, $"ct state new ct status dnat {NotSyn} ct original {ip} daddr @link{n} jump adopted{n}");
        _rules.AddChain($"adopted{n}", $"jump tagged{n}");
        foreach (var network in GatewayNetwork.FindAll(_plan, link).Where(network => network.Family == _rules.Family))
            _rules.AddRule($"adopted{n}", $"{ip} daddr {network.Prefix} fib daddr type != local accept");
        _rules.AddRule($"adopted{n}", "drop");
    }
}
