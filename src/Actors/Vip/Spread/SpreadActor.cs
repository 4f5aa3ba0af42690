using System.Collections.Immutable;
using System.Net;
using Akka.Actor;
using Akka.Event;
using HaActors.Actors.Cluster;
using HaActors.Actors.Messages;
using HaActors.Actors.Vip.Handover;
using HaActors.Net.Handover;
using HaActors.Net.Model;
using HaActors.Net.Redundancy;
using HaActors.Net.Wire;

namespace HaActors.Actors.Vip.Spread;

/// <summary>
/// Has this node take its part of the VIPs that all nodes serve, and hand out the rest when it owns them. Every node deals the same slots from what the cluster
/// reports. One per node where there are such VIPs, created by the VIP supervisor. Stopping it changes nothing; a new one goes on from the <see cref="SpreadBook"/>.
/// </summary>
public sealed class SpreadActor : ReceiveActor, IWithTimers
{
    // The kernel ends by itself that this node receives, should neither this process nor its guard be there to do so.
    private static readonly TimeSpan Lifetime = TimeSpan.FromMinutes(10);

    private readonly ILoggingAdapter _log = Context.GetLogger();
    private readonly LifeSigns _lives;
    private readonly string _self;
    private readonly SpreadServices _services;
    private readonly NodeTimings _timings;
    private readonly SpreadBook _book;
    private readonly Dictionary<string, string> _told = [];
    private readonly HashSet<string> _ready = [];       // VIPs whose rules are in force, or cannot be
    private readonly HashSet<string> _awaited = [];     // VIPs that this node is to own once they are
    private ClusterPicture? _picture;
    private IDisposable? _watch;

    public SpreadActor(ServiceSettings settings, SpreadServices services, NodeTimings timings)
    {
        (_self, _services, _timings, _book) = (settings.Node.Name, services, timings, services.Book);
        _lives = new LifeSigns(services.Time, timings.StallTimeout);
        var vips = settings.Vips.Where(vip => vip.Spread != VipSpread.None).ToDictionary(vip => vip.Name);
        foreach (var gone in _book.Vips.Values.Where(known => !vips.TryGetValue(known.Vip.Name, out var vip) || !IsSame(vip, known.Vip)).ToList())
            Leave(gone.Vip);
        foreach (var vip in vips.Values)
        {
            if (!_book.Vips.TryAdd(vip.Name, new SpreadBook.Entry(vip)))
                _book.Vips[vip.Name].Vip = vip;
        }

        Receive<ClusterPicture>(PictureChanged);
        Receive<VipMessages.NodeDisconnected>(Disconnected);
        Receive<LifeHeard>(heard => Hear(heard.Life));
        Receive<HandoverMessages.PrepareToTake>(prepare => Prepare(prepare.Vip));
        Receive<Join>(_ => JoinAll());
        Receive<Joined>(SeatTaken);
        Receive<Installed>(RulesInForce);
        Receive<DoubtOver>(_ => DealAll());
        Receive<Settled>(Settle);
        Receive<Count>(_ => CountAll());
        Receive<Counted>(Note);
        Receive<DrainOver>(over => Change(over.Vip, entry => entry.Forget()));
    }

    public ITimerScheduler Timers { get; set; } = null!;

    public static Props Props(ServiceSettings settings, SpreadServices services, NodeTimings timings) =>
        Akka.Actor.Props.Create(() => new SpreadActor(settings, services, timings));

    protected override void PreStart()
    {
        var self = Self;
        _watch = _services.Redundancy.WatchNodes(life => self.Tell(new LifeHeard(life)));
        foreach (var entry in _book.Vips.Values.Where(entry => entry.Duties is not null))
            StartTimers(entry);
        Timers.StartPeriodicTimer(nameof(Join), Join.Instance, TimeSpan.Zero, _timings.SeatInterval);
        Timers.StartPeriodicTimer(nameof(Count), Count.Instance, _timings.SeatCountInterval);
    }

    protected override void PostStop() => _watch?.Dispose();

    /// <summary>What is set up in the system for one is right for the other as well.</summary>
    private static bool IsSame(VipSettings a, VipSettings b) =>
        (a.Id, a.Interface, a.Spread, a.IsV6) == (b.Id, b.Interface, b.Spread, b.IsV6) && a.Addresses.SequenceEqual(b.Addresses);

    private void Leave(VipSettings vip)
    {
        _book.Vips.Remove(vip.Name);
        _book.Seats = [.. _book.Seats.Where(seat => seat.Vip != vip.Name)];
        _services.Handover.GatherAsync(vip);
    }

    private void JoinAll()
    {
        foreach (var entry in _book.Vips.Values)
            _services.Handover.KeepAsync(entry.Vip, Lifetime).PipeTo(Self, success: own => new Joined(entry.Vip.Name, own));
    }

