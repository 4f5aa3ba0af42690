using System.Collections.Immutable;
using System.Net;
using HaActors.Actors.Cluster;
using HaActors.Actors.Common;
using HaActors.Actors.Messages;
using HaActors.Actors.Model;
using HaActors.Net.Health;
using HaActors.Net.Model;
using HaActors.Net.Model.Vips;
using HaActors.Net.Status;

namespace HaActors.Actors.Serving;

/// <summary>Builds the snapshot of what is served, from the faults of all nodes and the servers as this node sees them. Pure.</summary>
internal sealed class ServiceSurvey
{
    // Stands for the owner of a VIP whose clients reach no node.
    private const string NoNode = "";

    private readonly NodeConfiguration _settings;
    private readonly ClusterSnapshot _snapshot;
    private readonly ServiceMap _map;
    private readonly ServiceCheck _check;
    private readonly MonitorSurvey _monitors;
    private readonly IReadOnlyDictionary<string, HealthMessages.BackendChanged> _own;
    private readonly IReadOnlyDictionary<string, string> _owners;
    private readonly List<string> _nodes;
    private readonly ImmutableArray<ServiceFault> _unserved;
    private readonly ImmutableArray<ServiceFault> _faults;
    private readonly ILookup<(string Node, string Backend), ServiceFault> _faultsOf;
    private readonly Dictionary<string, List<string>> _entryNodes = [];

    /// <param name="own">This node's backends, by name.</param>
    /// <param name="owners">By VIP name, including the owners that are known only from their adverts.</param>
    public ServiceSurvey(
        NodeConfiguration settings,
        ClusterSnapshot snapshot,
        IReadOnlyDictionary<string, HealthMessages.BackendChanged> own,
        IReadOnlyDictionary<string, string> owners)
    {
        _settings = settings;
        _snapshot = snapshot;
        _own = own;
        _owners = owners;
        _map = ServiceMap.Of(settings);
        _check = new ServiceCheck(settings, snapshot);
        _nodes = [.. _check.Nodes.Union([Self])];
        _unserved = [.. _check.FindUnserved().Where(fault => fault.Kind != FaultKind.NoOwner || !HasForeignOwner(fault.Vips[0]))];
        _monitors = new MonitorSurvey(snapshot, _check.Nodes);
        _faults = [.. _check.Nodes.SelectMany(_check.FindFaults), .. _monitors.FindFaults(_map, _check)];
        _faultsOf = _faults.ToLookup(fault => (fault.Node, fault.Backend));
    }

    public RecoveryWatch Recoveries { get; init; } = new();

    public SiteMonitors? Monitors { get; init; }

    /// <inheritdoc cref="StatusMessages.ServiceReport.IsJoining"/>
    public bool IsJoining { get; init; }

    private string Self => _settings.Node.Name;

    private HashSet<string> UnconfirmedBackends => field ??= [.. Recoveries.Unconfirmed.Select(failure => failure.Backend)];

    private HashSet<string> FailingBackends =>
        field ??= [.. Requests.Where(each => each.Verdict != RequestVerdict.Failing).Select(each => each.Backend)];

    private List<RequestFailure> Requests => field ??= [.. _check.FindFailedRequests(), .. Recoveries.Unconfirmed];

    private Dictionary<string, MonitorView> MonitorViews =>
        field ??= _map.Monitors.ToDictionary(each => each.Name, each => ViewOfMonitor(each.Name, each.Site));

    public StatusMessages.ServiceReport Build()
    {
        ImmutableArray<BackendView> backends = [.. _settings.Backends.Select(backend => ViewOf(backend.Name))];
        var byName = backends.ToDictionary(backend => backend.Name);
        return new(_unserved, _faults)
        {
            Node = Self,
            Nodes = [.. _nodes],
            IsJoining = IsJoining,
            Owners = _snapshot.Owners(),
            Backends = backends,
            Entries = [.. _map.Entries.Select(entry => ViewOf(entry, [.. entry.Backends.Select(backend => byName[backend])]))],
            Requests = [.. Requests],
        };
    }

