using System.Buffers.Binary;
using System.Security.Cryptography;
using System.Text;
using HaActors.Net.Redundancy.Runtime.Timing;
using HaActors.Net.Wire;

namespace HaActors.Net.Redundancy.Runtime.Heartbeats;

/// <summary>
/// Sends and receives heartbeats on each interface, and passes the results of <see cref="PeerFailureDetector"/> to the state machines of
/// the VIPs that each peer owns. Redundancy thread only.
/// </summary>
internal sealed class HeartbeatMonitor(VipTable vips, VipStepper stepper, StallMeter stalls, Notifier notifier, LoopEnvironment environment)
{
    // The maximum number of peers. A higher number could only result from forged heartbeats.
    private const int MaxPeers = 128;

    private const uint HeartbeatsPerReview = 33;

    // In a pair, heartbeats are sent by unicast, except that one in this many is sent by multicast.
    private const uint HeartbeatsPerMulticast = 16;

    // A peer that returns after a longer silence may have missed too many adverts, so the local Masters advertise immediately. In
    // microseconds.
    private const long AdvertRequestThreshold = 500_000;

    // Heartbeats carry kernel timestamps, so they can be read in batches, just in time to detect a missing peer. The delay is still
    // bounded, because a heartbeat may also request adverts.
    private static readonly long MaxReadInterval = Ticks.PerSecond / 40;

    // Longer than the slowest usual advert interval.
    private static readonly long RivalTimeout = Ticks.PerSecond * 3 / 2;

    private static readonly long Interval = PeerFailureDetector.HeartbeatInterval * Ticks.PerMicrosecond;

    private readonly ulong _cluster = HashClusterName(environment.Cluster);
    private readonly ulong[] _traits = [.. environment.Traits.Select(HashClusterName)];
    private readonly ulong _incarnation = environment.Incarnation;
    private readonly byte[] _received = new byte[Heartbeat.MaxFrameLength];
    private readonly ExternalMasterMonitor _externalMasters = new(vips, notifier);
    private uint _sequence;
    private long _nextHeartbeat = TimerTable.Never;
    private long _resumedAt;        // when the last pause of this thread ended, in microseconds

    /// <summary>Publishes peer liveness changes.</summary>
    public PeerEvents Events { get; } = new(notifier, environment.NodeEnded);

    /// <summary>Called when a peer's heartbeats have a gap, in which it may have taken a VIP.</summary>
    public Action HeartbeatsLost { get; init; } = () => { };

    public HostProber Prober { get; } = new();

    /// <summary>When the next poll is due; <see cref="TimerTable.Never"/> if no VIP is open.</summary>
    public long Next { get; private set; } = TimerTable.Never;

    /// <summary>The ID that represents the cluster name in heartbeats.</summary>
    public static ulong HashClusterName(string cluster) =>
        BinaryPrimitives.ReadUInt64BigEndian(SHA256.HashData(Encoding.UTF8.GetBytes(cluster)));

    /// <summary>Starts the heartbeats when a VIP is opened.</summary>
    public void StartHeartbeats()
    {
        if (_nextHeartbeat == TimerTable.Never)
            Next = _nextHeartbeat = vips.Now;
    }

