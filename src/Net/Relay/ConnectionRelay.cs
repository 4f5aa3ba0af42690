using System.Collections.Immutable;
using System.Net;
using HaActors.Net.Model.Vips;
using HaActors.Net.Redundancy;
using HaActors.Net.Status;
using HaActors.Net.Steering;
using Microsoft.Extensions.Logging;

namespace HaActors.Net.Relay;

/// <summary>
/// Keeps TCP and QUIC connections on the node that accepted them, wherever their VIP moves and for whatever reason. Derives a
/// <see cref="RelayPlan"/> from the <see cref="NodeList"/> of each link and from the VIPs that this node owns or drains. One per process;
/// it follows the redundancy engine directly, because VIPs also move while the actors restart. Thread-safe.
/// </summary>
public sealed partial class ConnectionRelay(
    IRedundancyEngine engine, IHandoverNetwork network, NodeProblems problems, TimeProvider time, ILogger logger) : IDisposable
{
    /// <summary>The interval between counts of draining connections, attempts after an error, and checks for a pause.</summary>
    public static readonly TimeSpan CountInterval = TimeSpan.FromMilliseconds(500);

    // An unchanged plan is applied again at this interval, because an interface may have been replaced.
    private static readonly TimeSpan RefreshInterval = TimeSpan.FromSeconds(5);

    private readonly Lock _gate = new();
    private readonly PeerDirectory _peers = new();
    private readonly VipDrains _drains = new(network, logger);
    private readonly SoleOwnership _sole = new();
    private readonly ReturnPaths _paths = new();
    private readonly QuicBinds _quic = new();
    private readonly HashSet<string> _owned = [];
    private readonly HashSet<string> _unfit = [];       // the VIPs with a failed track
    private readonly List<IDisposable> _subscriptions = [];
    private readonly List<Action> _afterNextPlan = [];
    private ImmutableArray<VipSettings> _vips = [];
    private ImmutableArray<Link> _links = [];
    private ImmutableDictionary<string, Neighbour> _lastResorts = RelayPlan.Empty.LastResorts;
    private RelayCluster _cluster = RelayCluster.Empty;
    private RelayResult _result = new(ImmutableDictionary<string, Neighbour>.Empty, []);
    private ImmutableHashSet<string> _soleVips = [];
    private TimeSpan _grace;
    private HttpGrace _http = HttpGrace.None;
    private int _expectedPeers;
    private TimeSpan? _listeningSince;
    private bool _hasHadClients;
    private TimeSpan _nextCount;
    private ITimer? _timer;
    private TimeSpan _activityDue = TimeSpan.MaxValue;
    private Progress _progress;

    /// <summary>Raised when a node has ended or outlasted the <see cref="IdleGrace"/>. Handlers must not block.</summary>
    public event Action<DepartedNode>? NodeLeft;

    /// <summary>Raised when one of the public properties has changed. Handlers must not block.</summary>
    public event Action? Changed;

    private enum Progress
    {
        Idle,
        Applying,

        /// <summary>The input has changed while the kernel applies a plan.</summary>
        Outdated,
        Disposed,
    }

    /// <summary>How long a node may be silent without losing its idle connections, if that exceeds the grace time.</summary>
    public TimeSpan IdleGrace { get; set; }

    /// <summary>Where this node receives relayed segments.</summary>
    public ImmutableArray<RelayEndpoint> Endpoints { get; private set; } = [];

    /// <summary>The VIPs that have left this node while it still serves connections to them, sorted by name.</summary>
    public ImmutableArray<string> Draining { get; private set; } = [];

    /// <summary>The addresses of the VIPs in <see cref="Draining"/>.</summary>
    public ImmutableArray<IPAddress> DrainingAddresses { get; private set; } = [];

    private TimeSpan Now => time.GetElapsedTime(0);

    private IEnumerable<VipSettings> HeldVips => _vips.Where(vip => _owned.Contains(vip.Name) && NeedsHolding(vip)).Concat(_drains.Vips);

    /// <summary>When the unheard nodes leave the list. A process without a majority and without clients may be cut off.</summary>
    private TimeSpan? UnheardUntil => _listeningSince + (_grace * (KnowsNoMajority && !_hasHadClients ? NodeList.MinorityFactor : 1));

    private bool KnowsNoMajority => _peers.IsEmpty || _links.All(link => (link.Nodes.Peers.Length + 1) * 2 <= _expectedPeers + 1);

    /// <summary>Also true before this node listens, so that the rules are in place when it takes its first VIP.</summary>
    private bool IsAwaitingUnheard => _listeningSince is null ? _grace > TimeSpan.Zero : Now < UnheardUntil;

    /// <summary>Applies a configuration. Called by one actor at a time.</summary>
    /// <param name="grace">How long a silent node stays in the list.</param>
    /// <param name="expectedPeers">The number of other nodes according to the configuration.</param>
    public void Configure(
        ImmutableArray<VipSettings> vips, TimeSpan grace, int expectedPeers = 0, QuicRouting? quic = null, HttpGrace? http = null)
    {
        Update(() =>
        {
            _grace = grace;
            _http = http ?? HttpGrace.None;
            _quic.Configure(quic, Now + _vips.Select(vip => vip.DrainTimeout).DefaultIfEmpty().Max());
            _sole.Doubt(Now);
            foreach (var (former, vip) in VipRenames.Find(_vips, vips))
                Rename(former, vip);
            var spread = _vips.Where(vip => vip.Spread != VipSpread.None).Select(vip => vip.Name).Except(_owned).ToHashSet();
            _expectedPeers = expectedPeers;
            _vips = [.. vips.Where(vip => vip.IsRelayed)];
            foreach (var vip in _vips.Where(vip => spread.Contains(vip.Name) && NeedsHolding(vip)))
                _drains.Begin(vip, Now);
            _links = [.. _vips.Where(vip => vip.RelayInterface is not null).GroupBy(Link.KeyOf).Select(group => CreateLink([.. group]))];
            _drains.Configure(vips);
            _drains.Abort(
                old => !vips.Any(vip => vip.Name == old.Name && vip.Addresses.Intersect(old.Addresses).Any()),
                "the addresses were removed from the configuration");
            foreach (var vip in vips.Where(vip => vip.Spread != VipSpread.None))
                _drains.Cancel(vip.Name);
        });
        if (_subscriptions.Count > 0)
            return;
        _subscriptions.Add(engine.WatchNodes(OnPeerChanged));
        _subscriptions.Add(engine.Subscribe(OnTransition));
    }

    /// <summary>Reports that clients have reached this process. Called by one actor at a time.</summary>
    public void OnClientsSeen()
    {
        if (_hasHadClients)
            return;
        Update(() =>
        {
            // This node may have been cut off until now, so the silence of the others proves nothing.
            if (KnowsNoMajority && Now < UnheardUntil)
                _listeningSince = Now;
            _hasHadClients = true;
        });
    }

    public void SetCluster(RelayCluster cluster)
    {
        lock (_gate)
        {
            var before = ObserveAll();
            var facts = (_peers.IsEmpty, _peers.DoAllMembersRelay);
            var comparesOthers = !cluster.Compared.SetEquals(_cluster.Compared);
            var claims = ListClaims();
            _cluster = cluster;
            _drains.SetCluster(cluster, _owned, Now);
            _peers.Update(_pauses.Extend(cluster.Members, Now));
            _sole.Update(_peers.Members);
            WatchDatabases();
            if (!claims.SequenceEqual(ListClaims()))
                PublishProofs();
            if (facts != (_peers.IsEmpty, _peers.DoAllMembersRelay) || !before.SequenceEqual(ObserveAll())
                || !_soleVips.SetEquals(FindSoleVips()) || _links.Any(link => AbortUselessDrains(link, Observe(link))) || comparesOthers)
            {
                Apply();
            }
        }

        List<string> ListClaims() =>
            [.. _peers.Members.SelectMany(member => member.Databases.Append(member.Name).Concat(member.IsReachable ? member.Stays : []))];

        (RelayPeer, string)[] ObserveAll() => [.. _links.SelectMany(Observe).Select(each => (each.Peer, _quic.IsEmpty ? "" : each.Name))];
    }

    /// <summary>Reports that another node may have taken one of this node's VIPs, if only for a moment.</summary>
    public void OnContested()
    {
        lock (_gate)
        {
            _sole.Doubt(Now);
            if (!_soleVips.SetEquals(FindSoleVips()))
                Apply();
        }
    }

    /// <summary>Reports that a member has closed its cluster connection. If its heartbeats stop too, its process has ended.</summary>
    public void Suspect(string member)
    {
        IPAddress? address;
        lock (_gate)
            address = _peers.AddressesOf(member).FirstOrDefault();
        if (address is not null)
            engine.SuspectNode(address);
    }

    /// <summary>Sets or removes an entry of <see cref="RelayPlan.LastResorts"/>.</summary>
    public void SetLastResort(string vip, Neighbour? machine) =>
        Update(() => _lastResorts = machine is null ? _lastResorts.Remove(vip) : _lastResorts.SetItem(vip, machine));

    /// <summary>Whether this node owns or drains a VIP.</summary>
    public bool Serves(string vip)
    {
        lock (_gate)
            return _owned.Contains(vip) || _drains.Contains(vip);
    }

    /// <summary>Resets the connections to all draining VIPs.</summary>
    public void AbortDrains() => Update(() => _drains.Abort(_ => true, "the shutdown timeout expired"));

    /// <summary>Runs a callback once the kernel has all changes so far. The callback must not block.</summary>
    public void WhenApplied(Action callback) => Update(() => _afterNextPlan.Add(callback));

    public void Dispose()
    {
        _subscriptions.ForEach(subscription => subscription.Dispose());
        lock (_gate)
        {
            _progress = Progress.Disposed;
            _timer?.Dispose();
            Databases.Dispose();
        }
    }

    private void Rename(string former, VipSettings vip)
    {
        if (_owned.Remove(former))
            _owned.Add(vip.Name);
        _unfit.Remove(former);
        _drains.Rename(former, vip.Name);
    }

    private Link CreateLink(ImmutableArray<VipSettings> vips) =>
        _links.FirstOrDefault(link => Link.KeyOf(link.Vips[0]) == Link.KeyOf(vips[0])) is { } known
            ? known with { Vips = vips }
            : new Link(vips, new NodeList(), new Departures());

    private void OnListening()
    {
        _listeningSince = Now;
        RestartGrace();
    }

    private void OnPeerChanged(NodeLiveness node) => Update(() =>
    {
        // After a partition the peers are heard one by one, and the first must not end the wait for the others.
        if (node.Phase == PeerPhase.Unproven && Now < UnheardUntil)
            _listeningSince = Now;
        _peers.Update(node, Now);
        if (node.Phase == PeerPhase.Unproven)
            RestartGrace();
    });

    private void RestartGrace()
    {
        foreach (var link in _links)
            link.Nodes.RestartGrace();
    }

    private void OnTransition(VipTransition step)
    {
        lock (_gate)
        {
            // Heartbeats are received only while the link is up and a VIP takes part in an election.
            if (step is { From: VipState.Initialize, To: not VipState.Initialize } && _expectedPeers > 0)
                Update(OnListening);
            if (step is { From: VipState.Initialize, To: VipState.Backup } && FindVip(step.Vip) is { } opened)
                DrainLeftovers(opened);

            var isOwner = step.To == VipState.Master;
            var hasFitnessChanged = step.HasFailedTrack ? _unfit.Add(step.Vip) : _unfit.Remove(step.Vip);
            if (!(isOwner ? _owned.Add(step.Vip) : _owned.Remove(step.Vip)))
            {
                if (hasFitnessChanged && _drains.Contains(step.Vip))
                    Apply();
                return;
            }

            _sole.Doubt(Now);
            _ = step.To == VipState.Backup ? _yielded.Add(step.Vip) : _yielded.Remove(step.Vip);
            if (isOwner)
                _drains.Cancel(step.Vip);
            else if (FindVip(step.Vip) is { } vip)
                OnReleased(vip, mayBeTaken: step.To == VipState.Backup || step.Trigger == TransitionCause.LinkDown);
            Apply();
        }
    }

    private VipSettings? FindVip(string name) => _vips.FirstOrDefault(vip => vip.Name == name);

    /// <summary>
    /// Drains the sockets that a killed process has left in the kernel, or that were opened between a drain's last count and its end.
    /// Without the address they would recognize their segments but could not reply, so their clients would hang.
    /// </summary>
    private void DrainLeftovers(VipSettings vip)
    {
        if (!NeedsHolding(vip, mayBeTaken: true))
            return;

        Continue(network.CountConnectionsAsync(vip), count =>
        {
            if (count > 0 && !Serves(vip.Name) && FindVip(vip.Name) is { MovesConnections: true } current)
                Update(() => _drains.Begin(current, Now));
        });
    }

    private void OnReleased(VipSettings vip, bool mayBeTaken)
    {
        if (NeedsHolding(vip, mayBeTaken))
            _drains.Begin(vip, Now);

        // These sockets would still recognize their segments without being able to reply, so the clients would hang.
        if (vip is { AddressOwner: true, IsAddressOwner: false })
            _ = network.AbortConnectionsAsync(vip);
    }

    // Every node accepts a spread VIP anyway.
    // An address owner never removes its address, and a peer that kept that address could not reach the owner.
    // The advert of a new peer can arrive before its first heartbeat, and a peer can return while the link is down.
    private bool NeedsHolding(VipSettings vip, bool mayBeTaken = false) =>
        vip is { MovesConnections: true, AddressOwner: false } && (!_peers.IsEmpty || (mayBeTaken && _expectedPeers > 0))
        && _result.IsSupported;

    private void OnTimer() => Update(() =>
    {
        if (Now < _nextCount)
            return;
        _nextCount = Now + (CountInterval / 2);
        _drains.AbortExpired(Now);
        _drains.Abort(vip => _result.Unheld.Contains(vip.Name), "the address could not be kept");
        CountConnections();
    });

    private void Update(Action change)
    {
        lock (_gate)
        {
            change();
            Apply();
        }
    }

    /// <summary>Passes the current plan to the kernel. Changes that arrive meanwhile are combined into one further plan.</summary>
    private void Apply()
    {
        if (_progress == Progress.Disposed || _isSuspended)
            return;

        // The lists must see every change: a node may return and fall silent again while the kernel applies one plan.
        DetectPause();
        ImmutableArray<RelayLink> links = [.. _links.Select(UpdateNodeList)];
        _soleVips = [.. FindSoleVips()];
        WatchDatabases();
        if (_progress != Progress.Idle)
        {
            _progress = Progress.Outdated;
            return;
        }

        _progress = Progress.Applying;
        var plan = BuildPlan([.. links.Zip(_links, AddProbes)]);
        Action[] callbacks = [.. _afterNextPlan];
        _afterNextPlan.Clear();
        Continue(network.RelayAsync(plan), result => OnApplied(result, callbacks));
    }

    // An overdue timer or kernel call shows that this process did not run.
    private void DetectPause()
    {
        var now = Now;
        if (now - NodeList.Margin > _activityDue)
        {
            foreach (var link in _links)
                link.Nodes.RestartAfterPause();
            _sole.Doubt(now);
        }

        _activityDue = now + CountInterval;
    }

    private void OnApplied(RelayResult result, Action[] callbacks)
    {
        if (_progress == Progress.Disposed)
            return;
        DetectPause();
        if (result.Error != _result.Error)
            ReportError(result.Error);
        _result = result;
        if (_paths.OnProbed(result.Probes, Now))
            _progress = Progress.Outdated;
        AbandonLostPauses();
        ReportBlockedPaths();
        PublishProofs();
        Publish();
        PublishCounts();
        Array.ForEach(callbacks, callback => callback());
        ScheduleTimer();

        var isOutdated = _progress == Progress.Outdated;
        _progress = Progress.Idle;
        if (isOutdated)
            Apply();
    }

    private void ReportError(string? error)
    {
        if (error is null)
        {
            problems.Clear(ProblemKind.Relay, "connections");
            return;
        }

        LogFailed(logger, error);
        problems.Raise(ProblemKind.Relay, "connections", $"connections may be lost when a VIP moves: {error}");
    }

    private void Publish()
    {
        ImmutableArray<RelayEndpoint> endpoints = [.. _links.Select(link => link.EndpointIn(_result)).OfType<RelayEndpoint>()];
        ImmutableArray<string> draining = [.. _drains.Vips.Select(vip => vip.Name)];
        if (endpoints.SequenceEqual(Endpoints) && draining.SequenceEqual(Draining))
            return;
        Endpoints = endpoints;
        Draining = draining;
        DrainingAddresses = [.. _drains.Vips.SelectMany(vip => vip.Addresses).Select(prefix => prefix.Address)];
        Changed?.Invoke();
    }

    private void ScheduleTimer()
    {
        // The timer fires at multiples of the interval, so that frequent plans do not postpone it.
        var now = Now;
        var isAnySilent = _links.Any(link => link.Nodes.NextDeadline is not null);
        var isCounting = !Draining.IsEmpty || ComparedVips.Any();
        var interval = !isCounting && _result.Error is null && !isAnySilent && !_paths.IsTesting ? RefreshInterval : CountInterval;
        var deadlines = _links.SelectMany(link => new[] { link.Nodes.NextDeadline, link.Departures.NextAfter(now) });
        var due = deadlines.Append(interval * (Math.Floor(now / interval) + 1)).Min()!.Value;
        if (now < UnheardUntil && UnheardUntil < due)
            due = UnheardUntil.Value;
        _activityDue = due > now ? due : now;
        _timer ??= time.CreateTimer(_ => OnTimer(), null, Timeout.InfiniteTimeSpan, Timeout.InfiniteTimeSpan);
        _timer.Change(TimeSpan.FromMilliseconds(Math.Max(1, Math.Ceiling((due - now).TotalMilliseconds))), Timeout.InfiniteTimeSpan);
    }

    private void Continue<T>(Task<T> task, Action<T> handle) => task.ContinueWith(
        done =>
        {
            lock (_gate)
                handle(done.Result);
        },
        CancellationToken.None,
        TaskContinuationOptions.ExecuteSynchronously,
        TaskScheduler.Default);

    /// <summary>The VIPs that have the same interfaces, and their peers.</summary>
    private sealed record Link(ImmutableArray<VipSettings> Vips, NodeList Nodes, Departures Departures)
    {
        public string Interface => Vips[0].RelayInterface!;

        public static (string Adverts, string? Relay) KeyOf(VipSettings vip) => (vip.Interface, vip.RelayInterface);

        public RelayEndpoint? EndpointIn(RelayResult result) =>
            result.Interfaces.TryGetValue(Interface, out var own) && result.Interfaces.TryGetValue(Vips[0].Interface, out var adverts)
                ? new RelayEndpoint(Vips[0].Name, Vips[^1].Name, own.Mac.Value, adverts.Mac.Value, own.Address?.ToString() ?? "")
                : null;
    }

    [LoggerMessage(LogLevel.Warning, "Connections may be lost when a VIP moves: {Reason}")]
    private static partial void LogFailed(ILogger logger, string reason);
}
