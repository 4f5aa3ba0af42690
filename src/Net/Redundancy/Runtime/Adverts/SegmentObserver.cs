using System.Collections.Immutable;
using HaActors.Net.Model.Vips;
using HaActors.Net.Redundancy.Runtime.Addresses;
using HaActors.Net.Redundancy.Runtime.Heartbeats;
using HaActors.Net.Redundancy.Runtime.Timing;
using HaActors.Net.Status;
using HaActors.Net.Wire;

namespace HaActors.Net.Redundancy.Runtime.Adverts;

/// <summary>
/// Samples owners, address conflicts and heartbeats ten times a second, and passes changes to a <see cref="SegmentMonitor"/>. Runs on the
/// redundancy thread and does not allocate there: it fills one buffer while the notifier thread converts the other.
/// </summary>
internal sealed class SegmentObserver
{
    // A conflict is reported once this many samples have seen a new competing advert. A planned move or a probe causes only one advert,
    // whereas a second Master keeps sending them.
    private const int MinConflictSamples = 4;

    private static readonly long SampleInterval = Ticks.PerSecond / 10;

    // A conflict ends after this time without a competing advert. It is longer than two advertisement intervals of VRRP version 2 and CARP.
    private static readonly long ConflictTimeout = Ticks.PerSecond * 5 / 2;

    private readonly VipTable _vips;
    private readonly Notifier _notifier;
    private readonly SegmentMonitor _monitor;
    private readonly Action _publish;
    private readonly Action _publishEmpty;
    private readonly Action _reportContest;
    private List<SampleEntry> _sample = [];
    private List<SampleEntry> _published = [];
    private volatile bool _isPublishing;
    private bool _isIdle = true;
    private long _nextSample;
    private long _nextContestReport;

    public SegmentObserver(VipTable vips, Notifier notifier, SegmentMonitor monitor)
    {
        (_vips, _notifier) = (vips, notifier);
        _monitor = monitor;
        _reportContest = monitor.ReportContest;
        _publishEmpty = () => monitor.Publish(SegmentSnapshot.Empty);
        _publish = () =>
        {
            var view = BuildSnapshot(_published);
            _isPublishing = false;
            monitor.Publish(view);
        };
    }

    private enum SampleEntryKind
    {
        OwnAddress,
        UnlinkedAddress,
        IsolatedLink,
        Peer,
        Owner,
        ConflictingHost,
        ConflictingAdvert,
        IdClash,
        IdTaken,
        AddressTaken,
        LacksV6Route,
        Misdirected,
        Unconfirmed,
    }

    /// <summary>Takes a sample if one is due. Heartbeats wake the thread often enough as long as a VIP is open.</summary>
    public void Poll(long now)
    {
        _monitor.OnPolled(isIdle: _vips.Count == 0);
        if (_vips.Count == 0)
        {
            if (!_isIdle)
                _notifier.Post(_publishEmpty);
            _isIdle = true;
            return;
        }

        if (now < _nextSample || _isPublishing)
            return;

        _nextSample = now + SampleInterval;
        _sample.Clear();
        SampleLinks(now / Ticks.PerMicrosecond);
        SampleVips(now);
        if (!_isIdle && !HasChanged())
            return;

        (_sample, _published) = (_published, _sample);
        (_isIdle, _isPublishing) = (false, true);
        _notifier.Post(_publish);
    }

    /// <summary>Raises <see cref="SegmentMonitor.Contested"/>, at most once per sample interval.</summary>
    public void ReportContest()
    {
        if (_vips.Now < _nextContestReport)
            return;
        _nextContestReport = _vips.Now + SampleInterval;
        _notifier.Post(_reportContest);
    }