    /// <summary>Sends and reads heartbeats and checks for missing peers, if due.</summary>
    public void Poll()
    {
        var now = vips.Now;
        if (now < Next)
            return;
        if (vips.Count == 0)
        {
            Next = _nextHeartbeat = TimerTable.Never;
            return;
        }

        var isHeartbeatDue = now >= _nextHeartbeat;
        if (isHeartbeatDue)
        {
            stalls.RecordLateness(now - _nextHeartbeat, now);
            if (now - _nextHeartbeat > Interval / 2)
                _resumedAt = now / Ticks.PerMicrosecond;
            _nextHeartbeat = Math.Max(_nextHeartbeat + Interval, now + Interval / 2);
            _sequence++;
        }

        Next = _nextHeartbeat;
        foreach (var link in vips.Links)
        {
            if (link.Heartbeats is null || !link.IsUp)
            {
                ClearPeers(link);
                continue;
            }

            if (isHeartbeatDue)
                SendHeartbeat(link);
            if (link.ReadBy <= _nextHeartbeat)
            {
                ReceiveFrames(link, now);
                link.ReadBy = now + MaxReadInterval;
            }

            foreach (var peer in link.Peers)
            {
                if (peer.State.Due <= now / Ticks.PerMicrosecond)
                    Step(link, peer, new PeerEvent(PeerEventKind.Due, now / Ticks.PerMicrosecond));
                if (peer.State.Due == long.MaxValue)
                    continue;
                link.ReadBy = Math.Min(link.ReadBy, peer.State.Due * Ticks.PerMicrosecond);
                Next = Math.Min(Next, link.ReadBy);

                // If a peer's timeout is due before this node's next heartbeat, send the heartbeat early, at that time. One wake-up then
                // serves both purposes. The nodes soon send in alternation, and no node needs an extra wake-up to check a timeout.
                if (peer.State.Phase == PeerPhase.Alive)
                    _nextHeartbeat = Math.Min(_nextHeartbeat, peer.State.Due * Ticks.PerMicrosecond);
            }
        }

        if (isHeartbeatDue && _sequence % HeartbeatsPerReview == 0)
            _externalMasters.Poll();
    }

    /// <summary>Handles closed connections to a node's process.</summary>
    /// <param name="address">One of that node's own addresses.</param>
    public void OnConnectionsClosed(WireAddress address)
    {
        var now = vips.Now / Ticks.PerMicrosecond;
        var node = FindPeerIncarnation(address);
        foreach (var link in vips.Links)
        {
            foreach (var peer in link.Peers)
            {
                if (peer.Incarnation != node)
                    continue;
                Step(link, peer, new PeerEvent(PeerEventKind.Closed, now));
                if (peer.State.Due == long.MaxValue)
                    continue;
                link.ReadBy = Math.Min(link.ReadBy, peer.State.Due * Ticks.PerMicrosecond);
                Next = Math.Min(Next, link.ReadBy);
            }
        }
    }

    /// <returns>Null if no peer has the address.</returns>
    private ulong? FindPeerIncarnation(WireAddress address)
    {
        foreach (var link in vips.Links)
        {
            foreach (var peer in link.Peers)
            {
                if (peer.HasAddress(address))
                    return peer.Incarnation;
            }
        }

        return null;
    }

    private void SendHeartbeat(EngineLink link)
    {
        if (link.HeartbeatFrameLength == 0)
            link.HeartbeatFrameLength = Heartbeat.Write(link.HeartbeatFrame, link.Mac, _cluster, _incarnation, link.OwnAddresses);
        Heartbeat.Update(link.HeartbeatFrame, _sequence, vips.AdvertRequestId, DestinationFor(link));

        // List the silent peers in the heartbeat. A node that can send but not receive cannot report the fault over its cluster
        // connections, because TCP needs both directions.
        var length = AppendSilentPeers(link, link.Peers, link.HeartbeatFrameLength);
        length = AppendSilentPeers(link, link.FormerPeers, length);
        length = Heartbeat.AppendTraits(link.HeartbeatFrame, length, _traits);
        foreach (var peer in link.Peers)
        {
            if (peer.State is { Phase: not (PeerPhase.Dead or PeerPhase.Gone), IsStalled: false } && !peer.IsSilent(link.ReadAt))
                length = Heartbeat.AppendHeardPeer(link.HeartbeatFrame, length, peer.Mac);
        }

        if (vips.Offers.Count > 0)
            length = Heartbeat.AppendOffers(link.HeartbeatFrame, length, vips.FindOffers(link));
        link.Heartbeats!.Send(link.HeartbeatFrame.AsSpan(0, length));
    }

    /// <returns>The new length of the frame.</returns>
    private static int AppendSilentPeers(EngineLink link, List<Peer> peers, int length)
    {
        foreach (var peer in peers)
        {
            if (peer.IsSilent(link.ReadAt))
                length = Heartbeat.AppendSilentPeer(link.HeartbeatFrame, length, peer.Incarnation);
        }

        return length;
    }

