using System.Collections.Immutable;
using HaActors.Actors.Cluster;

namespace HaActors.Sim.Model;

/// <summary>
/// A model of one member of Akka.Cluster. Each member has its own view and learns the others' by gossip, so views lag and conflict, and
/// two members can both consider themselves the leader.
/// </summary>
internal sealed class MemberModel
{
    private static readonly TimeSpan GossipInterval = TimeSpan.FromMilliseconds(250);

    private readonly ActorHost _self;
    private readonly Dictionary<ActorHost, TimeSpan> _heardAt = [];
    private readonly EarlyRemoval<ActorHost> _early = new();
    private MemberGossip _gossip = MemberGossip.Empty;
    private TimeSpan _stableSince;

    public MemberModel(ActorHost self)
    {
        _self = self;
        View = _gossip.ToView(self);
        self.Scope.Every(GossipInterval, OnTick);
    }

    public Membership View { get; private set; }

    /// <summary>The other members, in any state.</summary>
    public ActorHost[] Peers { get; private set; } = [];

    public bool IsTerminating { get; private set; }

    public bool HasJoined => _gossip.StateOf(_self) is not null;

    /// <summary>The reply to a node that looks for a cluster.</summary>
    public ImmutableArray<string> UpMembers =>
        View.SelfIsUp ? [.. View.Nodes.Values.Where(node => node.IsUp).Select(node => node.Endpoint)] : [];

    private TimeSpan Now => _self.Site.Now;

    public bool HasRemoved(ActorHost peer) => _gossip.StateOf(peer) == MemberState.Removed;

    /// <summary>Joins the cluster of a seed, or forms one if the seed is this member.</summary>
    public void Join(ActorHost seed)
    {
        if (seed == _self)
            Update(_gossip.With(_self, MemberState.Up));
        else
            _self.ChannelTo(seed).Send(() => seed.Member.OnJoinRequest(_self));
    }

    public void OnConnectionLost(Machine machine)
    {
        foreach (var peer in Peers.Where(peer => peer.Machine == machine && !_gossip.IsUnreachable(peer)))
            _early.OnClosed(peer, Now);
    }

    public void Leave()
    {
        if (HasJoined)
            Update(_gossip.With(_self, MemberState.Leaving));
        else
            Terminate(wasRemoved: false);
    }

    // A new actor system at the address of a member proves that member dead. The new one can join once the old one has been removed.
    private void OnJoinRequest(ActorHost joining)
    {
        if (Array.Find(Peers, peer => peer.Machine == joining.Machine && peer != joining) is { } previous)
        {
            Update(_gossip.With(previous, MemberState.Down));
            return;
        }

        Update(_gossip.With(joining, MemberState.Joining));
        SendGossip(joining);
    }

    private void SendGossip(ActorHost peer)
    {
        var gossip = _gossip;
        _self.ChannelTo(peer).Send(() => peer.Member.OnGossip(_self, gossip));
    }

    private void OnGossip(ActorHost sender, MemberGossip gossip)
    {
        if (gossip.StateOf(_self) is null || (HasJoined && _gossip.StateOf(sender) is null or MemberState.Removed))
            return;

        _heardAt[sender] = Now;
        Update(_gossip.Merge(gossip));
    }

    private void OnTick()
    {
        if (IsTerminating || !HasJoined)
            return;

        var settings = _self.Process.Settings.Cluster;
        var deadline = settings.HeartbeatInterval + settings.AcceptablePause;
        Update(_gossip.WithObservation(_self, Array.FindAll(Peers, peer => Now - _heardAt[peer] > deadline)));
        if (settings.DownAfter > EarlyRemoval<ActorHost>.SettleTime)
            DownEarly(deadline);
        if (View.IsLeader)
            Update(_gossip.AfterLeaderActions());
        if (View.IsLeader && Now - _stableSince >= settings.DownAfter)
            Update(_gossip.AfterDowning(_self));
        foreach (var peer in Peers)
            SendGossip(peer);

        if (_gossip.StateOf(_self) is >= MemberState.Exiting and var state)
            Terminate(wasRemoved: state is MemberState.Down or MemberState.Removed);
    }

    private void DownEarly(TimeSpan deadline)
    {
        var peers = Peers.Where(peer => _gossip.StateOf(peer) < MemberState.Exiting)
            .Select(peer => new EarlyRemoval<ActorHost>.Peer(peer, _gossip.IsUnreachable(peer), Now - _heardAt[peer] > deadline));
        var isMemberWaiting = _gossip.Members.Any(member => _gossip.StateOf(member) is not (MemberState.Up or MemberState.Down));
        foreach (var lost in _early.Select([.. peers], isMemberWaiting, Now))
            Update(_gossip.With(lost, MemberState.Down));
    }

    private void Update(MemberGossip next)
    {
        if (next == _gossip || IsTerminating)
            return;

        foreach (var peer in Peers.Where(peer => next.StateOf(peer) >= MemberState.Removed))
        {
            var endpoint = $"{peer.Self.Address.Host}:{peer.Self.Address.Port}";
            _self.Publish(new GossipMessages.NodeRemoved(peer.Machine.Name, endpoint, next.StateOf(peer) == MemberState.Left));
        }

        _gossip = next;
        Peers = [.. next.Members.Where(member => member != _self)];
        foreach (var peer in Peers)
            _heardAt.TryAdd(peer, Now);

        var view = next.ToView(_self);
        if (view.Leader == View.Leader && view.Nodes.Values.SequenceEqual(View.Nodes.Values))
            return;

        View = view;
        _stableSince = Now;
        var members = view.Nodes.Values.Select(node => $"{node.Name} {node.Status}{(node.Reachable ? "" : " unreachable")}");
        _self.Machine.Record($"sees {string.Join(", ", members)}{(view.IsLeader ? " as leader" : "")}");
        _self.Publish(view);
    }

    private void Terminate(bool wasRemoved)
    {
        if (!IsTerminating)
            _self.Terminate(wasRemoved);
        IsTerminating = true;
    }
}