    private void CountAll()
    {
        foreach (var seat in _book.Seats)
        {
            if (_book.Vips.TryGetValue(seat.Vip, out var entry))
                _services.Handover.CountAsync(entry.Vip).PipeTo(Self, success: connections => new Counted(seat.Vip, connections));
        }
    }

    /// <summary>The node's next regular report has it.</summary>
    private void Note(Counted counted) =>
        _book.Seats = [.. _book.Seats.Select(seat => seat.Vip == counted.Vip ? seat with { Connections = counted.Connections } : seat)];

    private void SeatTaken(Joined joined)
    {
        if (!_book.Vips.TryGetValue(joined.Vip, out var entry))
            return;
        var before = _book.Seats.FirstOrDefault(known => known.Vip == joined.Vip);
        var seat = joined.At is { } at && Reaches(entry.Vip, at)
            ? new ClusterMessages.Seat(joined.Vip, KeeperRoute.From(_self, at), (long)at.Mac.Value)
            {
                Table = entry.Table,
                Tables = entry.Tables,
                Connections = before?.Connections ?? 0,
                Doubts = before?.Doubts,
                HeardDoubts = before?.HeardDoubts,
            }
            : null;
        if (seat is null)
        {
            // Without a seat there are no rules to wait for.
            Ready(joined.Vip);
            Timers.StartSingleTimer(nameof(SeatTaken), Join.Instance, _timings.SeatRetry);
        }

        if (seat != before)
            Report(joined.Vip, seat);
    }

    private void Report(string vip, ClusterMessages.Seat? seat)
    {
        _book.Seats = [.. _book.Seats.Where(known => known.Vip != vip), .. seat is null ? [] : new[] { seat }];
        Context.Parent.Tell(SpreadMessages.SeatsChanged.Instance);
    }

    /// <summary>Whether a node can be handed packets to all addresses of a VIP that can be at several nodes.</summary>
    private static bool Reaches(VipSettings vip, Neighbour at) => vip.Addresses.All(address =>
        address.Address.IsIPv6LinkLocal || (WireAddress.From(address.Address).IsV4 ? at.Address : at.LinkLocal) is not null);

    private void PictureChanged(ClusterPicture picture)
    {
        // After a reload the first pictures are empty, and in a partition that ends this node's part of the cluster nobody is lost because of that.
        if (!picture.View.SelfIsUp || !picture.IsSettled())
            return;
        _picture = picture;
        DealAll();
    }

    private void Disconnected(VipMessages.NodeDisconnected gone)
    {
        _lives.Close(gone.Node);
        var places = _book.Vips.Values.Select(entry => entry.Nodes.GetValueOrDefault(gone.Node)).Select(at => at?.Address ?? at?.LinkLocal).OfType<IPAddress>();
        foreach (var address in gone.IsSudden ? places.Distinct() : [])
            _services.Redundancy.SuspectNode(address);
        DealAll();
    }

    private void Hear(NodeLife life)
    {
        _lives.Hear(life);
        if (life.Phase == PeerPhase.Stalled)
            Timers.StartSingleTimer((nameof(PeerPhase.Stalled), life.Addresses[0]), DoubtOver.Instance, _timings.StallTimeout * 1.1);
        if (life.HasEnded)
        {
            // The system has given its slots away, whatever this actor knows of the cluster yet.
            foreach (var entry in _book.Vips.Values)
                (entry.Rules, entry.World) = (null, "");
        }

        DealAll();
    }

    private void DealAll()
    {
        if (_picture is not { } picture)
            return;
        foreach (var entry in _book.Vips.Values)
            Deal(entry, picture);
    }