    /// <summary>
    /// Uses unicast in a pair, so that switches do not flood the heartbeats. Occasionally uses multicast to reach new nodes.
    /// </summary>
    private MacAddress DestinationFor(EngineLink link)
    {
        var mayUnicast = vips.ExpectedPeers <= 1 && _sequence % HeartbeatsPerMulticast != 0;
        return mayUnicast && link.Peers is [{ State.Phase: PeerPhase.Alive } only] ? only.Mac : Heartbeat.Group;
    }

    private void ReceiveFrames(EngineLink link, long now)
    {
        // Every queued frame arrived after the last read. That bounds its age even if its wall-clock timestamp is wrong.
        var start = vips.Now / Ticks.PerMicrosecond;
        var oldest = start - link.ReadAt;
        link.ReadAt = start;
        for (var length = link.Heartbeats!.ReceiveHeartbeat(_received, out var age);
            length > 0;
            length = link.Heartbeats.ReceiveHeartbeat(_received, out age))
        {
            if (Heartbeat.TryRead(_received.AsSpan(0, length), out var heartbeat))
            {
                OnHeartbeat(
                    link, heartbeat, MacAddress.Read(_received.AsSpan(MacAddress.Size)), start - (age > 0 && age <= oldest ? age : 0));
            }
        }

        while (Prober.TryReceive(link, now, out var sender))
        {
            // After an outage, two owners must meet before either of them announces the VIP.
            if (link.Isolation.IsSuspected || link.Isolation.UnansweredRounds > 1)
                RequestAdverts(link);

            // A stopped peer may be cut off together with this node, so its kernel does not outweigh a silent gateway.
            if (link.Isolation.Neighbours is not [{ IsGateway: true } gateway, ..] || gateway.Address == sender || !link.IsPeer(sender))
                link.Isolation.OnReply(now);
            foreach (var router in link.Gateways)
            {
                if (router.Address == sender)
                    link.Uplink.OnReply(now);
            }

            OnProbeReply(link, sender, start);
        }
    }

    private void OnHeartbeat(EngineLink link, in Heartbeat heartbeat, MacAddress mac, long at)
    {
        if (heartbeat.Cluster != _cluster || heartbeat.Incarnation == _incarnation || heartbeat.Count == 0)
            return;
        link.HeardAt = Math.Max(link.HeardAt, at * Ticks.PerMicrosecond);
        foreach (var peer in link.Peers)
        {
            if (peer.Incarnation != heartbeat.Incarnation || peer.Mac != mac)
                continue;
            var missedThisNode = peer.MissesThisNode;
            peer.MissesThisNode = heartbeat.ReportsSilent(_incarnation);
            peer.HearsThisNode = heartbeat.ReportsHeard(link.Mac);
            var hearsOthers = peer.UpdateHears(heartbeat, link.Mac);
            var offered = peer.Offers;
            peer.Offers = heartbeat.ReadOffers();
            if (unchecked((int)(heartbeat.Sequence - peer.State.Sequence)) > 1)
                HeartbeatsLost();
            DetectFalseTakeover(link, peer, heartbeat, at);
            peer.CountGap(heartbeat.Sequence, at);
            Step(link, peer, new PeerEvent(PeerEventKind.Heartbeat, at, heartbeat.Sequence));
            if (missedThisNode && !peer.MissesThisNode)
                Events.PublishHearsAgain(peer);
            else if (hearsOthers || offered != peer.Offers || missedThisNode != peer.MissesThisNode)
                Events.Publish(peer);
            var hasMoved = !peer.HasSameAddresses(heartbeat);
            if (hasMoved)
                peer.UpdateAddresses(heartbeat);
            if (peer.AdvertRequestId != heartbeat.AdvertRequestId || missedThisNode != peer.MissesThisNode)
                RequestAdverts(link);
            peer.AdvertRequestId = heartbeat.AdvertRequestId;
            if (hasMoved)
                RemoveReplacedPeer(link, peer);
            return;
        }

        if (!heartbeat.HasOnlyOtherTraits(_traits))
            AddPeer(link, new Peer(heartbeat, mac, at) { Interface = link.Name });
    }

