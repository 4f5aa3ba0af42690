using HaActors.Actors.Cluster;
using HaActors.Actors.Messages;
using HaActors.Net.Model;
using HaActors.Net.Status;

namespace HaActors.Actors.Monitoring;

/// <summary>What a node knows at one moment from the cluster port and from the wire, and how the two relate.</summary>
internal sealed record Observation(ServiceSettings Settings, ClusterPicture Picture, WireView Wire, TimeProvider Time)
{
    public string Self => Settings.Node.Name;

    /// <summary>This node's report, and those of the members that it receives now.</summary>
    public IEnumerable<ClusterMessages.NodeReport> CurrentReports => Picture.Reports.Values.Where(report => report.Node == Self || Picture.IsHeard(report.Node));

    /// <summary>The present or former member that has an address; null: none.</summary>
    public string? NodeAt(string address) =>
        Picture.Reports.Values.Concat(Picture.LastReports.Values).FirstOrDefault(report => report.Observed?.Addresses.Contains(address) == true)?.Node
        ?? Picture.View.OnlyAt(address)?.Name
        ?? Picture.Absent.Entries.Values.FirstOrDefault(absent => IsOnHost(absent.Address, address))?.Node;

    /// <summary>The name of a peer, or its address if it is only known as a seed. Null: it may belong to another cluster of the same name.</summary>
    public string? NameOf(WirePeer peer) => peer.Addresses.Select(NodeAt).FirstOrDefault(name => name is not null)
        ?? peer.Addresses.FirstOrDefault(address => Settings.Seeds.Any(seed => IsOnHost(seed, address)));

    /// <summary>The node of this site that sends from an address; null: the address belongs to another router.</summary>
    public string? SenderAt(string address) => Wire.Peers.FirstOrDefault(peer => peer.Addresses.Contains(address)) is { } peer
        ? NameOf(peer)
        : NodeAt(address) is { } node && Picture.View.Nodes.ContainsKey(node) ? node : null;

    /// <summary>The node's entries in <see cref="WireView.Peers"/>, one per interface.</summary>
    public IEnumerable<WirePeer> PeersOf(string node) => Wire.Peers.Where(peer => NameOf(peer) == node);

    private static bool IsOnHost(string endpoint, string host) => endpoint.StartsWith($"{host}:", StringComparison.Ordinal);
}