    private void Deal(SpreadBook.Entry entry, ClusterPicture picture)
    {
        foreach (var node in picture.View.Nodes.Keys.Where(node => node != _self))
        {
            if (SpreadMembers.SeatOf(entry.Vip.Name, picture, node)?.ToNeighbour() is { } at)
                entry.Nodes[node] = at;
        }

        Watch(entry, Accepts);
        foreach (var node in entry.Nodes.Keys.Where(node => !picture.View.Nodes.ContainsKey(node) && StandingOf(node) == Standing.Gone).ToList())
            _ = entry.Nodes.Remove(node) && entry.Silent.Remove(node);

        var members = SpreadMembers.Of(entry.Vip, picture, Accepts);
        var doubted = picture.View.Nodes.Keys.Where(node => node != _self)
            .SelectMany(node => SpreadMembers.SeatOf(entry.Vip.Name, picture, node) is { } seat ? entry.Doubts.Take(_self, node, seat) : []).ToList();
        // Pictures come many times a second.
        var world = $"{string.Join(' ', members)} {string.Join(' ', entry.Nodes.Select(node => $"{node} {StandingOf(node.Key)} {SpreadMembers.SeatOf(entry.Vip.Name, picture, node.Key)?.Table}"))}";
        if (world == entry.World && doubted.Count == 0 && _told.ContainsKey(entry.Vip.Name))
            return;
        entry.World = world;
        var weights = members.Where(member => member.Fault is null).ToImmutableDictionary(member => member.Name, member => member.Weight);
        if (entry.Incarnation != picture.View.Nodes[_self].Incarnation)
        {
            // It has been out of the cluster, and others have served its slots meanwhile, unless all came here.
            if (picture.Owners().GetValueOrDefault(entry.Vip.Name) != _self)
                entry.Duties = null;
            entry.Incarnation = picture.View.Nodes[_self].Incarnation;
        }

        var isNew = entry.Duties is null;
        if (isNew)
            entry.Begin(_self, TablesOfOthers(entry.Vip.Name, picture), node => SpreadMembers.SeatOf(entry.Vip.Name, picture, node) is { Table: not 0 });
        // Another node may have had others begin connections in slots of a living one: they have held these for a moment. The tables that a new node begins with
        // have it already.
        foreach (var node in doubted.Where(node => !isNew && weights.ContainsKey(node)))
            entry.Deal(weights.Remove(node), _ => Standing.Present);
        var dealt = SlotTable.Deal(weights);
        if (SlotTable.StampOf(dealt) is var stamp && stamp != entry.Dealt)
            (entry.DealtBefore, entry.Dealt) = (entry.Dealt, stamp);
        if (isNew || doubted.Count > 0 || !entry.Duties!.IsAs(dealt))
            StartTimers(entry);
        entry.Deal(weights, StandingOf);
        entry.Informed = entry.Nodes.Keys.Where(node => StandingOf(node) == Standing.Informed).ToHashSet();
        Tell(entry.Vip.Name, members, entry.Duties!.Sent);
        Install(entry);

        bool Lives(string node) => node == _self || _lives.Lives(node, entry.Nodes.GetValueOrDefault(node), picture);

        bool Accepts(string node) => Lives(node) && !_lives.HasStalled(entry.Nodes.GetValueOrDefault(node));

        Standing StandingOf(string node) =>
            Lives(node) ? !Accepts(node) ? Standing.Doubtful
                : SpreadMembers.SeatOf(entry.Vip.Name, picture, node) is not { } seat ? Standing.Present
                : seat.Table == entry.Dealt && entry.Doubts.IsHeard(_self, node, seat) ? Standing.Informed
                : seat.Table != 0 && seat.Table == entry.DealtBefore ? Standing.Prepared
                : Standing.Present
            : entry.Silent.TryGetValue(node, out var since) && _services.Time.GetElapsedTime(since) < _timings.LossDoubt ? Standing.Doubtful : Standing.Gone;
    }

    private void Watch(SpreadBook.Entry entry, Func<string, bool> lives)
    {
        foreach (var node in entry.Nodes.Keys)
        {
            if (lives(node))
            {
                entry.Silent.Remove(node);
            }
            else if (entry.Silent.TryAdd(node, _services.Time.GetTimestamp()))
            {
                entry.Doubts.Raise(node, _services.Time.GetUtcNow().ToUnixTimeMilliseconds());
                Timers.StartSingleTimer((nameof(DoubtOver), node), DoubtOver.Instance, _timings.LossDoubt * 1.1);
            }
        }
    }

    /// <summary>
    /// How a VIP was dealt until now, as its owner says. Before there is an owner, the one that is to be has begun to serve alone by the time that others know
    /// their slots.
    /// </summary>
    private ImmutableArray<ImmutableDictionary<string, int>> TablesOfOthers(string vip, ClusterPicture picture)
    {
        var none = ImmutableDictionary<string, int>.Empty;
        var owner = picture.Owners().GetValueOrDefault(vip) ?? picture.Plan.Rankings.GetValueOrDefault(vip)?.Nodes.FirstOrDefault();
        return owner is null ? [none]
            : owner != _self && SpreadMembers.SeatOf(vip, picture, owner)?.Tables is { IsEmpty: false } tables ? tables
            : [none.Add(owner, 1)];
    }

    private void StartTimers(SpreadBook.Entry entry)
    {
        Timers.StartSingleTimer((nameof(Settled), entry.Vip.Name), new Settled(entry.Vip.Name), _timings.SlotsSettle);
        Timers.StartSingleTimer((nameof(DrainOver), entry.Vip.Name), new DrainOver(entry.Vip.Name), entry.Vip.DrainTimeout);
    }