    /// <summary>A peer that requests adverts had left the election, as after a lost link. Its VIPs then did need another owner.</summary>
    private void DetectFalseTakeover(EngineLink link, Peer peer, in Heartbeat heartbeat, long at)
    {
        var isPause = at - peer.State.LastHeartbeatAt < TakeoverPolicy.MaxPause.TotalMicroseconds;
        if (peer.HasDiedAsOwner && isPause && peer.AdvertRequestId == heartbeat.AdvertRequestId)
            link.CautiousUntil = vips.Now + Ticks.From(TakeoverPolicy.FalseTakeoverRetention);
        peer.HasDiedAsOwner = false;
    }

    private void AddPeer(EngineLink link, Peer added)
    {
        RemoveReplacedPeer(link, added);
        if (link.Peers.Count == MaxPeers)
            link.Peers.RemoveAll(static peer => peer.State.Phase is PeerPhase.Dead or PeerPhase.Gone);
        if (link.Peers.Count == MaxPeers)
            return;
        // The isolation would otherwise seem to end until the next poll, and a briefly raised priority ends the wait of a standby.
        added.IsLinkIsolated = link.Isolation.IsIsolated;
        link.Peers.Add(added);
        Events.Publish(added);
        RequestAdverts(link);
    }

    /// <summary>Removes the old entry of a node that has restarted or changed its NIC.</summary>
    private static void RemoveReplacedPeer(EngineLink link, Peer peer)
    {
        link.Peers.RemoveAll(other => other != peer && other.Addresses[0] == peer.Addresses[0]);
        link.FormerPeers.RemoveAll(other => other.Mac == peer.Mac || other.Addresses[0] == peer.Addresses[0]);
    }

    /// <summary>Clears the peers of a link that is down, because their liveness is unknown.</summary>
    private void ClearPeers(EngineLink link)
    {
        if (link.FormerPeers.Count < MaxPeers)
            link.FormerPeers.AddRange(link.Peers);

        foreach (var peer in link.Peers)
        {
            (peer.State, peer.IsLinkIsolated) = (peer.State with { Phase = PeerPhase.Unproven }, false);
            peer.IsHeardUnproven = false;
            Events.Publish(peer);
        }

        link.Peers.Clear();
    }

    private void OnProbeReply(EngineLink link, WireAddress sender, long at)
    {
        foreach (var peer in link.Peers)
        {
            if (peer.Addresses[0] != sender)
                continue;
            if (peer.State.Phase == PeerPhase.Probing)
                peer.CountReply(at, link.Peers.Count);
            Step(link, peer, new PeerEvent(PeerEventKind.ProbeReply, at));
        }
    }

    private void Step(EngineLink link, Peer peer, in PeerEvent e)
    {
        var before = peer.State with { FailoverTime = link.FailoverTime };
        peer.State = PeerFailureDetector.Step(before, e, out var effect);
        switch (effect)
        {
            case PeerEffect.Probe when !TrySpendProbe(link, peer, e.At):
                peer.State = before with { Due = e.At + (ArpBudget.RetryDelay / Ticks.PerMicrosecond) };
                break;
            case PeerEffect.Probe:
                // If only one of the two nodes has IPv4, the peer stays Unproven and only missing adverts reveal its failure.
                _ = Prober.TrySend(link, peer.Mac, peer.Addresses[0]);
                break;
            case PeerEffect.DeclareDead:
                SuspectRival(link);
                NotifyBackups(link, peer, RedundancyEvent.From(RedundancyEventKind.MasterDead));
                break;
            case PeerEffect.End:
                NotifyBackups(link, peer, RedundancyEvent.From(RedundancyEventKind.MasterEnded));
                break;
            case PeerEffect.MarkAlive:
                NotifyBackups(link, peer, RedundancyEvent.From(RedundancyEventKind.MasterResumed));
                if (before.Phase == PeerPhase.Dead || e.At - before.LastHeartbeatAt > AdvertRequestThreshold)
                    RequestAdverts(link);
                break;
        }

        var hasReturnedWithoutHeartbeats = before.Phase == PeerPhase.Dead && peer.State.Phase == PeerPhase.Stalled;
        if (hasReturnedWithoutHeartbeats
            || (effect is PeerEffect.DeclareDead or PeerEffect.MarkStalled or PeerEffect.End && MayHaveDrawnClients(link, peer)))
        {
            peer.OnLostAsRival(e.At);
        }

        if (peer.State.Phase == PeerPhase.Unproven && peer.IsHeardUnproven == peer.IsSilent(e.At))
        {
            peer.IsHeardUnproven = !peer.IsHeardUnproven;
            Events.Publish(peer);
        }

        if (effect is not (PeerEffect.None or PeerEffect.Probe)
            || (before.Phase == PeerPhase.Unproven && peer.State.Phase != PeerPhase.Unproven))
        {
            Events.Publish(peer);
        }

        if (notifier.IsTracing && effect is not (PeerEffect.None or PeerEffect.Probe))
        {
            notifier.Log(RedundancyLog.Decision, $"node {peer.Addresses[0]} on {link.Name}: {before.Phase} to {peer.State.Phase}, silent "
                + $"for {(e.At - before.LastHeartbeatAt) / 1000} ms, timeout {PeerFailureDetector.SuspectTimeout(peer.State) / 1000} ms");
        }
    }

