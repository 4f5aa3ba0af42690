using System.Collections.Immutable;
using System.Runtime.CompilerServices;
using Akka.Actor;
using HaActors.Actors.Cluster;
using HaActors.Actors.Intent;
using HaActors.Actors.Messages;
using HaActors.Actors.Model;
using HaActors.Net.Model;
using HaActors.Net.Redundancy;
using HaActors.Net.Relay;
using HaActors.Net.Steering;

namespace HaActors.Actors.Vip.Handover;

/// <summary>
/// Passes the configuration and the cluster's members to the <see cref="ConnectionRelay"/>. A planned move needs no messages between the
/// nodes: it may begin as soon as this node's rules list the owner. One per node, created by the VIP supervisor.
/// </summary>
internal sealed class HandoverActor : ReceiveActor, IWithTimers
{
    private readonly HandoverServices _services;
    private readonly ConnectionRelay _relay;
    private readonly Action _onRelayChanged;

    // The VIPs that this node should take but whose current owner it does not know yet.
    private readonly SortedSet<string> _awaitingOwner = new(StringComparer.Ordinal);

    private NodeConfiguration _settings;
    private ClusterSnapshot? _snapshot;
    private IActorRef? _drainRequester;

    public HandoverActor(StrongBox<NodeConfiguration> latest, HandoverServices services)
    {
        _settings = latest.Value!;
        _services = services;
        _relay = services.Moves.Relay;
        var self = Self;
        _onRelayChanged = () => self.Tell(new RelayChanged());

        Receive<SettingsChanged>(changed => Configure(changed.Next));
        Receive<ClusterSnapshot>(OnSnapshot);
        Receive<VipMessages.VipStateChanged>(OnVipStateChanged);
        Receive<VipMessages.NodeDisconnected>(OnDisconnected);
        Receive<HandoverMessages.PrepareTakeover>(prepare => PrepareTakeover(prepare.Vip, prepare.AwaitOwner));
        Receive<HandoverMessages.DrainKeptConnections>(Drain);
        Receive<OutsideOwnerMessages.BeginForwarding>(BeginForwarding);
        Receive<OutsideOwnerMessages.EndForwarding>(ended => _services.Moves.OutsideOwners.Remove(ended.Vip, ended.Keeper));
        Receive<RelayChanged>(_ => OnRelayChanged());
        Receive<DrainTimedOut>(_ => _relay.AbortDrains());
        Receive<ClusterMessages.UnreadableMessage>(_ => { });
    }

    public ITimerScheduler Timers { get; set; } = null!;

    private string NodeName => _settings.Node.Name;

    public static Props Props(StrongBox<NodeConfiguration> latest, HandoverServices services) =>
        Akka.Actor.Props.Create(() => new HandoverActor(latest, services));

    protected override void PreStart()
    {
        _relay.Changed += _onRelayChanged;
        Configure(_settings);
    }

    protected override void PostStop() => _relay.Changed -= _onRelayChanged;

    private void Configure(NodeConfiguration settings)
    {
        _settings = settings;
        _relay.AddFrontendPorts(settings.Frontends.SelectMany(frontend => frontend.Binds, (_, bind) => bind.Port));
        _relay.SetDatabasePorts(DatabasePorts.Of(settings));
        var expectedPeers = settings.Seeds.Length - 1;
        _relay.Configure(settings.Vips, settings.Node.SilenceGrace, expectedPeers, QuicRouting.Of(settings), HttpGrace.Of(settings));
        _services.DataPlane.SetDrainingAddresses(_relay.DrainingAddresses);
    }

    private void OnSnapshot(ClusterSnapshot snapshot)
    {
        if (snapshot.Reports.GetValueOrDefault(NodeName)?.Load?.BytesIn > 0)
            _relay.OnClientsSeen();

        // A node that has not joined knows no members, which does not mean that nodes were lost.
        if (!snapshot.View.Nodes.ContainsKey(NodeName))
            return;

        _snapshot = snapshot;
        _services.Moves.OutsideOwners.RemoveFinished(_services.Time.GetElapsedTime(0), snapshot.View.Nodes.ContainsKey);
        var switching = _settings.Vips.Where(vip => vip.Provider is not null && PlannedMoves.IsSwitching(snapshot, vip.Name, NodeName));
        _relay.SetCluster(new RelayCluster(
            [.. snapshot.View.Nodes.Values.Where(node => node.Name != NodeName).Select(node => Describe(node, snapshot))],
            [.. switching.Select(vip => vip.Name)],
            [.. snapshot.ExternalMasters().Keys])
        {
            DrainLimit = SelectDrainLimit(snapshot),
            Pins = DrillPins.ListOperatorPins(snapshot.Intent).Where(pin => pin.Value != NodeName).ToImmutableDictionary(),
            Compared = [.. _settings.Vips.Select(vip => vip.Name).Where(vip => IsCompared(vip, snapshot))],
        });
        foreach (var vip in _awaitingOwner.ToArray())
            PrepareTakeover(vip, awaitOwner: true);
        ReplyIfDrained();
    }

