using System.Buffers.Binary;
using System.Collections.Immutable;
using System.Net;
using System.Security.Cryptography;
using System.Text;
using HaActors.Net.Wire;

namespace HaActors.Net.Redundancy.Runtime;

/// <summary>
/// Beats for this node on each interface, listens for the beats of the others, and takes what <see cref="PeerRules"/> makes of their silence to the
/// machines of the VIPs that they own. Belongs to the redundancy thread.
/// </summary>
/// <param name="cluster">Name of the cluster; nodes of others are strangers.</param>
/// <param name="ended">See <see cref="RedundancyOptions.NodeEnded"/>.</param>
internal sealed class PeerWatch(VipTable vips, VipStepper stepper, StallMeter stalls, Notifier notifier, string cluster, Action<ImmutableArray<IPAddress>> ended)
{
    // More are strangers that make names up.
    private const int MostPeers = 128;

    private const uint BeatsPerJudgement = 33;

    // With one other node: one of so many goes to all.
    private const uint BeatsPerCallToAll = 16;

    // Microseconds. Who was silent for longer may have missed more adverts than it can do without.
    private const long MostMissed = 500_000;

    // Beats are read in time to judge who is missing, not each as it comes: the kernel says when it came. Somebody may also call the roll.
    private static readonly long LongestUnread = Ticks.PerSecond / 40;

    // Late answers are of use, too.
    private static readonly long AnswerMemory = Ticks.PerSecond;

    private static readonly long Interval = PeerRules.BeatInterval * Ticks.PerMicrosecond;

    private readonly ulong _cluster = IdOf(cluster);
    private readonly ulong _incarnation = BinaryPrimitives.ReadUInt64BigEndian(RandomNumberGenerator.GetBytes(sizeof(ulong)));
    private readonly byte[] _question = new byte[ArpFrame.FrameSize];
    private readonly byte[] _received = new byte[Beat.LongestFrame];
    private readonly ForeignWatch _foreign = new(vips, notifier);
    private uint _sequence;
    private long _nextBeat = TimerTable.Never;

    /// <summary>Who hears of the life of other nodes.</summary>
    public PeerNews News { get; } = new(notifier, ended);

    /// <summary>How often adverts are to come.</summary>
    public Calm Calm { get; } = new(vips, stepper);

    /// <summary>When there is something to do; <see cref="TimerTable.Never"/>: no VIP is open.</summary>
    public long Next { get; private set; } = TimerTable.Never;

    /// <summary>What the beats of a cluster's nodes carry for its name.</summary>
    public static ulong IdOf(string cluster) => BinaryPrimitives.ReadUInt64BigEndian(SHA256.HashData(Encoding.UTF8.GetBytes(cluster)));

    /// <summary>A VIP was opened.</summary>
    public void Begin()
    {
        if (_nextBeat == TimerTable.Never)
            Next = _nextBeat = Ticks.Now;
    }

    /// <summary>Sends and reads beats, and looks who is missing, if it is time.</summary>
    public void Pass()
    {
        var now = Ticks.Now;
        if (now < Next)
            return;
        if (vips.Count == 0)
        {
            Next = _nextBeat = TimerTable.Never;
            return;
        }

        var isBeat = now >= _nextBeat;
        if (isBeat)
        {
            stalls.Measure(now - _nextBeat, now);
            _nextBeat = Math.Max(_nextBeat + Interval, now + Interval / 2);
            _sequence++;
        }

        Next = _nextBeat;
        foreach (var link in vips.Links)
        {
            if (link.Beats is null || !link.IsUp)
            {
                Forget(link);
                continue;
            }

            if (isBeat)
                SendBeat(link);
            if (link.ReadBy <= _nextBeat)
            {
                Read(link, now);
                link.ReadBy = now + LongestUnread;
            }

            foreach (var peer in link.Peers)
            {
                if (peer.State.Due <= now / Ticks.PerMicrosecond)
                    Step(link, peer, new PeerEvent(PeerEventKind.Due, now / Ticks.PerMicrosecond));
                if (peer.State.Due == long.MaxValue)
                    continue;
                link.ReadBy = Math.Min(link.ReadBy, peer.State.Due * Ticks.PerMicrosecond);
                Next = Math.Min(Next, link.ReadBy);

                // Who must look sooner than it would beat, beats then: soon the nodes take turns, and nobody wakes only to look.
                if (peer.State.Phase == PeerPhase.Beating)
                    _nextBeat = Math.Min(_nextBeat, peer.State.Due * Ticks.PerMicrosecond);
            }
        }

        if (!isBeat || _sequence % BeatsPerJudgement != 0)
            return;
        Calm.Judge(now);
        _foreign.Look();
    }

