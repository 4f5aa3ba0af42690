using System.Collections.Immutable;
using HaActors.Actors.Model;
using HaActors.Net.Mailboxes;
using HaActors.Net.Model;

namespace HaActors.Actors.Mailboxes;

/// <summary>What a node knows at one moment.</summary>
/// <param name="Now">Monotonic.</param>
/// <param name="Peers">Null while the node is not a member of a cluster.</param>
/// <param name="Hosts">Empty while the servers are not known.</param>
public sealed record PlacementInput(TimeSpan Now, IReadOnlyList<MailPeer>? Peers, IReadOnlyList<HostObservation> Hosts)
{
    /// <summary>The nodes that an operator has removed for good.</summary>
    public IReadOnlyList<string> Forgotten { get; init; } = [];
}

/// <summary>
/// One node's part in the placement of mail users, without clocks or I/O. Of the nodes that hear each other, the first by name decides, and
/// the others adopt its placements in the order of their versions. Each node gives a placement to its workers, which close the misplaced
/// sessions, and then reports it as enforced. A placement is settled on a node once all nodes have reported that. Until then, the users who
/// have moved since the last settled one wait (<see cref="UserDirectory"/>). Every node has then passed through the later of any two
/// settled placements, so no two nodes can admit a user to different hosts.
/// </summary>
internal sealed class PlacementAgent
{
    /// <summary>How long a starting node waits to join a cluster before it decides alone.</summary>
    public static readonly TimeSpan MaxJoinWait = TimeSpan.FromSeconds(20);

    /// <summary>The time that a mail server gets to end the processes of closed sessions.</summary>
    public static readonly TimeSpan CloseDelay = TimeSpan.FromSeconds(1);

    private readonly string _self;
    private readonly HostClock _clock = new();
    private string _ownDigest = "";
    private string? _digestWithDomain;
    private TimeSpan? _joinDeadline;
    private TimeSpan? _enforcedAt;

    public PlacementAgent(string self, StoredMailboxes stored)
    {
        _self = self;
        Stored = stored;
        if (stored.Rules is not null)
            Library.Add(stored.Rules);
    }

    public RulesLibrary Library { get; } = new();

    public PeerRoll Peers { get; } = new();

    /// <summary>For the peers.</summary>
    public MailboxReport Report { get; private set; } = MailboxReport.Starting;

    /// <summary>For the disk.</summary>
    public StoredMailboxes Stored { get; private set; }

    /// <summary>For the workers. Null until the node knows the cluster's placement, because a stored one may be outdated.</summary>
    public PlacementOrder? Order { get; private set; }

    /// <summary>The rules that the node needs to continue, and a peer that has them; otherwise null.</summary>
    public (string Digest, string Peer)? Missing { get; private set; }

    /// <summary>True if the node offers the hash with the domain only because the cluster has it.</summary>
    public bool InheritsDomain => _digestWithDomain is not null && Stored.Offer?.Digest == _digestWithDomain;

    /// <summary>Takes the rules of the node's own configuration. Call it before the first <see cref="Step"/>.</summary>
    /// <param name="nowUnixMs">Orders the changes that nodes make without hearing each other.</param>
    /// <param name="withDomain">See <see cref="MailboxSettings.RulesWithDomain"/>.</param>
    public void Configure(MailboxRules rules, long nowUnixMs, MailboxRules? withDomain = null)
    {
        _ownDigest = Library.Add(rules);
        _digestWithDomain = withDomain is null ? null : Library.Add(withDomain);
        var offer = Stored.Offer;
        // A node's first rules are no change, so a new node with an old file does not displace the cluster's.
        var stamp = offer?.Stamp ?? 0;
        if (offer is not null && offer.Digest != _ownDigest && offer.Digest != _digestWithDomain)
            stamp = Math.Max(nowUnixMs, Math.Max(offer.Stamp, Stored.Placement?.Rules.Stamp ?? 0) + 1);
        Stored = Stored with { Offer = new RulesOffer(ChooseOwnDigest(), stamp, _self) };
    }

    /// <summary>Records that the workers have applied an order.</summary>
    public void OnApplied(PlacementOrder order, int closed, TimeSpan now)
    {
        Report = Report with { Closed = Report.Closed + closed };
        if (order.Placement == Order?.Placement)
            _enforcedAt ??= closed > 0 ? now + CloseDelay : now;
    }