    private static bool IsCompared(string vip, ClusterSnapshot snapshot) =>
        snapshot.FindFormerOwner(vip) is { } node && snapshot.HasCurrentReport(node)
        && snapshot.Reports.GetValueOrDefault(node)?.Kept is [_, ..];

    private RelayMember Describe(NodeMember node, ClusterSnapshot snapshot) => new(
        node.Name,
        snapshot.Reports.TryGetValue(node.Name, out var report) ? report.Relay ?? [] : null,
        snapshot.HasCurrentReport(node.Name),
        snapshot.IsStopping(node.Name),
        _services.Time.GetElapsedTime(0, snapshot.ReceivedAt.GetValueOrDefault(node.Name)))
    {
        Vips = report is { Kept: { } kept }
            ? [.. report.Owned.Select(owned => owned.Vip), .. kept, .. (report.Seats ?? []).Select(seat => seat.Vip)]
            : null,
        Owned = [.. (report?.Owned ?? []).Where(owned => !owned.IsTentative).Select(owned => owned.Vip)],
        Databases = report?.Databases ?? [],
        Stays = report?.Stays ?? [],
        IsPaused = report is { IsPaused: true },
    };

    private DrainLimit SelectDrainLimit(ClusterSnapshot snapshot)
    {
        if (_services.Moves.IsPaused || snapshot.Reports.GetValueOrDefault(NodeName) is { IsUpgrading: true })
            return DrainLimit.None;
        return snapshot.IsDrainedOrStopping(NodeName) ? DrainLimit.All : DrainLimit.Moved;
    }

    private void OnDisconnected(VipMessages.NodeDisconnected gone)
    {
        if (gone.IsSudden)
            _relay.Suspect(gone.Node);
    }

    private void OnVipStateChanged(VipMessages.VipStateChanged changed)
    {
        if (changed.State != VipState.Backup)
            _awaitingOwner.Remove(changed.Vip);
    }

    private void PrepareTakeover(string vip, bool awaitOwner)
    {
        _awaitingOwner.Remove(vip);
        var parent = Context.Parent;
        var owner = _snapshot?.Owners().GetValueOrDefault(vip);
        var isForeign = _snapshot?.ExternalMasters().ContainsKey(vip) == true;
        if ((owner is null || owner == NodeName) && awaitOwner && !isForeign)
            _awaitingOwner.Add(vip);
        else if (isForeign || !_settings.Vips.Any(each => each.Name == vip && each.MovesConnections))
            parent.Tell(new HandoverMessages.TakeoverPrepared(vip));
        else if (owner is null || owner == NodeName)
            parent.Tell(new HandoverMessages.TakeoverPrepared(vip, IsAgreed: false));
        else
            _relay.WhenApplied(() => parent.Tell(new HandoverMessages.TakeoverPrepared(vip)));
    }

    private void Drain(HandoverMessages.DrainKeptConnections drain)
    {
        _drainRequester = Sender;
        Timers.StartSingleTimer(nameof(DrainTimedOut), new DrainTimedOut(), drain.Limit);
        _relay.WhenApplied(_onRelayChanged);
    }

    private void BeginForwarding(OutsideOwnerMessages.BeginForwarding request)
    {
        if (_settings.Vips.FirstOrDefault(vip => vip.Name == request.Vip && vip.MovesConnections) is { } moved)
            _services.Moves.OutsideOwners.Add(moved, request.Route, _services.Time.GetElapsedTime(0));

        var requester = Sender;
        var self = Self;
        _relay.WhenApplied(() => requester.Tell(new OutsideOwnerMessages.Forwarding(request.Vip, NodeName), self));
    }

    private void OnRelayChanged()
    {
        _services.DataPlane.SetDrainingAddresses(_relay.DrainingAddresses);
        ReplyIfDrained();
    }

    // Without a successor, no node relays to this one. Connections of other programs then stay open, so that they survive a restart.
    private void ReplyIfDrained()
    {
        if (_drainRequester is null || (!_relay.Draining.IsEmpty && (_snapshot is null || PlannedMoves.HasSuccessor(_snapshot))))
            return;

        Timers.Cancel(nameof(DrainTimedOut));
        _drainRequester.Tell(HandoverMessages.KeptConnectionsDrained.Instance);
        _drainRequester = null;
    }

    private sealed record RelayChanged : INodeMessage;

    private sealed record DrainTimedOut : INodeMessage;
}
