using System.Collections.Immutable;
using System.Net;
using System.Runtime.CompilerServices;
using Akka.Actor;
using Akka.Event;
using HaActors.Actors.Cluster;
using HaActors.Actors.Common;
using HaActors.Actors.Messages;
using HaActors.Actors.Model;
using HaActors.Actors.Placement;
using HaActors.Actors.Vip.Network;
using HaActors.Net.Model;
using HaActors.Net.Model.Vips;
using HaActors.Net.Peers;
using HaActors.Net.Redundancy;
using HaActors.Net.Steering;
using HaActors.Net.Wire;

namespace HaActors.Actors.Vip.Spread;

/// <summary>
/// Serves this node's share of the connections to spread VIPs. For a VIP that this node owns, it also has the remaining connections
/// forwarded to the other nodes. The nodes need not agree on the slots, because the relay finds a connection whose slot has moved. One per
/// node that has spread VIPs, created by the VIP supervisor. Stopping the actor leaves the kernel rules unchanged; a new instance resumes
/// from the <see cref="SpreadState"/>.
/// </summary>
internal sealed class SpreadActor : ReceiveActor, IWithTimers
{
    // The kernel stops accepting forwarded packets after this time, as a safeguard for the case that neither this process nor its crash
    // guard can disable the acceptance.
    private static readonly TimeSpan Lifetime = TimeSpan.FromMinutes(10);

    // A returning peer needs this long to read the heartbeats and update its relay. Until then it may reset other nodes' connections.
    private static readonly TimeSpan ReturnTime = TimeSpan.FromMilliseconds(200);

    private readonly ILoggingAdapter _log = Context.GetLogger();
    private readonly string _self;
    private readonly SpreadServices _services;
    private readonly NodeTimings _timings;
    private readonly SpreadState _state;
    private readonly Dictionary<string, string> _lastReported = [];
    private readonly HashSet<string> _ready = [];       // VIPs whose rules are installed, or cannot be
    private readonly HashSet<string> _awaited = [];     // VIPs that this node will own once they are ready
    private readonly Dictionary<string, TimeSpan> _closedAt = [];       // when the cluster connection to a node last closed
    private NetworkView _network = NetworkView.Empty;

    public SpreadActor(StrongBox<NodeConfiguration> latest, SpreadServices services, NodeTimings timings)
    {
        (_self, _services, _timings, _state) = (latest.Value!.Node.Name, services, timings, services.Book);
        Configure(latest.Value);

        Receive<SettingsChanged>(OnSettingsChanged);
        Receive<ClusterSnapshot>(OnSnapshot);
        Receive<VipMessages.NodeDisconnected>(OnDisconnected);
        Receive<NetworkView>(OnNetworkChanged);
        Receive<HandoverMessages.PrepareTakeover>(prepare => PrepareTakeover(prepare.Vip));
        Receive<SpreadMessages.ElectionsJoined>(_ => StartReceiving());
        Receive<EnableReceive>(_ => EnableReceiveForAllVips());
        Receive<ReceiveEnabled>(OnReceiveEnabled);
        Receive<RulesInstalled>(OnRulesInstalled);
        Receive<PeerWaitEnded>(_ => AssignAllSlots());
        Receive<Count>(_ => CountConnections());
        Receive<ConnectionsCounted>(OnCounted);
    }

    public ITimerScheduler Timers { get; set; } = null!;

    private TimeSpan Now => _services.Time.GetElapsedTime(0);

    public static Props Props(StrongBox<NodeConfiguration> latest, SpreadServices services, NodeTimings timings) =>
        Akka.Actor.Props.Create(() => new SpreadActor(latest, services, timings));

    protected override void PreStart()
    {
        Context.Parent.Tell(new Started());
        if (_state.IsReceiving)
            StartReceiving();
        Timers.StartPeriodicTimer(nameof(Count), Count.Instance, _timings.SpreadCountInterval);
    }

    /// <summary>
    /// Whether the kernel state that was set up for one version of a VIP's settings is still valid for the other version.
    /// </summary>
    private static bool HasSameKernelState(VipSettings a, VipSettings b) =>
        (a.Id, a.Interface, a.Spread, a.IsV6) == (b.Id, b.Interface, b.Spread, b.IsV6) && a.Addresses.SequenceEqual(b.Addresses);