    private static bool TrySpendProbe(EngineLink link, Peer peer, long at) =>
        (peer.State.HasClosed || peer.MayBeProbed(at, link.Peers.Count))
        && HostProber.TrySpend(link, peer.State.Phase == PeerPhase.Dead ? ArpUse.Repetition : ArpUse.PeerProbe);

    /// <summary>A peer that seems dead may only be cut off from this node, and then takes this node's VIPs early.</summary>
    private void SuspectRival(EngineLink link)
    {
        for (var slot = 0; slot < vips.BySlot.Count; slot++)
        {
            if (vips.BySlot[slot] is { State.State: VipState.Master } machine && machine.Link == link
                && !vips.DecideTakeover(machine).IsHarmful())
            {
                machine.RivalSuspectedAt = vips.Now;
            }
        }
    }

    /// <summary>Whether a lost peer has just advertised a VIP that this node owns, or could have done so during a pause.</summary>
    private bool MayHaveDrawnClients(EngineLink link, Peer peer)
    {
        for (var slot = 0; slot < vips.BySlot.Count; slot++)
        {
            if (vips.BySlot[slot] is { State.State: VipState.Master } machine
                && machine.Link == link
                && machine.LastAdvertAt > Math.Max(machine.Since, vips.Now - RivalTimeout)
                && peer.HasAddress(machine.LastAdvertSource))
            {
                return true;
            }
        }

        return peer.State.LastHeartbeatAt < _resumedAt;
    }

    /// <summary>Sends an event to the state machines of the VIPs that the peer owns.</summary>
    private void NotifyBackups(EngineLink link, Peer peer, in RedundancyEvent e)
    {
        stepper.CausedAt = vips.Now;
        for (var slot = 0; slot < vips.BySlot.Count; slot++)
        {
            if (vips.BySlot[slot] is not { State.State: VipState.Backup } machine
                || machine.Link != link
                || !IsSoleOwner(link, peer, machine.State.Master))
            {
                continue;
            }

            peer.HasDiedAsOwner |= e.Kind == RedundancyEventKind.MasterDead;
            if (e.Kind == RedundancyEventKind.MasterDead && !vips.DecideTakeover(machine).IsEarly())
                continue;

            machine.LastAdvertAt = Math.Max(machine.LastAdvertAt, peer.State.LastHeartbeatAt * Ticks.PerMicrosecond);
            stepper.Step(machine, e);
        }
    }

    /// <summary>Makes the local Masters advertise ahead of schedule, because a peer needs to learn the owners.</summary>
    public void RequestAdverts(EngineLink link)
    {
        for (var slot = 0; slot < vips.BySlot.Count; slot++)
        {
            if (vips.BySlot[slot] is { State.State: VipState.Master } machine && machine.Link == link)
                stepper.Step(machine, RedundancyEvent.From(RedundancyEventKind.AdvertRequested));
        }
    }

    /// <summary>
    /// Whether the address belongs to this peer and no other live peer lists it. If two peers list an address, the death of one must not
    /// trigger a takeover from the other.
    /// </summary>
    private static bool IsSoleOwner(EngineLink link, Peer peer, WireAddress address)
    {
        if (!peer.HasAddress(address))
            return false;
        foreach (var other in link.Peers)
        {
            if (other != peer && other.State.Phase != PeerPhase.Dead && other.HasAddress(address))
                return false;
        }

        return true;
    }
}
