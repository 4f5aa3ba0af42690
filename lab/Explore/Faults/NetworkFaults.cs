using System.Security.Cryptography;
using System.Text;
using HaActors.Lab.Network;

namespace HaActors.Lab.Explore.Faults;

/// <summary>Frames that the switch drops. The hosts keep their carrier, and their own packet filters are not touched.</summary>
internal abstract record SwitchFault : Fault
{
    /// <summary>The larger fault that this one is part of, if any.</summary>
    public string Cause { get; init; } = "";

    /// <summary>nftables matches for the frames to drop. Each switch port is named after the host that is connected to it.</summary>
    protected abstract IEnumerable<string> Matches { get; }

    /// <summary>Each fault has its own nftables table, so that overlapping faults can be removed independently.</summary>
    private string Table => $"bridge f{Convert.ToHexString(SHA256.HashData(Encoding.UTF8.GetBytes(Cause + Description)), 0, 8)}";

    public override void Inject(ExplorerSite site) => LabNetwork.RunSwitchNft(
        $"add table {Table}; add chain {Table} frames {{ type filter hook forward priority 0; }}"
        + string.Concat(Matches.Select(match => $"; add rule {Table} frames {match} drop")));

    public override void Heal(ExplorerSite site) => LabNetwork.RunSwitchNft($"delete table {Table}");

    protected static string FormatPortSet(IEnumerable<string> hosts) => $"{{ {string.Join(", ", hosts.Select(host => $"\"{host}\""))} }}";

    protected static string[] MatchTrafficBetween(IEnumerable<string> some, IEnumerable<string> others) =>
    [
        $"iifname {FormatPortSet(some)} oifname {FormatPortSet(others)}",
        $"iifname {FormatPortSet(others)} oifname {FormatPortSet(some)}"
    ];

    protected static string MatchCrossingTraffic(IEnumerable<string> nodes, Direction direction) => direction == Direction.Inbound
        ? $"iifname != {FormatPortSet(nodes)} oifname {FormatPortSet(nodes)}"
        : $"iifname {FormatPortSet(nodes)} oifname != {FormatPortSet(nodes)}";
}

/// <summary>The direction of frames, as seen from the nodes that are cut off.</summary>
internal enum Direction
{
    Inbound,
    Outbound,
}

/// <summary>Isolates the given nodes, which then reach only each other. The client and the servers stay with the other nodes.</summary>
internal record Partition(IReadOnlyList<string> Nodes) : SwitchFault
{
    public override string Description => $"partition {string.Join('+', Nodes)} off";

    public override IReadOnlyList<string> Disturbs => Nodes;

    protected override IEnumerable<string> Matches =>
        [MatchCrossingTraffic(Nodes, Direction.Inbound), MatchCrossingTraffic(Nodes, Direction.Outbound)];
}

/// <summary>A <see cref="Partition"/> that drops the frames of one direction only.</summary>
internal sealed record OneWayPartition(IReadOnlyList<string> Nodes, Direction Dropped) : SwitchFault
{
    public override string Description => $"drop all frames {(Dropped == Direction.Inbound ? "to" : "from")} {string.Join('+', Nodes)}";

    public override IReadOnlyList<string> Disturbs => Nodes;

    protected override IEnumerable<string> Matches => [MatchCrossingTraffic(Nodes, Dropped)];
}

/// <summary>One node no longer hears another. Both still exchange frames with the clients and with every other node.</summary>
internal sealed record OneWayCut(string From, string To) : SwitchFault
{
    public override string Description => $"drop all frames from {From} to {To}";

    public override IReadOnlyList<string> Disturbs => [From, To];

    protected override IEnumerable<string> Matches => [$"iifname {FormatPortSet([From])} oifname {FormatPortSet([To])}"];

    public bool Separates(string one, string other) => (From == one && To == other) || (From == other && To == one);
}

/// <summary>
/// Blocks the cluster port between two sets of nodes. Adverts, heartbeats and client traffic still pass, so no node counts as impaired by
/// this fault.
/// </summary>
internal sealed record BlockedClusterPort(IReadOnlyList<string> Some, IReadOnlyList<string> Others) : SwitchFault
{
    public override string Description => Some.SequenceEqual(Others)
        ? "block the cluster port between all nodes"
        : $"block the cluster port between {string.Join('+', Some)} and {string.Join('+', Others)}";

    protected override IEnumerable<string> Matches =>
        MatchTrafficBetween(Some, Others).SelectMany(path => new[] { $"{path} tcp sport 4053", $"{path} tcp dport 4053" });
}

/// <summary>
/// Drops random frames between a node and its peers. Frames to and from clients are not dropped, because no node could report or prevent
/// such a loss.
/// </summary>
internal sealed record PacketLoss(string Node, IReadOnlyList<string> Peers, int Percent) : SwitchFault
{
    public override string Description => $"lose {Percent} % of the frames between {Node} and its peers";

    public override Impact Impact => Impact.Degraded;

    public override IReadOnlyList<string> Disturbs => [Node];

    protected override IEnumerable<string> Matches =>
        MatchTrafficBetween([Node], Peers).Select(path => $"{path} numgen random mod 100 < {Percent}");
}

/// <summary>Unlike in a <see cref="Partition"/>, the node sees its carrier go down.</summary>
internal sealed record PulledCable(string Node) : Fault
{
    public override string Description => $"pull the cable of {Node}";

    public override IReadOnlyList<string> Disturbs => [Node];

    public override void Inject(ExplorerSite site) => LabNetwork.SetCable(Node, plugged: false);

    public override void Heal(ExplorerSite site) => LabNetwork.SetCable(Node, plugged: true);
}

/// <summary>A port that has a carrier but forwards nothing, as while the spanning tree converges.</summary>
internal sealed record BlockedSwitchPort(string Node) : Partition([Node])
{
    public override string Description => $"block the switch port of {Node}";
}

/// <summary>All nodes lose their carrier.</summary>
internal sealed record SwitchRestart(IReadOnlyList<string> Nodes) : Fault
{
    public override string Description => "restart the switch";

    public override IReadOnlyList<string> Disturbs => Nodes;

    public override void Inject(ExplorerSite site) => SetCables(plugged: false);

    public override void Heal(ExplorerSite site) => SetCables(plugged: true);

    private void SetCables(bool plugged)
    {
        foreach (var node in Nodes)
            LabNetwork.SetCable(node, plugged);
    }
}

/// <summary>A node loses the cluster and the servers. Its clients, adverts and heartbeats use another network.</summary>
internal sealed record PrivateOutage(string Node) : Fault
{
    public override string Description => $"cut {Node} off the private network";

    public override IReadOnlyList<string> Disturbs => [Node];

    public override Impact Impact => Impact.Degraded;

    public override void Inject(ExplorerSite site) => throw new LabException("the explorer has no private network; use ./ha sim --file");
}