    private void Configure(NodeConfiguration settings)
    {
        var vips = settings.Vips.Where(vip => vip.Spread != VipSpread.None).ToDictionary(vip => vip.Name);
        foreach (var gone in _state.Vips.Values.Where(known =>
            !vips.TryGetValue(known.Vip.Name, out var vip) || !HasSameKernelState(vip, known.Vip))
            .ToList())
        {
            StopSpreading(gone.Vip);
        }

        if (_state.Vips.Count == 0)
            _state.Snapshot = null;
        foreach (var vip in vips.Values)
        {
            _state.Vips.TryAdd(vip.Name, new SpreadState.Entry(vip));
            _state.Vips[vip.Name].Vip = vip;
            _state.Vips[vip.Name].Assigned = [];
        }
    }

    private void OnSettingsChanged(SettingsChanged changed)
    {
        if (changed.Vips.Names.IsEmpty)
            return;

        Configure(changed.Next);
        if (_state.IsReceiving)
            EnableReceiveForAllVips();
        Context.Parent.Tell(SpreadMessages.SpreadMembersChanged.Instance);
    }

    private void StopSpreading(VipSettings vip)
    {
        _ready.Remove(vip.Name);
        _awaited.Remove(vip.Name);
        _lastReported.Remove(vip.Name);
        _state.Vips.Remove(vip.Name);
        _state.Members = [.. _state.Members.Where(member => member.Vip != vip.Name)];
        _services.Handover.StopSpreadAsync(vip);
    }

    private void StartReceiving()
    {
        _state.IsReceiving = true;
        EnableReceiveForAllVips();
        Timers.StartPeriodicTimer(nameof(EnableReceive), EnableReceive.Instance, _timings.SpreadRefreshInterval);
    }

    private void EnableReceiveForAllVips()
    {
        foreach (var entry in _state.Vips.Values)
        {
            _services.Handover.KeepAddressesAsync(entry.Vip, Lifetime)
                .PipeTo(Self, success: own => new ReceiveEnabled(entry.Vip.Name, own));
        }
    }

    private void CountConnections()
    {
        foreach (var member in _state.Members)
        {
            if (_state.Vips.TryGetValue(member.Vip, out var entry))
            {
                _services.Handover.CountConnectionsAsync(entry.Vip)
                    .PipeTo(Self, success: connections => new ConnectionsCounted(member.Vip, connections));
            }
        }
    }

    /// <summary>Stores the count for the node's next regular report.</summary>
    private void OnCounted(ConnectionsCounted counted) =>
        _state.Members =
            [.. _state.Members.Select(member => member.Vip == counted.Vip ? member with { Connections = counted.Connections } : member)];

    private void OnReceiveEnabled(ReceiveEnabled joined)
    {
        if (!_state.Vips.TryGetValue(joined.Vip, out var entry))
            return;
        var before = _state.Members.FirstOrDefault(known => known.Vip == joined.Vip);
        var member = joined.At is { } at && CanForwardTo(entry.Vip, at)
            ? new ClusterMessages.SpreadMember(joined.Vip, NodeRoute.From(_self, at), (long)at.Mac.Value)
            {
                Table = entry.InstalledStamp,
                Connections = before?.Connections ?? 0,
            }
            : null;
        if (member is null)
        {
            // This node cannot receive forwarded packets yet and so will install no slot rules. Mark the VIP as ready now, instead of
            // waiting for those rules.
            MarkReady(joined.Vip);
            Timers.StartSingleTimer(nameof(OnReceiveEnabled), EnableReceive.Instance, _timings.SpreadRetryInterval);
        }

        if (member != before)
            ReportMembership(joined.Vip, member);
    }

    private void ReportMembership(string vip, ClusterMessages.SpreadMember? member)
    {
        _state.Members = [.. _state.Members.Where(known => known.Vip != vip), .. member is null ? [] : new[] { member }];
        Context.Parent.Tell(SpreadMessages.SpreadMembersChanged.Instance);
    }

    /// <summary>
    /// Whether the node has a next-hop address for each of the VIP's addresses. IPv6 link-local addresses are not spread.
    /// </summary>
    private static bool CanForwardTo(VipSettings vip, Neighbour at) => vip.Addresses.All(address =>
        address.Address.IsIPv6LinkLocal || (WireAddress.From(address.Address).IsV4 ? at.Address : at.LinkLocal) is not null);

