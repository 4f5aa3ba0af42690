using System.Text.RegularExpressions;
using HaActors.Lab.Network;

namespace HaActors.Lab.Sites;

/// <summary>The kernel state that must be as it was before a node started, once all moves and drains are over.</summary>
public static partial class MoveLeftovers
{
    /// <summary>Omits what a running node needs permanently: the relay's rules, and routes and ARP settings for its own VIPs.</summary>
    public static string Dump(LabNode node)
    {
        var state = LabNetwork.DumpHandoverState(node.Name);
        if (!node.IsRunning)
            return state;

        var owned = LabNetwork.ReadAddresses(node.Name).Union(LabNetwork.ReadAddresses(node.Name, v6: true)).ToHashSet();
        if (LocalRoute().IsMatch(state) && OriginalArpSettings().Match(state) is { Success: true } original)
            state = ArpSettings().Replace(state.Remove(original.Index, original.Length), original.Result("$1\n$2\n"));
        return LocalRoute().Replace(RelayTable().Replace(state, ""), route => owned.Contains(route.Groups[1].Value) ? "" : route.Value);
    }

    [GeneratedRegex(@"local (\S+) table local proto 112 .*\n")]
    private static partial Regex LocalRoute();

    [GeneratedRegex(@"table netdev haactors_relay .*?\n}\n", RegexOptions.Singleline)]
    private static partial Regex RelayTable();

    [GeneratedRegex(@"table netdev haactors_was_.*?arp_ignore_(\d).*?arp_announce_(\d).*?\n}\n", RegexOptions.Singleline)]
    private static partial Regex OriginalArpSettings();

    [GeneratedRegex(@"\d\n\d\n\z")]
    private static partial Regex ArpSettings();
}