    private MonitorView ViewOfMonitor(string name, SiteSettings site)
    {
        var frontends = _map.FrontendsOf(site.Id).Where(_check.IsOpen).ToList();
        var nodes = frontends.SelectMany(frontend => EntryNodesOf(frontend).DefaultIfEmpty(Self));
        return _monitors.ViewOf(name, site, [.. nodes], frontends.SelectMany(_map.VipsOf).Select(vip => vip.Name), Monitors);
    }

    private BackendView ViewOf(string backend)
    {
        var settings = _map.FindBackend(backend)!;
        var own = _own.GetValueOrDefault(backend);
        var monitor = _map.MonitorOf(backend) is { } name ? MonitorViews[name] : null;
        return new BackendView(backend, settings.Title, [.. (own?.Servers ?? []).Select(server => ViewOf(backend, server))])
        {
            Site = _map.SiteOf(backend)?.Name ?? "",
            Entries = [.. _map.EntriesOf(backend).Select(entry => entry.Name)],
            Guards = [.. _map.GuardedBy(backend)],
            SharesServers = _map.SharesServers(backend),
            FailsOpen = own is { Failed: false } && (own.UsesSlowServers || settings.Balancing.FailOpen),
            ServesClients = !NodesThatNeed(backend).Any(node => Fails(node, backend)),
            MayBeEmpty = settings.MayBeEmpty,
            FallsBack = settings.Http.Route is { FallsBack: true },
            NeedsPrimary = settings.Check?.Probe.Role?.NeedsWrites == true,
            PlacesUsers = settings.Balance == BalanceAlgorithm.User,
            IsChecked = settings.Servers.All(settings.IsChecked),
            IsMonitored = monitor is not null,
            IsWorking = monitor is null ? Recoveries.Working.Contains(backend) : monitor.Downtime is null,
            SucceededAt = Recoveries.Downtimes?.GetSucceededAt(backend) ?? 0,
            Downtime = monitor is null ? Recoveries.Downtimes?.Find(backend) : monitor.Downtime,
        };
    }

    private ServerView ViewOf(string backend, HealthMessages.BackendServer server)
    {
        var failures = from node in _nodes
                       where node != Self && !_snapshot.IsStopping(node)
                       let health = _snapshot.Health.Find(node, backend, server.Server)
                       where health is not null && (health.Address ?? server.Address) == server.Address
                       let state = DisplayText.ParseHealthState(health.State)
                       where IsDown(state)
                       select new FailedCheck(node, Describe(state, health.Check, health.Detail), FromUnixTime(health.SinceUnixMs))
                       {
                           Code = Enum.TryParse<ProbeCode>(health.Check, out var parsed) ? parsed : ProbeCode.Unknown,
                       };
        if (IsDown(server.State))
        {
            var detail = Describe(server.State, $"{server.Last.Code}", server.Last.Detail);
            failures = failures.Prepend(new(Self, detail, server.Since) { Code = server.Last.Code });
        }

        return new ServerView(server.Server, server.Address, server.State, server.Condition, server.Since)
        {
            Node = _map.FindServer(backend, server.Server)?.Node,
            IsPrimary = server.Marks.HasFlag(CheckMarks.Primary),
            IsSpareWriter = server.Marks.HasFlag(CheckMarks.Spare),
            IsBehindWriter = server.Last.Standing == PrimaryStanding.Behind,
            FailedChecks = [.. failures],
        };

        static bool IsDown(HealthState? state) => state is HealthState.Down or HealthState.GoingUp;

        static string Describe(HealthState? state, string code, string? detail)
        {
            if (state == HealthState.GoingUp)
                return FailedCheck.Returning;
            return string.IsNullOrEmpty(detail) ? code : detail;
        }


        static DateTimeOffset FromUnixTime(long milliseconds) => DateTimeOffset.FromUnixTimeMilliseconds(milliseconds);
    }