    /// <summary>Connections of the process of a node have closed.</summary>
    /// <param name="address">One of the node's own.</param>
    public void Close(WireAddress address)
    {
        var now = Ticks.Now / Ticks.PerMicrosecond;
        var node = IncarnationAt(address);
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

    /// <returns>Null: no node that beats has the address.</returns>
    private ulong? IncarnationAt(WireAddress address)
    {
        foreach (var link in vips.Links)
        {
            foreach (var peer in link.Peers)
            {
                if (peer.Has(address))
                    return peer.Incarnation;
            }
        }

        return null;
    }

    private void SendBeat(EngineLink link)
    {
        if (link.OwnBeatLength == 0)
            link.OwnBeatLength = Beat.Write(link.OwnBeat, link.Mac, _cluster, _incarnation, link.OwnAddresses);
        Beat.Renew(link.OwnBeat, _sequence, vips.Calls, ReceiverOn(link));
        link.Beats!.Send(link.OwnBeat.AsSpan(0, link.OwnBeatLength));
    }

    /// <summary>The only other node, so that no switch carries the beats to all its ports; now and then everybody, as there may be others by now.</summary>
    private MacAddress ReceiverOn(EngineLink link) =>
        link.Peers is [{ State.Phase: PeerPhase.Beating } only] && _sequence % BeatsPerCallToAll != 0 ? only.Mac : Beat.Group;

    private void Read(EngineLink link, long now)
    {
        // What waits came since the last look, whatever the clock of day makes of it.
        var start = Ticks.Now / Ticks.PerMicrosecond;
        var oldest = start - link.ReadAt;
        link.ReadAt = start;
        for (var length = link.Beats!.ReceiveBeat(_received, out var age); length > 0; length = link.Beats.ReceiveBeat(_received, out age))
        {
            if (Beat.TryRead(_received.AsSpan(0, length), out var beat))
                Hear(link, beat, MacAddress.Read(_received.AsSpan(MacAddress.Size)), start - (age > 0 && age <= oldest ? age : 0));
        }

        if (now - link.AskedAt > AnswerMemory)
            return;
        while (link.Beats.ReceiveAnswer(_received, out _) > 0)
        {
            if (ArpFrame.TryRead(_received, out var arp) && link.IsOwn(arp.TargetIp))
                TakeAnswer(link, arp.SenderIp, start);
        }
    }

    private void Hear(EngineLink link, in Beat beat, MacAddress mac, long at)
    {
        if (beat.Cluster != _cluster || beat.Incarnation == _incarnation || beat.Count == 0)
            return;
        foreach (var peer in link.Peers)
        {
            if (peer.Incarnation != beat.Incarnation || peer.Mac != mac)
                continue;
            peer.CountGap(beat.Sequence, at);
            Step(link, peer, new PeerEvent(PeerEventKind.Beat, at, beat.Sequence));
            var hasMoved = !peer.IsAt(beat);
            if (hasMoved)
                peer.Take(beat);
            if (peer.Call != beat.Call)
                CallRoll(link);
            peer.Call = beat.Call;
            if (hasMoved)
                MakeWay(link, peer);
            return;
        }

        Add(link, new Peer(beat, mac, at));
    }

    private void Add(EngineLink link, Peer added)
    {
        MakeWay(link, added);
        if (link.Peers.Count == MostPeers)
            link.Peers.RemoveAll(static peer => peer.State.Phase is PeerPhase.Dead or PeerPhase.Gone);
        if (link.Peers.Count == MostPeers)
            return;
        link.Peers.Add(added);
        News.Tell(added);
        CallRoll(link);
    }

    /// <summary>A node that has started anew, or has another network card, takes the place of its former self.</summary>
    private static void MakeWay(EngineLink link, Peer peer) => link.Peers.RemoveAll(other => other != peer && other.Addresses[0] == peer.Addresses[0]);

    /// <summary>Nothing is heard on a link that is down, and nobody's life is known by it.</summary>
    private void Forget(EngineLink link)
    {
        foreach (var peer in link.Peers)
        {
            peer.State = peer.State with { Phase = PeerPhase.Unproven };
            News.Tell(peer);
        }

        link.Peers.Clear();
    }

    private void TakeAnswer(EngineLink link, WireAddress sender, long at)
    {
        foreach (var peer in link.Peers)
        {
            if (peer.Addresses[0] == sender)
                Step(link, peer, new PeerEvent(PeerEventKind.Answer, at));
        }
    }

    private void Step(EngineLink link, Peer peer, in PeerEvent e)
    {
        var before = peer.State;
        peer.State = PeerRules.Step(before, e, out var effect);
        switch (effect)
        {
            case PeerEffect.Ask:
                Ask(link, peer);
                break;
            case PeerEffect.Bury:
                Tell(link, peer, RedundancyEvent.Of(RedundancyEventKind.MasterDead));
                break;
            case PeerEffect.Doubt:
                Tell(link, peer, RedundancyEvent.Stalled(e.At - before.HeardAt));
                break;
            case PeerEffect.End:
                Tell(link, peer, RedundancyEvent.Of(RedundancyEventKind.MasterEnded));
                break;
            case PeerEffect.Welcome:
                Tell(link, peer, RedundancyEvent.Of(RedundancyEventKind.MasterBack));
                if (e.At - before.HeardAt > MostMissed)
                    CallRoll(link);
                break;
        }

        if (effect is not (PeerEffect.None or PeerEffect.Ask) || (before.Phase == PeerPhase.Unproven && peer.State.Phase != PeerPhase.Unproven))
            News.Tell(peer);
        if (notifier.IsTracing && effect is not (PeerEffect.None or PeerEffect.Ask))
            notifier.Trace($"node {peer.Addresses[0]} on {link.Name}: {before.Phase} to {peer.State.Phase}, silent for {(e.At - before.HeardAt) / 1000} ms, patience {PeerRules.Patience(peer.State) / 1000} ms");
    }

    /// <summary>By ARP, which every kernel answers at once, past its packet filter and whatever its programs do.</summary>
    private void Ask(EngineLink link, Peer peer)
    {
        // The kernel's own questions have their answers, too: old ones must not speak for the dead.
        var now = Ticks.Now;
        while (now - link.AskedAt > AnswerMemory && link.Beats!.ReceiveAnswer(_received, out _) > 0)
        {
        }

        link.AskedAt = now;
        var source = link.SourceOf(v6: false);
        if (source.IsV4 && peer.Addresses[0].IsV4)
            link.Beats!.Send(_question.AsSpan(0, ArpFrame.WriteQuestion(_question, link.Mac, source.V4, peer.Mac, peer.Addresses[0].V4)));
    }

    /// <summary>To the machines of the VIPs that a node owns.</summary>
    private void Tell(EngineLink link, Peer peer, in RedundancyEvent e)
    {
        stepper.CausedAt = Ticks.Now;
        for (var slot = 0; slot < vips.BySlot.Count; slot++)
        {
            if (vips.BySlot[slot] is not { State.State: VipState.Backup } machine || machine.Link != link || !IsOnly(link, peer, machine.State.Master))
                continue;
            machine.HeardAt = Math.Max(machine.HeardAt, peer.State.HeardAt * Ticks.PerMicrosecond);
            stepper.Step(machine, e);
        }
    }

    /// <summary>Somebody wants to hear who is Master, sooner than the next adverts would say.</summary>
    private void CallRoll(EngineLink link)
    {
        for (var slot = 0; slot < vips.BySlot.Count; slot++)
        {
            if (vips.BySlot[slot] is { State.State: VipState.Master } machine && machine.Link == link)
                stepper.Step(machine, RedundancyEvent.Of(RedundancyEventKind.RollCall));
        }
    }

    /// <summary>Whether an address is a node's own, and no living one says that it has it: who borrows an address must not take it to the grave.</summary>
    private static bool IsOnly(EngineLink link, Peer peer, WireAddress address)
    {
        if (!peer.Has(address))
            return false;
        foreach (var other in link.Peers)
        {
            if (other != peer && other.State.Phase != PeerPhase.Dead && other.Has(address))
                return false;
        }

        return true;
    }
}