    /// <summary>Updates the properties. Call it after every event, and at least once a second.</summary>
    public void Step(PlacementInput input)
    {
        Peers.Update(input.Peers ?? [], input.Now);
        _joinDeadline = input.Peers is null ? _joinDeadline ?? input.Now + MaxJoinWait : input.Now;
        if (ChooseOwnDigest() is var digest && digest != Stored.Offer!.Digest)
            Stored = Stored with { Offer = Stored.Offer with { Digest = digest } };
        Report = Report with
        {
            Offer = Stored.Offer,
            Placement = Stored.Placement,
            Hosts = _clock.Update(input.Hosts, input.Now),
            MayIgnoreDomain = !Library.Find(digest)!.HashesDomain,
        };
        Missing = null;
        var leader = Peers.Present.Keys.Append(_self).Min(StringComparer.Ordinal)!;
        ImmutableArray<string> followers = [];
        if (leader != _self)
            Follow(Peers.Present[leader]);
        else if (input.Now >= _joinDeadline && TryLead(input.Forgotten))
            followers = [.. Peers.Present.Keys.Order(StringComparer.Ordinal)];

        var isEnforced = input.Now >= _enforcedAt;
        if (Order is { IsSettled: false } && isEnforced && !Peers.FindBehind(Order.Placement).Any())
            Order = Order with { IsSettled = true };
        Report = Report with
        {
            Placement = Stored.Placement,
            IsServing = Order is not null,
            IsEnforced = isEnforced,
            Followers = followers,
        };
        Library.Retain(_ownDigest, _digestWithDomain, Stored.Placement?.Rules.Digest);
    }

    /// <summary>Returns the placement that other rules would give once all nodes have them; null while there is none.</summary>
    /// <param name="nodes">The addresses of the members, which become the hosts if the rules turn <c>to-nodes</c> on.</param>
    public PlacementOrder? Predict(MailboxSettings next, IEnumerable<string> nodes)
    {
        if (Order?.Placement is not { } last)
            return null;
        var rules = Order.Rules.HashesDomain ? next.RulesWithDomain ?? next.Rules : next.Rules;
        var view = Order.Rules.Hosts.IsEmpty
            ? Report.Hosts
            : [.. nodes.Select(node => new HostView(node, HostHealth.Up, IsDrained: false))];
        var hosts = PlacementRules.ChooseHosts(last, rules, views: rules.Hosts.IsEmpty ? [view] : []);
        return new PlacementOrder(rules, last with { Hosts = hosts }, IsSettled: false);
    }

    // Another hash moves most users, so only an operator may take the domain out of it. Following the others is no change of settings.
    private string ChooseOwnDigest()
    {
        var hasDomain = Stored.Rules is { HashesDomain: true }
            || Peers.Present.Values.Any(peer => peer is { Offer: not null, MayIgnoreDomain: false });
        return hasDomain ? _digestWithDomain ?? _ownDigest : _ownDigest;
    }

    // A leader that has not considered this node may have been cut off, with a placement that it is about to give up.
    private void Follow(MailboxReport leader)
    {
        if (leader.Placement is not { } placement || !leader.Followers.Contains(_self))
            return;
        var isNext = placement == Stored.Placement || placement.Version > (Stored.Placement?.Version ?? 0);
        if (isNext && FindRules(placement.Rules.Digest) is { } rules)
            Adopt(placement, rules);
    }

    private bool TryLead(IEnumerable<string> forgotten)
    {
        List<MailboxReport> reports = [Report, .. Peers.Present.Values];
        var views = reports.Select(report => report.Hosts).Where(hosts => !hosts.IsEmpty).ToList();
        if (views.Count == 0 || reports.Exists(report => report.Offer is null))
            return false;

        var last = PlacementRules.ChooseBase(reports);
        var offer = PlacementRules.ChooseRules(last, reports.ConvertAll(report => report.Offer!), forgotten);
        if (FindRules(offer.Digest) is not { } rules)
            return false;

        var known = reports.Select(report => report.Placement).OfType<MailboxPlacement>().ToList();
        var version = known.Select(placement => placement.Version).DefaultIfEmpty().Max();
        var next = new MailboxPlacement(version + 1, _self, offer, PlacementRules.ChooseHosts(last, rules, views));
        var latest = known.Where(placement => placement.Version == version).Distinct().ToList();
        Adopt(latest is [var only] && only.HasContentOf(next) ? only : next, rules);
        return true;
    }

    private MailboxRules? FindRules(string digest)
    {
        if (Library.Find(digest) is { } rules)
            return rules;
        var source = Peers.Present
            .FirstOrDefault(peer => peer.Value.Offer?.Digest == digest || peer.Value.Placement?.Rules.Digest == digest);
        Missing = source.Key is null ? null : (digest, source.Key);
        return null;
    }

    private void Adopt(MailboxPlacement placement, MailboxRules rules)
    {
        if (placement == Order?.Placement)
            return;
        Stored = Stored with { Placement = placement, Rules = rules };
        Order = new PlacementOrder(rules, placement, IsSettled: false);
        _enforcedAt = null;
    }
}