    private void OnSnapshot(ClusterSnapshot snapshot)
    {
        // The snapshots are empty after a partition has shut down this node's side, which does not mean that nodes were lost.
        if (!snapshot.View.SelfIsUp || !snapshot.IsSettled())
            return;
        _state.Snapshot = snapshot;
        AssignAllSlots();
    }

    private void OnDisconnected(VipMessages.NodeDisconnected gone)
    {
        _closedAt[gone.Node] = Now;
        var addresses = _state.Vips.Values.Select(entry => entry.Nodes.GetValueOrDefault(gone.Node))
            .Select(at => at?.Address ?? at?.LinkLocal)
            .OfType<IPAddress>();
        foreach (var address in gone.IsSudden ? addresses.Distinct() : [])
            Context.Parent.Tell(new NetworkMessages.SuspectNode(address));
        AssignAllSlots();
    }

    private void OnNetworkChanged(NetworkView network)
    {
        foreach (var peer in network.Peers.All.Except(_network.Peers.All))
            OnLivenessChanged(peer.Node);
        _network = network;
        AssignAllSlots();
    }

    private void OnLivenessChanged(NodeLiveness life)
    {
        var wait = life.Phase == PeerPhase.Stalled ? _timings.StallTimeout : ReturnTime;
        Timers.StartSingleTimer(life.Addresses[0], new PeerWaitEnded(), wait * 1.1);
        if (life.HasEnded)
        {
            // The kernel rules have already moved the failed node's slots, independently of this actor.
            foreach (var entry in _state.Vips.Values)
                entry.Assigned = [];
        }
    }

    private void AssignAllSlots()
    {
        if (_state.Snapshot is not { } snapshot)
            return;
        foreach (var entry in _state.Vips.Values)
            AssignSlots(entry, snapshot);
    }

    private void AssignSlots(SpreadState.Entry entry, ClusterSnapshot snapshot)
    {
        var vip = entry.Vip.Name;
        var known = entry.Nodes;
        foreach (var node in snapshot.View.Nodes.Keys.Union(known.Keys).Where(node => node != _self))
        {
            if (!snapshot.View.Nodes.ContainsKey(node) && !Judge(node, known[node], snapshot).IsRunning())
                entry.Nodes = entry.Nodes.Remove(node);
            else if (SpreadMembers.ReportedMemberOf(vip, snapshot, node)?.ToNeighbour() is { } at)
                entry.Nodes = entry.Nodes.SetItem(node, at);
        }

        var members = SpreadMembers.Find(entry.Vip, snapshot, node => node == _self ? null : FindObstacle(entry, node, snapshot));
        if (entry.Nodes == known && members.SequenceEqual(entry.Assigned))
            return;

        entry.Assigned = members;
        var weights = members.Where(member => member.Fault is null).ToDictionary(member => member.Name, member => member.Weight);
        entry.Holders = [.. weights.Keys];
        var table = SlotTable.Assign(weights);
        ReportShares(vip, [.. members.Select(each => new SpreadMessages.SlotShare(each.Name, table.Count(each.Name.Equals), each.Fault))]);
        var names = entry.Nodes.Keys.ToList();
        var routing = new SlotRouting(Indices(table), [.. entry.Nodes.Values]) { Successors = Indices(SlotTable.Successors(weights)) };
        _services.Handover.SpreadAsync(entry.Vip, routing)
            .PipeTo(Self, success: error => new RulesInstalled(vip, SlotTable.ComputeHash(table), error));

        // This node is not in the list, so its index is SlotRouting.Here.
        ImmutableArray<int> Indices(ImmutableArray<string> nodes) => [.. nodes.Select(node => names.IndexOf(node))];
    }