    private EntryView ViewOf(Entry entry, ImmutableArray<BackendView> backends)
    {
        List<string> nodes = [.. entry.Frontends.SelectMany(EntryNodesOf).Distinct().DefaultIfEmpty(Self)];
        var failsOn = _nodes.Where(node => !_snapshot.IsStopping(node) && FailsAnyPart(node, entry));

        // A site has its own certificate, which the certificate table shows.
        var lacksCertificate = entry.Kind != EntryKind.Site && nodes.Exists(node => HasFault(node, entry, FaultKind.Certificate));
        return new EntryView(entry.Name, StateOf(entry, backends, nodes), backends, [.. failsOn])
        {
            Kind = entry.Kind,
            Frontends = [.. entry.Frontends.Select(frontend => frontend.Name)],
            Vips = [.. entry.Frontends.SelectMany(_map.VipsOf).Select(vip => vip.Name).Distinct()],
            Nodes = [.. nodes.Where(node => node != NoNode)],
            Certificate = lacksCertificate ? CertificateCondition.Unusable : CertificateCondition.Usable,
            IsUnconfirmed = entry.Backends.Any(UnconfirmedBackends.Contains),
            HasUnservedListener = HasUnservedListener(entry, nodes),
            Monitor = entry.Kind == EntryKind.Site ? MonitorViews.GetValueOrDefault(entry.Name) : null,
            Monitors = entry.Kind == EntryKind.Site
                ? [.. entry.Backends.Reverse().Select(_map.MonitorOf).OfType<string>().Distinct().Select(name => MonitorViews[name])]
                : [],
        };
    }

    private EntryState StateOf(Entry entry, ImmutableArray<BackendView> backends, List<string> nodes)
    {
        if (!entry.Frontends.IsEmpty && !entry.Frontends.Any(_check.IsOpen))
            return EntryState.Closed;
        if (nodes.TrueForAll(node => FailsAsAWhole(node, entry) || FailsAllRequests(node, entry)))
            return EntryState.Down;
        if (nodes.Exists(node => FailsAnyPart(node, entry) || FailsRequests(node, entry)))
            return EntryState.Partial;
        var lacksServer = backends.Any(each => !each.IsUnused && each.Servers.Any(server => server.Condition == ServerCondition.Down));
        var isDegraded = lacksServer || entry.Backends.Any(FailingBackends.Contains) || HasUnservedListener(entry, nodes);
        return isDegraded ? EntryState.Degraded : EntryState.Up;
    }

    private bool HasUnservedListener(Entry entry, List<string> nodes) => nodes
        .SelectMany(node => _snapshot.Reports.GetValueOrDefault(node)?.Problems ?? [])
        .Where(problem => problem.Kind == ProblemKind.UnservedListener).SelectMany(problem => problem.Expand())
        .Any(problem => entry.Frontends.Any(frontend => frontend.Name == problem.Subject));

    private bool FailsAsAWhole(string node, Entry entry) =>
        node == NoNode || HasFault(node, entry, FaultKind.Listener) || (entry.Backends is [.., var own] && Fails(node, own));

    private bool FailsAnyPart(string node, Entry entry) =>
        FailsAsAWhole(node, entry) || entry.Backends.Any(backend => Fails(node, backend));

    private bool FailsRequests(string node, Entry entry) => HasFault(node, entry, FaultKind.Requests)
        || entry.Backends.Any(backend => _faultsOf[(node, backend)].Any(fault => fault.Kind == FaultKind.Requests));

    private bool FailsAllRequests(string node, Entry entry) =>
        (entry.Backends is [.., var own] && _faultsOf[(node, own)].Any(fault => fault.FailsAllRequests))
        || _faultsOf[(node, "")].Any(fault => fault.FailsAllRequests && fault.Frontends.Contains(entry.Name));

