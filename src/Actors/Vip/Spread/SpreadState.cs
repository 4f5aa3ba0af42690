using System.Collections.Immutable;
using HaActors.Actors.Cluster;
using HaActors.Actors.Messages;
using HaActors.Actors.Placement;
using HaActors.Net.Model.Vips;
using HaActors.Net.Steering;

namespace HaActors.Actors.Vip.Spread;

/// <summary>
/// This node's state for spread VIPs. One per process, like the kernel rules, because a reload must not change which node serves what. Used
/// by one spread actor at a time; other threads only read <see cref="Members"/>.
/// </summary>
public sealed class SpreadState
{
    private volatile MemberList _members = new([]);

    /// <summary>The addresses at which this node receives forwarded packets, with one entry per VIP.</summary>
    public ImmutableArray<ClusterMessages.SpreadMember> Members
    {
        get => _members.All;
        set => _members = new MemberList(value);
    }

    internal Dictionary<string, Entry> Vips { get; } = [];

    /// <summary>The last complete snapshot. After a restart of the actors, a failed peer delays the next one by seconds.</summary>
    internal ClusterSnapshot? Snapshot { get; set; }

    /// <summary>False until this process has had its first <see cref="SpreadMessages.ElectionsJoined"/>.</summary>
    internal bool IsReceiving { get; set; }

    private sealed record MemberList(ImmutableArray<ClusterMessages.SpreadMember> All);

    /// <summary>The state of one spread VIP.</summary>
    internal sealed class Entry(VipSettings vip)
    {
        public VipSettings Vip { get; set; } = vip;

        /// <summary>The addresses of each peer, including running peers that the cluster has removed.</summary>
        public ImmutableSortedDictionary<string, Neighbour> Nodes { get; set; } =
            ImmutableSortedDictionary.Create<string, Neighbour>(StringComparer.Ordinal);

        /// <summary>The members for which rules were last passed to the kernel. Empty if the rules must be computed again.</summary>
        public ImmutableArray<SpreadMembers.Member> Assigned { get; set; } = [];

        /// <summary>The nodes that shared the slots in the last table.</summary>
        public ImmutableHashSet<string> Holders { get; set; } = [];

        /// <summary>The hash of the slot table that the kernel uses, or 0 if no table is installed yet.</summary>
        public long InstalledStamp { get; set; }
    }
}