    /// <summary>Returns why a peer must get no new clients, or null.</summary>
    private string? FindObstacle(SpreadState.Entry entry, string node, ClusterSnapshot snapshot)
    {
        // A node without rules may not know all its peers yet, and would reset their connections.
        if (!entry.Nodes.TryGetValue(node, out var at) || SpreadMembers.ReportedMemberOf(entry.Vip.Name, snapshot, node) is { Table: 0 })
            return "is starting";
        if (_network.RelayOf(entry.Vip.Name).Unreached.Contains(node))
            return "does not receive forwarded packets";

        // Until its host replies to a probe, only a newer report shows that packets reach the peer.
        var heard = FindHeard(at);
        var isProven = heard is not { Node.Phase: PeerPhase.Unproven } || ReportedAt(node, snapshot) > heard.Since;
        var hasSlots = entry.Holders.Contains(node);
        return Judge(node, at, snapshot) switch
        {
            PeerVerdict.Present when !hasSlots && heard is { HasReturned: true } && Now - heard.Since < ReturnTime => "has just returned",
            PeerVerdict.Present when isProven => null,
            PeerVerdict.Stalled when hasSlots && Now - heard!.Since < _timings.StallTimeout && !IsNodeReturning(entry) => null,
            _ => "is not responding",
        };
    }

    // A stalled peer has not added such a node to its relay, and would reset that node's connections.
    private bool IsNodeReturning(SpreadState.Entry entry) => _network.Peers.All.Except(entry.Nodes.Values.Select(FindHeard))
        .Any(peer => peer is { Heartbeats: HeartbeatEvidence.Arriving } && peer.Node.Interface == entry.Vip.Interface);

    private PeerVerdict Judge(string node, Neighbour at, ClusterSnapshot snapshot)
    {
        var reportedAt = ReportedAt(node, snapshot);
        var isReachable = snapshot.HasCurrentReport(node) && reportedAt > _closedAt.GetValueOrDefault(node, TimeSpan.MinValue);
        return _network.Peers.Judge(FindHeard(at), isReachable ? ClusterEvidence.Reachable : ClusterEvidence.Unreachable, reportedAt);
    }

    private TimeSpan ReportedAt(string node, ClusterSnapshot snapshot) =>
        _services.Time.GetElapsedTime(0, snapshot.ReceivedAt.GetValueOrDefault(node));

    private HeardPeer? FindHeard(Neighbour at) => _network.Peers.Find(at.Address) ?? _network.Peers.Find(at.LinkLocal);

    private void ReportShares(string vip, ImmutableArray<SpreadMessages.SlotShare> shares)
    {
        var text = string.Join(
            ", ",
            shares.Select(share =>
                share.Slots > 0 || share.Fault is null ? $"{share.Node} {share.Slots}" : $"{share.Node} none, because it {share.Fault}"));
        if (_lastReported.GetValueOrDefault(vip) == text)
            return;
        _log.Info("{0}: slots per node: {1}", vip, text);
        _lastReported[vip] = text;
        Context.Parent.Tell(new SpreadMessages.SlotsAssigned(vip, shares));
    }

    private void OnRulesInstalled(RulesInstalled installed)
    {
        if (installed.Error is { } error)
        {
            _log.Warning("{0}: this node cannot forward packets to other nodes, so it serves all the traffic it receives: "
                + "{1}", installed.Vip, error);
        }

        if (_state.Vips.TryGetValue(installed.Vip, out var entry))
        {
            entry.InstalledStamp = installed.Table;
            if (_state.Members.FirstOrDefault(known => known.Vip == installed.Vip) is { } member && member.Table != installed.Table)
                ReportMembership(installed.Vip, member with { Table = installed.Table });
        }

        MarkReady(installed.Vip);
    }

    /// <summary>
    /// Prepares this node to own the VIP. All packets for the VIP will then arrive here, so the forwarding rules must be installed first.
    /// </summary>
    private void PrepareTakeover(string vip)
    {
        _awaited.Add(vip);
        if (_ready.Contains(vip))
            MarkReady(vip);
    }

    private void MarkReady(string vip)
    {
        _ready.Add(vip);
        if (_awaited.Remove(vip))
            Context.Parent.Tell(new HandoverMessages.TakeoverPrepared(vip));
    }

    /// <summary>Requests the current <see cref="NetworkView"/> from the parent.</summary>
    public sealed record Started : INodeMessage;

    private sealed record ReceiveEnabled(string Vip, Neighbour? At) : INodeMessage;

    private sealed record ConnectionsCounted(string Vip, int Connections) : INodeMessage;

    private sealed record RulesInstalled(string Vip, long Table, string? Error) : INodeMessage;

    private sealed record PeerWaitEnded : INodeMessage;

    private sealed class Count : INodeMessage
    {
        public static readonly Count Instance = new();
    }

    private sealed class EnableReceive : INodeMessage
    {
        public static readonly EnableReceive Instance = new();
    }
}