    private static SegmentSnapshot BuildSnapshot(List<SampleEntry> facts) => new(
        [.. facts.Where(fact => fact.Kind == SampleEntryKind.OwnAddress).Select(fact => $"{fact.Address}")],
        [
            .. facts.Where(fact => fact.Kind == SampleEntryKind.Peer)
                .Select(fact => new HeartbeatPeer([.. fact.Addresses!.Select(each => $"{each}")], fact.Reception)
                {
                    IsUnproven = fact.IsUnproven,
                    IsTwoWay = fact.IsTwoWay,
                }),
        ],
        facts.Where(fact => fact.Kind == SampleEntryKind.Owner)
            .ToImmutableDictionary(fact => fact.Vip, fact => new ObservedOwner($"{fact.Address}") { IsUnproven = fact.IsUnproven }),
        facts.Where(fact => fact.Kind == SampleEntryKind.ConflictingHost)
            .ToImmutableDictionary(fact => fact.Vip, fact => fact.Address.IsNone ? $"{fact.Mac}" : $"{fact.Address}"))
    {
        UnlinkedAddresses = [.. facts.Where(fact => fact.Kind == SampleEntryKind.UnlinkedAddress).Select(fact => $"{fact.Address}")],
        Takeovers = facts.Where(fact => fact.Kind == SampleEntryKind.Owner).ToImmutableDictionary(fact => fact.Vip, fact => fact.Takeover),
        IdClashes = facts.Where(fact => fact.Kind == SampleEntryKind.IdClash)
            .ToImmutableDictionary(fact => fact.Vip, fact => $"{fact.Address}"),
        TakenIds = [.. facts.Where(fact => fact.Kind == SampleEntryKind.IdTaken).Select(fact => fact.Vip)],
        TakenAddresses = facts.Where(fact => fact.Kind == SampleEntryKind.AddressTaken)
            .ToImmutableDictionary(fact => fact.Vip, fact => ($"{fact.Address}", $"{fact.Mac}")),
        WithoutV6Route = facts.Where(fact => fact.Kind == SampleEntryKind.LacksV6Route)
            .ToImmutableDictionary(fact => fact.Vip, fact => (fact.Interface!, fact.IsOwned)),
        RivalAdverts =
            facts.Where(fact => fact.Kind == SampleEntryKind.ConflictingAdvert).ToImmutableDictionary(fact => fact.Vip, fact => fact.At),
        Misdirected = [.. facts.Where(fact => fact.Kind == SampleEntryKind.Misdirected).Select(fact => fact.Vip)],
        Unconfirmed = [.. facts.Where(fact => fact.Kind == SampleEntryKind.Unconfirmed).Select(fact => fact.Vip)],
        IsolatedInterfaces = [.. facts.Where(fact => fact.Kind == SampleEntryKind.IsolatedLink).Select(fact => fact.Interface!)],
    };

    private void SampleLinks(long nowMicroseconds)
    {
        foreach (var link in _vips.Links)
        {
            var own = link.SelectSource(v6: link.SelectSource(v6: false).IsNone);
            if (link.Heartbeats is not null && !own.IsNone)
                _sample.Add(new SampleEntry(link.IsUp ? SampleEntryKind.OwnAddress : SampleEntryKind.UnlinkedAddress, "", own));
            // A lost carrier empties the neighbour table, so a node without a gateway has no host to probe.
            var isBlocked = link.FormerPeers.Count + link.Peers.Count > 0 && LinkOutageMonitor.IsClosed(link, _vips.Now);
            if (link.IsUp && (link.Isolation.LacksReplies || isBlocked))
                _sample.Add(new SampleEntry(SampleEntryKind.IsolatedLink, "", default) { Interface = link.Name });

            foreach (var peer in link.FormerPeers)
            {
                if (link.IsUp && peer.IsSilent(nowMicroseconds))
                    SamplePeer(peer, HeartbeatReception.Silent);
            }

            foreach (var peer in link.Peers)
            {
                var reception = peer.IsSilent(nowMicroseconds) ? HeartbeatReception.Silent
                    : peer.MissesThisNode ? HeartbeatReception.OneWay
                    : peer.IsLossy(nowMicroseconds) ? HeartbeatReception.Lossy
                    : HeartbeatReception.Good;
                SamplePeer(peer, reception);
            }
        }
    }

    private void SamplePeer(Peer peer, HeartbeatReception reception) =>
        _sample.Add(new SampleEntry(SampleEntryKind.Peer, "", default, Addresses: peer.Addresses, Reception: reception)
        {
            IsUnproven = peer.State.Phase == PeerPhase.Unproven,
            IsTwoWay = peer.HearsThisNode && reception != HeartbeatReception.Silent,
        });

    private void SampleVips(long now)
    {
        for (var slot = 0; slot < _vips.BySlot.Count; slot++)
        {
            if (_vips.BySlot[slot] is not { } machine)
                continue;

            SampleClashes(machine, now);
            if (machine.LacksV6Route && machine.Link.IsUp)
                SampleMissingRoute(machine);
            if (machine.State.State == VipState.Backup && !machine.State.Master.IsNone)
                SampleOwner(machine);
            else if (machine.State.State == VipState.Master)
                SampleConflict(machine, now);
            if (machine is { State.State: VipState.Master, Vip.ProbesGateway: true, Gateway.IsMisdirected: true })
                _sample.Add(new SampleEntry(SampleEntryKind.Misdirected, machine.Vip.Name, default));
            if (IsUnconfirmed(machine) || GatewayObserver.MaySendToPeer(machine))
                _sample.Add(new SampleEntry(SampleEntryKind.Unconfirmed, machine.Vip.Name, default));
        }
    }