    private void Settle(Settled settled)
    {
        // A node without any rules would reset the connections of others.
        if (_picture is { } picture && picture.View.Nodes.Keys.Any(node => node != _self && SpreadMembers.SeatOf(settled.Vip, picture, node) is { Table: 0 }))
            Timers.StartSingleTimer((nameof(Settled), settled.Vip), settled, _timings.SlotsSettle);
        else
            Change(settled.Vip, entry => entry.Duties = entry.Duties!.Settle());
    }

    private void Change(string vip, Action<SpreadBook.Entry> change)
    {
        if (!_book.Vips.TryGetValue(vip, out var entry) || entry.Duties is null)
            return;
        change(entry);
        Install(entry);
    }

    private void Tell(string vip, ImmutableArray<SpreadMembers.Member> members, ImmutableArray<string> sent)
    {
        var counts = sent.CountBy(node => node).ToDictionary();
        var shares = members.Select(member => new SpreadMessages.SlotShare(member.Name, counts.GetValueOrDefault(member.Name), member.Fault)).ToImmutableArray();
        var text = string.Join(", ", shares.Select(share => share.Slots > 0 || share.Fault is null ? $"{share.Node} {share.Slots}" : $"{share.Node} none, as it {share.Fault}"));
        if (_told.GetValueOrDefault(vip) == text)
            return;
        _log.Info("{0}: slots of the nodes: {1}", vip, text);
        _told[vip] = text;
        Context.Parent.Tell(new SpreadMessages.SlotsDealt(vip, shares));
    }

    private void Install(SpreadBook.Entry entry)
    {
        var (table, heard) = (entry.Dealt, entry.Doubts.Heard);
        var names = entry.Nodes.Keys.Order(StringComparer.Ordinal).ToList();
        var rules = new SlotRules(
            [.. entry.Duties!.Sent.Select(node => names.IndexOf(node))],
            [.. entry.Duties.Formers.Select(node => names.IndexOf(node))],
            [.. names.Select(name => entry.Nodes[name])],
            entry.Vip.DrainTimeout + _timings.SlotsSettle + TimeSpan.FromSeconds(1))
        {
            IsCalm = entry.Duties.Holders.All(line => line.Length == 1),
            Generation = entry.Duties.Generation,
            Heirs = [.. entry.Duties.HeirsAmong(SlotTable.Heirs(entry.Tables[^1]), entry.Informed).Select(node => names.IndexOf(node))],
        };
        if (entry.Rules is { } present && present.IsAs(rules) && present.Heirs.SequenceEqual(rules.Heirs) && entry.Table == table)
        {
            RulesInForce(new Installed(entry.Vip.Name, table, heard, null));
            return;
        }

        entry.Rules = rules;
        _services.Handover.SpreadAsync(entry.Vip, rules).PipeTo(Self, success: refusal => new Installed(entry.Vip.Name, table, heard, refusal));
    }

    private void RulesInForce(Installed installed)
    {
        if (installed.Refusal is { } refusal)
            _log.Warning("{0}: this node cannot hand packets to the others, and serves all that come here: {1}", installed.Vip, refusal);
        if (_book.Vips.TryGetValue(installed.Vip, out var entry))
        {
            entry.Table = installed.Table;
            if (_book.Seats.FirstOrDefault(known => known.Vip == installed.Vip) is { } seat
                && seat with { Table = installed.Table, Tables = entry.Tables, Doubts = entry.Doubts.Own, HeardDoubts = installed.Heard } is var now && now != seat)
            {
                Report(installed.Vip, now);
            }
        }

        Ready(installed.Vip);
    }

    /// <summary>This node is to be the owner: from then on all packets come here, so its rules go first.</summary>
    private void Prepare(string vip)
    {
        _awaited.Add(vip);
        if (_ready.Contains(vip))
            Ready(vip);
    }

    private void Ready(string vip)
    {
        _ready.Add(vip);
        if (_awaited.Remove(vip))
            Context.Parent.Tell(new HandoverMessages.MayTake(vip));
    }

    private sealed record LifeHeard(NodeLife Life) : INodeMessage;

    private sealed record Joined(string Vip, Neighbour? At) : INodeMessage;

    private sealed record Counted(string Vip, int Connections) : INodeMessage;

    private sealed record Installed(string Vip, long Table, ImmutableDictionary<string, long> Heard, string? Refusal) : INodeMessage;

    private sealed record Settled(string Vip) : INodeMessage;

    private sealed record DrainOver(string Vip) : INodeMessage;

    private sealed class DoubtOver : INodeMessage
    {
        public static readonly DoubtOver Instance = new();
    }

    private sealed class Count : INodeMessage
    {
        public static readonly Count Instance = new();
    }

    private sealed class Join : INodeMessage
    {
        public static readonly Join Instance = new();
    }
}
