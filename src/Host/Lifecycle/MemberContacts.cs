using System.Net;
using HaActors.Config;
using HaActors.Config.Values;
using HaActors.Host.Commands;
using HaActors.Host.Peers;
using HaActors.Host.Revisions;
using HaActors.Host.Rollout;
using HaActors.Net.Status;

namespace HaActors.Host.Lifecycle;

/// <summary>Finds moved members for discovery, and avoids removed and copied ones. Most of it needs <c>config apply</c>.</summary>
internal sealed class MemberContacts(Reloader reloader, IRolloutNetwork network, SegmentMonitor wire, ClusterPort port)
{
    private const int MaxGuesses = 16;

    private bool IsEnabled => reloader.Current is { Admin.Apply: not null, Cluster.IsUnauthenticated: false };

    /// <summary>
    /// The addresses at which a missing member may be now: those that have connected with the cluster's key, or send its heartbeats.
    /// </summary>
    /// <param name="present">The size of this node's current cluster.</param>
    public IEnumerable<HostPort> Guess(int present)
    {
        if (present > 1 && present >= reloader.Members.Nodes.Length)
            return [];
        HostPort[] namesakes = reloader.Members.Namesake is { } namesake ? [namesake] : [];
        if (!IsEnabled)
            return namesakes;

        var settings = reloader.Current;
        var heard = wire.Current.Peers.Where(peer => !peer.IsSilent).SelectMany(peer => peer.Addresses).Select(IPAddress.Parse);
        return port.RecentPeers.Union(heard)
            .Where(address => address.AddressFamily == settings.Services.Node.Address.AddressFamily && Subnets.IsNodeAddress(address))
            .Select(address => new HostPort($"{address}", settings.Cluster.Port)).Except(reloader.Members.Contacts).Take(MaxGuesses)
            .Union(namesakes);
    }

    public void OnUnreachable(HostPort contact) => port.ForgetPeer(IPAddress.Parse(contact.Host));

    /// <param name="separate">The connection to use if the peer ignores this node's own actor system.</param>
    public async Task<bool> MayJoinAsync(HostPort peer, IRolloutNetwork? separate = null)
    {
        if (!IsEnabled && reloader.Members.Namesake is null)
            return true;
        var introduction = (separate ?? network).IntroduceAsync(reloader.Members, new ClusterNode($"{peer}", $"{peer}"));
        return await Task.WhenAny(introduction, Task.Delay(Introductions.Wait)) != introduction || await introduction;
    }
}