    private void SampleClashes(VipMachine machine, long now)
    {
        var name = machine.Vip.Name;
        var isIdTaken = NewVipGuard.IsIdTaken(machine);
        if (isIdTaken || now < machine.IdClash.Until)
            _sample.Add(new SampleEntry(SampleEntryKind.IdClash, name, machine.IdClash.Router));
        if (isIdTaken)
            _sample.Add(new SampleEntry(SampleEntryKind.IdTaken, name, default));
        if (NewVipGuard.IsAddressTaken(machine, now))
            _sample.Add(new SampleEntry(SampleEntryKind.AddressTaken, name, machine.Holder.Claim.Address, machine.Holder.Claim.Mac));
    }

    private void SampleMissingRoute(VipMachine machine) => _sample.Add(new(SampleEntryKind.LacksV6Route, machine.Vip.Name, default)
    {
        Interface = machine.Link.Name,
        IsOwned = machine.State.State == VipState.Master,
    });

    private void SampleOwner(VipMachine machine)
    {
        var owner = machine.State.Master;
        var hasReturned = false;
        foreach (var peer in machine.Link.Peers)
            hasReturned |= peer.HeardSince > machine.LastAdvertAt / Ticks.PerMicrosecond && peer.HasAddress(owner);
        _sample.Add(new(SampleEntryKind.Owner, machine.Vip.Name, owner, Takeover: _vips.DecideTakeover(machine))
        {
            IsUnproven = hasReturned,
        });
    }

    // Without peers, only the gateway shows that the link works. A Backup counts too, because it may take over before the next sample.
    private static bool IsUnconfirmed(VipMachine machine)
    {
        if (machine.Link.Heartbeats is null || machine.Link.Peers.Exists(static peer => peer.State.Phase != PeerPhase.Unproven))
            return false;

        var roundsLeft = machine.State.ProbesLeft;
        var isUnprobed = roundsLeft > 0 && (roundsLeft == machine.Parameters.Garp.Verify || machine.Probes is []);
        var awaitsGateway = machine.Probes is [{ Neighbour.IsGateway: true }, ..] && (machine.Unanswered & 1) != 0;
        return machine.State.State != VipState.Master || isUnprobed || awaitsGateway || machine.Link.Isolation.AwaitsAnnouncement;
    }

    private void SampleConflict(VipMachine machine, long now)
    {
        if (machine.Vip.Provider is not null && machine.LastAdvertAt > machine.Since)
            _sample.Add(new SampleEntry(SampleEntryKind.ConflictingAdvert, machine.Vip.Name, default) { At = machine.LastAdvertAt });

        var contest = machine.Contest;
        if (contest.LastAdvertAt < machine.Since || now - contest.LastAdvertAt > ConflictTimeout)
            contest = default;
        if (machine.LastAdvertAt > machine.Since && machine.LastAdvertAt > machine.Contest.LastAdvertAt)
        {
            var samples = Math.Min(contest.Samples + 1, MinConflictSamples);
            contest = new CompetingMaster(machine.LastAdvertSource, machine.LastAdvertAt, samples);
            machine.Contest = contest;
            ReportContest();
        }

        if (contest.Samples == MinConflictSamples)
        {
            _sample.Add(new SampleEntry(SampleEntryKind.ConflictingHost, machine.Vip.Name, contest.Source));
        }
        else if (machine.ClaimedAt > machine.Since && now - machine.ClaimedAt < AddressConflictDetector.ClaimTimeout)
        {
            _sample.Add(
                new SampleEntry(
                    SampleEntryKind.ConflictingHost, machine.Vip.Name, FindPeerAddress(machine.Link, machine.Conflict.Mac),
                    machine.Conflict.Mac));
        }
    }

    private static WireAddress FindPeerAddress(EngineLink link, MacAddress mac)
    {
        foreach (var peer in link.Peers)
        {
            if (peer.Mac == mac)
                return peer.Addresses[0];
        }

        return default;
    }

    private bool HasChanged()
    {
        for (var i = 0; i < _sample.Count && i < _published.Count; i++)
        {
            if (_sample[i] != _published[i])
                return true;
        }

        return _sample.Count != _published.Count;
    }

    /// <summary>A series of competing adverts that this node has received as Master.</summary>
    /// <param name="LastAdvertAt">The time of the last advert, in ticks.</param>
    /// <param name="Samples">The number of samples that saw a new advert.</param>
    public readonly record struct CompetingMaster(WireAddress Source, long LastAdvertAt, int Samples);

    // One observation in a sample. A peer's array of addresses is replaced, never modified, so the notifier thread may read it.
    private readonly record struct SampleEntry(
        SampleEntryKind Kind,
        string Vip,
        WireAddress Address,
        MacAddress Mac = default,
        WireAddress[]? Addresses = null,
        HeartbeatReception Reception = default,
        TakeoverReason Takeover = default)
    {
        public long At { get; init; }

        public bool IsUnproven { get; init; }

        public bool IsTwoWay { get; init; }

        public bool IsOwned { get; init; }

        public string? Interface { get; init; }
    }
}
