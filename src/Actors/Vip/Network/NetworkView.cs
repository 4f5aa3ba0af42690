using System.Collections.Immutable;
using HaActors.Actors.Model;
using HaActors.Net.Peers;
using HaActors.Net.Redundancy;

namespace HaActors.Actors.Vip.Network;

/// <summary>This node's VIPs and peers as the network shows them. The <see cref="NetworkActor"/> publishes it on every change.</summary>
/// <param name="Vips">The last transition of each VIP.</param>
/// <param name="Relay">The results of the relay's path tests, by VIP.</param>
internal sealed record NetworkView(
    ImmutableDictionary<string, VipTransition> Vips, HeardPeers Peers, IReadOnlyDictionary<string, RelayProof> Relay) : INodeMessage
{
    public static readonly NetworkView Empty = new([], HeardPeers.None, ImmutableDictionary<string, RelayProof>.Empty);

    public RelayProof RelayOf(string vip) => Relay.GetValueOrDefault(vip, RelayProof.None);
}