    private bool HasFault(string node, Entry entry, FaultKind kind) =>
        _faultsOf[(node, "")].Any(fault => fault.Kind == kind && entry.Frontends.Any(frontend => fault.Frontends.Contains(frontend.Name)));

    private bool Fails(string node, string backend)
    {
        // This node's report lags behind its own checks.
        if (node == NoNode || (node == Self && _own.GetValueOrDefault(backend)?.Failed == true && !MayBeEmpty(backend)))
            return true;
        if (_faultsOf[(node, backend)].Any(fault => fault.DisablesBackend) || HasExpiredCrl(node, backend))
            return true;
        var isIncomplete = node != Self && _faultsOf[(node, "")].Any(fault => fault.Kind == FaultKind.Incomplete);
        return isIncomplete && !_snapshot.Health.HasReport(node, backend);
    }

    // Without health checks, nothing else shows that every handshake with the servers fails.
    private bool HasExpiredCrl(string node, string backend) => _map.FindBackend(backend)?.Tls?.CrlFile is not null
        && (_snapshot.Reports.GetValueOrDefault(node)?.Problems ?? []).Any(problem => problem.Kind == ProblemKind.Certificate
            && problem.Subject.StartsWith($"ha.backends.{backend}.tls.crl-file ", StringComparison.Ordinal));

    // The VIP table names a router outside the cluster by its address. Reports omit one on the machine of a former member.
    private bool HasForeignOwner(string vip) =>
        _owners.TryGetValue(vip, out var owner) && IPAddress.TryParse(owner, out _) && !_snapshot.View.Nodes.ContainsKey(owner)
        && !_snapshot.MayRunNode(owner, _settings.Seeds);

    private bool MayBeEmpty(string backend) => _map.FindBackend(backend)?.MayBeEmpty == true;

    /// <summary>The nodes at which clients would notice that a backend fails.</summary>
    private IEnumerable<string> NodesThatNeed(string backend) => _map.EntriesOf(backend).SelectMany(entry => entry.Frontends)
        .Concat(_map.FrontendsOf(backend)).Where(_check.IsOpen).SelectMany(frontend => EntryNodesOf(frontend).DefaultIfEmpty(Self))
        .Concat(_settings.Vips.Where(vip => vip.Requires.Contains(backend)).Select(OwnerOf));

    private List<string> EntryNodesOf(FrontendSettings frontend)
    {
        if (_entryNodes.TryGetValue(frontend.Name, out var known))
            return known;

        var inService = _nodes.FindAll(node => !_snapshot.IsDrainedOrStopping(node));
        var vips = _map.VipsOf(frontend).ToList();
        if (!vips.TrueForAll(HasNeverServed))
            vips.RemoveAll(HasNeverServed);
        var nodes = vips.SelectMany(vip => vip.Spread == VipSpread.None ? [OwnerOf(vip)] : inService.Append(OwnerOf(vip)));
        return _entryNodes[frontend.Name] = vips.Count > 0 ? [.. nodes.Distinct()] : inService;
    }

    // A new VIP that waits for its address or id has no clients that could fail.
    private bool HasNeverServed(VipSettings vip) => !_owners.ContainsKey(vip.Name)
        && (_snapshot.Reports.GetValueOrDefault(Self)?.Problems ?? []).Any(
            each => each is { Kind: ProblemKind.IdClash or ProblemKind.AddressInUse, IsBad: true } && each.Subject == vip.Name);

    // An owner that sends no reports, or that this node has not heard of yet, is assumed to reach the same servers as this node.
    private string OwnerOf(VipSettings vip)
    {
        if (_unserved.Any(fault => fault.Kind == FaultKind.Unrouted && fault.Vips.Contains(vip.Name)))
            return NoNode;
        if (!_owners.TryGetValue(vip.Name, out var owner))
            return IsJoining ? Self : NoNode;
        return _nodes.Contains(owner) ? owner : Self;
    }
}
